// A scene is a script for the learner's cluster. It waits for states, not for times, so it fits any program.
// Its result is shown only if the cluster has really reached it.

import type { LiveSession } from '../cluster/session.ts';
import type { Text } from '../grader/api.ts';
import type { ClusterState, NodeState } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import type { ProgramModel } from './model.ts';

/** Gestures and texts call a scene's servers $A, $B and so on. At first, $A is S0, and #A is 0. */
const ALIASES = ['A', 'B', 'C', 'D', 'E'] as const;
export type ServerAlias = (typeof ALIASES)[number];

/** The cluster at one moment. */
export interface ScenarioState extends Record<ServerAlias, NodeState> {
  all: NodeState[];
  /** Virtual ns. */
  now: number;
  /** Virtual ms since the last cue. */
  elapsedMs: number;
  /** The messages that a server has got since the last cue. */
  received(name: ServerAlias): { method: string; entries: number }[];
  /** The size of the state on a server's disk, in bytes. */
  savedBytes(name: ServerAlias): number;
  /** Reports whether a message is in flight between two servers. */
  hasMessageInFlight(from: ServerAlias, to: ServerAlias): boolean;
}

export type Instruction =
  | { until(v: ScenarioState): boolean }
  /** Waits for a server, and gives it a name. Servers with earlier names keep theirs. */
  | { find: ServerAlias; who(n: NodeState, v: ScenarioState): boolean }
  /** Gestures, one on each line. With `ask`, the learner makes them. */
  | { do: string; ask?: ActionPrompt };

export interface ActionPrompt {
  text: Text;
  button: Text;
}

export interface GuidedScenario {
  servers: number;
  instructions: Instruction[];
  /** What holds after the last cue. */
  resultText?: Text;
  /** The headline for a learner who has got there. */
  title?: Text;
  /** It plays from its start, instead of opening at its first question or its result. */
  autoplay?: boolean;
}

/** Virtual ns that a cue may take. */
const MAX_WAIT_NS = 2e9;
/** Virtual ns that the cluster runs between two looks. */
const ADVANCE_INTERVAL_NS = 25e6;

/** Replaces $A with the name of the first server of a cast, #A with its number, and so on. */
export function resolveAliases(text: string, serverMapping: readonly number[]): string {
  return text.replace(
    /([$#])([A-E])/g,
    (_, sign, name: ServerAlias) => `${sign === '$' ? 'S' : ''}${serverMapping[ALIASES.indexOf(name)]}`,
  );
}

/** One run of a scene. */
export class ScenarioRunner {
  readonly scenario: GuidedScenario;
  /** The learner makes the gestures that have an `ask`. */
  readonly interactive: boolean;
  /** `missed`: the cluster has gone another way. `left`: the learner has. */
  state = $state<'running' | 'asking' | 'done' | 'missed' | 'left'>('running');
  /** The moment of the open question or of the result, ns. */
  pauseTime = $state(0);
  /** The moment of the first `ask`. What comes before it only prepares the scene. */
  firstPromptTime: number | undefined;
  /** The servers that have the names $A, $B and so on. */
  readonly serverMapping: number[];
  private nextInstruction = $state(0);
  private now = 0;
  private readonly session: LiveSession;
  private readonly model: ProgramModel;

  constructor(scenario: GuidedScenario, interactive: boolean, session: LiveSession, model: ProgramModel) {
    this.scenario = scenario;
    this.interactive = interactive;
    this.session = session;
    this.model = model;
    this.serverMapping = Array.from({ length: scenario.servers }, (_, i) => i);
  }

  /** The open question, and its gestures. */
  get pendingPrompt(): (ActionPrompt & { lines: string }) | undefined {
    const instruction =
      this.state === 'asking' ? this.scenario.instructions[this.nextInstruction] : undefined;
    return instruction && 'do' in instruction && instruction.ask
      ? { ...instruction.ask, lines: this.resolveAliases(instruction.do) }
      : undefined;
  }

  /** Replaces $A and the others with the names on the stage. */
  resolveAliases(text: string): string {
    return resolveAliases(text, this.serverMapping);
  }

  /** Follows the cues up to the next question, or to the end. */
  async run(): Promise<void> {
    this.state = 'running';
    for (
      let instruction: Instruction | undefined;
      (instruction = this.scenario.instructions[this.nextInstruction]);
      this.nextInstruction++
    ) {
      if ('do' in instruction) {
        if (instruction.ask) this.firstPromptTime ??= this.now;
        if (instruction.ask && this.interactive) return this.pause('asking');
        await this.act(this.resolveAliases(instruction.do));
      } else if (!(await this.waitFor(instruction))) return this.pause('missed');
    }
    this.pause('done');
  }

  /** Makes the gestures of the open question, and goes on. */
  async acceptPrompt(): Promise<void> {
    const { pendingPrompt } = this;
    if (!pendingPrompt) return;
    this.state = 'running';
    await this.act(pendingPrompt.lines);
    this.nextInstruction++;
    await this.run();
  }

  /** Notes a gesture that the learner has made by hand. It may answer the open question. */
  async onUserAction(): Promise<void> {
    const lines = this.pendingPrompt?.lines.split('\n') ?? [];
    const performed = this.session.actions.filter((a) => a.at >= this.pauseTime).slice(-lines.length);
    if (lines.length === 0 || performed.map((a) => a.line).join() !== lines.join()) {
      this.state = 'left';
      return;
    }
    this.now = performed[0]!.at;
    this.nextInstruction++;
    await this.run();
  }

  private pause(state: ScenarioRunner['state']): void {
    this.session.freezeActions();
    this.pauseTime = this.now;
    this.state = state;
  }

  private serverId(name: ServerAlias): number {
    return this.serverMapping[ALIASES.indexOf(name)]!;
  }

  private async act(lines: string): Promise<void> {
    if (lines) await this.session.act(lines, this.now);
  }

  /** Goes from one moment to the next until a cue holds. Returns false if that takes too long. */
  private async waitFor(instruction: Exclude<Instruction, { do: string }>): Promise<boolean> {
    const { model, session } = this;
    const since = this.now;
    for (;;) {
      const at = model.countAt(this.now);
      if (this.evaluate(instruction, this.buildState(model.stateAfter(at), since))) return true;
      while (at === model.count && model.end < since + MAX_WAIT_NS && !session.ended)
        await session.runTo(model.end + ADVANCE_INTERVAL_NS);
      const t = model.record(at)?.t ?? Infinity;
      if (t > since + MAX_WAIT_NS) return false;
      this.now = t;
    }
  }

  private evaluate(instruction: Exclude<Instruction, { do: string }>, v: ScenarioState): boolean {
    if ('until' in instruction) return instruction.until(v);
    const { serverMapping } = this;
    const aliasIndex = ALIASES.indexOf(instruction.find);
    const found = v.all.findIndex((n, i) => i >= aliasIndex && instruction.who(n, v));
    if (found >= 0)
      [serverMapping[aliasIndex], serverMapping[found]] = [serverMapping[found]!, serverMapping[aliasIndex]!];
    return found >= 0;
  }

  private buildState(state: ClusterState, since: number): ScenarioState {
    const { model, now } = this;
    const all = this.serverMapping.map((i) => state.nodes[i]!);
    return {
      ...(Object.fromEntries(all.map((n, i) => [ALIASES[i], n])) as Record<ServerAlias, NodeState>),
      all,
      now,
      elapsedMs: (now - since) / 1e6,
      received: (name) =>
        model.records
          .slice(model.countAt(since), state.at)
          .filter((r) => r.kind === Kind.Receive && r.node === this.serverId(name))
          .map((r) => {
            const sent = model.records.findIndex((s) => s.kind === Kind.Send && s.id === r.id);
            return { method: r.name, entries: model.run.summarizeMessage(sent).entryTerms?.length ?? 0 };
          }),
      savedBytes: (name) =>
        model.record(model.run.lastSaveBefore(this.serverId(name), state.at))?.data.length ?? 0,
      hasMessageInFlight: (from, to) =>
        [...state.flights.values()].some((f) => f.from === this.serverId(from) && f.to === this.serverId(to)),
    };
  }
}
