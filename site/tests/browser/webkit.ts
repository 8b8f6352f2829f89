// Drives WebKitGTK, which has Safari's engine, through classic WebDriver. To install it, run `sh .ci/webkit`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { TIMEOUT_MS } from './browser.ts';

const SETTINGS = {
  // On two cores, optimization would occupy the only compiler thread for minutes.
  JSC_useOMGJIT: '0',
  JSC_numberOfWasmCompilerThreads: '3',
  // These are two limits of iOS.
  JSC_maxPerThreadStackUsage: '524288',
  JSC_maxNumWasmFastMemories: '3',
  // Without a GPU, compositing would use most of the CPU time.
  WEBKIT_DISABLE_COMPOSITING_MODE: '1',
  NO_AT_BRIDGE: '1',
};

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Repeats `check` until it returns true. An error counts as false, because a page may be in the middle of loading. */
async function poll(what: string, check: () => Promise<unknown>): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  while (!(await check().catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(250);
  }
}

/** Returns the peak resident memory of the largest process in a process group, in bytes. */
function peakMemory(group: number): number {
  const peaks = readdirSync('/proc').map((pid) => {
    try {
      const status = readFileSync(`/proc/${pid}/status`, 'utf8');
      const field = (name: string) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1] ?? 0);
      return field('NSpgid') === group ? field('VmHWM') * 1024 : 0;
    } catch {
      return 0; // not a process, or it has ended
    }
  });
  return Math.max(...peaks);
}

/** Starts a browser with one tab and empty storage. */
export async function startWebKit() {
  const home = mkdtempSync(`${tmpdir()}/raftlab-webkit-`);
  const xvfb = spawn('Xvfb', ['-displayfd', '1', '-screen', '0', '1400x1000x24', '-nolisten', 'tcp'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const display = String(await once(xvfb.stdout, 'data')).trim();
  const port = await freePort();
  const driver = spawn('WebKitWebDriver', [`--port=${port}`, '--host=127.0.0.1'], {
    detached: true, // the browser's processes join this process group, so that close can end them all
    stdio: 'ignore',
    env: { ...process.env, ...SETTINGS, HOME: home, DISPLAY: `:${display}` },
  });
  const close = (): void => {
    process.off('exit', close);
    xvfb.kill();
    process.kill(-driver.pid!, 'SIGKILL');
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  };
  process.on('exit', close);

  let url = `http://127.0.0.1:${port}`;
  async function call<T>(path: string, body?: object): Promise<T> {
    const response = await fetch(url + path, body && { method: 'POST', body: JSON.stringify(body) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  }
  await poll('the driver', () => call('/status'));
  url += `/session/${(await call<{ sessionId: string }>('/session', { capabilities: {} })).sessionId}`;

  const evaluate = <T>(code: string) => call<T>('/execute/sync', { script: `return (${code})`, args: [] });
  const waitFor = (selector: string) =>
    poll(selector, () => evaluate(`!!document.querySelector('${selector}')`));
  return {
    call,
    close,
    evaluate,
    waitFor,
    peakMemory: () => peakMemory(driver.pid!),
    async click(selector: string): Promise<void> {
      await waitFor(selector);
      const element = await call<object>('/element', { using: 'css selector', value: selector });
      await call(`/element/${Object.values(element)[0]}/click`, {});
    },
  };
}
