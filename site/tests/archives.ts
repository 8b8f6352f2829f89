// Packs archives that the website itself would never write: with links, with any bytes, or with one name twice.
import { gzipSync } from 'node:zlib';
import { Zip, ZipPassThrough } from 'fflate';
import { packTar } from 'modern-tar';

export interface Member {
  name: string;
  /** The file's contents, or the link's target. */
  body: Buffer;
  isLink?: boolean;
}

/** The zip has no compression and no Zip64 records, so beyond 65,535 members its count overflows. */
export function zipOf(members: Member[]): Buffer {
  const chunks: Uint8Array[] = [];
  const zip = new Zip((error, chunk) => {
    if (error) throw error;
    chunks.push(chunk);
  });
  for (const { name, body, isLink } of members) {
    const file = new ZipPassThrough(name);
    file.os = 3; // Unix
    file.attrs = (isLink ? 0o120777 : 0o100644) << 16;
    zip.add(file);
    file.push(body, true);
  }
  zip.end();
  return Buffer.concat(chunks);
}

export async function tarGzOf(members: Member[]): Promise<Buffer> {
  const entries = members.map(({ name, body, isLink }) =>
    isLink
      ? { header: { name, size: 0, type: 'symlink' as const, linkname: body.toString() } }
      : { header: { name, size: body.length }, body },
  );
  return gzipSync(await packTar(entries), { level: 1 });
}

/** A comment in GBK, as some editors on a Chinese Windows write it. */
export const GBK_COMMENT: Buffer = Buffer.from('// \xd1\xa1\xbe\xd9\n', 'latin1');
