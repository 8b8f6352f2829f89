// Downloads the website's data files and WebAssembly modules. Each download reports its progress to pageLoading.ts,
// and fails with a LoadError, also if it breaks off halfway.
import { langOf } from './lang.ts';

/** A file could not be downloaded. The message is in the page's language. */
export class LoadError extends Error {
  /** The file's name, without its folder. */
  readonly file: string;

  constructor(url: string, cause?: unknown) {
    const file = url.split('/').at(-1)!;
    const lang = langOf(globalThis.document?.documentElement.lang);
    super({ en: `${file} could not be downloaded`, zh: `无法下载 ${file}` }[lang], { cause });
    this.file = file;
  }

  /** Whether the host lacks the file. No retry can succeed then, and the page's notice offers a reload. */
  get needsReload(): boolean {
    return this.cause === 404;
  }
}

export const formatMegabytes = (n: number): string => `${(n / 1e6).toFixed(1)} MB`;

/** Returns `work`, and lets the page show a notice if it stalls. */
export const waitForNetwork = <T>(work: Promise<T>): Promise<T> =>
  globalThis.pageLoading?.waitFor(work) ?? work;

/** Fetches `url`, and throws a LoadError on a network error or an HTTP error status. */
export async function fetchOk(url: string): Promise<Response> {
  const response = await waitForNetwork(fetch(url)).catch((e: unknown) => {
    throw new LoadError(url, e);
  });
  if (response.status === 404) globalThis.pageLoading?.report('missing');
  if (!response.ok) throw new LoadError(url, response.status);
  return response;
}

/** Passes each chunk of a response's body to `onChunk`. It decompresses .gz files, and recordings (.run). */
export async function readBody(response: Response, onChunk: (chunk: Uint8Array) => void): Promise<void> {
  const { url, headers, body } = response;
  // Some servers send a .gz file with "Content-Encoding: gzip". The browser then decompresses the file itself.
  const isZipped =
    url.endsWith('.run') || (url.endsWith('.gz') && headers.get('content-encoding') !== 'gzip');
  const reader = (isZipped ? body!.pipeThrough(new DecompressionStream('gzip')) : body!).getReader();
  try {
    for (;;) {
      const { done, value } = await waitForNetwork(reader.read());
      if (done) return;
      globalThis.pageLoading?.progress();
      onChunk(value);
    }
  } catch (e) {
    throw new LoadError(url, e);
  }
}

export async function readText(response: Response): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  await readBody(response, (chunk) => {
    text += decoder.decode(chunk, { stream: true });
  });
  return text;
}

/** Compiles a WebAssembly module. Streaming compilation works only if the host sent the right content type. */
export async function compileResponse(response: Response): Promise<WebAssembly.Module> {
  return response.headers.get('content-type') === 'application/wasm'
    ? WebAssembly.compileStreaming(response)
    : WebAssembly.compile(await response.arrayBuffer());
}

/** Compiles a WebAssembly module of `size` bytes while it arrives. `onBytes` receives the size of each chunk. */
export async function readModule(
  response: Response,
  size: number,
  onBytes: (n: number) => void,
): Promise<WebAssembly.Module> {
  // Browsers cache the machine code only if they compile the original response, so count the bytes of a clone.
  const clone = response.clone();
  const compiled = compileResponse(response);
  // If the download breaks off, report that instead of the compiler's complaint.
  compiled.catch(() => undefined);

  let received = 0;
  await readBody(clone, ({ length }) => {
    received += length;
    onBytes(length);
  });
  if (received !== size) throw new LoadError(response.url);
  return compiled;
}

/** Downloads a recording as text. After a failure, the page offers a reload. */
export async function fetchGzippedText(url: string): Promise<string> {
  try {
    return await readText(await fetchOk(url));
  } catch (e) {
    if (e instanceof LoadError) globalThis.pageLoading?.report('failed');
    throw e;
  }
}
