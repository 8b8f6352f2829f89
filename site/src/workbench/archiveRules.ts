// Refuses the archives that the `grade` command refuses, so that a student who tests in the browser doesn't hand in
// one that can't be graded. The rules are those of the Go package grader/internal/course/intake, which is not part of
// the website's grader because it would add to every download. tests/unit/imports.test.ts runs the Go tests' cases.

export const ARCHIVE_LIMITS = {
  archiveMiB: 64,
  /** Applies to a tar, which must be unpacked as a whole. */
  unpackedMiB: 256,
  codeMiB: 32,
  entries: 10_000,
  hiddenEntries: 200_000,
  nameBytes: 512,
  depth: 32,
};

/** importMessages.ts has a text for each code. */
export type ArchiveErrorCode =
  | 'not-a-zip'
  | 'not-a-tar'
  | 'unknown-format'
  | 'damaged'
  | 'password'
  | 'outside'
  | 'drive'
  | 'control'
  | 'long-name'
  | 'twice'
  | 'file-and-folder'
  | 'many-entries'
  | 'many-hidden'
  | 'much-code'
  | 'large-unpacked'
  | 'large';

export class ArchiveError extends Error {
  readonly code: ArchiveErrorCode;
  /** The entry at fault, or '' if the error is about the whole archive. */
  readonly path: string;
  constructor(code: ArchiveErrorCode, path = '') {
    super(`${code} ${path}`);
    this.code = code;
    this.path = path;
  }
}

export interface ArchiveEntry {
  /** The name as the archive spells it. */
  name: string;
  /** Every entry that is neither a regular file nor a folder counts as a link. */
  kind: 'file' | 'folder' | 'link';
  /** The unpacked size in bytes. */
  size: number;
}

export function checkArchiveSize(archive: Blob): void {
  if (archive.size > ARCHIVE_LIMITS.archiveMiB << 20) throw new ArchiveError('large');
}

/** Reports whether a file or folder with this name never holds the learner's work, such as ".git". */
export const isIgnoredName = (name: string): boolean =>
  name === 'node_modules' || name === '__MACOSX' || name.startsWith('.');

export const isVisible = (path: string): boolean => !path.split('/').some(isIgnoredName);

const isSource = (path: string): boolean => /\.go$|(^|\/)go\.mod$/.test(path);

/** Returns the path for an entry's name, or '' if the entry is to be ignored. Throws if the name is forbidden. */
function toPath(name: string): string {
  // Some Windows tools write backslashes, and tar often starts names with "./".
  const path = name.replaceAll('\\', '/').replace(/^\.\//, '').replace(/\/$/, '');
  const elements = path.split('/');
  const hasControl = [...path].some((c) => c < ' ' || c === '\x7f');

  // macOS stores a folder's icon in a file named "Icon\r".
  if (path === '' || path === '.' || (hasControl && !isSource(path))) return '';
  if (
    new TextEncoder().encode(path).length > ARCHIVE_LIMITS.nameBytes ||
    elements.length > ARCHIVE_LIMITS.depth
  )
    throw new ArchiveError('long-name', path);
  if (hasControl) throw new ArchiveError('control', path);
  if (/^\p{ASCII}:/u.test(path)) throw new ArchiveError('drive', path);
  if (elements.some((element) => ['', '.', '..'].includes(element))) throw new ArchiveError('outside', name);
  return path;
}

/** Checks the entries of one archive. Call `add` with each entry before unpacking it, and then `finish`. */
export class ArchiveChecker {
  private readonly files = new Set<string>();
  private readonly folders = new Set<string>();
  private entries = 0;
  private hiddenEntries = 0;
  private codeBytes = 0;

  /** Returns the path of a file or a link, which may be hidden. Returns '' for any other entry. */
  add({ name, kind, size }: ArchiveEntry): string {
    const path = toPath(name);
    const isFolder = kind === 'folder' || /[\\/]$/.test(name);
    if (path === '' || !isVisible(path)) {
      this.countHidden(path);
    } else {
      this.countEntry();
      if (isFolder) this.folders.add(path);
      else this.addFile(path, size);
    }
    return isFolder ? '' : path;
  }

  finish(): void {
    for (const path of [...this.files].sort()) {
      for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
        const folder = path.slice(0, end);
        if (this.files.has(folder)) throw new ArchiveError('file-and-folder', folder);
      }
    }
  }

  private addFile(path: string, size: number): void {
    // Archive tools disagree on which of two files counts. But the tar library decodes all names as UTF-8, so two
    // documents with different names in GBK can seem to have the same name.
    const mayDiffer = path.includes('\uFFFD') && !isSource(path);
    if (this.files.has(path) && !mayDiffer) throw new ArchiveError('twice', path);
    this.files.add(path);

    if (isSource(path)) this.codeBytes += size;
    if (this.codeBytes > ARCHIVE_LIMITS.codeMiB << 20) throw new ArchiveError('much-code');
  }

  private countEntry(): void {
    if (++this.entries > ARCHIVE_LIMITS.entries) throw new ArchiveError('many-entries');
  }

  private countHidden(path: string): void {
    const elements = path.split('/');
    const folder = elements.slice(0, elements.findIndex(isIgnoredName)).join('/');
    // An archive needn't list its folders, so a hidden file may be all that shows its folder.
    if (path !== '' && !this.folders.has(folder)) {
      this.folders.add(folder);
      this.countEntry();
    } else if (++this.hiddenEntries > ARCHIVE_LIMITS.hiddenEntries) {
      throw new ArchiveError('many-hidden');
    }
  }
}
