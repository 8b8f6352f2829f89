// Tests that a WorkerClient replaces its web worker without losing calls or state.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LoadError } from '../../src/base/fetchFile.ts';
import { WorkerClient } from '../../src/grader/workerClient.ts';

const page = new EventTarget();
Object.assign(globalThis, { addEventListener: page.addEventListener.bind(page) });
const send = (type: string) => page.dispatchEvent(Object.assign(new Event(type), { persisted: true }));

/** Answers each request with the number of the program that it opened last. */
class FakeWorker {
  onmessage!: (e: { data: unknown }) => void;
  onerror!: (e: Event) => void;
  isAlive = true;
  private program = 0;
  private readonly inbox: { id: number; open?: number }[] = [];

  postMessage(request: { id: number }): void {
    this.inbox.push(request);
  }

  terminate(): void {
    this.isAlive = false;
  }

  /** Handles one request, and reports whether there was one. */
  step(): boolean {
    const request = this.inbox.shift();
    if (!request || !this.isAlive) return false;
    this.program = request.open ?? this.program;
    this.onmessage({ data: { id: request.id, answer: this.program } });
    return true;
  }
}

test('each call sees the last setup before it, however the page is left or the script fails', async () => {
  for (let seed = 1; seed <= 100; seed++) {
    let worker!: FakeWorker;
    const client = new WorkerClient('worker.js', () => (worker = new FakeWorker()) as unknown as Worker);
    let program = 0;
    let unanswered = 0;
    let isHidden = false;
    const expectAnswer = (call: Promise<number>, expected: number): void => {
      unanswered++;
      call
        .then(
          (answer) => assert.equal(answer, expected, `seed ${seed}`),
          (e) => assert.ok(e instanceof LoadError, `seed ${seed}`),
        )
        .finally(() => unanswered--);
    };
    const actions = [
      () => expectAnswer(client.setUp('open', { open: ++program }), program),
      () => expectAnswer(client.call({}), program),
      () => worker.step(),
      () => worker.step(),
      () => worker.onerror(new Event('error')),
      () => {
        isHidden = !isHidden;
        send(isHidden ? 'pagehide' : 'pageshow');
      },
    ];

    for (let i = 0, random = seed; i < 50; i++) {
      random = (random * 48271) % 2147483647;
      actions[random % actions.length]!();
      await nextTurn();
      assert.ok(!(isHidden && worker.isAlive), `seed ${seed}: a hidden page has a web worker`);
    }

    send('pageshow');
    while (worker.step()) await nextTurn();
    assert.equal(unanswered, 0, `seed ${seed}`);
    client.terminate();
  }
});
