// LiveSession connects a running cluster (an Engine) to the Model that the player draws, and keeps the history of
// actions for undo and redo. The lessons, the playground and the coding pages all use it.
//
// An action is a line of text such as "crash S1". A script is a cluster's configuration followed by timed actions. The
// simulation is deterministic, so replaying a script restores any earlier state. Times are nanoseconds of virtual time
// unless a comment gives another unit.

import { type MarkKind, Model } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import { ActionError, type ClusterUpdate, ClusterWorker, type Engine, PanicError } from './api.ts';
import { groupActions } from './isolation.ts';

/** An action, such as "crash S1", and the virtual time at which it was performed. */
export interface TimedAction {
  at: number;
  line: string;
  /** The number of records before the action, or undefined if the action comes from the initial script. */
  record?: number;
}

/** A position in a run: a time, and the number of records played. Many records share one time. */
export interface Playhead {
  time: number;
  at: number;
}

/** The parts of a script that the website needs. wasm/internal/session/script.go defines the format. */
export interface ParsedScript {
  /**
   * The system that the servers run: "raft", one of the lessons' simpler examples ("lock" or "decider"), or "program"
   * for the learner's code.
   */
  kind: string;
  servers: number;
  clients: number;
  seed: string;
  /** 0 if the script has the line `fromZero`, which names the first server S0. Otherwise 1, for S1. */
  firstServer: number;
  /** The initial settings by name. For example, "set electionMs 150 300" maps "electionMs" to ["150", "300"]. */
  settings: Map<string, string[]>;
  actions: TimedAction[];
  /** The time at which the script ends, or 0 if it has no `until` line. */
  until: number;
  /** The position at which the run was shared, if that is not its end. */
  playhead?: Playhead;
}

/** Parses a script without validating it. The engine reports errors when it runs the script. */
export function parseScript(script: string): ParsedScript {
  const parsed: ParsedScript = {
    kind: 'raft',
    servers: 5,
    clients: 0,
    seed: '1',
    firstServer: 1,
    settings: new Map(),
    actions: [],
    until: 0,
  };

  for (const line of script.split('\n')) {
    const [word, ...rest] = line.split(' ');
    switch (word) {
      case 'kind':
        parsed.kind = rest[0] ?? '';
        break;
      case 'servers':
        parsed.servers = Number(rest[0]);
        break;
      case 'clients':
        parsed.clients = Number(rest[0]);
        break;
      case 'seed':
        parsed.seed = rest[0] ?? '1';
        break;
      case 'fromZero':
        parsed.firstServer = 0;
        break;
      case 'set':
        parsed.settings.set(rest[0] ?? '', rest.slice(1));
        break;
      case 'at':
        parsed.actions.push({ at: Number(rest[0]), line: rest.slice(1).join(' ') });
        break;
      case 'until':
        parsed.until = Number(rest[0]);
        break;
      case 'playhead':
        parsed.playhead = { time: Number(rest[0]), at: Number(rest[1]) };
        break;
    }
  }
  return parsed;
}

/** Returns the lines of a script that configure the cluster. */
const headerOf = (script: string): string =>
  script
    .split('\n')
    .filter((l) => l !== '' && !/^(at|until|playhead) /.test(l))
    .join('\n');

/** Returns an empty model for the run of a script. */
export function createModel(parsed: ParsedScript): Model {
  const model = new Model(parsed.servers, parsed.clients);
  model.firstServer = parsed.firstServer;
  model.initialMembers = Number(parsed.settings.get('members')?.[0]) || parsed.servers;
  return model;
}

/**
 * The actions and the end time of a run, which are enough to replay the run. If the user rewinds and then acts, all
 * later actions are discarded. To bring them back, undo restores a whole History instead of removing one action.
 */
interface History {
  actions: readonly TimedAction[];
  end: number;
}

/**
 * The player's captions explain events, but some explanations are true only while certain settings are on. This table
 * lists those settings by kind of event. For example, "What it had on disk remains" requires persistence.
 */
const REQUIRED_SETTINGS: Partial<Record<MarkKind, readonly string[]>> = {
  elected: ['majority'],
  committed: [
    'commitRule',
    'persistence',
    'jointConsensus',
    'majority',
    'oneVote',
    'logCheck',
    'electionRestriction',
  ],
  crash: ['persistence'],
  restart: ['persistence'],
};

/** A running cluster with its history. Asynchronous methods run one at a time, in the order of their calls. */
export class LiveSession {
  readonly model: Model;
  readonly initialScript: ParsedScript;
  /** All actions of the current history, in order. A change replaces the array instead of modifying it. */
  actions: readonly TimedAction[];
  /** The time beyond which `advance` does not run the cluster. `runTo` ignores this limit. */
  timeLimit = Infinity;
  /**
   * Set if the simulator panicked. The run then stays at its last good state until the user changes its history.
   * `action` is the action that panicked, if any. It is not part of `actions`.
   */
  panic: { error: PanicError; action?: TimedAction } | undefined;
  private readonly engine: Engine;
  private readonly subscribers = new Set<(forked: boolean) => void>();
  /** Resolves when the last queued job has finished. */
  private queueTail: Promise<unknown> = Promise.resolve();
  /** The lines of the initial script that configure the cluster. */
  private readonly scriptHeader: string;
  /** The history before each action, oldest first. */
  private undoStack: History[] = [];
  /** The histories that `undo` replaced, oldest first. */
  private redoStack: History[] = [];
  /** The actions that set up the scenario. The user cannot undo them. */
  private frozenActions: ReadonlySet<TimedAction> = new Set();

  /**
   * Wraps an engine that has already run `script` and returned `update`. Pass `model` if the engine runs the learner's
   * program. For raftlab's own servers, omit `model`, and the session creates one.
   */
  constructor(engine: Engine, script: string, update: ClusterUpdate, model?: Model) {
    const parsed = parseScript(script);
    this.engine = engine;
    this.initialScript = parsed;
    this.scriptHeader = headerOf(script);
    this.actions = parsed.actions;

    this.model = model ?? createModel(parsed);
    if (!model)
      this.model.explanationApplies = (kind, t) =>
        (kind !== 'restart' || parsed.kind === 'raft') &&
        !REQUIRED_SETTINGS[kind]?.some((name) => this.settings(t).get(name)?.[0] === 'false');

    this.applyUpdate(update);
  }

  /** Runs `script` on raftlab's own servers in the web worker. If the script panics, the run ends before that. */
  static async create(script: string): Promise<LiveSession> {
    try {
      const { cluster, update } = await ClusterWorker.create(script);
      return new LiveSession(cluster, script, update);
    } catch (e) {
      if (!(e instanceof PanicError) || script === headerOf(script)) throw e;
      return LiveSession.replayUntilPanic(script);
    }
  }

  /** Runs a script one action at a time, so that the part before its panic is kept. */
  private static async replayUntilPanic(script: string): Promise<LiveSession> {
    const session = await LiveSession.create(headerOf(script));
    const { actions, until } = parseScript(script);
    try {
      for (const { at, line } of actions) {
        await session.runTo(at);
        await session.act(line);
      }
      await session.runTo(until);
    } catch (e) {
      if (!(e instanceof PanicError)) throw e;
    }
    return session;
  }

  /**
   * Calls `listener` after every change, and returns a function that unsubscribes it. `forked` is true if the change
   * discarded records. That happens after an undo, and when the user rewinds and then acts.
   */
  subscribe(listener: (forked: boolean) => void): () => void {
    this.subscribers.add(listener);
    return () => this.subscribers.delete(listener);
  }

  /** Removes all subscribers, and closes the engine after the queued calls have finished. */
  close(): Promise<void> {
    this.subscribers.clear();
    return this.enqueue(async () => this.engine.close());
  }

  get ended(): boolean {
    return this.engine.ended === true || this.panic !== undefined;
  }

  /** Simulates toward time t. The call is limited to less than one animation frame, so it may stop before t. */
  advance(t: number): Promise<void> {
    return this.enqueue(() => this.simulate(Math.min(t, this.timeLimit)));
  }

  /** Runs until time t or the end of the run, however long that takes. Throws a PanicError after a panic. */
  runTo(t: number): Promise<void> {
    return this.enqueue(async () => {
      while (this.model.end < t && !this.ended) await this.simulate(t, 200);
      if (this.panic) throw this.panic.error;
    });
  }

  private async simulate(t: number, budget?: number): Promise<void> {
    if (this.panic) return;
    try {
      this.applyUpdate(await this.engine.advance(t, budget));
    } catch (error) {
      if (!(error instanceof PanicError)) throw error;
      await this.recover({ error });
    }
  }

  /** Rebuilds the cluster that a panic destroyed. That is safe, because the history holds only what succeeded. */
  private async recover(panic: LiveSession['panic']): Promise<void> {
    await this.restore(this.history);
    this.panic = panic;
    this.notify(false);
  }

  /**
   * Performs an action at time t, or at the current time by default. If t is in the past, the part of the run after t
   * is discarded. The method `undo` can restore that part.
   *
   * `line` may contain several actions, one per line, which are undone together. If the engine rejects any of the
   * actions, this method throws an ActionError and leaves the session unchanged. After a panic, it throws a PanicError.
   *
   * The result lists the actions as they were stored. The records that they caused at once begin at the first action's
   * `record`, and end before the record number `end`.
   */
  act(line: string, t = Infinity): Promise<{ actions: readonly TimedAction[]; end: number }> {
    return this.enqueue(async () => {
      const before = this.history;
      const fork = t < this.model.end ? await this.engine.rewind(t, this.actions.length) : undefined;

      const results: { line: string; update: ClusterUpdate }[] = [];
      try {
        for (const action of line.split('\n')) results.push(await this.engine.act(action));
      } catch (e) {
        if (e instanceof PanicError)
          await this.recover({ error: e, action: { at: Math.min(t, before.end), line } });
        else if (fork || results.length > 0) await this.restore(before);
        throw e;
      }

      // Update the model only after all actions succeeded, so that the player never draws an intermediate state.
      if (fork) this.truncateTo(t, fork);
      for (const { line: resolvedLine, update } of results) {
        this.actions = [...this.actions, { at: update.now, line: resolvedLine, record: this.model.count }];
        this.applyUpdate(update);
      }

      this.panic = undefined;
      this.undoStack.push(before);
      this.redoStack = [];
      this.notify(false);
      return { actions: this.actions.slice(-results.length), end: this.model.count };
    });
  }

  /** Marks the first `count` actions as setup, which cannot be undone, and clears the undo and redo stacks. */
  freezeActions(count = this.actions.length): void {
    this.frozenActions = new Set(this.actions.slice(0, count));
    this.undoStack = [];
    this.redoStack = [];
    this.notify(false);
  }

  /** The actions that the user added. This excludes the setup actions that freezeActions marked. */
  get userActions(): readonly TimedAction[] {
    return this.actions.filter((a) => !this.frozenActions.has(a));
  }

  get canUndo(): boolean {
    return this.userActions.length > 0 || this.panic?.action !== undefined;
  }

  get canRedo(): boolean {
    return this.redoStack.length > 0;
  }

  /** Restores the history from before the last action. Returns that action, or undefined if it cannot be undone. */
  undo(): Promise<TimedAction | undefined> {
    return this.enqueue(async () => {
      const panicked = this.panic?.action;
      if (panicked) {
        await this.restore(this.history);
        return panicked;
      }

      const last = groupActions(this.userActions).at(-1);
      if (!last) return undefined;

      // After a reload or a link, the run has actions but an empty undo stack. In that case, drop the last action.
      const kept = this.actions.slice(0, -last.line.split('\n').length);
      const to = this.undoStack.pop() ?? { actions: kept, end: last.at };
      this.redoStack.push(this.history);
      await this.restore(to);
      return last;
    });
  }

  /** Undoes all of the user's actions at once. The method `redo` brings them back. */
  reset(): Promise<void> {
    return this.enqueue(async () => {
      const actions = this.actions.filter((a) => this.frozenActions.has(a));
      this.undoStack = [];
      this.redoStack = [this.history];
      await this.restore({ actions, end: actions.at(-1)?.at ?? 0 });
    });
  }

  /** Reverts the last undo. Returns the restored action, or undefined if there is nothing to redo. */
  redo(): Promise<TimedAction | undefined> {
    return this.enqueue(async () => {
      const to = this.redoStack.pop();
      if (!to) return undefined;

      this.undoStack.push(this.history);
      await this.restore(to);
      return groupActions(to.actions).at(-1);
    });
  }

  /** Returns the script that repeats all actions, and runs at least up to time t. */
  scriptUntil(t: number): string {
    return this.formatScript({
      actions: this.actions,
      end: Math.max(Math.ceil(t), this.actions.at(-1)?.at ?? 0),
    });
  }

  private formatScript({ actions, end }: History): string {
    return [this.scriptHeader, ...actions.map((a) => `at ${a.at} ${a.line}`), `until ${end}`, ''].join('\n');
  }

  private get history(): History {
    return { actions: this.actions, end: this.model.end };
  }

  /**
   * Switches to the history `to` by replaying it from the start. The model keeps the records that the old and the new
   * history have in common.
   */
  private async restore(to: History): Promise<void> {
    let commonActions = 0;
    while (
      commonActions < to.actions.length &&
      this.actions[commonActions]?.at === to.actions[commonActions]!.at &&
      this.actions[commonActions]!.line === to.actions[commonActions]!.line
    )
      commonActions++;

    // Both histories have the same records before this time.
    const divergenceTime = Math.min(
      this.actions[commonActions]?.at ?? Infinity,
      to.actions[commonActions]?.at ?? Infinity,
      this.model.end,
      to.end,
    );

    // The model drops the oldest records of a long run. If it already dropped all records before divergenceTime, it
    // must be refilled from time 0.
    const from = divergenceTime <= this.model.start ? 0 : divergenceTime;
    const update = await this.engine.create(this.formatScript(to), from);

    this.actions = to.actions;
    this.panic = undefined;
    if (from === 0) this.model.clear();
    this.model.truncate(this.model.countAt(from - 1), from);
    this.model.append(
      update.records.filter((r) => r.t >= from),
      update.now,
    );
    this.model.setExpectedArrivals(update.flights);
    this.notify(true);
  }

  /**
   * Returns the run's hash and the script that reproduces the run. The engine must implement `hash`. The simulation is
   * usually ahead of the picture, so pass the `playhead` if the script is for a link.
   */
  hashAndScript(playhead?: Playhead): Promise<{ hash: string; script: string }> {
    return this.enqueue(async () => {
      const { hash, script } = await this.engine.hash!();
      if (!playhead || (playhead.time >= this.model.end && playhead.at >= this.model.count))
        return { hash, script };
      return { hash, script: `${script}playhead ${Math.floor(playhead.time)} ${playhead.at}\n` };
    });
  }

  /** Returns the settings in effect at time t, by name. For example, "electionMs" may map to ["150", "300"]. */
  settings(t = Infinity): Map<string, string[]> {
    const values = new Map(this.initialScript.settings);
    for (const a of this.actions) {
      if (a.at > t) break;
      const [verb, name, ...words] = a.line.split(' ');
      if (verb !== 'set' || !name) continue;
      if (name === 'members' && this.isRefusedMembership(a.at, Number(words[0]))) continue;
      values.set(name, words);
    }
    return values;
  }

  /** Reports whether the leader refused to change to `size` members at time t. Other settings need no consent. */
  private isRefusedMembership(t: number, size: number): boolean {
    const { model } = this;
    for (let at = model.countAt(t - 1); model.record(at)?.t === t; at++) {
      const { kind, name, index } = model.record(at)!;
      if (kind === Kind.Request && name === 'members' && index === size)
        return model.responseTo(at)?.flag === false;
    }
    return false;
  }

  /** Drops the actions and records after time t. The engine must already be rewound to t. */
  private truncateTo(t: number, update: ClusterUpdate): void {
    const keep = this.model.countAt(t);
    this.actions = this.actions.filter((a) => a.at <= t);

    // The engine's replay is deterministic, so the model's records up to t are still valid.
    this.model.truncate(keep, update.now);
    this.model.setExpectedArrivals(update.flights);
    this.notify(true);
  }

  private applyUpdate(update: ClusterUpdate): void {
    this.model.append(update.records, update.now);
    this.model.setExpectedArrivals(update.flights);
    this.notify(false);
  }

  private notify(forked: boolean): void {
    for (const listener of this.subscribers) listener(forked);
  }

  /** Runs `job` after all earlier jobs have finished, whether or not they failed. */
  private enqueue<T>(job: () => Promise<T>): Promise<T> {
    const result = this.queueTail.then(job);
    this.queueTail = result.catch(() => undefined);
    return result;
  }
}

/** A cluster that runActions can drive: a LiveSession, or an engine in a test. */
export interface ActionTarget {
  readonly now: number;
  runTo(t: number): Promise<void>;
  act(line: string): Promise<void>;
}

const MS = 1e6;
const MAX_WAIT_NS = 10_000 * MS;
const RETRY_INTERVAL_NS = 5 * MS;

/**
 * Performs each action at its scheduled time. Unlike elsewhere in this file, the field `at` is in milliseconds.
 *
 * An action may name a role that no server has yet, such as "leader". The action is then retried for up to MAX_WAIT_NS
 * of virtual time, and all later actions are delayed by the time spent waiting.
 */
export async function runActions(
  target: ActionTarget,
  actions: readonly { at: number; line: string }[],
): Promise<void> {
  let delay = 0;
  for (const a of actions) {
    await target.runTo(a.at * MS + delay);
    const due = target.now;
    for (;;) {
      try {
        await target.act(a.line);
        break;
      } catch (e) {
        if (!(e instanceof ActionError && e.reason === 'noSuchServer') || target.now - due > MAX_WAIT_NS)
          throw e;
        await target.runTo(target.now + RETRY_INTERVAL_NS);
      }
    }
    delay += target.now - due;
  }
}

/** Adapts a session for runActions. The actions run as fast as possible, without animation. */
export function asActionTarget(session: LiveSession): ActionTarget {
  return {
    get now() {
      return session.model.end;
    },
    runTo: (t) => session.runTo(t),
    act: async (line) => {
      await session.act(line);
    },
  };
}
