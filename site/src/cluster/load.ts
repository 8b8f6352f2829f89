// Downloads the cluster simulator, and hands it to the web worker that runs it.
import { fetchOk, formatMegabytes, LoadError, readModule, waitForNetwork } from '../base/fetchFile.ts';
import { langOf } from '../base/lang.ts';

const PROGRESS = {
  en: (done: string, total: string) => `Loading the simulator: ${done} of ${total}.`,
  zh: (done: string, total: string) => `模拟器正在下载：${done} / ${total}。`,
};

async function downloadSimulator(): Promise<WebAssembly.Module> {
  const { path, bytes, packed } = SIMULATOR_FILE;
  const describe = PROGRESS[langOf(document.documentElement.lang)];
  let done = 0;
  try {
    return await readModule(await fetchOk(import.meta.env.BASE_URL + path), bytes, (n) => {
      done += (n * packed) / bytes;
      pageLoading?.progress(describe(formatMegabytes(done), formatMegabytes(packed)));
    });
  } finally {
    pageLoading?.progress('');
  }
}

/** Sends the simulator to a new web worker (worker.ts). After a failed download, the page offers a reload. */
export async function sendSimulator(worker: Worker): Promise<void> {
  const started = new Promise((done, fail) => {
    worker.addEventListener('message', done, { once: true });
    // The event has a message only if the script arrived and threw an exception.
    worker.addEventListener('error', (e) =>
      fail(e.message ? new Error(e.message) : new LoadError('worker.js')),
    );
  });

  try {
    const [module] = await Promise.all([downloadSimulator(), waitForNetwork(started)]);
    worker.postMessage(module);
  } catch (e) {
    if (e instanceof LoadError) pageLoading?.report('failed');
    throw e;
  }
}
