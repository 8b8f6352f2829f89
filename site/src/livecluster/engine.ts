// ProgramEngine runs the learner's program in a grader's web worker, as the Engine of a LiveSession. The Go side is
// grader/internal/learn/livecluster. In its JSON, a scenario's actions are `gestures`.
//
// The simulation runs ahead of the playhead (the virtual time on display), and cannot run backward. An action at the
// playhead would therefore require a replay of the whole scenario. To avoid that delay, the web worker keeps a second
// copy of the simulation, the standby run, which stays at the playhead.
//
// Times are virtual nanoseconds, and budgets are wall-clock milliseconds. A budget of 0 means no limit.

import { ActionError, type ClusterUpdate, type Engine } from '../cluster/api.ts';
import { parseScript } from '../cluster/session.ts';
import { type Failure, type GraderArguments, GraderError, type LiveScenario } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { fromJson } from '../grader/json.ts';
import { CancelledError } from '../grader/workerClient.ts';
import { Kind, newRecord, RecordDecoder } from '../player/trace.ts';
import { ProgramModel, type ProgramRecord } from './model.ts';

/**
 * The wall-clock limit for one call that advances a run. The limit is short, because the web worker cannot handle a
 * user's action until the call returns.
 */
const CALL_BUDGET_MS = 12;
/**
 * The standby run is a second simulation that follows the playhead. It rests for this much wall-clock time after it
 * catches up, and after each action.
 */
const STANDBY_PAUSE_MS = 100;

export class ProgramEngine implements Engine {
  ended = false;
  /** The run's model. It is created from the first response, which contains the numbers of servers and clients. */
  model!: ProgramModel;
  private readonly worker: GraderWorker;
  /** The failure with which the run ends, if this engine replays a failed test. */
  private readonly failure: Failure | undefined;
  private scenario: LiveScenario = { setup: '', gestures: [] };
  private now = 0;
  private closed = false;
  private playheadTime = 0;
  /** Whether the loop in prepareForActionAt is running. */
  private preparing = false;
  /**
   * The number of `act` and `rewind` calls that are pending, or that ended less than STANDBY_PAUSE_MS ago. The standby
   * run advances only while this number is 0.
   */
  private priorityCalls = 0;

  constructor(worker: GraderWorker, failure?: Failure) {
    this.worker = worker;
    this.failure = failure;
  }

  /** Starts a scenario. Records before time `from` are omitted. */
  startScenario(scenario: LiveScenario, from = 0): Promise<ClusterUpdate> {
    this.scenario = scenario;
    return this.call('livePlay', scenario, from);
  }

  /**
   * Starts a test run of the loaded program. The parameter `run` is the index of the test run. The servers' variables
   * are not read before the time `from`.
   */
  startTest(run: number, from: number, until: number): Promise<ClusterUpdate> {
    return this.call('liveWatch', run, from, until);
  }

  async create(script: string, from: number): Promise<ClusterUpdate> {
    const { actions, until } = parseScript(script);
    await this.startScenario({ ...this.scenario, gestures: actions }, from);
    return this.advance(until, 0);
  }

  rewind(t: number): Promise<ClusterUpdate> {
    const actions = this.scenario.gestures.filter((a) => a.at <= t);
    return this.prioritize(this.startScenario({ ...this.scenario, gestures: actions }, Math.floor(t) + 1));
  }

  async act(action: string): Promise<{ line: string; update: ClusterUpdate }> {
    const { line, ...update } = await this.prioritize(this.call('liveAct', action));
    this.scenario = { ...this.scenario, gestures: [...this.scenario.gestures, { at: update.now, line }] };
    return { line, update };
  }

  async advance(t: number, budget = CALL_BUDGET_MS): Promise<ClusterUpdate> {
    try {
      return await this.call('liveAdvance', Math.ceil(t), budget);
    } catch (e) {
      if (!(e instanceof CancelledError)) throw e;
      // The page terminates the web worker when it removes a player, also during playback. That is not an error.
      this.close();
      return this.emptyUpdate();
    }
  }

  /** Moves the standby run to time t, the playhead, so that an action there needs no replay of the scenario. */
  async prepareForActionAt(t: number): Promise<void> {
    this.playheadTime = Math.floor(t);
    if (this.preparing) return;

    this.preparing = true;
    try {
      for (let reached = -1; reached !== this.playheadTime && !this.closed;) {
        if (this.priorityCalls === 0) {
          const until = this.playheadTime;
          const caughtUp = await this.worker.call('liveFollow', until, CALL_BUDGET_MS);
          if (!caughtUp) continue;
          reached = until;
        }
        await new Promise((done) => setTimeout(done, STANDBY_PAUSE_MS));
      }
    } catch {
      // The standby run is only an optimization. If the error persists, the next action reports it.
    } finally {
      this.preparing = false;
    }
  }

  /** Stops using the web worker without terminating it, so that another engine can take it over. */
  close(): void {
    this.ended = true;
    this.closed = true;
  }

  /**
   * Suspends work on the standby run until the player has had time to draw the result of `call`. An action uses up the
   * standby run, so a new standby run has to boot its servers. Booting blocks the web worker for several frames,
   * regardless of the time budget.
   */
  private prioritize<T>(call: Promise<T>): Promise<T> {
    this.priorityCalls++;
    return call.finally(() => setTimeout(() => this.priorityCalls--, STANDBY_PAUSE_MS));
  }

  private emptyUpdate(): ClusterUpdate & { line: string } {
    return { records: [], now: this.now, flights: new Float64Array(0), line: '' };
  }

  /** Calls a function that returns records, and attaches the server steps and decoded payloads to those records. */
  private async call<Name extends 'livePlay' | 'liveWatch' | 'liveAdvance' | 'liveAct'>(
    name: Name,
    ...args: GraderArguments[Name]
  ): Promise<ClusterUpdate & { line: string }> {
    if (this.closed) return this.emptyUpdate();

    const answer = await this.worker.call(name, ...args).catch((e: unknown) => {
      throw e instanceof GraderError ? new ActionError(e.message) : e;
    });

    const update = fromJson(answer.update);
    const decoded = fromJson(answer.decoded);
    let records: ProgramRecord[] = new RecordDecoder().push(answer.records);
    for (const [i, r] of records.entries()) {
      r.step = update.steps[i];
      r.values = decoded.at[i]?.map((v) => decoded.values[v]!);
    }

    const { failure } = this;
    // The replay stops at the time of the failure, but the grader may have detected the failure later. The replay then
    // lacks a violation record, so add one.
    if (failure && update.ended && !this.ended && !records.some((r) => r.kind === Kind.Violation))
      records = [
        ...records,
        { ...newRecord(failure.time, Kind.Violation), node: failure.server, name: failure.property },
      ];

    this.model ??= new ProgramModel(update.servers, update.clients, failure?.history);
    const { model } = this;
    model.groupSize = update.groupSize;
    model.lines = { ...model.lines, ...update.lines };
    if (decoded.shards && model.count === 0) model.run.setShards(decoded.shards);

    this.ended = update.ended;
    this.now = update.now;
    return { ...this.emptyUpdate(), records, line: answer.line };
  }
}
