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
  const head: ParsedScript = {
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
        head.kind = rest[0] ?? '';
        break;
      case 'servers':
        head.servers = Number(rest[0]);
        break;
      case 'clients':
        head.clients = Number(rest[0]);
        break;
      case 'seed':
        head.seed = rest[0] ?? '1';
        break;
      case 'fromZero':
        head.firstServer = 0;
        break;
      case 'set':
        head.settings.set(rest[0] ?? '', rest.slice(1));
        break;
      case 'at':
        head.actions.push({ at: Number(rest[0]), line: rest.slice(1).join(' ') });
        break;
      case 'until':
        head.until = Number(rest[0]);
        break;
    }
  }
  return head;
}

/** Returns an empty model for the run of a script. */
export function createModel(head: ParsedScript): Model {
  const model = new Model(head.servers, head.clients);
  model.firstServer = head.firstServer;
  model.initialMembers = Number(head.settings.get('members')?.[0]) || head.servers;
  return model;
}

/** A history: what was done in it, and how far it had run. */
interface History {
  actions: readonly TimedAction[];
  end: number;
}

/** The settings that an event's explanation relies on. */
const RELIES: Partial<Record<MarkKind, readonly string[]>> = {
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
  private readonly cluster: Engine;
  private readonly watchers = new Set<(forked: boolean) => void>();
  private tail: Promise<unknown> = Promise.resolve();
  /** The script's lines before its actions. */
  private readonly preface: string;
  /** The histories before each action, for undo, and those undone, for redo. */
  private past: History[] = [];
  private future: History[] = [];
  /** The actions that belong to the cluster as it was given. */
  private sealed: ReadonlySet<TimedAction> = new Set();

  /** The engine has run the script, with these news. Without a model, it runs the core. */
  constructor(cluster: Engine, script: string, news: ClusterUpdate, model?: Model) {
    const head = parseScript(script);
    this.cluster = cluster;
    this.initialScript = head;
    this.preface = script
      .split('\n')
      .filter((l) => l !== '' && !/^(at|until) /.test(l))
      .join('\n');
    this.actions = head.actions;
    this.model = model ?? createModel(head);
    if (!model)
      this.model.explanationApplies = (kind, t) =>
        (kind !== 'restart' || head.kind === 'raft') &&
        !RELIES[kind]?.some((name) => this.settings(t).get(name)?.[0] === 'false');
    this.take(news);
  }

  static async create(script: string): Promise<LiveSession> {
    const { cluster, news } = await ClusterWorker.create(script);
    return new LiveSession(cluster, script, news);
  }

  /** Calls f after every change; `forked`: records that it knows are gone. */
  subscribe(f: (forked: boolean) => void): () => void {
    this.watchers.add(f);
    return () => this.watchers.delete(f);
  }

  /** Ends it after what is under way. */
  close(): Promise<void> {
    this.watchers.clear();
    return this.queue(async () => this.cluster.close());
  }

  get ended(): boolean {
    return this.cluster.ended === true;
  }

  /** Runs up to time t, or as far as it gets in a part of a frame. */
  advance(t: number): Promise<void> {
    return this.queue(async () => this.take(await this.cluster.advance(Math.min(t, this.timeLimit))));
  }

  /** Runs up to time t however long that takes. */
  runTo(t: number): Promise<void> {
    return this.queue(async () => {
      while (this.model.end < t && !this.ended) this.take(await this.cluster.advance(t, 200));
    });
  }

  /**
   * Does an action at time t; if that is past, another history begins there, and
   * undo brings back the one that was. Throws an ActionError if the action cannot
   * be done; then nothing changes. Several lines are one gesture.
   */
  act(line: string, t = Infinity): Promise<void> {
    return this.queue(async () => {
      const before = this.history;
      const fork = t < this.model.end ? await this.cluster.rewind(t, this.actions.length) : undefined;
      const answers: { line: string; news: ClusterUpdate }[] = [];
      try {
        for (const one of line.split('\n')) answers.push(await this.cluster.act(one));
      } catch (e) {
        if (fork || answers.length > 0) await this.restore(before);
        throw e;
      }

      // The model changes only now, or else the page would draw each part of the gesture while the next waits.
      if (fork) this.cutTo(t, fork);
      for (const { line: done, news } of answers) {
        this.actions = [...this.actions, { at: news.now, line: done, record: this.model.count }];
        this.take(news);
      }
      this.past.push(before);
      this.future = [];
      this.tell(false);
    });
  }

  /** The first `count` actions belong to the cluster as it is given, so they can't be undone. */
  freezeActions(count = this.actions.length): void {
    this.sealed = new Set(this.actions.slice(0, count));
    this.past = [];
    this.future = [];
    this.tell(false);
  }

  /** The actions that the viewer has added to the given ones. */
  get userActions(): readonly TimedAction[] {
    return this.actions.filter((a) => !this.sealed.has(a));
  }

  get canUndo(): boolean {
    return this.userActions.length > 0;
  }

  get canRedo(): boolean {
    return this.future.length > 0;
  }

  /** Takes the last action back: the cluster is as it was just before it. */
  undo(): Promise<TimedAction | undefined> {
    return this.queue(async () => {
      const last = this.actions.at(-1);
      if (!last || !this.canUndo) return undefined;
      // Of a run that came by a link only its last history is known.
      const to = this.past.pop() ?? { actions: this.actions.slice(0, -1), end: last.at };
      this.future.push(this.history);
      await this.restore(to);
      return last;
    });
  }

  /** Does again what was undone last. */
  redo(): Promise<TimedAction | undefined> {
    return this.queue(async () => {
      const to = this.future.pop();
      if (!to) return undefined;
      this.past.push(this.history);
      await this.restore(to);
      return to.actions.at(-1);
    });
  }

  /** Gives up what ran beyond time t, unless something was done there. */
  rewindTo(t: number): Promise<void> {
    return this.queue(async () => {
      if (t < this.model.end && (this.actions.at(-1)?.at ?? 0) <= t)
        this.cutTo(t, await this.cluster.rewind(t, this.actions.length));
    });
  }

  /** Returns the script that repeats all actions, and runs at least up to time t. */
  scriptUntil(t: number): string {
    return this.scriptOf({
      actions: this.actions,
      end: Math.max(Math.ceil(t), this.actions.at(-1)?.at ?? 0),
    });
  }

  private scriptOf({ actions, end }: History): string {
    return [this.preface, ...actions.map((a) => `at ${a.at} ${a.line}`), `until ${end}`, ''].join('\n');
  }

  private get history(): History {
    return { actions: this.actions, end: this.model.end };
  }

  /** Goes over to another history, which is done again from its beginning. */
  private async restore(to: History): Promise<void> {
    let same = 0;
    while (
      same < to.actions.length &&
      this.actions[same]?.at === to.actions[same]!.at &&
      this.actions[same]!.line === to.actions[same]!.line
    )
      same++;
    // Up to here both histories have the same records.
    const parting = Math.min(
      this.actions[same]?.at ?? Infinity,
      to.actions[same]?.at ?? Infinity,
      this.model.end,
      to.end,
    );
    const from = parting <= this.model.start ? 0 : parting; // what both share may be forgotten
    const news = await this.cluster.create(this.scriptOf(to), from);
    this.actions = to.actions;
    if (from === 0) this.model.clear();
    this.model.truncate(this.model.countAt(from - 1), from);
    this.model.append(
      news.records.filter((r) => r.t >= from),
      news.now,
    );
    this.model.setExpectedArrivals(news.flights);
    this.tell(true);
  }

  /** Identity of the run and the script that leads here. */
  hashAndScript(): Promise<{ hash: string; script: string }> {
    return this.queue(() => this.cluster.hash!());
  }

  /** The settings in force at time t: name to words. */
  settings(t = Infinity): Map<string, string[]> {
    const now = new Map(this.initialScript.settings);
    for (const a of this.actions) {
      if (a.at > t) break;
      const [verb, name, ...words] = a.line.split(' ');
      if (verb === 'set' && name) now.set(name, words);
    }
    return now;
  }

  /** Follows an engine that has gone back to time t. */
  private cutTo(t: number, news: ClusterUpdate): void {
    const keep = this.model.countAt(t);
    this.actions = this.actions.filter((a) => a.at <= t);
    // The same run comes out again, so the records need not be taken anew.
    this.model.truncate(keep, news.now);
    this.model.setExpectedArrivals(news.flights);
    this.tell(true);
  }

  private take(news: ClusterUpdate): void {
    this.model.append(news.records, news.now);
    this.model.setExpectedArrivals(news.flights);
    this.tell(false);
  }

  private tell(forked: boolean): void {
    for (const f of this.watchers) f(forked);
  }

  private queue<T>(job: () => Promise<T>): Promise<T> {
    const result = this.tail.then(job);
    this.tail = result.catch(() => undefined);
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
const PATIENCE = 10_000 * MS;
const STEP = 5 * MS;

/**
 * Does actions at their times. Where a name stands for nobody yet, time passes
 * until it does, ten seconds at most, and everything later moves by as much.
 */
export async function runActions(
  actor: ActionTarget,
  actions: readonly { at: number; line: string }[],
): Promise<void> {
  let late = 0;
  for (const a of actions) {
    await actor.runTo(a.at * MS + late);
    const due = actor.now;
    for (;;) {
      try {
        await actor.act(a.line);
        break;
      } catch (e) {
        if (!(e instanceof ActionError && e.isUnresolvedName) || actor.now - due > PATIENCE) throw e;
        await actor.runTo(actor.now + STEP);
      }
    }
    late += actor.now - due;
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
