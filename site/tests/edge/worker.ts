// Helpers for testing the Cloudflare Worker that stores shared runs: sample uploads, and access to its store.
import { readManifest, startEdge } from '../../scripts/edge.mjs';
import { ENGINE_VERSION } from '../../src/cluster/share.ts';
import { SCRIPT_TYPE, TRACE_TYPE } from '../../src/cluster/short.ts';
import { runNative } from '../unit/engine.ts';

export const SCRIPT =
  'raftlab-cluster 1\nkind raft\nservers 3\nclients 1\nseed 7\nset loss 0.05\nat 900000000 crash S1\nat 900000000 propose S2 2 x y\nuntil 2000000000\n';

/** Runs a script natively. Returns the run's hash and its two upload formats: text (`run`) and binary (`trace`). */
export function sampleRun(script = SCRIPT): { run: string; hash: string; trace: Uint8Array } {
  const { hash, trace } = runNative(script);
  return { run: `raftlab-run 1\nengine ${ENGINE_VERSION}\nhash ${hash}\n${script}`, hash, trace };
}

/** The options of an upload. */
export interface Sent {
  /** The Content-Type, or null to omit that header. */
  type?: string | null;
  headers?: Record<string, string>;
}

/** Uploads a run to the Worker at `url`. */
export function send(
  url: string,
  body: string | Uint8Array,
  { type = SCRIPT_TYPE, headers = {} }: Sent = {},
): Promise<Response> {
  const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body;
  return fetch(`${url}api/runs`, {
    method: 'POST',
    headers: { ...(type === null ? {} : { 'content-type': type }), ...headers },
    body: bytes as BufferSource,
  });
}

export type Edge = Awaited<ReturnType<typeof startEdge>>;

/**
 * Starts the Worker's real JavaScript entry point, but replaces the Go program with a stub that always answers 418.
 * The returned function `ask` requests a path and returns the HTTP status. A 418 shows that the request would reach
 * the Go program.
 */
export async function withoutGo(): Promise<{
  ask: (path: string, init?: RequestInit) => Promise<number>;
  close: () => Promise<void>;
}> {
  const manifest = readManifest();
  manifest.modules['worker.mjs'] = {
    type: 'esm',
    contents:
      'globalThis.Go = class { async run() {} }; export default { fetch: async () => new Response("Go is asked", { status: 418 }) }',
  };
  const edge = await startEdge({ manifest });
  return {
    ask: async (path, init = {}) => {
      const r = await fetch(edge.url + path, { redirect: 'manual', ...init });
      await r.arrayBuffer();
      return r.status;
    },
    close: () => edge.close(),
  };
}

/**
 * The methods of the Worker's key/value store that tests use. They are declared here because Miniflare's declaration
 * needs Cloudflare's package of type definitions.
 */
export interface Store {
  list(): Promise<{ keys: { name: string; expiration?: number }[] }>;
  get(key: string): Promise<string | null>;
  put(key: string, value: string, options: { expirationTtl: number }): Promise<void>;
}
export const openStore = async (e: Edge): Promise<Store> =>
  (await e.mf.getKVNamespace('RUNS')) as unknown as Store;

export { SCRIPT_TYPE, TRACE_TYPE };
