// Stores the learner's code for the exercises in localStorage. A draft is one complete set of files. Code from
// elsewhere, such as a zip or a share link, always becomes a new draft, so that no work is overwritten. So does an
// edit of a draft that another page has changed in the meantime.
//
// A draft may also contain copies of its package raft, in which the learner takes the exams. For example,
// exams/election/raft.go is a copy of raft/raft.go. The editor and the grader see either the package or one copy, and
// always under the name raft.

import { requestPersistentStorage } from '../base/persist.ts';
import type { Files } from '../grader/api.ts';
import { newId } from '../storage/database.ts';
import {
  draftScope,
  parseDraft,
  readActiveIndex,
  readDrafts,
  writeActiveIndex,
  writeDraft,
} from '../storage/draftStore.ts';
import { recordEdit } from '../storage/editTimes.ts';
import { addedCode, changedFiles, filterFiles } from '../storage/files.ts';
import { type AnswerFinder, LossGuard } from '../storage/lossGuard.ts';
import { type Snapshot, saveVersion } from '../storage/versions.ts';

/** An exam's copy of package raft. */
interface Copy {
  /** The folder in which the draft stores the copy, such as "exams/election". */
  folder: string;
  /** Derives a new copy from the draft's own files. */
  create(files: Files): Files;
}

/** Returns the files that are in a folder (`inside` is true) or outside it. */
const select = (files: Files, folder: string, inside: boolean): Files =>
  filterFiles(files, (name) => name.startsWith(`${folder}/`) === inside);

/** Returns the files of the folder `from`, moved to the folder `to`. */
const moved = (files: Files, from: string, to: string): Files =>
  Object.fromEntries(
    Object.entries(select(files, from, true)).map(([name, text]) => [to + name.slice(from.length), text]),
  );

/** The folder of a draft that contains all copies. */
const COPIES = 'exams';

/** Returns the scope of the versions that contain a draft's file: the folder of its copy, or else "steps". */
const scopeOf = (name: string): string =>
  name.startsWith(`${COPIES}/`) ? name.split('/', 2).join('/') : 'steps';

/** Saves the parts of a draft that another page has replaced. */
function saveReplaced(draft: number, old: Files, now: Files): void {
  const replaced = changedFiles(old, now).filter((name) => name in old);
  for (const scope of new Set(replaced.map(scopeOf))) {
    const files = scope === 'steps' ? select(old, COPIES, false) : moved(old, scope, 'raft');
    void saveVersion({ scope, draft, files }, 'otherTab');
  }
}

export class Drafts {
  /** The stored drafts, oldest first. */
  all = $state.raw<Files[]>([]);
  activeIndex = $state(0);
  /**
   * The files in the editor. Opening an exercise adds the exercise's provided code to these files, but they are stored
   * only at the next edit. So a learner can look at a later exercise without changing the stored draft.
   */
  files = $state.raw<Files>({});
  /** The open draft with all its copies. */
  whole = $state.raw<Files>({});
  /** The copy that `files` contains instead of package raft. A new copy is stored only at its first edit. */
  copy = $state.raw<Copy>();
  /** Code from a share link, which is shown instead of the active draft. The first edit saves it as a new draft. */
  sharedFiles = $state.raw<Files>();
  /** A counter that increases whenever the files may have changed. */
  version = $state(0);
  /** Whether the last access to localStorage failed, for example because the storage is full or blocked. */
  storageFailed = $state(false);
  /** The files that a learner without any draft starts with. */
  private readonly initialFiles: Files;
  /** The JSON of each draft when this page last read or wrote it, by index. */
  private readonly seen = new Map<number, string>();
  /** The indexes of the drafts that this page still has to write. */
  private readonly unsaved = new Set<number>();
  /** The indexes of the drafts that another page has changed since this page last edited them. */
  private readonly followed = new Set<number>();
  private readonly pageId = newId();
  private readonly answersIn: AnswerFinder | undefined;
  private readonly guard = new LossGuard();

  /** `answersIn` finds the answers to the exercises in a draft. */
  constructor(initialFiles: Files, answersIn?: AnswerFinder) {
    this.initialFiles = initialFiles;
    this.answersIn = answersIn;
    this.sync();
    if (!this.storageFailed) this.activeIndex = readActiveIndex();
  }

  /** The code in the editor. The exercises and each exam have separate versions. */
  get snapshot(): Snapshot {
    const { copy, files, activeIndex: draft } = this;
    return copy
      ? { scope: copy.folder, draft, files: select(files, 'raft', true) }
      : { scope: 'steps', draft, files };
  }

  /** Replaces the code of `snapshot`, and keeps the rest of the draft. */
  restore(files: Files): void {
    const { copy, whole } = this;
    this.guard.replace(this.snapshot, files);
    if (copy) this.saveActive({ ...this.withoutCopy(copy.folder), ...moved(files, 'raft', copy.folder) });
    else this.saveActive({ ...select(whole, COPIES, true), ...files });
  }

  /** Whether leaving the page would lose edits. */
  get hasUnsavedEdits(): boolean {
    return this.unsaved.size > 0;
  }

  /**
   * Sets the editor's files to the code from a share link, or else to the active draft. The callback `prepare`
   * transforms the files first. Nothing is written to localStorage.
   */
  open(prepare: (files: Files) => Files): void {
    this.show(prepare(this.sharedFiles ?? this.all[this.activeIndex] ?? this.initialFiles));
  }

  /** Puts a copy into the editor's files. Passing undefined puts the draft's own package back. */
  showCopy(copy: Copy | undefined): void {
    this.copy = copy;
    this.show(this.whole);
  }

  hasCopy(folder: string): boolean {
    return Object.keys(select(this.whole, folder, true)).length > 0;
  }

  /** Returns the open draft without one of its copies. */
  withoutCopy(folder: string): Files {
    return select(this.whole, folder, false);
  }

  /** Makes `whole` the open draft, and derives the editor's files from it. */
  private show(whole: Files): void {
    const { copy } = this;
    const own = select(whole, COPIES, false);
    this.whole = whole;
    this.version++;

    if (!copy) this.files = own;
    else if (!this.hasCopy(copy.folder)) this.files = copy.create(own);
    else this.files = { ...select(own, 'raft', false), ...moved(whole, copy.folder, 'raft') };
  }

  /**
   * Reads the changes of other pages, and writes the unsaved drafts. Returns true if another page changed the active
   * draft. The caller must then call `open`.
   */
  sync(): boolean {
    const active = this.all[this.activeIndex];
    try {
      const stored = readDrafts();
      this.mergeStored(stored);
      if (this.hasUnsavedEdits) this.writeUnsaved(stored);
      this.storageFailed = false;
    } catch {
      this.storageFailed = true;
    }
    return this.all[this.activeIndex] !== active;
  }

  private mergeStored(stored: Map<number, string>): void {
    const changed = [...stored].filter(([index, text]) => this.seen.get(index) !== text);
    if (changed.length === 0) return;

    const all = [...this.all];
    for (const [index, text] of changed) {
      const old = all[index];
      all[index] = parseDraft(text, this.initialFiles);
      this.seen.set(index, text);

      // The other page may never have seen the code that it replaced, so keep that code as a version.
      if (!old || this.unsaved.has(index) || this.followed.has(index)) continue;
      saveReplaced(index, old, all[index]);
      this.followed.add(index);
    }

    // If both pages changed a draft, the stored one keeps its place, and this page's becomes a new draft.
    for (const [index] of changed) {
      if (!this.unsaved.delete(index)) continue;
      if (this.activeIndex === index) this.activeIndex = all.length;
      this.unsaved.add(all.length);
      all.push(this.all[index]!);
    }
    this.all = Array.from(all, (files) => files ?? this.initialFiles);
  }

  private writeUnsaved(stored: Map<number, string>): void {
    // If the storage was cleared, this page has the only copy of the other drafts too.
    for (const index of this.seen.keys()) if (!stored.has(index)) this.unsaved.add(index);

    for (const index of this.unsaved) {
      this.seen.set(index, writeDraft(index, this.all[index]!));
      this.unsaved.delete(index);
      recordEdit(draftScope(index));
    }
    writeActiveIndex(this.activeIndex);
  }

  /** Stores the new text of a file. If code from a share link is open, this creates a new draft. */
  write(file: string, text: string): void {
    if (this.files[file] === text) return;
    const { snapshot } = this;
    if (!this.sharedFiles)
      this.guard.edit(snapshot, { ...snapshot.files, [file]: text }, this.answerFinder());

    let files = { ...this.files, [file]: text };
    if (this.copy) files = { ...select(files, 'raft', false), ...moved(files, 'raft', this.copy.folder) };

    const whole = { ...this.whole, ...files };
    if (this.sharedFiles) this.add(whole);
    else this.saveActive(whole);
  }

  /** In an exam's copy, the answers are the lines that a new copy lacks. */
  private answerFinder(): AnswerFinder | undefined {
    if (!this.copy) return this.answersIn;
    const given = this.copy.create(select(this.whole, COPIES, false));
    return (files) => addedCode(files, given);
  }

  /** Stores the files as a new draft, and makes that draft active. */
  add(files: Files): void {
    this.sync();
    // A first-time visitor who edits code from a share link also gets a blank draft, for writing their own solution.
    if (this.sharedFiles && this.all.length === 0) this.saveActive(this.initialFiles);

    this.choose(this.all.length);
    this.saveActive(files);
  }

  /** Makes a draft active and closes any shared code. Call `open` afterwards to load the draft's files. */
  choose(index: number): void {
    this.activeIndex = index;
    this.sharedFiles = undefined;
    this.version++;
    try {
      writeActiveIndex(index);
    } catch {
      this.storageFailed = true;
    }
  }

  private saveActive(files: Files): void {
    this.show(files);
    this.all = Object.assign([...this.all], { [this.activeIndex]: files });
    this.unsaved.add(this.activeIndex);
    this.followed.delete(this.activeIndex);
    this.sync();
    requestPersistentStorage();
    if (!this.unsaved.has(this.activeIndex)) return;

    // localStorage holds only a few megabytes, so there may still be room for a version. Further edits update it.
    const { snapshot } = this;
    void saveVersion(snapshot, 'unsaved', { id: `${this.pageId} ${snapshot.scope} ${snapshot.draft}` });
  }
}
