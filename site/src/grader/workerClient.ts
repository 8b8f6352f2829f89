// Calls to a worker, each answered once. When the worker is ended, calls that
// wait fail with Cancelled, and so does every later call.

/** The work was given up because somebody asked for it. */
export class CancelledError extends Error {}

/** The worker itself failed. */
export class WorkerError extends Error {}

/** A tool refused the code; output is what it printed. */
export class CompileError extends Error {
  readonly output: string;
  constructor(output: string) {
    super('a tool refused the code');
    this.output = output;
  }
}

interface PendingCall {
  done(answer: unknown): void;
  fail(e: Error): void;
  progress?: ((p: { done: number; total: number }) => void) | undefined;
}

interface Message {
  id: number;
  answer?: unknown;
  thrown?: string;
  output?: string;
  progress?: { done: number; total: number };
}

export class WorkerClient {
  private readonly worker: Worker;
  private lastId = 0;
  private terminated = false;
  private readonly pendingCalls = new Map<number, PendingCall>();

  constructor(worker: Worker) {
    this.worker = worker;
    worker.onmessage = (e: MessageEvent<Message>) => {
      const pending = this.pendingCalls.get(e.data.id);
      if (e.data.progress) {
        pending?.progress?.(e.data.progress);
        return;
      }
      this.pendingCalls.delete(e.data.id);
      if (e.data.output !== undefined) pending?.fail(new CompileError(e.data.output));
      else if (e.data.thrown !== undefined) pending?.fail(new WorkerError(e.data.thrown));
      else pending?.done(e.data.answer);
    };
    worker.onerror = (e) => {
      e.preventDefault();
      this.failAll(new WorkerError(e.message || 'the worker could not start'));
    };
  }

  call<T>(message: Record<string, unknown>, progress?: PendingCall['progress']): Promise<T> {
    if (this.terminated) return Promise.reject(new CancelledError('ended'));
    const id = ++this.lastId;
    return new Promise<T>((done, fail) => {
      this.pendingCalls.set(id, { done: done as (a: unknown) => void, fail, progress });
      this.worker.postMessage({ id, ...message });
    });
  }

  terminate(): void {
    this.terminated = true;
    this.worker.terminate();
    this.failAll(new CancelledError('ended'));
  }

  private failAll(e: Error): void {
    for (const pending of this.pendingCalls.values()) pending.fail(e);
    this.pendingCalls.clear();
  }
}
