// A learner who tries a task without a page. The goal sees their actions as it does on the page.
import { ActionError } from '../../src/cluster/api.ts';
import { type ActionTarget, createModel, parseScript, runActions } from '../../src/cluster/session.ts';
import { GoalChecker } from '../../src/lesson/goals.ts';
import { initialTaskScenario } from '../../src/lesson/initialScenario.ts';
import {
  type Lesson,
  parseTimedAction,
  scenarioOf,
  scriptOf,
  type Task,
} from '../../src/lesson/scenarios.ts';
import type { Model } from '../../src/player/model.ts';
import { resolveRoles } from '../../src/playground/suggestedAction.ts';
import { startTask } from './course.ts';
import type { Engine } from './engine.ts';

const MS = 1e6;

export class SimulatedLearner implements ActionTarget {
  readonly goal: GoalChecker;
  readonly model: Model;
  /** The actions so far, with names instead of roles, and the step that was open before each. */
  readonly done: { line: string; step: number }[] = [];
  private readonly engine: Engine;

  private constructor(engine: Engine, lesson: Lesson, task: Task) {
    const script = parseScript(scriptOf(scenarioOf(lesson, task)));
    this.engine = engine;
    this.goal = new GoalChecker(
      task.goal,
      script,
      parseTimedAction(initialTaskScenario(lesson, task).actions!.at(-1) ?? '0 wait').at * MS,
    );
    this.model = createModel(script);
    this.listen();
  }

  /** Opens a task. The engine serves this learner from now on. */
  static async open(engine: Engine, lesson: Lesson, task: Task): Promise<SimulatedLearner> {
    const learner = new SimulatedLearner(engine, lesson, task);
    await startTask(engine, lesson, task);
    return learner;
  }

  get now(): number {
    return this.engine.now;
  }

  /** What a failed test should tell. */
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

  /** Replaces the roles in an action with the names of the servers that have them now. */
  resolveRoles(line: string): string {
    return resolveRoles(line, this.model.stateAfter(this.model.count), this.model);
  }

  async act(action: string): Promise<void> {
    if (action === 'wait') return;
    const line = this.resolveRoles(action);
    // The goal must get the action before its records, but only if the cluster accepts it.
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

  /** Does actions such as "2000 crash leader", all of them `lateMs` later. */
  play(actions: readonly string[], lateMs = 0): Promise<void> {
    return runActions(
      this,
      actions.map(parseTimedAction).map((a) => ({ ...a, at: a.at + lateMs })),
    );
  }

  /** Does an action unless the cluster refuses it, and reports whether it was done. */
  async tryAction(line: string): Promise<boolean> {
    try {
      await this.act(line);
      return true;
    } catch (e) {
      if (e instanceof ActionError) return false;
      throw e;
    }
  }

  /** Lets time pass until the task is solved or lost, or the list asks for an action. */
  async waitForGoal(limitMs = 40_000): Promise<void> {
    const { goal } = this;
    const end = this.now + limitMs * MS;
    while (!goal.solved && !goal.mistake?.final && !goal.currentSubgoal!.do && this.now < end)
      await this.runTo(this.now + 10 * MS);
  }

  private listen(): void {
    this.engine.onrecords = (records, now) => {
      this.model.append(records, now);
      this.goal.addRecords(records);
      this.goal.advanceTo(now);
    };
  }
}
