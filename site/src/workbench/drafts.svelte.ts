// Stores the learner's code for the exercises in localStorage. A draft is one complete set of files. Code from
// elsewhere, such as a zip or a share link, always becomes a new draft, so that no work is overwritten.
//
// A draft may also contain copies of its package raft, in which the learner takes the exams. For example,
// exams/election/raft.go is a copy of raft/raft.go. The editor and the grader see either the package or one copy, and
// always under the name raft.
import type { Files } from '../grader/api.ts';

/** The storage key of the active draft's index. Draft n is stored as JSON under the key "raftlab-steps/n". */
const KEY = 'raftlab-steps';

/** An exam's copy of package raft. */
interface Copy {
  /** The folder in which the draft stores the copy, such as "exams/election". */
  folder: string;
  /** Derives a new copy from the draft's own files. */
  create(files: Files): Files;
}

/** Returns the files that are in a folder (`inside` is true) or outside it. */
const select = (files: Files, folder: string, inside: boolean): Files =>
  Object.fromEntries(Object.entries(files).filter(([name]) => name.startsWith(`${folder}/`) === inside));

/** Returns the files of the folder `from`, moved to the folder `to`. */
const moved = (files: Files, from: string, to: string): Files =>
  Object.fromEntries(
    Object.entries(select(files, from, true)).map(([name, text]) => [to + name.slice(from.length), text]),
  );

/** The folder of a draft that contains all copies. */
const COPIES = 'exams';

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
  /** Whether an access to localStorage failed, for example because the storage is full or blocked. */
  storageFailed = $state(false);
  /** The files that a learner without any draft starts with. */
  private readonly initialFiles: Files;

  constructor(initialFiles: Files) {
    this.initialFiles = initialFiles;
    this.read();
    this.tryStorage(() => {
      const index = Number(localStorage.getItem(KEY));
      if (this.all[index]) this.activeIndex = index;
    });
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

  /** Reports whether a localStorage key belongs to a draft. */
  static ownsKey(key: string | null): boolean {
    return key?.startsWith(`${KEY}/`) ?? false;
  }

  /** Reloads the list of drafts from localStorage, to pick up changes from other tabs. */
  read(): void {
    if (this.storageFailed) return;

    this.tryStorage(() => {
      const all: Files[] = [];
      for (;;) {
        const text = localStorage.getItem(`${KEY}/${all.length}`);
        if (text === null) break;
        all.push(this.parse(text));
      }

      this.all = all;
      this.version++;
    });
  }

  /** Parses a stored draft. A damaged draft becomes the initial files plus damaged.txt, which holds the raw text. */
  private parse(text: string): Files {
    try {
      const files: unknown = JSON.parse(text);
      if (files instanceof Object && Object.values(files).every((t) => typeof t === 'string'))
        return files as Files;
    } catch {
      // Invalid JSON counts as a damaged draft.
    }
    return { ...this.initialFiles, 'damaged.txt': text };
  }

  /** Stores the new text of a file. If code from a share link is open, this creates a new draft. */
  write(file: string, text: string): void {
    if (this.files[file] === text) return;
    let files = { ...this.files, [file]: text };
    if (this.copy) files = { ...select(files, 'raft', false), ...moved(files, 'raft', this.copy.folder) };

    const whole = { ...this.whole, ...files };
    if (this.sharedFiles) this.add(whole);
    else this.saveActive(whole);
  }

  /** Stores the files as a new draft, and makes that draft active. */
  add(files: Files): void {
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
    this.tryStorage(() => localStorage.setItem(KEY, String(index)));
  }

  private saveActive(files: Files): void {
    this.show(files);
    this.all = Object.assign([...this.all], { [this.activeIndex]: files });
    this.tryStorage(() => localStorage.setItem(`${KEY}/${this.activeIndex}`, JSON.stringify(files)));
  }

  /** Runs code that accesses localStorage, and sets `storageFailed` if it throws. */
  private tryStorage(work: () => void): void {
    try {
      work();
    } catch {
      this.storageFailed = true;
    }
  }
}
