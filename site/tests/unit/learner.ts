// Simulates a learner who works on a lesson's task, without a browser. As on the website, a GoalChecker receives the
// learner's actions and the simulator's records, and decides whether the task is solved.
import assert from 'node:assert/strict';
import { ActionError } from '../../src/cluster/api.ts';
import { type ActionTarget, createModel, parseScript, runActions } from '../../src/cluster/session.ts';
import { resolveRoles } from '../../src/interactive/suggestedAction.ts';
import { findFalseClaimsAt } from '../../src/lesson/claims.ts';
import { GoalChecker } from '../../src/lesson/goals.ts';
import { initialTaskScenario } from '../../src/lesson/initialScenario.ts';
import {
  type Lesson,
  parseTimedAction,
  scenarioOf,
  scriptOf,
  type Task,
} from '../../src/lesson/scenarios.ts';
import { findEnding } from '../../src/lesson/taskEnding.ts';
import type { Model } from '../../src/player/model.ts';
import { startTask } from './course.ts';
import type { Engine } from './engine.ts';

const MS = 1e6;

export class SimulatedLearner implements ActionTarget {
  readonly goal: GoalChecker;
  readonly model: Model;
  /**
   * The learner's actions so far. In `line`, roles such as "leader" are replaced with server names. `step` is the
   * index of the checklist item that the learner was working on.
   */
  readonly done: { line: string; step: number }[] = [];
  private readonly engine: Engine;
  private readonly task: Task;

  private constructor(engine: Engine, lesson: Lesson, task: Task) {
    const script = parseScript(scriptOf(scenarioOf(lesson, task)));
    this.engine = engine;
    this.task = task;
    this.goal = new GoalChecker(
      task.goal,
      script,
      parseTimedAction(initialTaskScenario(lesson, task).actions!.at(-1) ?? '0 wait').at * MS,
    );
    this.model = createModel(script);
    this.listen();
  }

  /** Starts a task on the engine. Any earlier learner on the same engine can no longer be used. */
  static async open(engine: Engine, lesson: Lesson, task: Task): Promise<SimulatedLearner> {
    const learner = new SimulatedLearner(engine, lesson, task);
    await startTask(engine, lesson, task);
    return learner;
  }

  get now(): number {
    return this.engine.now;
  }

  /** A summary of the actions and the goal's state, for assertion messages. */
  get report(): string {
    const { completedSubgoals, currentSubgoal, mistake } = this.goal;
    const where = currentSubgoal
      ? `at step ${completedSubgoals + 1}, ${JSON.stringify(currentSubgoal)}`
      : 'solved';
    return `${this.done.map((a) => a.line).join('; ')}: ${where}, setback ${JSON.stringify(mistake)}`;
  }

  runTo(t: number): Promise<void> {
    return this.engine.runTo(t);
  }

  /** Replaces the roles in an action with server names: "crash leader" may become "crash S2". */
  resolveRoles(line: string): string {
    return resolveRoles(line, this.model.stateAfter(this.model.count), this.model);
  }

  async act(action: string): Promise<void> {
    if (action === 'wait') return;
    const line = this.resolveRoles(action);

    // The GoalChecker must not see an action that the cluster refuses. But it must see an accepted action before the
    // resulting records. So report the action from a temporary callback, which runs only if the cluster accepts it.
    this.engine.onrecords = (records, now) => {
      this.done.push({ line, step: this.goal.completedSubgoals });
      this.goal.addAction(line, now);
      this.listen();
      this.engine.onrecords(records, now);
    };
    try {
      await this.engine.act(line);
    } finally {
      this.listen();
    }
  }

  /**
   * Performs actions that start with their time in ms, such as "2000 crash leader". `lateMs` is added to each time.
   */
  play(actions: readonly string[], lateMs = 0): Promise<void> {
    return runActions(
      this,
      actions.map(parseTimedAction).map((a) => ({ ...a, at: a.at + lateMs })),
    );
  }

  /** Tries an action. Returns false instead of throwing if the cluster refuses it. */
  async tryAction(line: string): Promise<boolean> {
    try {
      await this.act(line);
      return true;
    } catch (e) {
      if (e instanceof ActionError) return false;
      throw e;
    }
  }

  /** Runs the cluster until the task is solved, has failed, or needs an action, but for at most `limitMs`. */
  async waitForGoal(limitMs = 40_000): Promise<void> {
    const { goal } = this;
    const end = this.now + limitMs * MS;
    while (!goal.solved && !goal.mistake?.final && !goal.currentSubgoal!.do && this.now < end)
      await this.runTo(this.now + 10 * MS);
  }

  /** Runs a solved task until the player would stop, and returns that time. */
  async runToEnding(): Promise<number> {
    for (;;) {
      const ending = findEnding(this.task.ends, this.model, this.goal.solvedAt!, this.now);
      if (ending !== null) return ending;
      await this.runTo(this.now + 250 * MS);
    }
  }

  /** Asserts that the task is solved, and that the player stops on the picture that the task states. */
  async assertSolved(): Promise<void> {
    assert.ok(this.goal.solved, this.report);
    const falseClaims = findFalseClaimsAt(this.task.ends, this.model, await this.runToEnding());
    assert.deepEqual(falseClaims, [], `${this.report}\n${falseClaims.join('\n')}`);
  }

  private listen(): void {
    this.engine.onrecords = (records, now) => {
      this.model.append(records, now);
      this.goal.addRecords(records);
      this.goal.advanceTo(now);
    };
  }
}
