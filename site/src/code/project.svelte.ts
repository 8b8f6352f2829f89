// The learner's folder: what is in it, which file is shown, and that it is kept.

import { requestPersistentStorage } from '../base/persist.ts';
import type { Files } from '../grader/api.ts';
import { isProvidedFile } from '../workbench/folder.ts';
import { mergeFolders } from './merge.ts';
import { ConflictError, isVersionError, load, save, writeUnloadBackup } from './store.ts';

/** Real ms after a change before it is saved. */
const SAVE_DELAY_MS = 400;

export class Project {
  readonly skeleton: Files;
  /** The file that is shown first. */
  private readonly mainFile: string;
  files = $state.raw<Files>({});
  activeFile = $state('');
  /** Counts changes, so that what was graded can be told from what is there. */
  version = $state(0);
  /**
   * '' all is saved; 'opening' what was kept is being read; 'busy'; 'failed' the browser keeps nothing;
   * 'newer' a later release keeps the folder, so this page must not write.
   */
  saveStatus = $state<'' | 'opening' | 'busy' | 'failed' | 'newer'>('opening');
  private revision = 0;
  /** The files of that revision. */
  private savedFiles: Files = {};
  /** Tells other tabs that there is a new revision. */
  private channel: BroadcastChannel | undefined;
  /** Called when another tab has changed files; copies are what it and this one both had changed. */
  private readonly onMerge: (copies: string[]) => void;
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** The last save that was asked for. */
  private queue: Promise<void> = Promise.resolve();

  constructor(skeleton: Files, mainFile: string, onMerge: (copies: string[]) => void) {
    this.onMerge = onMerge;
    this.skeleton = skeleton;
    this.mainFile = mainFile;
    this.files = skeleton;
    this.activeFile = this.defaultFile();
  }

  /** Reads what was kept; keeps the skeleton if there is nothing. A save waits for this, because it needs the revision. */
  open(): Promise<void> {
    this.channel = new BroadcastChannel('raftlab-code');
    this.channel.onmessage = () => {
      this.queue = this.queue.then(() => this.pull()).catch(() => undefined); // saving finds it, too
    };
    return (this.queue = this.read());
  }

  private async read(): Promise<void> {
    try {
      const saved = await load();
      if (saved) {
        this.revision = saved.revision;
        this.savedFiles = saved.files;
        if (this.version === 0) this.files = saved.files; // nobody was faster
      }
      if (this.saveStatus === 'opening') this.saveStatus = '';
    } catch (e) {
      this.saveStatus = isVersionError(e) ? 'newer' : 'failed';
    }
    if (!(this.activeFile in this.files)) this.activeFile = this.defaultFile();
  }

  /** The file to begin with. */
  defaultFile(): string {
    return this.fileNames()[0] ?? '';
  }

  /** Names: the main file first, or where there is none raft.go; then the server's own files. */
  fileNames(): string[] {
    const priority = (n: string): number => (n.endsWith(this.mainFile) ? 2 : n.endsWith('raft.go') ? 1 : 0);
    const group = (n: string): number => Number(isProvidedFile(n));
    return Object.keys(this.files).sort(
      (a, b) => group(a) - group(b) || priority(b) - priority(a) || (a < b ? -1 : 1),
    );
  }

  write(path: string, text: string): void {
    if (this.files[path] === text) return;
    this.files = { ...this.files, [path]: text };
    this.markChanged();
  }

  /** Puts another folder in the place of this one; returns what undoes it. */
  replace(files: Files): () => void {
    const { files: old, activeFile } = this;
    this.files = { ...files }; // a component's property is a proxy, which the database refuses
    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.markChanged();
    return () => {
      this.files = old;
      this.activeFile = activeFile;
      this.markChanged();
    };
  }

  private markChanged(): void {
    this.version++;
    if (this.saveStatus !== 'newer') this.saveStatus = 'busy';
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.flush(), SAVE_DELAY_MS);
  }

  /**
   * Saves now. One save at a time: a second one that began with the same
   * revision would take the first for another tab's.
   */
  flush(): Promise<void> {
    clearTimeout(this.timer);
    this.queue = this.queue.then(() => this.save());
    return this.queue;
  }

  private async save(): Promise<void> {
    if (this.saveStatus !== 'busy' && this.saveStatus !== 'failed') return;
    const { version, files } = this;
    try {
      this.revision = await save(files, this.revision, version);
      this.savedFiles = files;
      this.channel?.postMessage(this.revision);
      requestPersistentStorage();
      if (this.version === version) this.saveStatus = ''; // else the change in between has its own save to come
    } catch (e) {
      if (!(e instanceof ConflictError)) {
        this.saveStatus = isVersionError(e) ? 'newer' : 'failed';
        return;
      }
      await this.pull();
      await this.save();
    }
  }

  /** Takes in what another tab has saved. */
  private async pull(): Promise<void> {
    const theirs = await load();
    if (!theirs || theirs.revision === this.revision) return;
    const { files, copies } = mergeFolders(this.savedFiles, this.files, theirs.files);
    this.files = files;
    this.savedFiles = theirs.files;
    this.revision = theirs.revision;
    this.version++;
    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.onMerge(copies);
  }

  /** The page is being closed: what is not yet saved is noted at once. */
  saveOnUnload(): void {
    if (this.saveStatus === '' || this.saveStatus === 'newer' || this.version === 0) return;
    writeUnloadBackup(this.files, this.revision, this.version);
    void this.flush();
  }

  close(): void {
    this.channel?.close();
  }
}
