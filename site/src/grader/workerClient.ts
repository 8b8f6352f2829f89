// WorkerClient turns the messages to and from a web worker into calls that return promises. It serves the web workers
// of the grader and the compiler.

/** The call was cancelled on purpose, for example by WorkerClient.terminate. */
export class CancelledError extends Error {}

/** The web worker threw an exception or could not start. */
export class WorkerError extends Error {}

/** The compiler or the linker rejected the code. `output` contains its error messages. */
export class CompileError extends Error {
  readonly output: string;
  constructor(output: string) {
    super('the code does not compile');
    this.output = output;
  }
}

interface PendingCall {
  done(answer: unknown): void;
  fail(e: Error): void;
  progress?: ((p: { done: number; total: number }) => void) | undefined;
}

/** A message from the web worker about the call with the given `id`. */
interface Message {
  id: number;
  /** The result of a successful call. */
  answer?: unknown;
  /** The message of an exception in the web worker. */
  thrown?: string;
  /** The error output of the compiler or the linker. */
  output?: string;
  /** A progress report. The call is still pending after such a message. */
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

  /** Sends `message` to the web worker, and resolves with the result. */
  call<T>(message: Record<string, unknown>, progress?: PendingCall['progress']): Promise<T> {
    if (this.terminated) return Promise.reject(new CancelledError('ended'));

    const id = ++this.lastId;
    return new Promise<T>((done, fail) => {
      this.pendingCalls.set(id, { done: done as (a: unknown) => void, fail, progress });
      this.worker.postMessage({ id, ...message });
    });
  }

  /** Stops the web worker. All pending and future calls fail with a CancelledError. */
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
