// A scene is a script for the learner's cluster. It waits for states, not for times, so it fits any program.
// Its result is shown only if the cluster has really reached it.

import type { LiveSession } from '../cluster/session.ts';
import type { Text } from '../grader/api.ts';
import type { ClusterState, NodeState } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import type { ProgramModel } from './model.ts';

/** Gestures and texts call a scene's servers $A, $B and so on. At first, $A is S0, and #A is 0. */
const NAMES = ['A', 'B', 'C', 'D', 'E'] as const;
export type Name = (typeof NAMES)[number];

/** The cluster at one moment. */
export interface View extends Record<Name, NodeState> {
  all: NodeState[];
  /** Virtual ns. */
  now: number;
  /** Virtual ms since the last cue. */
  waited: number;
  /** The messages that a server has got since the last cue. */
  got(name: Name): { method: string; entries: number }[];
  /** The size of the state on a server's disk, in bytes. */
  saved(name: Name): number;
  /** Reports whether a message is in flight between two servers. */
  flies(from: Name, to: Name): boolean;
}

export type Cue =
  | { until(v: View): boolean }
  /** Waits for a server, and gives it a name. Servers with earlier names keep theirs. */
  | { find: Name; who(n: NodeState, v: View): boolean }
  /** Gestures, one on each line. With `ask`, the learner makes them. */
  | { do: string; ask?: Ask };

export interface Ask {
  say: Text;
  button: Text;
}

export interface Scene {
  servers: number;
  cues: Cue[];
  /** What holds after the last cue. */
  shows?: Text;
  /** The headline for a learner who has got there. */
  title?: Text;
  /** It plays from its start, instead of opening at its first question or its result. */
  plays?: boolean;
}

/** Virtual ns that a cue may take. */
const PATIENCE = 2e9;
/** Virtual ns that the cluster runs between two looks. */
const STRIDE = 25e6;

/** Replaces $A with the name of the first server of a cast, #A with its number, and so on. */
export function withCast(text: string, cast: readonly number[]): string {
  return text.replace(
    /([$#])([A-E])/g,
    (_, sign, name: Name) => `${sign === '$' ? 'S' : ''}${cast[NAMES.indexOf(name)]}`,
  );
}

/** One run of a scene. */
export class Performance {
  readonly scene: Scene;
  /** The learner makes the gestures that have an `ask`. */
  readonly asks: boolean;
  /** `missed`: the cluster has gone another way. `left`: the learner has. */
  state = $state<'running' | 'asking' | 'done' | 'missed' | 'left'>('running');
  /** The moment of the open question or of the result, ns. */
  stop = $state(0);
  /** The moment of the first `ask`. What comes before it only prepares the scene. */
  begin: number | undefined;
  /** The servers that have the names $A, $B and so on. */
  readonly cast: number[];
  private next = $state(0);
  private now = 0;
  private readonly session: LiveSession;
  private readonly model: ProgramModel;

  constructor(scene: Scene, asks: boolean, session: LiveSession, model: ProgramModel) {
    this.scene = scene;
    this.asks = asks;
    this.session = session;
    this.model = model;
    this.cast = Array.from({ length: scene.servers }, (_, i) => i);
  }

  /** The open question, and its gestures. */
  get question(): (Ask & { lines: string }) | undefined {
    const cue = this.state === 'asking' ? this.scene.cues[this.next] : undefined;
    return cue && 'do' in cue && cue.ask ? { ...cue.ask, lines: this.named(cue.do) } : undefined;
  }

  /** Replaces $A and the others with the names on the stage. */
  named(text: string): string {
    return withCast(text, this.cast);
  }

  /** Follows the cues up to the next question, or to the end. */
  async run(): Promise<void> {
    this.state = 'running';
    for (let cue: Cue | undefined; (cue = this.scene.cues[this.next]); this.next++) {
      if ('do' in cue) {
        if (cue.ask) this.begin ??= this.now;
        if (cue.ask && this.asks) return this.rest('asking');
        await this.act(this.named(cue.do));
      } else if (!(await this.wait(cue))) return this.rest('missed');
    }
    this.rest('done');
  }

  /** Makes the gestures of the open question, and goes on. */
  async answer(): Promise<void> {
    const { question } = this;
    if (!question) return;
    this.state = 'running';
    await this.act(question.lines);
    this.next++;
    await this.run();
  }

  /** Notes a gesture that the learner has made by hand. It may answer the open question. */
  async noteGesture(): Promise<void> {
    const lines = this.question?.lines.split('\n') ?? [];
    const made = this.session.actions.filter((a) => a.at >= this.stop).slice(-lines.length);
    if (lines.length === 0 || made.map((a) => a.line).join() !== lines.join()) {
      this.state = 'left';
      return;
    }
    this.now = made[0]!.at;
    this.next++;
    await this.run();
  }

  private rest(state: Performance['state']): void {
    this.session.seal();
    this.stop = this.now;
    this.state = state;
  }

  private server(name: Name): number {
    return this.cast[NAMES.indexOf(name)]!;
  }

  private async act(lines: string): Promise<void> {
    if (lines) await this.session.act(lines, this.now);
  }

  /** Goes from one moment to the next until a cue holds. Returns false if that takes too long. */
  private async wait(cue: Exclude<Cue, { do: string }>): Promise<boolean> {
    const { model, session } = this;
    const since = this.now;
    for (;;) {
      const at = model.countAt(this.now);
      if (this.holds(cue, this.view(model.stateAfter(at), since))) return true;
      while (at === model.count && model.end < since + PATIENCE && !session.ended)
        await session.runTo(model.end + STRIDE);
      const t = model.record(at)?.t ?? Infinity;
      if (t > since + PATIENCE) return false;
      this.now = t;
    }
  }

  private holds(cue: Exclude<Cue, { do: string }>, v: View): boolean {
    if ('until' in cue) return cue.until(v);
    const { cast } = this;
    const place = NAMES.indexOf(cue.find);
    const found = v.all.findIndex((n, i) => i >= place && cue.who(n, v));
    if (found >= 0) [cast[place], cast[found]] = [cast[found]!, cast[place]!];
    return found >= 0;
  }

  private view(state: ClusterState, since: number): View {
    const { model, now } = this;
    const all = this.cast.map((i) => state.nodes[i]!);
    return {
      ...(Object.fromEntries(all.map((n, i) => [NAMES[i], n])) as Record<Name, NodeState>),
      all,
      now,
      waited: (now - since) / 1e6,
      got: (name) =>
        model.records
          .slice(model.countAt(since), state.at)
          .filter((r) => r.kind === Kind.Receive && r.node === this.server(name))
          .map((r) => {
            const sent = model.records.findIndex((s) => s.kind === Kind.Send && s.id === r.id);
            return { method: r.name, entries: model.run.gist(sent).entryTerms?.length ?? 0 };
          }),
      saved: (name) => model.record(model.run.saved(this.server(name), state.at))?.data.length ?? 0,
      flies: (from, to) =>
        [...state.flights.values()].some((f) => f.from === this.server(from) && f.to === this.server(to)),
    };
  }
}
