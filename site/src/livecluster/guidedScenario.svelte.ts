// A guided scenario is a list of instructions for a cluster that runs the learner's program, for example: wait for a
// leader, ask the learner to crash it, wait for a new leader. The exercises' scenarios are in steps/scenarios.ts.
//
// The instructions wait for states instead of fixed times, so a scenario works with any program. The scenario's result
// text is shown only if the cluster really reaches the final state.

import type { Lang } from '../base/lang.ts';
import type { LiveSession } from '../cluster/session.ts';
import type { Text } from '../grader/api.ts';
import { playerMessages } from '../player/messages.ts';
import type { ClusterState, NodeState } from '../player/model.ts';
import { missingStop } from '../player/spoken.ts';
import { Kind } from '../player/trace.ts';
import type { ProgramModel } from './model.ts';

/**
 * A scenario cannot know in advance which server will lead, so its actions and texts use aliases. $A stands for a
 * server's name, and #A for its number. Initially, $A is S0, $B is S1, and so on.
 */
const ALIASES = ['A', 'B', 'C', 'D', 'E'] as const;
export type ServerAlias = (typeof ALIASES)[number];

/** The state of the cluster that an instruction's condition examines. The fields A to E are the servers by alias. */
export interface ScenarioState extends Record<ServerAlias, NodeState> {
  /** All servers, in the order of their aliases. */
  all: NodeState[];
  /** The current virtual time in nanoseconds. */
  now: number;
  /** The virtual time since the previous instruction finished. */
  elapsedMs: number;
  /** Returns the messages that a server received since the previous instruction finished. */
  received(name: ServerAlias): { method: string; entries: number }[];
  /** The size of the state on a server's disk, in bytes. */
  savedBytes(name: ServerAlias): number;
  /** Reports whether a message is in flight between two servers. */
  hasMessageInFlight(from: ServerAlias, to: ServerAlias): boolean;
}

export type Instruction =
  /** Waits until the condition holds. */
  | { until(v: ScenarioState): boolean }
  /**
   * Waits until the predicate `who` is true for some server, and gives that server the alias in the field `find`.
   * Earlier aliases are never reassigned. For example, the search for C skips the servers A and B.
   */
  | { find: ServerAlias; who(n: NodeState, v: ScenarioState): boolean }
  /**
   * Performs actions, one per line. If the field `ask` is set and the run is interactive, the learner is prompted to
   * perform the actions instead.
   */
  | { do: string; ask?: ActionPrompt };

/** The text that asks the learner for an action, and the label of the button that performs it. */
export interface ActionPrompt {
  text: Text;
  button: Text;
}

export interface GuidedScenario {
  servers: number;
  instructions: Instruction[];
  /** Describes the state of the cluster after the last instruction. */
  resultText?: Text;
  /** The headline above `resultText` when the learner completes the scenario interactively. */
  title?: Text;
  /** Whether playback starts at time 0. By default, the scenario opens at its first prompt or at its result. */
  autoplay?: boolean;
}

/** The virtual time that an instruction waits for its condition before the scenario gives up. */
const MAX_WAIT_NS = 2e9;
/** While an instruction waits for its condition, the simulation advances in steps of this virtual time. */
const ADVANCE_INTERVAL_NS = 25e6;

/** Replaces the aliases in `text`. For example, if serverMapping[0] is 2, "$A" becomes "S2" and "#A" becomes "2". */
export function resolveAliases(text: string, serverMapping: readonly number[]): string {
  return text.replace(
    /([$#])([A-E])/g,
    (_, sign, name: ServerAlias) => `${sign === '$' ? 'S' : ''}${serverMapping[ALIASES.indexOf(name)]}`,
  );
}

/** A ScenarioRunner executes the instructions of a guided scenario on one session. */
export class ScenarioRunner {
  readonly scenario: GuidedScenario;
  /** Whether the runner pauses at each instruction with an `ask` prompt, so that the learner performs the actions. */
  readonly interactive: boolean;
  /**
   * The runner's progress:
   * - running: it is executing instructions.
   * - asking: it is waiting for the learner at a prompt.
   * - done: all instructions have finished.
   * - missed: the cluster did not reach an expected state in time.
   * - left: the learner performed an action that the scenario did not ask for.
   */
  state = $state<'running' | 'asking' | 'done' | 'missed' | 'left'>('running');
  /** The virtual time in nanoseconds at which the runner last stopped, for example at a prompt or at the end. */
  pauseTime = $state(0);
  /** The virtual time of the first instruction with an `ask` prompt. Earlier instructions only set up the cluster. */
  firstPromptTime: number | undefined;
  /** The server ID for each alias: index 0 is $A, index 1 is $B, and so on. */
  readonly serverMapping: number[];

  private nextInstruction = $state(0);
  /** The virtual time that the instructions have reached. The simulation may be further ahead. */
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

  /** The prompt that is waiting for the learner, if any. `lines` contains its actions with the aliases resolved. */
  get pendingPrompt(): (ActionPrompt & { lines: string }) | undefined {
    const instruction =
      this.state === 'asking' ? this.scenario.instructions[this.nextInstruction] : undefined;
    return instruction && 'do' in instruction && instruction.ask
      ? { ...instruction.ask, lines: this.resolveAliases(instruction.do) }
      : undefined;
  }

  /** Replaces aliases such as $A in `text`, using the current server mapping. */
  resolveAliases(text: string): string {
    return resolveAliases(text, this.serverMapping);
  }

  /** Returns the result's title and text, with a full stop between them, at which a screen reader pauses. */
  spokenResult(lang: Lang): string {
    const title = this.scenario.title?.[lang] ?? '';
    const text = this.resolveAliases(this.scenario.resultText?.[lang] ?? '');
    return `${title}${missingStop(playerMessages(lang), title)} ${text}`.trim();
  }

  /**
   * Executes instructions until it reaches a prompt, a wait times out, or the scenario ends. `beforeWork` is awaited
   * before each piece of simulation, so it can delay the scenario, or end it by throwing.
   */
  async run(beforeWork?: () => Promise<void>): Promise<void> {
    this.state = 'running';
    for (; ; this.nextInstruction++) {
      const instruction = this.scenario.instructions[this.nextInstruction];
      if (!instruction) break;

      if ('do' in instruction) {
        if (instruction.ask) this.firstPromptTime ??= this.now;
        if (instruction.ask && this.interactive) return this.pause('asking');
        await beforeWork?.();
        await this.act(this.resolveAliases(instruction.do));
      } else {
        const reached = await this.waitFor(instruction, beforeWork);
        if (!reached) return this.pause('missed');
      }
    }
    this.pause('done');
  }

  /** Performs the actions of the pending prompt for the learner, and continues the scenario. */
  async acceptPrompt(): Promise<void> {
    const { pendingPrompt } = this;
    if (!pendingPrompt) return;

    this.state = 'running';
    await this.act(pendingPrompt.lines);
    this.nextInstruction++;
    await this.run();
  }

  /**
   * Handles an action that the learner performed directly on the cluster. The scenario continues if the action matches
   * the pending prompt. Otherwise the state becomes 'left'.
   */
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

  /** Stops in the given state. The actions so far can no longer be undone. */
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

  /**
   * Advances this.now from record to record until the instruction's condition holds. Returns false if the condition
   * still doesn't hold after MAX_WAIT_NS.
   */
  private async waitFor(
    instruction: Exclude<Instruction, { do: string }>,
    beforeWork?: () => Promise<void>,
  ): Promise<boolean> {
    const { model, session } = this;
    const since = this.now;
    for (;;) {
      const at = model.countAt(this.now);
      const satisfied = this.evaluate(instruction, this.buildState(model.stateAfter(at), since));
      if (satisfied) return true;

      while (at === model.count && model.end < since + MAX_WAIT_NS && !session.ended) {
        await beforeWork?.();
        await session.runTo(model.end + ADVANCE_INTERVAL_NS);
      }
      const t = model.record(at)?.t ?? Infinity;
      if (t > since + MAX_WAIT_NS) return false;
      this.now = t;
    }
  }

  /**
   * Reports whether the instruction's condition holds. If a `find` instruction finds a server, that server swaps
   * aliases with the server that had the wanted alias.
   */
  private evaluate(instruction: Exclude<Instruction, { do: string }>, v: ScenarioState): boolean {
    if ('until' in instruction) return instruction.until(v);

    const { serverMapping } = this;
    const aliasIndex = ALIASES.indexOf(instruction.find);
    const found = v.all.findIndex((n, i) => i >= aliasIndex && instruction.who(n, v));
    if (found >= 0)
      [serverMapping[aliasIndex], serverMapping[found]] = [serverMapping[found]!, serverMapping[aliasIndex]!];
    return found >= 0;
  }

  /**
   * Builds the argument for an instruction's condition. `since` is the time at which the instruction began to wait.
   */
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
