// Reads the Go code of a checkout, and the files that this code names, such as config.json. Nothing else is opened or
// unpacked. The limits in this file only protect the page. The grader applies its own, and decides which files a server
// gets. Files that aren't text reach it unchanged (see workbench/fileContents.ts).
import type { Files } from '../grader/api.ts';
import { isIgnoredName, isVisible } from '../workbench/archiveRules.ts';
import { readContents } from '../workbench/fileContents.ts';
import { FolderError, MAX_DATA_SIZE, namedIn, topFolder } from '../workbench/folder.ts';
import { readArchive } from './archive.ts';
import type { Source } from './source.ts';

export const MAX_SOURCE_MIB = 32;
export const MAX_SOURCE_FILES = 5000;
/** This limit quickly ends the search in a folder that was chosen by mistake, such as the home folder. */
export const MAX_FOLDERS = 2000;

/** Matches the files that a build can need. */
const BUILD_INPUT = /\.go$|(^|\/)(go\.mod|go\.work|vendor\/modules\.txt)$/;

/** A Selection chooses the files of one pass over the checkout. */
interface Selection {
  /** Is called with the path of each file, before the file is opened. */
  wants(path: string, isLink?: boolean): boolean;
  /** Is called with the size of each wanted file, before the file is read. */
  fits(size: number): boolean;
}

/** Selects the code, and throws a FolderError if there is too much. */
class CodeSelection implements Selection {
  /** The paths of the other files. */
  readonly others: string[] = [];
  private files = 0;
  private bytes = 0;

  wants(path: string, isLink = false): boolean {
    if ((isLink || BUILD_INPUT.test(path)) && isVisible(path)) {
      if (++this.files > MAX_SOURCE_FILES) throw new FolderError('too-many');
      return true;
    }
    this.others.push(path);
    return false;
  }

  fits(size: number): boolean {
    this.bytes += size;
    if (this.bytes > MAX_SOURCE_MIB << 20) throw new FolderError('too-large');
    return true;
  }
}

/**
 * Returns the checkout's files, sorted by path. Throws a FolderError if there is no Go code, or too much, and an
 * ArchiveError for an archive that `grade` refuses.
 */
export async function readCheckout(source: Source): Promise<Files> {
  const selection = new CodeSelection();
  const code = await readSource(source, selection);
  if (!Object.keys(code).some((path) => path.endsWith('.go'))) throw new FolderError('no-go');

  const files = { ...(await readData(source, selection.others, code)), ...code };
  const top = source.kind === 'archive' ? topFolder(code) : '';
  const paths = Object.keys(files).filter((path) => path.startsWith(top));
  return Object.fromEntries(paths.sort().map((path) => [path.slice(top.length), files[path]!]));
}

/**
 * Returns the files other than code. A file that isn't read is empty, so that the grader knows of it, and can tell a
 * student whose server asks for it.
 */
async function readData(source: Source, paths: string[], code: Files): Promise<Files> {
  const isNamed = namedIn(code);
  const visible = paths.filter(isVisible);
  const named = new Set(visible.filter(isNamed).slice(0, MAX_SOURCE_FILES));
  const data: Files = Object.fromEntries(visible.slice(0, MAX_SOURCE_FILES).map((path) => [path, '']));

  // A folder exists only through its files, and a folder for logs often has just a hidden one.
  for (const path of paths) {
    const folder = path.slice(0, Math.max(0, path.lastIndexOf('/')));
    if (folder && !isVisible(path) && isVisible(folder) && isNamed(folder)) data[`${folder}/.keep`] = '';
  }
  if (named.size === 0) return data;

  let room = MAX_SOURCE_MIB << 20;
  const fits = (size: number): boolean => {
    if (size > Math.min(room, MAX_DATA_SIZE)) return false;
    room -= size;
    return true;
  };
  return { ...data, ...(await readSource(source, { wants: (path) => named.has(path), fits })) };
}

async function readSource(source: Source, selection: Selection): Promise<Files> {
  switch (source.kind) {
    case 'archive':
      return readArchive(
        source.file,
        (path, size, isLink) => selection.wants(path, isLink) && selection.fits(size),
      );
    case 'handle':
      return readFiles(await findFiles(listHandle(source.folder), selection), selection);
    case 'entry':
      return readFiles(await findFiles(listEntry(source.folder), selection), selection);
    case 'list': {
      const all = source.files.map((file) => ({
        path: file.webkitRelativePath.slice(source.name.length + 1),
        open: async () => file,
      }));
      const wanted = all.filter(({ path }) => selection.wants(path));
      return readFiles(wanted, selection);
    }
  }
}

// Folders

/** The contents of a folder. A subfolder is listed only when someone iterates over its `children`. */
type Listing = AsyncIterable<{ name: string; open(): Promise<File> } | { name: string; children: Listing }>;

interface FoundFile {
  path: string;
  open(): Promise<File>;
}

async function* listHandle(folder: FileSystemDirectoryHandle): Listing {
  for await (const [name, handle] of folder.entries()) {
    if (handle.kind === 'directory') yield { name, children: listHandle(handle) };
    else yield { name, open: () => handle.getFile() };
  }
}

async function* listEntry(folder: FileSystemDirectoryEntry): Listing {
  const reader = folder.createReader();
  const nextBatch = () => new Promise<FileSystemEntry[]>((done, fail) => reader.readEntries(done, fail));
  for (let batch = await nextBatch(); batch.length > 0; batch = await nextBatch()) {
    for (const entry of batch) {
      const { name } = entry;
      if (entry.isDirectory) yield { name, children: listEntry(entry as FileSystemDirectoryEntry) };
      else
        yield {
          name,
          open: () => new Promise((done, fail) => (entry as FileSystemFileEntry).file(done, fail)),
        };
    }
  }
}

/** Lists the wanted files breadth first, which reaches the limit on folders with the fewest listings. */
async function findFiles(root: Listing, selection: Selection): Promise<FoundFile[]> {
  const found: FoundFile[] = [];
  const folders = [{ prefix: '', children: root }];
  for (const { prefix, children } of folders) {
    for await (const child of children) {
      const path = prefix + child.name;
      if ('open' in child) {
        if (selection.wants(path)) found.push({ path, open: child.open });
      } else if (!isIgnoredName(child.name)) {
        folders.push({ prefix: `${path}/`, children: child.children });
      }
      if (folders.length > MAX_FOLDERS) throw new FolderError('too-many');
    }
  }
  return found;
}

async function readFiles(found: FoundFile[], selection: Selection): Promise<Files> {
  const opened = await Promise.all(found.map(async ({ path, open }) => ({ path, file: await open() })));
  const fitting = opened.filter(({ file }) => selection.fits(file.size));
  return Object.fromEntries(
    await Promise.all(fitting.map(async ({ path, file }) => [path, await readContents(file)])),
  );
}
