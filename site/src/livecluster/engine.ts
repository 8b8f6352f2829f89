// The learner's program as the engine of a LiveSession. The Go side is grader/internal/explore/livecluster.

import { ActionError, type ClusterUpdate, type Engine } from '../cluster/api.ts';
import { parseScript } from '../cluster/session.ts';
import { type Decoded, type Failure, type Footage, GraderError, type Story } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { Kind, newRecord, RecordDecoder } from '../player/trace.ts';
import { ProgramModel, type ProgramRecord } from './model.ts';

/** Real ms of one piece of work. A gesture waits for it. */
const CALL_BUDGET_MS = 12;
/** Real ms for which `follow` rests after it has caught up, and after a gesture. */
const STANDBY_PAUSE_MS = 100;

/** Asks the stage in a worker for something other than records. */
export const callLiveCluster = <T>(worker: GraderWorker, call: object): Promise<T> =>
  worker.callJson<T>('stage', JSON.stringify(call));

export class ProgramEngine implements Engine {
  ended = false;
  /** Set by the first answer. */
  model!: ProgramModel;
  private readonly worker: GraderWorker;
  /** With which a test's run ends. */
  private readonly failure: Failure | undefined;
  private story: Story = { setup: '', gestures: [] };
  private now = 0;
  private closed = false;
  /** The moment shown, and whether the worker is on its way there. */
  private playheadTime = 0;
  private preparing = false;
  /** How many calls of a gesture are under way, or have just ended. */
  private priorityCalls = 0;

  constructor(worker: GraderWorker, failure?: Failure) {
    this.worker = worker;
    this.failure = failure;
  }

  /** Begins a story. Its records come from a time on. */
  startScenario(story: Story, from = 0): Promise<ClusterUpdate> {
    this.story = story;
    return this.call({ op: 'play', story, from });
  }

  /** Begins one of the runs that the worker has opened. It has variables from a time on. */
  startTest(run: number, from: number, until: number): Promise<ClusterUpdate> {
    return this.call({ op: 'watch', run, from, until });
  }

  async create(script: string, from: number): Promise<ClusterUpdate> {
    const { actions, until } = parseScript(script);
    await this.startScenario({ ...this.story, gestures: actions }, from);
    return this.advance(until, 0);
  }

  rewind(t: number): Promise<ClusterUpdate> {
    const gestures = this.story.gestures.filter((g) => g.at <= t);
    return this.prioritize(this.startScenario({ ...this.story, gestures }, Math.floor(t) + 1));
  }

  async act(action: string): Promise<{ line: string; news: ClusterUpdate }> {
    const { line, ...update } = await this.prioritize(this.call({ op: 'act', line: action }));
    this.story = { ...this.story, gestures: [...this.story.gestures, { at: update.now, line }] };
    return { line, news: update };
  }

  advance(t: number, budget = CALL_BUDGET_MS): Promise<ClusterUpdate> {
    return this.call({ op: 'advance', until: Math.ceil(t), budget });
  }

  /** Prepares for a gesture at the moment shown, so that it doesn't have to repeat the whole story. */
  async prepareForActionAt(t: number): Promise<void> {
    this.playheadTime = Math.floor(t);
    if (this.preparing) return;
    this.preparing = true;
    try {
      for (let reached = -1; reached !== this.playheadTime && !this.closed; ) {
        if (this.priorityCalls === 0) {
          const until = this.playheadTime;
          if (!(await callLiveCluster<boolean>(this.worker, { op: 'follow', until, budget: CALL_BUDGET_MS })))
            continue;
          reached = until;
        }
        await new Promise((done) => setTimeout(done, STANDBY_PAUSE_MS));
      }
    } catch {
      // The gesture itself reports what is wrong.
    } finally {
      this.preparing = false;
    }
  }

  /** Leaves the worker to another engine. */
  close(): void {
    this.closed = this.ended = true;
  }

  /**
   * Holds `follow` back until a call's effect is drawn. A gesture uses up the run that was prepared, and
   * booting the servers of the next one takes several frames, whatever the budget.
   */
  private prioritize<T>(call: Promise<T>): Promise<T> {
    this.priorityCalls++;
    return call.finally(() => setTimeout(() => this.priorityCalls--, STANDBY_PAUSE_MS));
  }

  private async call(call: object): Promise<ClusterUpdate & { line: string }> {
    const flights = new Float64Array(0);
    if (this.closed) return { records: [], now: this.now, flights, line: '' };
    const answer = await this.worker
      .callObject<{ footage: string; decoded: string; records: Uint8Array; line: string }>(
        'stage',
        JSON.stringify(call),
      )
      .catch((e: unknown) => {
        throw e instanceof GraderError ? new ActionError(e.message) : e;
      });
    const footage = JSON.parse(answer.footage) as Footage;
    const decoded = JSON.parse(answer.decoded) as Decoded;
    let records: ProgramRecord[] = new RecordDecoder().push(answer.records);
    for (const [i, r] of records.entries()) {
      r.step = footage.steps[i];
      r.values = decoded.at[i]?.map((v) => decoded.values[v]!);
    }

    const { failure } = this;
    // The grader may report a failure later than it happened.
    if (failure && footage.ended && !this.ended && !records.some((r) => r.kind === Kind.Violation))
      records = [
        ...records,
        { ...newRecord(failure.time, Kind.Violation), node: failure.server, name: failure.property },
      ];

    const model = (this.model ??= new ProgramModel(footage.servers, footage.clients, failure?.history));
    model.groupSize = footage.groupSize;
    model.lines = { ...model.lines, ...footage.lines };
    if (decoded.shards && model.count === 0) model.run.setShards(decoded.shards);
    this.ended = footage.ended;
    this.now = footage.now;
    return { records, now: footage.now, flights, line: answer.line };
  }
}
