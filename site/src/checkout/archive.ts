// Unpacks a checkout from a zip, a tar.gz, or a tar, into which Safari turns a downloaded tar.gz.
import { type TarHeader, unpackTar } from 'modern-tar';
import type { Files } from '../grader/api.ts';
import {
  ARCHIVE_LIMITS,
  ArchiveChecker,
  type ArchiveEntry,
  ArchiveError,
  checkArchiveSize,
} from '../workbench/archiveRules.ts';
import { LINK, toContents } from '../workbench/fileContents.ts';
import { FolderError } from '../workbench/folder.ts';
import { type Accept, unzip } from '../workbench/unzip.ts';

const ZIP_MAGIC = '80,75';
const GZIP_MAGIC = '31,139';

/** Returns the files that `accept` selects. Throws an ArchiveError if `grade` would refuse the archive. */
export async function readArchive(file: File, accept: Accept): Promise<Files> {
  checkArchiveSize(file);
  switch (new Uint8Array(await file.slice(0, 2).arrayBuffer()).join()) {
    case ZIP_MAGIC:
      return unzip(new Uint8Array(await file.arrayBuffer()), accept);
    case GZIP_MAGIC:
      return untar(file.stream().pipeThrough(new DecompressionStream('gzip')), accept, 'not-a-tar');
    default:
      return untar(file.stream(), accept, 'unknown-format');
  }
}

function kindOf({ type }: TarHeader): ArchiveEntry['kind'] {
  if (type === 'directory') return 'folder';
  return type === 'file' ? 'file' : 'link';
}

/** `ifInvalid` is the error for bytes that are not a whole tar. */
async function untar(
  tar: ReadableStream<Uint8Array>,
  accept: Accept,
  ifInvalid: 'not-a-tar' | 'unknown-format',
): Promise<Files> {
  const checker = new ArchiveChecker();
  const paths: string[] = [];
  let unpacked = 0;
  const filter = (header: TarHeader): boolean => {
    // "tar cf x.tar src src/raft" stores a repeated file as a link to itself.
    if (header.type === 'link' && header.linkname === header.name) return false;

    const kind = kindOf(header);
    const path = checker.add({ ...header, kind });
    unpacked += header.size;
    if (unpacked > ARCHIVE_LIMITS.unpackedMiB << 20) throw new ArchiveError('large-unpacked');

    if (path === '' || !accept(path, header.size, kind === 'link')) return false;
    paths.push(path);
    return true;
  };

  const entries = await unpackTar(tar, { strict: true, filter }).catch((e: unknown) => {
    throw e instanceof ArchiveError || e instanceof FolderError ? e : new ArchiveError(ifInvalid);
  });
  checker.finish();
  return Object.fromEntries(
    entries.map(({ header, data }, i) => [paths[i]!, kindOf(header) === 'link' ? LINK : toContents(data!)]),
  );
}
