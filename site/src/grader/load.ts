// Fetches the grader and the Go toolchain, and keeps them for the page's life.
// The editor's part comes first: with it one can write and see errors.

import type { Manifest } from './api.ts';

/** sizes.json: what is to come, in bytes as they travel. */
export interface DownloadSizes {
  key: string;
  /** zipped: there is a copy with .gz at the end of its name, for hosts that don't compress packs. */
  files: Record<string, { bytes: number; packed: number; zipped?: boolean }>;
}

export interface GraderModule {
  /** Address of Go's own loader. */
  loader: string;
  grader: WebAssembly.Module;
}

export interface EditorAssets extends GraderModule {
  manifest: Manifest;
  sizes: DownloadSizes;
  export: Uint8Array;
}

export interface CompilerAssets {
  tools: Record<string, WebAssembly.Module>;
  packs: Record<string, Uint8Array>;
}

/** Told how many bytes, as they travel, have come of how many. */
export type ProgressCallback = (done: number, total: number) => void;

const base = `${import.meta.env.BASE_URL.replace(/\/?$/, '/')}`;
const folder = `${base}toolchain/`;

/** A file could not be fetched. */
export class LoadError extends Error {
  readonly file: string;
  constructor(file: string, why: string) {
    super(`${file}: ${why}`);
    this.file = file;
  }
}

async function get(url: string): Promise<Response> {
  let r: Response;
  try {
    r = await fetch(url);
  } catch (e) {
    throw new LoadError(url, String(e instanceof Error ? e.message : e));
  }
  if (!r.ok) throw new LoadError(url, `HTTP ${r.status}`);
  return r;
}

/** The address of the smallest copy of a file. */
const address = (s: DownloadSizes, name: string): string =>
  folder + name + (s.files[name]?.zipped ? '.gz' : '');

/** The contents of a file, unpacked. */
async function open(s: DownloadSizes, name: string): Promise<ReadableStream<Uint8Array>> {
  const r = await get(address(s, name));
  // Some servers declare .gz as an encoding, and the browser unpacks it.
  const packed = s.files[name]?.zipped && r.headers.get('content-encoding') !== 'gzip';
  return packed ? r.body!.pipeThrough(new DecompressionStream('gzip')) : r.body!;
}

/** Bytes of a piece, whole or from its parts. */
async function bytes(s: DownloadSizes, names: string[], tell: (n: number) => void): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (const name of names) {
    const reader = (await open(s, name)).getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      chunks.push(value);
      size += value.length;
      tell(value.length);
    }
  }
  const out = new Uint8Array(size);
  let at = 0;
  for (const c of chunks) {
    out.set(c, at);
    at += c.length;
  }
  return out;
}

/**
 * A module. One file is compiled from the network's own response: only then may
 * the browser keep the machine code for the next visit.
 */
async function module(
  s: DownloadSizes,
  names: string[],
  tell: (n: number) => void,
): Promise<WebAssembly.Module> {
  const size = s.files[names[0]!]?.bytes ?? 0;
  if (names.length === 1) {
    // ?net goes past the service worker, whose answers have no machine code
    // kept with them; without a network its copy serves.
    const r = await get(`${folder}${names[0]!}?net`).catch(() => get(folder + names[0]!));
    if (r.headers.get('content-type')?.startsWith('application/wasm')) {
      const m = await WebAssembly.compileStreaming(r);
      tell(size);
      return m;
    }
    const b = await r.arrayBuffer();
    tell(size);
    return WebAssembly.compile(b);
  }
  return WebAssembly.compile((await bytes(s, names, tell)) as Uint8Array<ArrayBuffer>);
}

/** Adds up what has come of several pieces, in bytes as they travel. */
class Meter {
  private done = 0;
  private readonly total: number;
  private readonly progress: ProgressCallback;
  private readonly sizes: DownloadSizes;
  constructor(sizes: DownloadSizes, names: string[], progress: ProgressCallback) {
    this.sizes = sizes;
    this.progress = progress;
    this.total = names.reduce((n, f) => n + (sizes.files[f]?.packed ?? 0), 0);
    progress(0, this.total);
  }
  of(name: string): (n: number) => void {
    const f = this.sizes.files[name];
    const ratio = f ? f.packed / f.bytes : 1;
    return (n) => {
      this.done += n * ratio;
      this.progress(Math.min(this.done, this.total), this.total);
    };
  }
}

let stock: Promise<EditorAssets> | undefined;

export const formatMegabytes = (n: number): string => `${(n / 1e6).toFixed(1)} MB`;

export async function fetchSizes(): Promise<DownloadSizes> {
  return (await (await get(`${folder}sizes.json`)).json()) as DownloadSizes;
}

const goLoader = (): string => new URL(`${base}wasm/wasm_exec.js`, location.href).href;
const graderModule = (s: DownloadSizes, meter: Meter): Promise<WebAssembly.Module> =>
  module(s, ['grader.wasm'], meter.of('grader.wasm'));

/** Fetches the grader alone. */
export async function loadGrader(progress: ProgressCallback): Promise<GraderModule> {
  const s = await fetchSizes();
  return { loader: goLoader(), grader: await graderModule(s, new Meter(s, ['grader.wasm'], progress)) };
}

/** Fetches what the editor needs, once. */
export function loadEditorAssets(progress: ProgressCallback): Promise<EditorAssets> {
  return (stock ??= (async () => {
    const s = await fetchSizes();
    const meter = new Meter(s, ['grader.wasm', 'go/export.pack'], progress);
    const [manifest, grader, exported] = await Promise.all([
      get(`${folder}go/manifest.json`).then((r) => r.json() as Promise<Manifest>),
      graderModule(s, meter),
      bytes(s, ['go/export.pack'], meter.of('go/export.pack')),
    ]);
    void keep(s, ['sizes.json', 'grader.wasm', 'go/manifest.json', 'go/docs.json', 'go/export.pack']);
    return { manifest, sizes: s, loader: goLoader(), grader, export: exported };
  })().catch((e: unknown) => {
    stock = undefined; // another try may do better
    throw e;
  }));
}

/** Fetches the comments of the standard library. */
export const loadDocs = async (): Promise<string> => (await get(`${folder}go/docs.json`)).text();

/** Fetches the compiler, the linker and the archives. */
export async function loadCompilerAssets(
  s: EditorAssets,
  progress: ProgressCallback,
): Promise<CompilerAssets> {
  const { files } = s.manifest;
  const names = ['compile', 'link', 'objects', 'kit'];
  const parts = (name: string) => files[name]!.parts.map((p) => `go/${p}`);
  const meter = new Meter(s.sizes, names.flatMap(parts), progress);
  const tell = (name: string) => meter.of(parts(name)[0]!);
  const [compile, link, objects, kit] = await Promise.all([
    module(s.sizes, parts('compile'), tell('compile')),
    module(s.sizes, parts('link'), tell('link')),
    bytes(s.sizes, parts('objects'), tell('objects')),
    bytes(s.sizes, parts('kit'), tell('kit')),
  ]);
  void keep(s.sizes, names.flatMap(parts));
  return { tools: { compile, link }, packs: { export: s.export, objects, kit } };
}

/** Puts copies of files where the service worker finds them without a network. */
async function keep(s: DownloadSizes, names: string[]): Promise<void> {
  try {
    await navigator.serviceWorker.ready; // on a first visit, it hasn't seen these files
    const cache = await caches.open(`raftlab-big-${s.key}`);
    for (const url of names.map((name) => address(s, name))) {
      if (await cache.match(url)) continue;
      const r = await fetch(url.endsWith('.wasm') ? `${url}?net` : url); // from the browser's own cache
      if (r.ok) await cache.put(url, r);
    }
  } catch {
    // A full disk, or no service worker, costs the next visit, not this one.
  }
}

/** Fetches a pack that only rare imports need. */
export function loadPack(s: EditorAssets, name: string, progress: ProgressCallback): Promise<Uint8Array> {
  const parts = s.manifest.files[name]!.parts.map((p) => `go/${p}`);
  const meter = new Meter(s.sizes, parts, progress);
  return bytes(s.sizes, parts, meter.of(parts[0]!));
}

/** What a page without these cannot do. */
export function missingBrowserFeatures(): string[] {
  const out: string[] = [];
  if (typeof WebAssembly !== 'object' || typeof WebAssembly.compileStreaming !== 'function')
    out.push('WebAssembly');
  if (typeof Worker !== 'function') out.push('Web Workers');
  if (typeof BigInt64Array !== 'function') out.push('BigInt');
  if (typeof indexedDB !== 'object') out.push('IndexedDB');
  return out;
}
