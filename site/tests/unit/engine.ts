// Runs the simulator of the lessons and the playground without a browser: as WebAssembly in Node.js (Engine), or as a
// native program (runNative).

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { ClusterFunctions as Raw } from '../../src/base/go.d.ts';
import { ActionError, type ClusterUpdate } from '../../src/cluster/api.ts';
import { loadEngine } from '../../src/cluster/nodeLoader.ts';
import { type ActionTarget, LiveSession } from '../../src/cluster/session.ts';
import { RecordDecoder, type TraceRecord } from '../../src/player/trace.ts';
import { REPLAY } from '../tools.ts';

export const root = fileURLToPath(new URL('../../..', import.meta.url));

/** A cluster that runs on the calling thread. */
export class Engine implements ActionTarget {
  /** The virtual time in ns. */
  now = 0;
  /** Called with the new trace records (simulator events) each time the cluster changes. */
  onrecords: (r: TraceRecord[], now: number) => void = () => {};
  private readonly raw: Raw;

  private constructor(raw: Raw) {
    this.raw = raw;
  }

  static async load(): Promise<Engine> {
    return new Engine(await loadEngine(`${root}site/public/wasm`));
  }

  create(script: string): void {
    this.publishRecords(this.raw.create(script));
  }

  rewind(t: number, actions: number): void {
    this.publishRecords(this.raw.rewind(t, actions));
  }

  async runTo(t: number): Promise<void> {
    while (this.now < t) this.publishRecords(this.raw.advance(t, 1e9));
  }

  async act(line: string): Promise<void> {
    const r = this.raw.act(line);
    if (typeof r === 'object') throw new ActionError(r.error, r.refusal);
    this.publishRecords(this.now);
  }

  /** Runs a script in a LiveSession, as the playground does. It replaces `onrecords`, and ends any earlier session. */
  openSession(script: string): LiveSession {
    const pending: TraceRecord[] = [];
    this.onrecords = (records) => pending.push(...records);
    const update = (): ClusterUpdate => ({
      records: pending.splice(0),
      now: this.now,
      flights: new Float64Array(),
    });

    this.create(script);
    return new LiveSession(
      {
        create: async (text) => {
          this.create(text);
          return update();
        },
        rewind: async (t, actions) => {
          this.rewind(t, actions);
          return update();
        },
        act: async (line) => {
          await this.act(line);
          return { line, update: update() };
        },
        advance: async (t) => {
          await this.runTo(t);
          return update();
        },
        close: () => {},
      },
      script,
      update(),
    );
  }

  hash(): string {
    return this.raw.hash();
  }

  script(): string {
    return this.raw.script();
  }

  /**
   * Handles the result of a simulator call, which is an error or the new virtual time. An error is thrown. Otherwise,
   * this method updates `now`, and passes the new records to `onrecords`.
   */
  private publishRecords(r: number | { error: string }): void {
    if (typeof r === 'object') throw new ActionError(r.error);
    this.now = r;
    const b = this.raw.take();
    this.onrecords(b.length > 0 ? new RecordDecoder().push(b) : [], this.now);
  }
}

/** Runs a simulator script with the native program bin/replay. Returns the run's hash and its trace file. */
export function runNative(script: string): { hash: string; trace: Uint8Array } {
  const dir = mkdtempSync(`${tmpdir()}/raftlab-`);
  try {
    const hash = execFileSync(REPLAY, ['-o', `${dir}/run.trace`], { input: script, encoding: 'utf8' }).trim();
    return { hash, trace: new Uint8Array(readFileSync(`${dir}/run.trace`)) };
  } finally {
    rmSync(dir, { recursive: true });
  }
}
