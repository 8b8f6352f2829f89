// Share links: a run as text in the URL's fragment, which no server sees.
//
//   #r1.<engine>.<hash, 16 hex digits>.<script, deflated, base64url>
//   #t1.<trace file, deflated, base64url>
//   #c1.<files by name, as JSON, deflated, base64url>
//
// The script says what was done; the engine's version and the hash say whether
// the same run came of it. A trace is the run itself, with its own hash.

export interface SharedScript {
  engine: string;
  hash: string;
  script: string;
}

/** The engine of this page: Engine in wasm/cluster/session/script.go. */
export const ENGINE_VERSION = '4';
const SCRIPT_PREFIX = 'r1.';
/** A script or a trace beyond this is not from us. */
const MAX_PAYLOAD_BYTES = 2 << 20;
/** Characters of a trace's link: mail, chat and every browser still take so many. */
export const MAX_LINK_LENGTH = 32_000;

export class LinkError extends Error {
  /** gone: no longer kept; offline: the Worker cannot be asked now. */
  readonly code: 'broken' | 'newer' | 'gone' | 'offline';
  constructor(code: LinkError['code']) {
    super(code);
    this.code = code;
  }
}

export async function encodeLink(s: SharedScript): Promise<string> {
  const packed = await transformBytes(
    new TextEncoder().encode(s.script),
    new CompressionStream('deflate-raw'),
  );
  return `${SCRIPT_PREFIX}${s.engine}.${s.hash.slice(0, 16)}.${toBase64(packed)}`;
}

/** Reads a fragment, without its #. Null: it is no share link at all. */
export async function decodeLink(fragment: string): Promise<SharedScript | null> {
  if (!/^r\d+\./.test(fragment)) return null;
  if (!fragment.startsWith(SCRIPT_PREFIX)) throw new LinkError('newer');
  const [, engine, hash, data] = fragment.split('.');
  if (!engine || !hash || !data || !/^[0-9a-f]{16}$/.test(hash)) throw new LinkError('broken');
  let script: string;
  try {
    script = new TextDecoder('utf-8', { fatal: true }).decode(
      await transformBytes(fromBase64(data), new DecompressionStream('deflate-raw')),
    );
  } catch {
    throw new LinkError('broken');
  }
  return { engine, hash, script };
}

/** The fragment that carries a trace file. Null: it does not fit into a link. */
export const encodeTraceLink = (trace: Uint8Array): Promise<string | null> => pack('t', trace);

/** Reads the trace file in a fragment, without its #. Null: it is no such link. */
export const decodeTraceLink = (fragment: string): Promise<Uint8Array | null> => unpack('t', fragment);

/** The fragment that carries a learner's files. Null: they do not fit into a link. */
export const encodeCodeLink = (files: Record<string, string>): Promise<string | null> =>
  pack('c', new TextEncoder().encode(JSON.stringify(files)));

/** Reads the files in a fragment, without its #. Null: it is no such link. */
export async function decodeCodeLink(fragment: string): Promise<Record<string, string> | null> {
  const bytes = await unpack('c', fragment);
  if (!bytes) return null;
  try {
    const files = Object.entries(JSON.parse(new TextDecoder().decode(bytes)) as object);
    if (files.every(([, text]) => typeof text === 'string')) return Object.fromEntries(files);
  } catch {
    // See below.
  }
  throw new LinkError('broken');
}

async function pack(kind: string, bytes: Uint8Array): Promise<string | null> {
  if (bytes.length > MAX_PAYLOAD_BYTES) return null;
  const link = `${kind}1.${toBase64(await transformBytes(bytes, new CompressionStream('deflate-raw')))}`;
  return link.length <= MAX_LINK_LENGTH ? link : null;
}

async function unpack(kind: string, fragment: string): Promise<Uint8Array | null> {
  const [, letter, version, data = ''] = /^([a-z])(\d+)\.(.*)/s.exec(fragment) ?? [];
  if (letter !== kind) return null;
  if (version !== '1') throw new LinkError('newer');
  try {
    return await transformBytes(fromBase64(data), new DecompressionStream('deflate-raw'));
  } catch {
    throw new LinkError('broken');
  }
}

async function transformBytes(
  b: Uint8Array,
  transform: CompressionStream | DecompressionStream,
): Promise<Uint8Array> {
  const reader = new Blob([b as BlobPart]).stream().pipeThrough(transform).getReader();
  const parts: Uint8Array[] = [];
  let size = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    size += value.length;
    if (size > MAX_PAYLOAD_BYTES) throw new Error('too long');
    parts.push(value);
  }
  const all = new Uint8Array(size);
  let at = 0;
  for (const p of parts) {
    all.set(p, at);
    at += p.length;
  }
  return all;
}

function toBase64(b: Uint8Array): string {
  let s = '';
  for (const byte of b) s += String.fromCharCode(byte);
  return btoa(s).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

function fromBase64(s: string): Uint8Array {
  return Uint8Array.from(atob(s.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
}
