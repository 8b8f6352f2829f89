// Encodes and decodes share links. The data is in the URL's fragment, which browsers never send to a server. There are
// three formats, for a playground script, a recorded trace and a learner's code:
//
//   #r1.<engine>.<hash, 16 hex digits>.<script, deflated, base64url>
//   #t1.<trace file, deflated, base64url>
//   #c1.<files by name, as JSON, deflated, base64url>
//
// A script lists only the cluster's configuration and the user's actions, so the recipient's browser has to replay the
// run. The simulator's version (<engine>) and the run's hash reveal whether the replay matches the original run. A
// trace already contains all events of the run, and needs no replay.
//
// All functions take and return fragments without the leading "#".
import { decodeText } from '../base/decodeText.ts';

export interface SharedScript {
  /** The ENGINE_VERSION of the website that created the link. */
  engine: string;
  /** The run's hash in hex. A fragment stores only the first 16 digits. */
  hash: string;
  script: string;
}

/** The version of the simulation. It must equal the constant Engine in wasm/internal/session/script.go. */
export const ENGINE_VERSION = '4';
const SCRIPT_PREFIX = 'r1.';
/** The maximum uncompressed size of a link's data. A link with more data is treated as damaged. */
const MAX_PAYLOAD_BYTES = 2 << 20;
/** The maximum length of a trace or code fragment, chosen so that mail, chat and browsers accept the link. */
export const MAX_LINK_LENGTH = 32_000;

/** A share link could not be opened. */
export class LinkError extends Error {
  /**
   * The reason for the error:
   * - broken: the link is damaged or incomplete.
   * - newer: the link's format comes from a newer release.
   * - gone: the run behind a short link is no longer stored.
   * - offline: the server that stores short links is unavailable.
   */
  readonly code: 'broken' | 'newer' | 'gone' | 'offline';

  constructor(code: LinkError['code']) {
    super(code);
    this.code = code;
  }
}

/** Returns the fragment for a script. */
export async function encodeLink(s: SharedScript): Promise<string> {
  const packed = await transformBytes(
    new TextEncoder().encode(s.script),
    new CompressionStream('deflate-raw'),
  );
  return `${SCRIPT_PREFIX}${s.engine}.${s.hash.slice(0, 16)}.${toBase64(packed)}`;
}

/** Decodes a script link. Returns null for any other fragment, and throws a LinkError if decoding fails. */
export async function decodeLink(fragment: string): Promise<SharedScript | null> {
  if (!/^r\d+\./.test(fragment)) return null;
  if (!fragment.startsWith(SCRIPT_PREFIX)) throw new LinkError('newer');

  const [, engine, hash, data] = fragment.split('.');
  if (!engine || !hash || !data || !/^[0-9a-f]{16}$/.test(hash)) throw new LinkError('broken');

  let script: string | undefined;
  try {
    script = decodeText(await transformBytes(fromBase64(data), new DecompressionStream('deflate-raw')));
  } catch {
    // Data that can't be decompressed causes the same LinkError as bytes that aren't text.
  }
  if (script === undefined) throw new LinkError('broken');
  return { engine, hash, script };
}

/** Returns the fragment for a trace file, or null if the trace is too large for a link. */
export const encodeTraceLink = (trace: Uint8Array): Promise<string | null> => pack('t', trace);

/** Returns the trace file in a fragment, or null if the fragment is not a trace link. */
export const decodeTraceLink = (fragment: string): Promise<Uint8Array | null> => unpack('t', fragment);

/** Returns the fragment for a learner's files, or null if they are too large for a link. */
export const encodeCodeLink = (files: Record<string, string>): Promise<string | null> =>
  pack('c', new TextEncoder().encode(JSON.stringify(files)));

/** Returns the files in a fragment, or null if the fragment is not a code link. */
export async function decodeCodeLink(fragment: string): Promise<Record<string, string> | null> {
  const bytes = await unpack('c', fragment);
  if (!bytes) return null;

  try {
    const files = Object.entries(JSON.parse(decodeText(bytes) ?? '') as object);
    if (files.every(([, text]) => typeof text === 'string')) return Object.fromEntries(files);
  } catch {
    // Invalid JSON causes the same LinkError as JSON of the wrong shape.
  }
  throw new LinkError('broken');
}

/**
 * Compresses `bytes` into a fragment that starts with the letter `kind`. Returns null if the data is too large for a
 * link.
 */
async function pack(kind: string, bytes: Uint8Array): Promise<string | null> {
  if (bytes.length > MAX_PAYLOAD_BYTES) return null;
  const link = `${kind}1.${toBase64(await transformBytes(bytes, new CompressionStream('deflate-raw')))}`;
  return link.length <= MAX_LINK_LENGTH ? link : null;
}

/** Reverses `pack`. Returns null if the fragment is of another kind. */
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

/** Compresses or decompresses `b`. Throws as soon as the output exceeds MAX_PAYLOAD_BYTES. */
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
  return new Uint8Array(await new Blob(parts as BlobPart[]).arrayBuffer());
}

/** Encodes `b` as base64url without padding. */
function toBase64(b: Uint8Array): string {
  let s = '';
  for (const byte of b) s += String.fromCharCode(byte);
  return btoa(s).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

function fromBase64(s: string): Uint8Array {
  return Uint8Array.from(atob(s.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
}
