// A live cluster with its history: the model that the player shows, and what was
// done when. Acting in the past forks the history there; undo takes back the
// last action. Calls are done one after another.

import { type MarkKind, Model } from '../player/model.ts';
import { ActionError, type ClusterUpdate, ClusterWorker, type Engine } from './api.ts';

export interface TimedAction {
  at: number;
  line: string;
  /** How many records came before it. The actions of the script that a session starts with lack it. */
  record?: number;
}

/** Where a script leads: the parts of its text that the page needs. */
export interface ParsedScript {
  kind: string;
  servers: number;
  clients: number;
  seed: string;
  /** The number in the first server's name. */
  firstServer: number;
  /** Settings at the start, as words. */
  settings: Map<string, string[]>;
  actions: TimedAction[];
  until: number;
}

/** Reads a script's text; the cluster itself checks it. */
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
    }
  }
  return parsed;
}

/** Returns an empty model for the run of a script. */
export function createModel(parsed: ParsedScript): Model {
  const model = new Model(parsed.servers, parsed.clients);
  model.firstServer = parsed.firstServer;
  model.initialMembers = Number(parsed.settings.get('members')?.[0]) || parsed.servers;
  return model;
}

/** A history: what was done in it, and how far it had run. */
interface History {
  actions: readonly TimedAction[];
  end: number;
}

/** The settings that an event's explanation relies on. */
const REQUIRED_SETTINGS: Partial<Record<MarkKind, readonly string[]>> = {
  committed: ['commitRule', 'persistence', 'jointConsensus'],
  crash: ['persistence'],
  restart: ['persistence'],
};

export class LiveSession {
  readonly model: Model;
  readonly initialScript: ParsedScript;
  actions: readonly TimedAction[];
  /** While it runs by `advance`, the cluster goes no further than this. */
  timeLimit = Infinity;
  private readonly engine: Engine;
  private readonly subscribers = new Set<(forked: boolean) => void>();
  private queueTail: Promise<unknown> = Promise.resolve();
  /** The script's lines before its actions. */
  private readonly scriptHeader: string;
  /** The histories before each action, for undo, and those undone, for redo. */
  private undoStack: History[] = [];
  private redoStack: History[] = [];
  /** The actions that belong to the cluster as it was given. */
  private frozenActions: ReadonlySet<TimedAction> = new Set();

  /** The engine has run the script, with these news. Without a model, it runs the core. */
  constructor(engine: Engine, script: string, update: ClusterUpdate, model?: Model) {
    const parsed = parseScript(script);
    this.engine = engine;
    this.initialScript = parsed;
    this.scriptHeader = script
      .split('\n')
      .filter((l) => l !== '' && !/^(at|until) /.test(l))
      .join('\n');
    this.actions = parsed.actions;
    this.model = model ?? createModel(parsed);
    if (!model)
      this.model.explanationApplies = (kind, t) =>
        (kind !== 'restart' || parsed.kind === 'raft') &&
        !REQUIRED_SETTINGS[kind]?.some((name) => this.settings(t).get(name)?.[0] === 'false');
    this.applyUpdate(update);
  }

  static async create(script: string): Promise<LiveSession> {
    const { cluster, news: update } = await ClusterWorker.create(script);
    return new LiveSession(cluster, script, update);
  }

  /** Calls f after every change; `forked`: records that it knows are gone. */
  subscribe(listener: (forked: boolean) => void): () => void {
    this.subscribers.add(listener);
    return () => this.subscribers.delete(listener);
  }

  /** Ends it after what is under way. */
  close(): Promise<void> {
    this.subscribers.clear();
    return this.enqueue(async () => this.engine.close());
  }

  get ended(): boolean {
    return this.engine.ended === true;
  }

  /** Runs up to time t, or as far as it gets in a part of a frame. */
  advance(t: number): Promise<void> {
    return this.enqueue(async () => this.applyUpdate(await this.engine.advance(Math.min(t, this.timeLimit))));
  }

  /** Runs up to time t however long that takes. */
  runTo(t: number): Promise<void> {
    return this.enqueue(async () => {
      while (this.model.end < t && !this.ended) this.applyUpdate(await this.engine.advance(t, 200));
    });
  }

  /**
   * Does an action at time t; if that is past, another history begins there, and
   * undo brings back the one that was. Throws an ActionError if the action cannot
   * be done; then nothing changes. Several lines are one gesture.
   */
  act(line: string, t = Infinity): Promise<void> {
    return this.enqueue(async () => {
      const before = this.history;
      const fork = t < this.model.end ? await this.engine.rewind(t, this.actions.length) : undefined;
      const results: { line: string; news: ClusterUpdate }[] = [];
      try {
        for (const action of line.split('\n')) results.push(await this.engine.act(action));
      } catch (e) {
        if (fork || results.length > 0) await this.restore(before);
        throw e;
      }

      // The model changes only now, or else the page would draw each part of the gesture while the next waits.
      if (fork) this.truncateTo(t, fork);
      for (const { line: resolvedLine, news: update } of results) {
        this.actions = [...this.actions, { at: update.now, line: resolvedLine, record: this.model.count }];
        this.applyUpdate(update);
      }
      this.undoStack.push(before);
      this.redoStack = [];
      this.notify(false);
    });
  }

  /** The first `count` actions belong to the cluster as it is given, so they can't be undone. */
  freezeActions(count = this.actions.length): void {
    this.frozenActions = new Set(this.actions.slice(0, count));
    this.undoStack = [];
    this.redoStack = [];
    this.notify(false);
  }

  /** The actions that the viewer has added to the given ones. */
  get userActions(): readonly TimedAction[] {
    return this.actions.filter((a) => !this.frozenActions.has(a));
  }

  get canUndo(): boolean {
    return this.userActions.length > 0;
  }

  get canRedo(): boolean {
    return this.redoStack.length > 0;
  }

  /** Takes the last action back: the cluster is as it was just before it. */
  undo(): Promise<TimedAction | undefined> {
    return this.enqueue(async () => {
      const last = this.actions.at(-1);
      if (!last || !this.canUndo) return undefined;
      // Of a run that came by a link only its last history is known.
      const to = this.undoStack.pop() ?? { actions: this.actions.slice(0, -1), end: last.at };
      this.redoStack.push(this.history);
      await this.restore(to);
      return last;
    });
  }

  /** Does again what was undone last. */
  redo(): Promise<TimedAction | undefined> {
    return this.enqueue(async () => {
      const to = this.redoStack.pop();
      if (!to) return undefined;
      this.undoStack.push(this.history);
      await this.restore(to);
      return to.actions.at(-1);
    });
  }

  /** Gives up what ran beyond time t, unless something was done there. */
  rewindTo(t: number): Promise<void> {
    return this.enqueue(async () => {
      if (t < this.model.end && (this.actions.at(-1)?.at ?? 0) <= t)
        this.truncateTo(t, await this.engine.rewind(t, this.actions.length));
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

  /** Goes over to another history, which is done again from its beginning. */
  private async restore(to: History): Promise<void> {
    let commonActions = 0;
    while (
      commonActions < to.actions.length &&
      this.actions[commonActions]?.at === to.actions[commonActions]!.at &&
      this.actions[commonActions]!.line === to.actions[commonActions]!.line
    )
      commonActions++;
    // Up to here both histories have the same records.
    const divergenceTime = Math.min(
      this.actions[commonActions]?.at ?? Infinity,
      to.actions[commonActions]?.at ?? Infinity,
      this.model.end,
      to.end,
    );
    const from = divergenceTime <= this.model.start ? 0 : divergenceTime; // what both share may be forgotten
    const update = await this.engine.create(this.formatScript(to), from);
    this.actions = to.actions;
    if (from === 0) this.model.clear();
    this.model.truncate(this.model.countAt(from - 1), from);
    this.model.append(
      update.records.filter((r) => r.t >= from),
      update.now,
    );
    this.model.setExpectedArrivals(update.flights);
    this.notify(true);
  }

  /** Identity of the run and the script that leads here. */
  hashAndScript(): Promise<{ hash: string; script: string }> {
    return this.enqueue(() => this.engine.hash!());
  }

  /** The settings in force at time t: name to words. */
  settings(t = Infinity): Map<string, string[]> {
    const values = new Map(this.initialScript.settings);
    for (const a of this.actions) {
      if (a.at > t) break;
      const [verb, name, ...words] = a.line.split(' ');
      if (verb === 'set' && name) values.set(name, words);
    }
    return values;
  }

  /** Follows an engine that has gone back to time t. */
  private truncateTo(t: number, update: ClusterUpdate): void {
    const keep = this.model.countAt(t);
    this.actions = this.actions.filter((a) => a.at <= t);
    // The same run comes out again, so the records need not be taken anew.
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

  private enqueue<T>(job: () => Promise<T>): Promise<T> {
    const result = this.queueTail.then(job);
    this.queueTail = result.catch(() => undefined);
    return result;
  }
}

/** What runs a list of actions: a LiveSession, or an engine in a test. */
export interface ActionTarget {
  readonly now: number;
  runTo(t: number): Promise<void>;
  act(line: string): Promise<void>;
}

const MS = 1e6;
const MAX_WAIT_NS = 10_000 * MS;
const RETRY_INTERVAL_NS = 5 * MS;

/**
 * Does actions at their times. Where a name stands for nobody yet, time passes
 * until it does, ten seconds at most, and everything later moves by as much.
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
        if (!(e instanceof ActionError && e.isUnresolvedName) || target.now - due > MAX_WAIT_NS) throw e;
        await target.runTo(target.now + RETRY_INTERVAL_NS);
      }
    }
    delay += target.now - due;
  }
}

/** A session that does actions as fast as it can. */
export function asActionTarget(session: LiveSession): ActionTarget {
  return {
    get now() {
      return session.model.end;
    },
    runTo: (t) => session.runTo(t),
    act: (line) => session.act(line),
  };
}
