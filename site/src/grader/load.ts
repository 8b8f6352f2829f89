// Downloads the grader and the Go toolchain, which scripts/build-toolchain.mjs puts into /toolchain/. A "pack" is a
// file of concatenated, precompiled Go packages.
//
// The files are large, so they load in three phases. The editor's assets come first, because they are enough to write
// code and see errors. The compiler and the linker follow. Rarely imported packages load on demand.

import { compileResponse, LoadError, readBody, readModule, readText } from '../base/fetchFile.ts';
import type { Manifest } from './api.ts';
import { readStoredFile } from './storedFiles.ts';

/** A file on the host. `path` is relative to the website's base, and `bytes` is the uncompressed size. */
interface Part {
  path: string;
  bytes: number;
}

/** The contents of sizes.json, which lists the toolchain's files. */
export interface ToolchainIndex {
  /**
   * The files by name, such as "go/link.wasm". `bytes` is the uncompressed size, and `packed` the size of the
   * download. The build adds `parts`. There are several parts if the host limits the size of a file.
   */
  files: Record<string, { bytes: number; packed: number; parts?: Part[] }>;
}

/** The files that the editor needs to check code without compiling it. */
export interface EditorAssets {
  manifest: Manifest;
  index: ToolchainIndex;
  /** The pack with the standard library's export data, which the type checker reads. */
  export: Uint8Array;
}

export interface CompilerAssets {
  tools: Record<string, WebAssembly.Module>;
  packs: Record<string, Uint8Array>;
}

/** Receives the progress of a download, in compressed bytes. */
export type ProgressCallback = (done: number, total: number) => void;

const GRADER_FILE = 'grader.wasm';
const EDITOR_FILES = [GRADER_FILE, 'go/export.pack', 'go/manifest.json'];
const COMPILER_FILES = ['go/compile.wasm', 'go/link.wasm', 'go/objects.pack', 'go/kit.pack'];

const urlOf = (path: string): string => import.meta.env.BASE_URL + path;

const packedSize = (index: ToolchainIndex, names: readonly string[]): number =>
  names.reduce((sum, name) => sum + index.files[name]!.packed, 0);

/** A Download fetches several files, and adds up their progress. */
class Download {
  private done = 0;
  private readonly total: number;
  private readonly index: ToolchainIndex;
  private readonly progress: ProgressCallback | undefined;

  constructor(index: ToolchainIndex, names: readonly string[], progress?: ProgressCallback) {
    this.index = index;
    this.progress = progress;
    this.total = packedSize(index, names);
    progress?.(0, this.total);
  }

  async bytes(name: string): Promise<Uint8Array<ArrayBuffer>> {
    const whole = new Uint8Array(this.index.files[name]!.bytes);
    let start = 0;
    for (const { path, bytes } of this.partsOf(name)) {
      const part = whole.subarray(start, start + bytes);
      start += await readStoredFile(urlOf(path), async (response) => {
        let received = 0;
        await readBody(response, (chunk) => {
          part.set(chunk, received);
          received += chunk.length;
          this.count(name, chunk.length);
        });
        if (received !== bytes) throw new LoadError(path);
        return received;
      });
    }
    return whole;
  }

  async text(name: string): Promise<string> {
    return new TextDecoder().decode(await this.bytes(name));
  }

  async module(name: string): Promise<WebAssembly.Module> {
    const parts = this.partsOf(name);
    if (parts.length > 1) return WebAssembly.compile(await this.bytes(name));

    const { path, bytes } = parts[0]!;
    return readStoredFile(urlOf(path), async (response, isStored) => {
      if (!isStored) return readModule(response, bytes, (n) => this.count(name, n));

      const module = await compileResponse(response);
      this.count(name, bytes);
      return module;
    });
  }

  private partsOf(name: string): Part[] {
    const { parts, bytes } = this.index.files[name]!;
    return parts ?? [{ path: `toolchain/${name}`, bytes }];
  }

  /** Records the arrival of `n` uncompressed bytes, which it converts with the file's compression ratio. */
  private count(name: string, n: number): void {
    const { packed, bytes } = this.index.files[name]!;
    this.done += (n * packed) / bytes;
    this.progress?.(Math.min(this.done, this.total), this.total);
  }
}

/**
 * Works like Promise.all, but lets the other downloads finish before it reports a failure. They are then stored, and a
 * retry fetches only the file that failed.
 */
async function finishAll<const T extends readonly Promise<unknown>[]>(downloads: T) {
  await Promise.allSettled(downloads);
  return Promise.all(downloads);
}

let loadedIndex: ToolchainIndex | undefined;

async function loadIndex(): Promise<ToolchainIndex> {
  loadedIndex ??= await readStoredFile(urlOf(TOOLCHAIN_INDEX_PATH), async (response) => {
    try {
      return JSON.parse(await readText(response)) as ToolchainIndex;
    } catch (e) {
      throw new LoadError(response.url, e);
    }
  });
  return loadedIndex;
}

/** Returns the compressed bytes that loadGrader, loadEditorAssets and loadCompilerAssets download. */
export async function fetchSizes(): Promise<{ grader: number; editor: number; tools: number }> {
  const index = await loadIndex();
  return {
    grader: packedSize(index, [GRADER_FILE]),
    editor: packedSize(index, EDITOR_FILES),
    tools: packedSize(index, COMPILER_FILES),
  };
}

/** The module that all web workers of the grader share. Its machine code is too large to keep in a hidden page. */
let grader: Promise<WebAssembly.Module> | undefined;
globalThis.addEventListener?.('pagehide', () => {
  grader = undefined;
});

function shareGrader(download: Download): Promise<WebAssembly.Module> {
  grader = download.module(GRADER_FILE).catch((e: unknown) => {
    grader = undefined; // let the next call retry the download
    throw e;
  });
  return grader;
}

/** Returns the grader, and downloads it if necessary, without the Go toolchain. */
export async function loadGrader(progress?: ProgressCallback): Promise<WebAssembly.Module> {
  const index = await loadIndex();
  return grader ?? shareGrader(new Download(index, [GRADER_FILE], progress));
}

/** Downloads the editor's assets together with the grader. */
export async function loadEditorAssets(progress: ProgressCallback): Promise<EditorAssets> {
  const index = await loadIndex();
  const download = new Download(index, EDITOR_FILES, progress);
  const [, exportData, manifest] = await finishAll([
    shareGrader(download),
    download.bytes('go/export.pack'),
    download.text('go/manifest.json'),
  ]);
  return { index, export: exportData, manifest: JSON.parse(manifest) as Manifest };
}

/** Downloads the doc comments of Go's standard library, as JSON. */
export const loadDocs = ({ index }: EditorAssets): Promise<string> =>
  new Download(index, []).text('go/docs.json');

/** Downloads the compiler, the linker and the packs that every build needs. */
export async function loadCompilerAssets(
  assets: EditorAssets,
  progress: ProgressCallback,
): Promise<CompilerAssets> {
  const download = new Download(assets.index, COMPILER_FILES, progress);
  const [compile, link, objects, kit] = await finishAll([
    download.module('go/compile.wasm'),
    download.module('go/link.wasm'),
    download.bytes('go/objects.pack'),
    download.bytes('go/kit.pack'),
  ]);
  return { tools: { compile, link }, packs: { export: assets.export, objects, kit } };
}

/** Downloads an additional pack, for code that imports a rarely used package. */
export function loadPack(
  { index }: EditorAssets,
  name: string,
  progress: ProgressCallback,
): Promise<Uint8Array> {
  const file = `go/${name}.pack`;
  return new Download(index, [file], progress).bytes(file);
}

/** Returns the names of the features that the coding pages need and this browser lacks. */
export function missingBrowserFeatures(): string[] {
  const out: string[] = [];
  if (typeof WebAssembly !== 'object' || typeof WebAssembly.compileStreaming !== 'function')
    out.push('WebAssembly');
  if (typeof Worker !== 'function') out.push('Web Workers');
  if (typeof BigInt64Array !== 'function') out.push('BigInt');
  if (typeof indexedDB !== 'object') out.push('IndexedDB');
  if (typeof DecompressionStream !== 'function') out.push('DecompressionStream');
  return out;
}
