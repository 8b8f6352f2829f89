// Short links refer to runs that a Cloudflare Worker (wasm/edge) stores. The Worker is optional. If a host has the
// Worker, the file share.json contains the URL of the Worker's API. Otherwise, the website sends no API requests.
//
// A short link redirects to a page with the fragment "#s1.<id>", and that page downloads the run. A run is stored as a
// trace file or as text. The text consists of the lines "raftlab-run 1", "engine VERSION" and "hash HASH", followed by
// the script that reproduces the run.

import { LinkError, type SharedScript } from './share.ts';

const base = import.meta.env?.BASE_URL?.replace(/\/?$/, '/') ?? '/';
export const SCRIPT_TYPE = 'application/vnd.raftlab.run';
export const TRACE_TYPE = 'application/vnd.raftlab.trace';
/** The upload limits by content type. They must equal MaxScript and MaxTrace in wasm/internal/share. */
const MAX_UPLOAD_BYTES = { [SCRIPT_TYPE]: 256 << 10, [TRACE_TYPE]: 1 << 20 };
const FORMAT_LINE = 'raftlab-run 1';

/** The URL of an uploaded run, and the date on which it expires. */
export interface ShortLink {
  link: string;
  until: Date;
}

/** Formats a script with its engine version and hash as the text that the Cloudflare Worker stores. */
export function serializeRun(s: SharedScript): string {
  return `${FORMAT_LINE}\nengine ${s.engine}\nhash ${s.hash}\n${s.script}`;
}

/** Parses the output of serializeRun. Throws a LinkError if the text is damaged or has a newer format. */
export function parseRun(text: string): SharedScript {
  const [head, engine, hash, ...script] = text.split('\n');
  if (head !== FORMAT_LINE) throw new LinkError(head?.startsWith('raftlab-run ') ? 'newer' : 'broken');
  if (!engine?.startsWith('engine ') || !/^hash [0-9a-f]{64}$/.test(hash ?? ''))
    throw new LinkError('broken');
  return { engine: engine.slice(7), hash: hash!.slice(5), script: script.join('\n') };
}

/**
 * Returns the run ID in a URL fragment, which is given without its "#". Returns '' if the ID is malformed, and null if
 * the fragment is not a short link.
 */
export function shortId(fragment: string): string | null {
  return /^s1\.([rt][\w-]{20})$/.exec(fragment)?.[1] ?? (fragment.startsWith('s1.') ? '' : null);
}

/** Returns the URL of the API that stores runs, or '' if this host has none. Throws on a network error. */
export async function fetchServiceUrl(): Promise<string> {
  const text = await (await fetch(`${base}share.json`, { signal: AbortSignal.timeout(10_000) })).text();
  try {
    const { runs } = JSON.parse(text) as { runs?: unknown };
    return typeof runs === 'string' ? runs : '';
  } catch {
    return '';
  }
}

/**
 * Uploads a run and returns its short link. Returns null if the run is too large, the host has no Cloudflare Worker,
 * or the upload fails.
 */
export async function uploadRun(
  type: typeof SCRIPT_TYPE | typeof TRACE_TYPE,
  body: Uint8Array | string,
): Promise<ShortLink | null> {
  const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body;
  const serviceUrl = bytes.length <= MAX_UPLOAD_BYTES[type] ? await fetchServiceUrl().catch(() => '') : '';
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
    // The network is unavailable. The caller can still share a long link, which contains the run itself.
    return null;
  }
}

/**
 * Downloads a stored run with its content type. Throws a LinkError, with code 'gone' for an unknown or expired ID.
 */
export async function fetchRun(id: string): Promise<{ type: string; bytes: Uint8Array }> {
  try {
    const serviceUrl = id ? await fetchServiceUrl() : '';
    if (!serviceUrl) throw new LinkError('broken');

    const r = await fetch(`${serviceUrl}/${id}`, { signal: AbortSignal.timeout(30_000) });
    if (!r.ok) throw new LinkError(r.status === 404 ? 'gone' : 'offline');
    return { type: r.headers.get('content-type') ?? '', bytes: new Uint8Array(await r.arrayBuffer()) };
  } catch (e) {
    throw e instanceof LinkError ? e : new LinkError('offline');
  }
}
