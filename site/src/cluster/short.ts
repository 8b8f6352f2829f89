// Short links: runs kept by the Worker that may stand behind the site
// (wasm/edge). share.json says whether there is one, so that a plain static host
// is never asked for what it does not have.
//
//   #s1.<id>    the ID of a kept run, which the page fetches
//
// A run told by its script is kept as text: "raftlab-run 1", "engine E",
// "hash H" and the script, a line each.

import { LinkError, type SharedScript } from './share.ts';

const base = import.meta.env?.BASE_URL?.replace(/\/?$/, '/') ?? '/';
export const SCRIPT_TYPE = 'application/vnd.raftlab.run';
export const TRACE_TYPE = 'application/vnd.raftlab.trace';
/** Bytes that the Worker takes: MaxScript and MaxTrace in wasm/edge/share. */
const MAX_UPLOAD_BYTES = { [SCRIPT_TYPE]: 256 << 10, [TRACE_TYPE]: 1 << 20 };
const FORMAT_LINE = 'raftlab-run 1';

/** A kept run: its short link, and until when it is kept. */
export interface ShortLink {
  link: string;
  until: Date;
}

/** The run as it is kept. */
export function serializeRun(s: SharedScript): string {
  return `${FORMAT_LINE}\nengine ${s.engine}\nhash ${s.hash}\n${s.script}`;
}

/** Reads a kept run. */
export function parseRun(text: string): SharedScript {
  const [head, engine, hash, ...script] = text.split('\n');
  if (head !== FORMAT_LINE) throw new LinkError(head?.startsWith('raftlab-run ') ? 'newer' : 'broken');
  if (!engine?.startsWith('engine ') || !/^hash [0-9a-f]{64}$/.test(hash ?? ''))
    throw new LinkError('broken');
  return { engine: engine.slice(7), hash: hash!.slice(5), script: script.join('\n') };
}

/** The ID in a fragment, without its #. Null: it is no short link. */
export function shortId(fragment: string): string | null {
  return /^s1\.([rt][\w-]{20})$/.exec(fragment)?.[1] ?? (fragment.startsWith('s1.') ? '' : null);
}

/** Where runs are kept; '' if nowhere, or if that cannot be found out now. */
export async function fetchServiceUrl(): Promise<string> {
  try {
    const r = await fetch(`${base}share.json`);
    const { runs } = (await r.json()) as { runs?: unknown };
    return typeof runs === 'string' ? runs : '';
  } catch {
    return '';
  }
}

/** Has a run kept. Null: there is no Worker, or it does not take it now. */
export async function uploadRun(
  type: typeof SCRIPT_TYPE | typeof TRACE_TYPE,
  body: Uint8Array | string,
): Promise<ShortLink | null> {
  const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body;
  const serviceUrl = bytes.length <= MAX_UPLOAD_BYTES[type] ? await fetchServiceUrl() : '';
  if (!serviceUrl) return null;
  try {
    const r = await fetch(serviceUrl, {
      method: 'POST',
      headers: { 'content-type': type },
      body: bytes as BufferSource,
      signal: AbortSignal.timeout(10_000),
    });
    if (!r.ok) return null;
    const { link, until } = (await r.json()) as { link: string; until: string };
    return { link: new URL(link, location.href).href, until: new Date(until) };
  } catch {
    return null; // no network: the long link does
  }
}

/** Fetches a kept run. 'gone': it is not, or no longer, kept. */
export async function fetchRun(id: string): Promise<{ type: string; bytes: Uint8Array }> {
  const serviceUrl = id ? await fetchServiceUrl() : '';
  if (!serviceUrl) throw new LinkError('broken');
  let r: Response;
  try {
    r = await fetch(`${serviceUrl}/${id}`, { signal: AbortSignal.timeout(30_000) });
  } catch {
    throw new LinkError('offline');
  }
  if (r.status === 404) throw new LinkError('gone');
  if (!r.ok) throw new LinkError('offline');
  return { type: r.headers.get('content-type') ?? '', bytes: new Uint8Array(await r.arrayBuffer()) };
}
