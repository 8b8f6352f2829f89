// Grades the lab's election part in Firefox, and checks that the result has the same hashes as the grade command's
// result. To install Firefox, run `sh .ci/firefox`.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { serveSite, TIMEOUT_MS } from '../browser/browser.ts';
import { readFolder, root } from '../browser/coding.ts';
import { TEST_ALL } from '../cases.ts';
import { Cli } from '../unit/graders.ts';
import { assertResultPaneFits } from './resultPane.ts';

const firefox = [process.env['FIREFOX'], '/usr/bin/firefox-esr', '/usr/bin/firefox'].find(
  (p) => p && existsSync(p),
);

/** A headless Firefox with one tab, controlled through the WebDriver BiDi protocol. */
class Firefox {
  private next = 0;
  private readonly waiting = new Map<number, { done(v: unknown): void; fail(e: Error): void }>();
  private readonly socket: WebSocket;
  private context = '';

  private constructor(socket: WebSocket) {
    this.socket = socket;
    socket.onmessage = (e) => {
      const m = JSON.parse(String(e.data)) as {
        id?: number;
        type: string;
        result?: unknown;
        message?: string;
      };
      const w = this.waiting.get(m.id ?? -1);
      if (!w) return;
      this.waiting.delete(m.id!);
      if (m.type === 'success') w.done(m.result);
      else w.fail(new Error(m.message));
    };
  }

  /** Starts a browser that ends when `signal` aborts, even if it hangs. */
  static async start(signal: AbortSignal): Promise<Firefox> {
    const profile = mkdtempSync(`${tmpdir()}/raftlab-firefox-`);
    // The test needs only this machine, so Firefox stays offline.
    const prefs = { 'network.dns.disabled': true, 'network.proxy.type': 0 };
    writeFileSync(
      `${profile}/user.js`,
      Object.entries(prefs)
        .map(([name, value]) => `user_pref("${name}", ${value});\n`)
        .join(''),
    );

    const process = spawn(
      firefox!,
      ['--headless', '--no-remote', '--profile', profile, '--remote-debugging-port', '0'],
      { stdio: ['ignore', 'ignore', 'pipe'] },
    );
    signal.addEventListener('abort', () => process.kill('SIGKILL'));
    process.on('close', () => rmSync(profile, { recursive: true, force: true, maxRetries: 5 }));

    const url = await new Promise<string>((done, fail) => {
      let output = '';
      process.stderr!.on('data', (b) => {
        const m = /WebDriver BiDi listening on (ws:\/\/\S+)/.exec((output += String(b)));
        if (m) done(m[1]!);
      });
      process.on('exit', () => fail(new Error(`Firefox ended:\n${output}`)));
    });

    const socket = new WebSocket(`${url}/session`);
    await new Promise((done, fail) => {
      socket.onopen = done;
      socket.onerror = fail;
    });

    const f = new Firefox(socket);
    await f.send('session.new', { capabilities: {} });
    const tree = await f.send<{ contexts: { context: string }[] }>('browsingContext.getTree', {});
    f.context = tree.contexts[0]!.context;
    return f;
  }

  private send<T>(method: string, params: unknown): Promise<T> {
    const id = ++this.next;
    return new Promise<T>((done, fail) => {
      this.waiting.set(id, { done: done as (v: unknown) => void, fail });
      this.socket.send(JSON.stringify({ id, method, params }));
    });
  }

  async go(url: string): Promise<void> {
    await this.send('browsingContext.navigate', { context: this.context, url, wait: 'complete' });
  }

  /** Evaluates a JavaScript expression in the page, awaits it, and returns the result, which can't be an object. */
  async evaluate<T>(code: string): Promise<T> {
    const r = await this.send<{
      type: string;
      result?: { value: T };
      exceptionDetails?: { text: string };
    }>('script.evaluate', {
      expression: code,
      target: { context: this.context },
      awaitPromise: true,
    });
    if (r.type !== 'success') throw new Error(r.exceptionDetails?.text);
    return r.result!.value;
  }

  waitFor(selector: string): Promise<void> {
    return this.evaluate(`new Promise((done, fail) => {
      setTimeout(() => fail(new Error('timed out waiting for ${selector}')), ${TIMEOUT_MS});
      const look = () => (document.querySelector('${selector}') ? done() : setTimeout(look, 50));
      look();
    })`);
  }
}

test('Firefox shows the lab page, and grades as the command does', {
  skip: !TEST_ALL,
  timeout: 4 * TIMEOUT_MS,
}, async (t) => {
  assert.ok(firefox, 'Firefox is missing: run `sh .ci/firefox`, or set FIREFOX to its path');
  const correct = readFolder(`${root}grader/testdata/correct`);
  const cli = new Cli();
  t.after(() => cli.close());
  const server = await serveSite({ quick: true });
  t.after(() => server.close());
  const browser = await Firefox.start(t.signal);

  await browser.go(`${server.url}code/election/`);
  await assertResultPaneFits(browser);

  await browser.evaluate(`new Promise((done, fail) => {
    const open = indexedDB.open('raftlab-code', 1);
    open.onerror = () => fail(open.error);
    open.onsuccess = () => {
      const tx = open.result.transaction('folders', 'readwrite');
      tx.objectStore('folders').put({ files: ${JSON.stringify(correct)}, revision: 1 }, 'raft');
      tx.oncomplete = () => { open.result.close(); done(); };
    };
  })`);
  await browser.go(`${server.url}code/election/`);
  await browser.waitFor('.live .node.leader');

  await browser.evaluate(`Object.assign(document.querySelector('.runbar .what'), { value: 'part' })
    .dispatchEvent(new Event('change', { bubbles: true }))`);
  await browser.evaluate(`document.querySelector('.runbar .main').click()`);
  await browser.waitFor('.verdict, .told.refused');
  assert.equal(await browser.evaluate(`document.querySelector('.told.refused')?.innerText`), undefined);
  await browser.evaluate(`document.querySelector('.verdict .full').click()`);
  await browser.waitFor('.result .actions button');

  // Wrapping URL.createObjectURL captures the saved submission.
  const saved = await browser.evaluate<string>(`new Promise((done) => {
    const make = URL.createObjectURL;
    URL.createObjectURL = (blob) => { done(blob.text()); return make.call(URL, blob); };
    document.querySelector('.result .actions button').click();
  })`);
  const websiteResult = JSON.parse(saved) as { hash: string; module: string; status: string };
  const cliResult = cli.json(cli.folder(correct), 'election');
  assert.deepEqual(
    [websiteResult.status, websiteResult.hash, websiteResult.module],
    [cliResult.status, cliResult.hash, cliResult.module],
  );
});
