// Reads the Go code of a checkout. Files are selected by name, so .git, logs and data are never opened or unpacked.
// The limits only protect the page. The grader applies its own to the packages that it compiles.
import { unpackTar } from 'modern-tar';
import type { Files } from '../grader/api.ts';
import { FolderError, isIgnoredName, stripTopFolder, unzipText } from '../workbench/folder.ts';
import type { Source } from './source.ts';

export const MAX_SOURCE_MIB = 32;
export const MAX_ARCHIVE_MIB = 512;
export const MAX_SOURCE_FILES = 5000;
/** This limit quickly ends the search in a folder that was chosen by mistake, such as the home folder. */
export const MAX_FOLDERS = 2000;

/** Matches the files that a build can need. */
const BUILD_INPUT = /\.go$|(^|\/)(go\.mod|go\.work|vendor\/modules\.txt)$/;

const isWanted = (path: string): boolean => BUILD_INPUT.test(path) && !path.split('/').some(isIgnoredName);

/** A Budget counts the wanted files, and throws a FolderError when they exceed a limit. */
class Budget {
  private files = 0;
  private bytes = 0;

  add(size: number): void {
    this.files++;
    this.bytes += size;
    if (this.files > MAX_SOURCE_FILES) throw new FolderError('too-many');
    if (this.bytes > MAX_SOURCE_MIB << 20) throw new FolderError('too-large');
  }
}

/** Returns the checkout's Go code, sorted by path. Throws a FolderError if there is none, or too much. */
export async function readCheckout(source: Source): Promise<Files> {
  const files = await readSource(source);
  const paths = Object.keys(files).sort();
  if (!paths.some((path) => path.endsWith('.go'))) throw new FolderError('no-go');
  return Object.fromEntries(paths.map((path) => [path, files[path]!]));
}

async function readSource(source: Source): Promise<Files> {
  switch (source.kind) {
    case 'archive':
      return stripTopFolder(await readArchive(source.file));
    case 'handle':
      return readFiles(await findFiles(listHandle(source.folder)));
    case 'entry':
      return readFiles(await findFiles(listEntry(source.folder)));
    case 'list': {
      const all = source.files.map((file) => ({
        path: file.webkitRelativePath.slice(source.name.length + 1),
        open: async () => file,
      }));
      return readFiles(all.filter(({ path }) => isWanted(path)));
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
async function findFiles(root: Listing): Promise<FoundFile[]> {
  const found: FoundFile[] = [];
  const folders = [{ prefix: '', children: root }];
  for (const { prefix, children } of folders) {
    for await (const child of children) {
      if (isIgnoredName(child.name)) continue;

      const path = prefix + child.name;
      if ('children' in child) folders.push({ prefix: `${path}/`, children: child.children });
      else if (isWanted(path)) found.push({ path, open: child.open });
      if (folders.length > MAX_FOLDERS || found.length > MAX_SOURCE_FILES) throw new FolderError('too-many');
    }
  }
  return found;
}

async function readFiles(found: FoundFile[]): Promise<Files> {
  const opened = await Promise.all(found.map(async ({ path, open }) => ({ path, file: await open() })));
  const budget = new Budget();
  for (const { file } of opened) budget.add(file.size);

  return Object.fromEntries(
    await Promise.all(opened.map(async ({ path, file }) => [path, await file.text()])),
  );
}

// Archives

const ZIP_MAGIC = '80,75';
const GZIP_MAGIC = '31,139';

type Accept = (name: string, size: number) => boolean;

/** Normalizes a name in an archive. Some Windows tools write backslashes, and tar often starts names with "./". */
const cleanPath = (name: string): string =>
  name
    .split(/[\\/]/)
    .filter((element) => element !== '' && element !== '.')
    .join('/');

async function readArchive(file: File): Promise<Files> {
  if (file.size > MAX_ARCHIVE_MIB << 20) throw new FolderError('too-large');

  const budget = new Budget();
  const accept: Accept = (name, size) => {
    const path = cleanPath(name);
    if (path.split('/').includes('..')) throw new FolderError('bad-name');
    if (!isWanted(path)) return false;
    budget.add(size);
    return true;
  };

  const files = await unpack(file, accept);
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [cleanPath(name), text]));
}

async function unpack(file: File, accept: Accept): Promise<Files> {
  switch (new Uint8Array(await file.slice(0, 2).arrayBuffer()).join()) {
    case ZIP_MAGIC:
      return unzipText(new Uint8Array(await file.arrayBuffer()), accept);
    case GZIP_MAGIC:
      return untarText(file.stream().pipeThrough(new DecompressionStream('gzip')), accept);
    default:
      // Safari turns a downloaded .tar.gz into a .tar.
      return untarText(file.stream(), accept);
  }
}

async function untarText(tar: ReadableStream<Uint8Array>, accept: Accept): Promise<Files> {
  try {
    const entries = await unpackTar(tar, {
      strict: true,
      filter: ({ type, name, size }) => type === 'file' && accept(name, size),
    });
    return Object.fromEntries(
      entries.map(({ header, data }) => [header.name, new TextDecoder().decode(data)]),
    );
  } catch (e) {
    throw e instanceof FolderError ? e : new FolderError('not-a-zip');
  }
}
