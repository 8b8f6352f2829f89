// Downloads the grader and the Go toolchain, which scripts/build-toolchain.mjs puts into /toolchain/. A "pack" is a
// file of concatenated, precompiled Go packages.
//
// The files are large, so they load in three phases. The editor's assets come first, because they are enough to write
// code and see errors. The compiler and the linker follow. Rarely imported packages load on demand.

import type { Manifest } from './api.ts';

/** The contents of sizes.json, which lists the toolchain's files so that downloads can show their progress. */
export interface DownloadSizes {
  /**
   * A hash of all toolchain files. The offline cache is named after this hash, so the cache stays valid across builds
   * of the website as long as the toolchain is unchanged.
   */
  key: string;
  /**
   * The files by path. `bytes` is the uncompressed size, and `packed` the size of the download. If `zipped` is set,
   * there is a copy with the suffix .gz, for hosts that don't compress packs themselves.
   */
  files: Record<string, { bytes: number; packed: number; zipped?: boolean }>;
}

export interface GraderModule {
  /** The URL of Go's WebAssembly loader, wasm_exec.js. */
  loader: string;
  grader: WebAssembly.Module;
}

/** The files that the editor needs to check code without compiling it. */
export interface EditorAssets extends GraderModule {
  manifest: Manifest;
  sizes: DownloadSizes;
  /** The pack with the standard library's export data, which the type checker reads. */
  export: Uint8Array;
}

export interface CompilerAssets {
  tools: Record<string, WebAssembly.Module>;
  packs: Record<string, Uint8Array>;
}

/** Receives the progress of a download, in compressed bytes. */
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

/** Fetches `url`, and throws a LoadError on a network error or an HTTP error status. */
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

/** Returns the URL of a toolchain file, or of its .gz copy if there is one. */
const fileUrl = (sizes: DownloadSizes, name: string): string =>
  folder + name + (sizes.files[name]?.zipped ? '.gz' : '');

/** Starts downloading a file, and returns a stream of its uncompressed contents. */
async function openStream(sizes: DownloadSizes, name: string): Promise<ReadableStream<Uint8Array>> {
  const r = await fetchOk(fileUrl(sizes, name));
  // Some servers send a .gz file with "Content-Encoding: gzip". The browser then decompresses the file itself.
  const packed = sizes.files[name]?.zipped && r.headers.get('content-encoding') !== 'gzip';
  return packed ? r.body!.pipeThrough(new DecompressionStream('gzip')) : r.body!;
}

/** Downloads the parts of a file and concatenates them. `onBytes` receives the uncompressed size of each chunk. */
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
 * Downloads and compiles a WebAssembly module whose parts are `names`. A module with a single part is compiled
 * straight from the network response, because only then can the browser cache the machine code for the next visit.
 */
async function fetchModule(
  sizes: DownloadSizes,
  names: string[],
  onBytes: (n: number) => void,
): Promise<WebAssembly.Module> {
  const size = sizes.files[names[0]!]?.bytes ?? 0;
  if (names.length === 1) {
    // The query "?net" bypasses the service worker, because Chromium caches no machine code for a service worker's
    // responses. If the network is down, the second request gets the service worker's copy.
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

/** Adds up the progress of several downloads, in compressed bytes. */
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

  /**
   * Returns a callback that records the arrival of `n` uncompressed bytes of the named file. The callback converts `n`
   * to compressed bytes, using the file's compression ratio.
   */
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

/** Downloads only the grader, without the Go toolchain. */
export async function loadGrader(progress: ProgressCallback): Promise<GraderModule> {
  const sizes = await fetchSizes();
  return {
    loader: goLoaderUrl(),
    grader: await fetchGraderModule(sizes, new ProgressMeter(sizes, ['grader.wasm'], progress)),
  };
}

/** Downloads the editor's assets. Later calls share the first call's result, and receive no progress. */
export function loadEditorAssets(progress: ProgressCallback): Promise<EditorAssets> {
  editorAssets ??= (async () => {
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
    editorAssets = undefined; // let the next call retry the download
    throw e;
  });
  return editorAssets;
}

/** Downloads the doc comments of Go's standard library, as JSON. */
export const loadDocs = async (): Promise<string> => (await fetchOk(`${folder}go/docs.json`)).text();

/** Downloads the compiler, the linker and the packs that every build needs. */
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

/** Copies the named files into the service worker's cache (scripts/sw.js), so that they are available offline. */
async function cacheForOffline(sizes: DownloadSizes, names: string[]): Promise<void> {
  try {
    // On a first visit, the downloads may finish before the service worker starts. The service worker then never sees
    // the files, so this function fills the cache itself.
    await navigator.serviceWorker.ready;
    const cache = await caches.open(`raftlab-big-${sizes.key}`);
    for (const url of names.map((name) => fileUrl(sizes, name))) {
      if (await cache.match(url)) continue;
      // The file was just downloaded, so this request normally hits the browser's HTTP cache.
      const r = await fetch(url.endsWith('.wasm') ? `${url}?net` : url);
      if (r.ok) await cache.put(url, r);
    }
  } catch {
    // The disk is full, or there is no service worker. Only later visits need the copies, so ignore the error.
  }
}

/** Downloads an additional pack, for code that imports a rarely used package. */
export function loadPack(
  assets: EditorAssets,
  name: string,
  progress: ProgressCallback,
): Promise<Uint8Array> {
  const parts = assets.manifest.files[name]!.parts.map((p) => `go/${p}`);
  const meter = new ProgressMeter(assets.sizes, parts, progress);
  return fetchBytes(assets.sizes, parts, meter.track(parts[0]!));
}

/** Returns the names of the features that the coding pages need and this browser lacks. */
export function missingBrowserFeatures(): string[] {
  const out: string[] = [];
  if (typeof WebAssembly !== 'object' || typeof WebAssembly.compileStreaming !== 'function')
    out.push('WebAssembly');
  if (typeof Worker !== 'function') out.push('Web Workers');
  if (typeof BigInt64Array !== 'function') out.push('BigInt');
  if (typeof indexedDB !== 'object') out.push('IndexedDB');
  return out;
}
