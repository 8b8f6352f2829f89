// The learner's folder: what is in it, which file is shown, and that it is kept.

import { requestPersistentStorage } from '../base/persist.ts';
import type { Files } from '../grader/api.ts';
import { isProvidedFile } from '../workbench/folder.ts';
import { mergeFolders } from './merge.ts';
import { ConflictError, isVersionError, load, save, writeUnloadBackup } from './store.ts';

/** Real ms after a change before it is saved. */
const PAUSE = 400;

export class Project {
  readonly skeleton: Files;
  /** The file that is shown first. */
  private readonly main: string;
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
  private saved: Files = {};
  /** Tells other tabs that there is a new revision. */
  private tabs: BroadcastChannel | undefined;
  /** Called when another tab has changed files; copies are what it and this one both had changed. */
  private readonly merged: (copies: string[]) => void;
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** The last save that was asked for. */
  private last: Promise<void> = Promise.resolve();

  constructor(skeleton: Files, main: string, merged: (copies: string[]) => void) {
    this.merged = merged;
    this.skeleton = skeleton;
    this.main = main;
    this.files = skeleton;
    this.activeFile = this.defaultFile();
  }

  /** Reads what was kept; keeps the skeleton if there is nothing. A save waits for this, because it needs the revision. */
  open(): Promise<void> {
    this.tabs = new BroadcastChannel('raftlab-code');
    this.tabs.onmessage = () => {
      this.last = this.last.then(() => this.pull()).catch(() => undefined); // saving finds it, too
    };
    return (this.last = this.read());
  }

  private async read(): Promise<void> {
    try {
      const saved = await load();
      if (saved) {
        this.revision = saved.revision;
        this.saved = saved.files;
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
    const main = (n: string): number => (n.endsWith(this.main) ? 2 : n.endsWith('raft.go') ? 1 : 0);
    const rank = (n: string): number => Number(isProvidedFile(n));
    return Object.keys(this.files).sort((a, b) => rank(a) - rank(b) || main(b) - main(a) || (a < b ? -1 : 1));
  }

  write(path: string, text: string): void {
    if (this.files[path] === text) return;
    this.files = { ...this.files, [path]: text };
    this.touched();
  }

  /** Puts another folder in the place of this one; returns what undoes it. */
  replace(files: Files): () => void {
    const { files: old, activeFile } = this;
    this.files = { ...files }; // a component's property is a proxy, which the database refuses
    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.touched();
    return () => {
      this.files = old;
      this.activeFile = activeFile;
      this.touched();
    };
  }

  private touched(): void {
    this.version++;
    if (this.saveStatus !== 'newer') this.saveStatus = 'busy';
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.flush(), PAUSE);
  }

  /**
   * Saves now. One save at a time: a second one that began with the same
   * revision would take the first for another tab's.
   */
  flush(): Promise<void> {
    clearTimeout(this.timer);
    this.last = this.last.then(() => this.save());
    return this.last;
  }

  private async save(): Promise<void> {
    if (this.saveStatus !== 'busy' && this.saveStatus !== 'failed') return;
    const { version, files } = this;
    try {
      this.revision = await save(files, this.revision, version);
      this.saved = files;
      this.tabs?.postMessage(this.revision);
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
    const { files, copies } = mergeFolders(this.saved, this.files, theirs.files);
    this.files = files;
    this.saved = theirs.files;
    this.revision = theirs.revision;
    this.version++;
    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.merged(copies);
  }

  /** The page is being closed: what is not yet saved is noted at once. */
  saveOnUnload(): void {
    if (this.saveStatus === '' || this.saveStatus === 'newer' || this.version === 0) return;
    writeUnloadBackup(this.files, this.revision, this.version);
    void this.flush();
  }

  close(): void {
    this.tabs?.close();
  }
}
