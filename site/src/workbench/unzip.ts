// Reads a zip. fflate only inflates the files here. Its own reader verifies no checksum, hides links and passwords, and
// garbles the names in a zip from macOS, so it would pass files to the grader that differ from the student's.
import { inflateSync, strFromU8, strToU8 } from 'fflate';
import { decodeText } from '../base/decodeText.ts';
import type { Files } from '../grader/api.ts';
import { ArchiveChecker, type ArchiveEntry, ArchiveError } from './archiveRules.ts';
import { LINK, toContents } from './fileContents.ts';

/** Selects a file or a link before it is unpacked. `size` is the size that the archive declares. It may throw. */
export type Accept = (path: string, size: number, isLink: boolean) => boolean;

/** A record of the zip's central directory. */
interface ZipEntry extends ArchiveEntry {
  isEncrypted: boolean;
  method: number;
  checksum: number;
  packedSize: number;
  /** The offset of the header that precedes the file's data. */
  offset: number;
}

const SIGNATURE = { file: 0x04034b50, entry: 0x02014b50, end: 0x06054b50, zip64Locator: 0x07064b50 };
const METHOD = { stored: 0, deflated: 8 };
/** This value of a 32-bit field means that a Zip64 field has the real one. */
const IN_ZIP64 = 0xffffffff;

/** Returns the files of a zip that `accept` selects. Throws an ArchiveError if `grade` would refuse the zip. */
export function unzip(bytes: Uint8Array, accept: Accept): Files {
  const zip = new ZipReader(bytes);
  const checker = new ArchiveChecker();
  const entries = zip.list().map((entry) => ({ entry, path: checker.add(entry) }));
  checker.finish();

  return Object.fromEntries(
    entries
      .filter(({ entry, path }) => path !== '' && accept(path, entry.size, entry.kind === 'link'))
      .map(({ entry, path }) => [path, entry.kind === 'link' ? LINK : toContents(zip.read(entry, path))]),
  );
}

/** The offsets in this class are those of the zip format's specification, PKWARE's APPNOTE.TXT, section 4.3. */
class ZipReader {
  private readonly bytes: Uint8Array;
  private readonly view: DataView;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  // These methods throw a RangeError if a damaged zip points beyond its bytes.
  private readonly u16 = (at: number): number => this.view.getUint16(at, true);
  private readonly u32 = (at: number): number => this.view.getUint32(at, true);
  private readonly u64 = (at: number): number => Number(this.view.getBigUint64(at, true));

  list(): ZipEntry[] {
    const { u16, u32, u64 } = this;
    try {
      // A comment may follow the record that ends a zip.
      let end = this.bytes.length - 22;
      while (u32(end) !== SIGNATURE.end) end--;
      const isZip64 = end >= 20 && u32(end - 20) === SIGNATURE.zip64Locator;
      const count = isZip64 ? u64(u64(end - 12) + 32) : u16(end + 10);

      const entries: ZipEntry[] = [];
      let at = isZip64 ? u64(u64(end - 12) + 48) : u32(end + 16);
      while (u32(at) === SIGNATURE.entry) {
        entries.push(this.readEntry(at));
        at += 46 + u16(at + 28) + u16(at + 30) + u16(at + 32);
      }
      // Some tools let the 16-bit count overflow.
      if (entries.length % 0x10000 === count % 0x10000) return entries;
    } catch (e) {
      if (!(e instanceof RangeError)) throw e;
    }
    throw new ArchiveError('not-a-zip');
  }

  private readEntry(at: number): ZipEntry {
    const { u16, u32, u64 } = this;
    const nameEnd = at + 46 + u16(at + 28);

    // The extra field with the ID 1 has the sizes and the offset that didn't fit, in the order in which they are read.
    let extra = nameEnd;
    while (extra < nameEnd + u16(at + 30) && u16(extra) !== 1) extra += 4 + u16(extra + 2);
    let next = 0;
    const widen = (value: number): number => (value === IN_ZIP64 ? u64(extra + 4 + 8 * next++) : value);

    const isFromUnix = [3, 19].includes(u16(at + 4) >> 8);
    return {
      name: decodeName(this.bytes.subarray(at + 46, nameEnd)),
      kind: isFromUnix ? kindOfMode(u16(at + 40)) : kindOfAttributes(u16(at + 38)),
      isEncrypted: (u16(at + 8) & 1) !== 0,
      method: u16(at + 10),
      checksum: u32(at + 16),
      size: widen(u32(at + 24)),
      packedSize: widen(u32(at + 20)),
      offset: widen(u32(at + 42)),
    };
  }

  read(entry: ZipEntry, path: string): Uint8Array {
    if (entry.isEncrypted) throw new ArchiveError('password');

    const { offset, method, size } = entry;
    try {
      const start = offset + 30 + this.u16(offset + 26) + this.u16(offset + 28);
      const packed = this.bytes.subarray(start, start + entry.packedSize);
      // The buffer limits the memory if the zip understates the size.
      const data = method === METHOD.deflated ? inflateSync(packed, { out: new Uint8Array(size) }) : packed;
      const isSupported = this.u32(offset) === SIGNATURE.file && Object.values(METHOD).includes(method);
      if (isSupported && data.length === size && crc32(data) === entry.checksum) return data;
    } catch {
      // Data that can't be inflated causes the same error as a wrong checksum.
    }
    throw new ArchiveError('damaged', path);
  }
}

/** The Unix types of a pipe, two kinds of devices, a link and a socket. Go takes an unknown type for a regular file. */
const SPECIAL_TYPES = [0o010000, 0o020000, 0o060000, 0o120000, 0o140000];

function kindOfMode(unixMode: number): ArchiveEntry['kind'] {
  const type = unixMode & 0o170000;
  if (type === 0o040000) return 'folder';
  return SPECIAL_TYPES.includes(type) ? 'link' : 'file';
}

/** A folder's name needn't end with a slash if the folder has the MS-DOS attribute for it. */
const kindOfAttributes = (dosAttributes: number): ArchiveEntry['kind'] =>
  dosAttributes & 0x10 ? 'folder' : 'file';

/**
 * Windows writes names in its local code page, without recording which. Such a name gets one character per byte, so it
 * looks garbled, but stays different from other names. A byte after a non-ASCII byte can be the second half of a
 * character, so a backslash there is no separator if a slash follows it.
 *
 * A short name in GBK can happen to be valid UTF-8. So each element of a path is decoded separately, which gives a
 * folder the same name for all its files.
 */
const decodeName = (name: Uint8Array): string =>
  decodeText(name) ??
  strFromU8(name, true)
    .replace(/(?<=[\x81-\xff])\\(?=[\\/])/g, '_')
    .replace(/[^\\/]+/g, (element) => decodeText(strToU8(element, true)) ?? element);

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

const crc32 = (data: Uint8Array): number =>
  ~data.reduce((crc, byte) => CRC_TABLE[(crc ^ byte) & 0xff]! ^ (crc >>> 8), -1) >>> 0;
