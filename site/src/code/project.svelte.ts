// The learner's files on the lab pages, as reactive state. A Project saves the files to IndexedDB shortly after each
// change, and merges in the changes that other tabs save.

import { requestPersistentStorage } from '../base/persist.ts';
import type { Files } from '../grader/api.ts';
import { isVersionError, newId } from '../storage/database.ts';
import { sameFiles } from '../storage/files.ts';
import {
  CHANNEL,
  ConflictError,
  labSnapshot,
  load,
  type SavedFolder,
  save,
  writeUnloadBackup,
} from '../storage/labFolder.ts';
import { LossGuard } from '../storage/lossGuard.ts';
import { mergeFolders } from '../storage/merge.ts';
import { type Snapshot, saveVersion } from '../storage/versions.ts';
import { isProvidedFile } from '../workbench/folder.ts';

/** The delay between the last change and the automatic save. */
const SAVE_DELAY_MS = 400;

export class Project {
  private readonly guard = new LossGuard();
  private readonly tabId = newId();
  /** The path of the file to open first. */
  private readonly mainFile: string;
  files = $state.raw<Files>({});
  activeFile = $state('');
  /** A counter that increases with each change. The page uses it to detect edits made after a grading. */
  version = $state(0);
  /**
   * The state of the automatic save:
   *
   * - '': all changes are saved.
   * - 'opening': the stored files are being loaded.
   * - 'busy': a change is waiting to be saved.
   * - 'failed': the browser's storage is full or unavailable.
   * - 'newer': a newer release of the website upgraded the database, so this page must not write to it.
   */
  saveStatus = $state<'' | 'opening' | 'busy' | 'failed' | 'newer'>('opening');
  /** The revision number of the stored files when this tab last read or wrote them, or 0 if none are stored. */
  private revision = 0;
  /**
   * The files that this tab last read or wrote, or at first the skeleton. They are the common ancestor for merging
   * another tab's changes.
   */
  private savedFiles: Files;
  /** The backups of closed tabs that this tab opened with, until it stores their edits. See SavedFolder.recovered. */
  private recovered: string[] = [];
  /** The channel on which tabs notify each other of a new revision. */
  private channel: BroadcastChannel | undefined;
  /** Called after another tab's changes are merged. */
  private readonly onMerge: () => void;
  /** Whether this tab has only followed another tab's edits since it last saved its files as a version. */
  private followsOtherTab = false;
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** Resolves when all loads and saves requested so far are finished. Each new load or save waits for it. */
  private queue: Promise<void> = Promise.resolve();

  constructor(skeleton: Files, mainFile: string, onMerge: () => void) {
    this.onMerge = onMerge;
    this.mainFile = mainFile;
    this.files = { ...skeleton };
    this.savedFiles = this.files;
    this.activeFile = this.defaultFile();
  }

  /**
   * Loads the stored files, or keeps the skeleton if none are stored. Saves wait for this load, because they need the
   * stored revision number.
   */
  open(): Promise<void> {
    this.channel = new BroadcastChannel(CHANNEL);
    this.channel.onmessage = () => void this.refresh();

    this.queue = this.read();
    return this.queue;
  }

  /** Merges in the changes that other pages have saved. */
  refresh(): Promise<void> {
    // A failure can be ignored here, because the next save also detects the new revision.
    this.queue = this.queue.then(() => this.pull()).catch(() => undefined);
    return this.queue;
  }

  private async read(): Promise<void> {
    try {
      const saved = await load();
      this.recovered = saved?.recovered ?? [];
      if (saved && this.version > 0) {
        // The learner edited the skeleton while the files were loading. Keep both the edits and the stored work.
        this.merge(saved);
      } else if (saved) {
        this.revision = saved.revision;
        this.savedFiles = saved.files;
        this.files = saved.files;
      }
      if (this.saveStatus === 'opening') this.saveStatus = '';
    } catch (e) {
      this.saveStatus = isVersionError(e) ? 'newer' : 'failed';
    }

    if (!(this.activeFile in this.files)) this.activeFile = this.defaultFile();
  }

  /** Returns the path of the file to open by default. */
  defaultFile(): string {
    return this.fileNames()[0] ?? '';
  }

  /**
   * Returns the paths in display order: the main file, the rest of its package, raft.go, the learner's other files,
   * and finally the lab's support files, such as labrpc.
   */
  fileNames(): string[] {
    const mainFolder = this.mainFile.replace(/[^/]+$/, '');
    const priority = (n: string): number =>
      [
        n.endsWith('raft.go'),
        n.startsWith(mainFolder),
        n.endsWith(this.mainFile),
        n === this.mainFile,
      ].lastIndexOf(true);
    const group = (n: string): number => Number(isProvidedFile(n));
    return Object.keys(this.files).sort(
      (a, b) => group(a) - group(b) || priority(b) - priority(a) || (a < b ? -1 : 1),
    );
  }

  write(path: string, text: string): void {
    if (this.files[path] === text) return;
    const files = { ...this.files, [path]: text };
    this.guard.edit(this.snapshot, files);
    this.files = files;
    this.markChanged();
  }

  get snapshot(): Snapshot {
    return labSnapshot(this.files);
  }

  /** Replaces all files. The old ones become a version. */
  replace(files: Files): void {
    this.guard.replace(this.snapshot, files);
    // Copy the object, because a Svelte prop is a proxy, which IndexedDB can't store.
    this.files = { ...files };
    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.markChanged();
  }

  get cannotSave(): boolean {
    return this.saveStatus === 'failed' || this.saveStatus === 'newer';
  }

  private markChanged(): void {
    this.version++;
    this.followsOtherTab = false;
    // A warning stays until a save succeeds.
    if (!this.cannotSave) this.saveStatus = 'busy';
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.flush(), SAVE_DELAY_MS);
  }

  /**
   * Saves without the usual delay. Saves run one at a time. If two saves started from the same revision, the second
   * save would find a newer revision in the database, and wrongly assume that another tab wrote it.
   */
  flush(): Promise<void> {
    clearTimeout(this.timer);
    this.queue = this.queue.then(() => this.save());
    return this.queue;
  }

  private async save(): Promise<void> {
    if (this.saveStatus !== 'busy' && this.saveStatus !== 'failed') return;

    try {
      // If another tab saved first, merge its changes and try again.
      while (!(await this.saveUnlessOutdated())) await this.pull();
    } catch (e) {
      this.saveStatus = isVersionError(e) ? 'newer' : 'failed';
      // Dropping versions may not have helped, because Chromium frees the room of small values only much later.
      // localStorage has a separate quota there. Use it now, in case the tab ends without an unload event.
      if (this.saveStatus === 'failed' && !sameFiles(this.files, this.savedFiles))
        writeUnloadBackup(this.toFolder(), this.savedFiles);
    }
  }

  private async saveUnlessOutdated(): Promise<boolean> {
    const folder = this.toFolder();
    try {
      this.revision = await save(folder);
    } catch (e) {
      if (e instanceof ConflictError) return false;
      throw e;
    }

    this.savedFiles = folder.files;
    this.recovered = [];
    this.channel?.postMessage(this.revision);
    requestPersistentStorage();
    // If the files changed during the save, another save follows.
    this.saveStatus = this.version === folder.change ? '' : 'busy';
    return true;
  }

  private toFolder(): Required<SavedFolder> {
    const { files, revision, recovered } = this;
    return { files, revision, recovered, by: this.tabId, change: this.version };
  }

  /** Merges the changes that another tab saved into this tab's files. */
  private async pull(): Promise<void> {
    const theirs = await load();
    if (!theirs || theirs.revision === this.revision) return;

    this.merge(theirs);
  }

  /** Merges a stored folder into this tab's files. */
  private merge(theirs: SavedFolder): void {
    // The other tab may never have seen these files, for example if the storage was cleared before it opened.
    if (!this.followsOtherTab) void saveVersion(this.snapshot, 'otherTab');
    this.followsOtherTab = true;

    const files = mergeFolders(this.savedFiles, this.files, theirs.files);
    this.files = files;
    this.savedFiles = theirs.files;
    this.revision = theirs.revision;
    this.version++;

    if (!(this.activeFile in files)) this.activeFile = this.defaultFile();
    this.onMerge();
  }

  /**
   * Saves when the page is closing. It also writes a synchronous backup, because the save may not finish in time.
   * Returns false if leaving the page may lose edits.
   */
  saveOnUnload(): boolean {
    if (this.saveStatus !== 'busy' && sameFiles(this.files, this.savedFiles)) return true;
    if (this.saveStatus === 'newer') return false;

    void this.flush();
    return writeUnloadBackup(this.toFolder(), this.savedFiles) && !this.cannotSave;
  }

  close(): void {
    clearTimeout(this.timer);
    this.channel?.close();
    this.channel = undefined;
  }
}
