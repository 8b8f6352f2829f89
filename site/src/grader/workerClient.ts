// WorkerClient turns the messages to and from a web worker into calls that return promises. It serves the web workers
// of the grader and the compiler.
//
// Safari keeps a page in memory after the visitor leaves it, for the Back button. The web workers of two coding pages
// would exceed the memory of an iPad. So a client ends its web worker when the page is left, and later starts a new one
// that repeats the setup and the unanswered calls. In the same way, it replaces a web worker that could not start.

import { LoadError, waitForNetwork } from '../base/fetchFile.ts';

/** The call was cancelled on purpose, for example by WorkerClient.terminate. */
export class CancelledError extends Error {}

/** The web worker threw an exception. */
export class WorkerError extends Error {}

/** The compiler or the linker rejected the code. `output` contains its error messages. */
export class CompileError extends Error {
  readonly output: string;
  constructor(output: string) {
    super('the code does not compile');
    this.output = output;
  }
}

type Request = Record<string, unknown>;

/** No call has this ID, so the responses to repeated setup requests are ignored. */
const NO_CALL = 0;

interface PendingCall {
  request: Request;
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
  private readonly script: string;
  private readonly createWorker: () => Worker;
  private worker: Worker | undefined;
  private lastId = NO_CALL;
  private isPageHidden = false;
  private readonly lifetime = new AbortController();
  private readonly pendingCalls = new Map<number, PendingCall>();
  /** The requests that bring a new web worker into the current state, by name. */
  private readonly setup = new Map<string, Request>();
  /** Ends the wait for the web worker's script. */
  private stopWaiting: (() => void) | undefined;

  /** `script` names the web worker in error messages. The web worker must handle its requests in order. */
  constructor(script: string, createWorker: () => Worker) {
    this.script = script;
    this.createWorker = createWorker;
    this.startWorker();

    const onPageTransition = ({ type, persisted }: PageTransitionEvent): void => {
      if (!persisted) return;
      this.isPageHidden = type === 'pagehide';
      if (this.isPageHidden) this.stopWorker();
      else if (this.pendingCalls.size > 0) this.startWorker();
    };
    for (const type of ['pagehide', 'pageshow'] as const)
      globalThis.addEventListener?.(type, onPageTransition, { signal: this.lifetime.signal });
  }

  /** Sends `request` to the web worker, and resolves with the result. */
  call<T>(request: Request, progress?: PendingCall['progress']): Promise<T> {
    if (this.lifetime.signal.aborted) return Promise.reject(new CancelledError('ended'));

    const id = ++this.lastId;
    return new Promise<T>((done, fail) => {
      this.startWorker();
      this.pendingCalls.set(id, { request, done: done as (a: unknown) => void, fail, progress });
      this.worker?.postMessage({ id, ...request });
    });
  }

  /** Works like `call`, and repeats the request in each later web worker. It replaces the setup with the same name. */
  setUp<T>(name: string, request: Request): Promise<T> {
    // Until the call has ended, a new web worker gets it as a pending call, in its original order.
    return this.call<T>(request).finally(() => this.setup.set(name, request));
  }

  /** Stops the web worker. All pending and future calls fail with a CancelledError. */
  terminate(): void {
    this.lifetime.abort();
    // The setup may hold large modules, and the ended worker's handlers still refer to this client.
    this.setup.clear();
    this.stopWorker();
    this.failAll(new CancelledError('ended'));
  }

  private startWorker(): void {
    if (this.worker || this.isPageHidden) return;

    const worker = this.createWorker();
    this.worker = worker;
    void waitForNetwork(new Promise<void>((done) => (this.stopWaiting = done)));
    worker.onmessage = (e: MessageEvent<Message>) => this.receive(e.data);
    worker.onerror = (e) => {
      e.preventDefault();
      if (worker !== this.worker) return;
      // The event has a message only if the script arrived and threw an exception.
      if (e.message) {
        this.failAll(new WorkerError(e.message));
        return;
      }
      this.stopWorker();
      this.failAll(e.error ?? new LoadError(this.script));
    };

    for (const request of this.setup.values()) worker.postMessage({ id: NO_CALL, ...request });
    for (const [id, { request }] of this.pendingCalls) worker.postMessage({ id, ...request });
  }

  private stopWorker(): void {
    this.stopWaiting?.();
    this.worker?.terminate();
    this.worker = undefined;
  }

  private receive({ id, progress, output, thrown, answer }: Message): void {
    this.stopWaiting?.();
    const pending = this.pendingCalls.get(id);
    if (progress) {
      pending?.progress?.(progress);
      return;
    }

    this.pendingCalls.delete(id);
    if (output !== undefined) pending?.fail(new CompileError(output));
    else if (thrown !== undefined) pending?.fail(new WorkerError(thrown));
    else pending?.done(answer);
  }

  private failAll(e: Error): void {
    for (const pending of this.pendingCalls.values()) pending.fail(e);
    this.pendingCalls.clear();
  }
}
