// The learner's folders for the steps. Other code always becomes a new draft, so nothing is overwritten.
import type { Files } from '../grader/api.ts';

const KEY = 'raftlab-steps';

export class Drafts {
  all = $state.raw<Files[]>([]);
  activeIndex = $state(0);
  /** The open draft. What a step adds is stored only with the next edit, so looking ahead changes nothing. */
  files = $state.raw<Files>({});
  /** Someone else's code. It is open instead of a draft, and becomes one only with the first edit. */
  sharedFiles = $state.raw<Files>();
  version = $state(0);
  /** The browser refuses to store. */
  storageFailed = $state(false);
  private readonly initialFiles: Files;

  constructor(initialFiles: Files) {
    this.initialFiles = initialFiles;
    this.read();
    this.tryStorage(() => {
      const index = Number(localStorage.getItem(KEY));
      if (this.all[index]) this.activeIndex = index;
    });
  }

  open(prepare: (files: Files) => Files): void {
    this.files = prepare(this.sharedFiles ?? this.all[this.activeIndex] ?? this.initialFiles);
    this.version++;
  }

  static ownsKey(key: string | null): boolean {
    return key?.startsWith(`${KEY}/`) ?? false;
  }

  /** Reads what this tab or another one has stored. */
  read(): void {
    if (this.storageFailed) return;
    this.tryStorage(() => {
      const all: Files[] = [];
      for (let text: string | null; (text = localStorage.getItem(`${KEY}/${all.length}`)) !== null; )
        all.push(this.parse(text));
      this.all = all;
      this.version++;
    });
  }

  /** A damaged draft stays readable as a text file. */
  private parse(text: string): Files {
    try {
      const files: unknown = JSON.parse(text);
      if (files instanceof Object && Object.values(files).every((t) => typeof t === 'string'))
        return files as Files;
    } catch {
      // See below.
    }
    return { ...this.initialFiles, 'damaged.txt': text };
  }

  write(file: string, text: string): void {
    if (this.files[file] === text) return;
    const files = { ...this.files, [file]: text };
    if (this.sharedFiles) this.add(files);
    else this.saveActive(files);
  }

  add(files: Files): void {
    // A new visitor keeps an empty draft to start from.
    if (this.sharedFiles && this.all.length === 0) this.saveActive(this.initialFiles);
    this.choose(this.all.length);
    this.saveActive(files);
  }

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

  private tryStorage(work: () => void): void {
    try {
      work();
    } catch {
      this.storageFailed = true;
    }
  }
}
