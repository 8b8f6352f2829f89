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

async function fetchOk(url: string): Promise<Response> {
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
const fileUrl = (sizes: DownloadSizes, name: string): string =>
  folder + name + (sizes.files[name]?.zipped ? '.gz' : '');

/** The contents of a file, unpacked. */
async function openStream(sizes: DownloadSizes, name: string): Promise<ReadableStream<Uint8Array>> {
  const r = await fetchOk(fileUrl(sizes, name));
  // Some servers declare .gz as an encoding, and the browser unpacks it.
  const packed = sizes.files[name]?.zipped && r.headers.get('content-encoding') !== 'gzip';
  return packed ? r.body!.pipeThrough(new DecompressionStream('gzip')) : r.body!;
}

/** Bytes of a piece, whole or from its parts. */
async function fetchBytes(
  sizes: DownloadSizes,
  names: string[],
  onBytes: (n: number) => void,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (const name of names) {
    const reader = (await openStream(sizes, name)).getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      chunks.push(value);
      size += value.length;
      onBytes(value.length);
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
async function fetchModule(
  sizes: DownloadSizes,
  names: string[],
  onBytes: (n: number) => void,
): Promise<WebAssembly.Module> {
  const size = sizes.files[names[0]!]?.bytes ?? 0;
  if (names.length === 1) {
    // ?net goes past the service worker, whose answers have no machine code
    // kept with them; without a network its copy serves.
    const r = await fetchOk(`${folder}${names[0]!}?net`).catch(() => fetchOk(folder + names[0]!));
    if (r.headers.get('content-type')?.startsWith('application/wasm')) {
      const m = await WebAssembly.compileStreaming(r);
      onBytes(size);
      return m;
    }
    const b = await r.arrayBuffer();
    onBytes(size);
    return WebAssembly.compile(b);
  }
  return WebAssembly.compile((await fetchBytes(sizes, names, onBytes)) as Uint8Array<ArrayBuffer>);
}

/** Adds up what has come of several pieces, in bytes as they travel. */
class ProgressMeter {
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
  track(name: string): (n: number) => void {
    const f = this.sizes.files[name];
    const ratio = f ? f.packed / f.bytes : 1;
    return (n) => {
      this.done += n * ratio;
      this.progress(Math.min(this.done, this.total), this.total);
    };
  }
}

let editorAssets: Promise<EditorAssets> | undefined;

export const formatMegabytes = (n: number): string => `${(n / 1e6).toFixed(1)} MB`;

export async function fetchSizes(): Promise<DownloadSizes> {
  return (await (await fetchOk(`${folder}sizes.json`)).json()) as DownloadSizes;
}

const goLoaderUrl = (): string => new URL(`${base}wasm/wasm_exec.js`, location.href).href;
const fetchGraderModule = (sizes: DownloadSizes, meter: ProgressMeter): Promise<WebAssembly.Module> =>
  fetchModule(sizes, ['grader.wasm'], meter.track('grader.wasm'));

/** Fetches the grader alone. */
export async function loadGrader(progress: ProgressCallback): Promise<GraderModule> {
  const sizes = await fetchSizes();
  return {
    loader: goLoaderUrl(),
    grader: await fetchGraderModule(sizes, new ProgressMeter(sizes, ['grader.wasm'], progress)),
  };
}

/** Fetches what the editor needs, once. */
export function loadEditorAssets(progress: ProgressCallback): Promise<EditorAssets> {
  return (editorAssets ??= (async () => {
    const sizes = await fetchSizes();
    const meter = new ProgressMeter(sizes, ['grader.wasm', 'go/export.pack'], progress);
    const [manifest, grader, exportData] = await Promise.all([
      fetchOk(`${folder}go/manifest.json`).then((r) => r.json() as Promise<Manifest>),
      fetchGraderModule(sizes, meter),
      fetchBytes(sizes, ['go/export.pack'], meter.track('go/export.pack')),
    ]);
    void cacheForOffline(sizes, [
      'sizes.json',
      'grader.wasm',
      'go/manifest.json',
      'go/docs.json',
      'go/export.pack',
    ]);
    return { manifest, sizes, loader: goLoaderUrl(), grader, export: exportData };
  })().catch((e: unknown) => {
    editorAssets = undefined; // another try may do better
    throw e;
  }));
}

/** Fetches the comments of the standard library. */
export const loadDocs = async (): Promise<string> => (await fetchOk(`${folder}go/docs.json`)).text();

/** Fetches the compiler, the linker and the archives. */
export async function loadCompilerAssets(
  assets: EditorAssets,
  progress: ProgressCallback,
): Promise<CompilerAssets> {
  const { files } = assets.manifest;
  const names = ['compile', 'link', 'objects', 'kit'];
  const parts = (name: string) => files[name]!.parts.map((p) => `go/${p}`);
  const meter = new ProgressMeter(assets.sizes, names.flatMap(parts), progress);
  const trackAsset = (name: string) => meter.track(parts(name)[0]!);
  const [compile, link, objects, kit] = await Promise.all([
    fetchModule(assets.sizes, parts('compile'), trackAsset('compile')),
    fetchModule(assets.sizes, parts('link'), trackAsset('link')),
    fetchBytes(assets.sizes, parts('objects'), trackAsset('objects')),
    fetchBytes(assets.sizes, parts('kit'), trackAsset('kit')),
  ]);
  void cacheForOffline(assets.sizes, names.flatMap(parts));
  return { tools: { compile, link }, packs: { export: assets.export, objects, kit } };
}

/** Puts copies of files where the service worker finds them without a network. */
async function cacheForOffline(sizes: DownloadSizes, names: string[]): Promise<void> {
  try {
    await navigator.serviceWorker.ready; // on a first visit, it hasn't seen these files
    const cache = await caches.open(`raftlab-big-${sizes.key}`);
    for (const url of names.map((name) => fileUrl(sizes, name))) {
      if (await cache.match(url)) continue;
      const r = await fetch(url.endsWith('.wasm') ? `${url}?net` : url); // from the browser's own cache
      if (r.ok) await cache.put(url, r);
    }
  } catch {
    // A full disk, or no service worker, costs the next visit, not this one.
  }
}

/** Fetches a pack that only rare imports need. */
export function loadPack(
  assets: EditorAssets,
  name: string,
  progress: ProgressCallback,
): Promise<Uint8Array> {
  const parts = assets.manifest.files[name]!.parts.map((p) => `go/${p}`);
  const meter = new ProgressMeter(assets.sizes, parts, progress);
  return fetchBytes(assets.sizes, parts, meter.track(parts[0]!));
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
