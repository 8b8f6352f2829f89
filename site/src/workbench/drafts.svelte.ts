// Stores the learner's code for the exercises in localStorage. A draft is one complete set of files. Code from
// elsewhere, such as a zip or a share link, always becomes a new draft, so that no work is overwritten.
import type { Files } from '../grader/api.ts';

/** The storage key of the active draft's index. Draft n is stored as JSON under the key "raftlab-steps/n". */
const KEY = 'raftlab-steps';

export class Drafts {
  /** The stored drafts, oldest first. */
  all = $state.raw<Files[]>([]);
  activeIndex = $state(0);
  /**
   * The files in the editor. Opening an exercise adds the exercise's provided code to these files, but they are stored
   * only at the next edit. So a learner can look at a later exercise without changing the stored draft.
   */
  files = $state.raw<Files>({});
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
    this.files = prepare(this.sharedFiles ?? this.all[this.activeIndex] ?? this.initialFiles);
    this.version++;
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
    const files = { ...this.files, [file]: text };
    if (this.sharedFiles) this.add(files);
    else this.saveActive(files);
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
    this.files = files;
    this.all = Object.assign([...this.all], { [this.activeIndex]: files });
    this.version++;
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
