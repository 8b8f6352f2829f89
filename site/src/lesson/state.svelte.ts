// The lesson that a page shows: its cluster, the task under way, what is solved.
// The page's islands (cluster, tasks, questions, progress) share the one `page`.
// It is touched in the browser only: on the server every page would share it.

import { tick, untrack } from 'svelte';
import { requestPersistentStorage } from '../base/persist.ts';
import { ActionError, NoWasmError } from '../cluster/api.ts';
import type { ActionTarget, LiveSession, runActions } from '../cluster/session.ts';
import { countCompletedActions, targetNodeOf } from '../playground/suggestedAction.ts';
import { type Solution, scoreLearnerSolution } from './challengeScore.ts';
import { GoalChecker, type Mistake } from './goals.ts';
import { initialPageScenario, initialTaskScenario } from './initialScenario.ts';
import type { Page } from './pages.ts';
import { type CompletedIds, emptyProgress, type ProgressData, ProgressStore } from './progress.ts';
import {
  type Lesson,
  parseTimedAction,
  scriptOf,
  solutionActions,
  storyStartMs,
  type Task,
} from './scenarios.ts';
import type { Scenario } from './schema.ts';
import { prefersReducedMotion, StoryPlayer } from './storyPlayer.svelte.ts';

/** Virtual ns after its last action in which a solution reaches its goal. */
const SOLUTION_TIMEOUT_NS = 15e9;

/** Virtual ns. A longer wait has a counter, and doesn't stop at each event. */
const LONG_WAIT_NS = 1e9;

/** Thrown inside a played solution when it is not to go on. */
const SOLUTION_CANCELED = Symbol('the solution is not played any more');

class LessonState {
  name = '';
  lesson: Lesson | null = null;
  /** The task that the cluster belongs to, or null: the lesson's own cluster. */
  task = $state.raw<Task | null>(null);
  /** The solution is being played. */
  showingSolution = $state(false);
  /** Steps of the task's goal that have matched in this world. */
  completedSubgoals = $state(0);
  /** An action that the open item of the checklist accepts, or ''. */
  acceptedAction = $state('');
  session = $state.raw<LiveSession | null>(null);
  /** The tasks that the learner has skipped during this visit. */
  skippedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** The scenario of the cluster on the stage. It is null until the first page has opened. */
  scenario = $state.raw<Scenario | null>(null);
  /** The story that leads up to this cluster. */
  story = $state.raw<StoryPlayer | null>(null);
  /** The moment shown: so many records have happened. */
  private shownRecords = 0;
  private shownTime = 0;
  /** The learner has set this cluster going. */
  started = $state(false);
  /** A long wait that is under way: virtual ns so far and in all, and when it ends. */
  waitProgress = $state.raw<{ done: number; all: number; end: number } | null>(null);
  /** What has gone wrong in this try, or null. */
  mistake = $state.raw<Mistake | null>(null);
  /** The controls of the cluster on the page. */
  playerControls: { undo(): Promise<void>; pauseAt(t: number): void } | null = null;
  /** The learner has acted before the moment at which they got the cluster, so the run isn't judged. */
  rewound = $state(false);
  /** The steps had to begin again. */
  goalRestarted = $state(false);
  /** The task was solved just now, or its solution has ended. */
  goalReached = $state(false);
  /** What learners expected, by task: the number of the choice. */
  predictions = $state.raw<ReadonlyMap<string, number>>(new Map());
  /** Tasks whose solution was played to its end: they are not solved. */
  watchedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** The action that leads on, while the learner is helped, or ''. */
  suggestedAction = $state('');
  /** When the next action is due, once the learner was helped: there, time stands. */
  pauseTime = $state(Infinity);
  /** Each action of the solution was done, but it has led nowhere. */
  stuck = $state(false);
  /** The learner has asked for the next action. */
  helpRequested = $state(false);
  /** Tasks in which the learner was helped. */
  helpedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** What the learner did to solve a task, by task. */
  solutions = $state.raw<ReadonlyMap<string, Solution>>(new Map());
  /** The moment shown is before the one at which the task was solved. */
  viewingBeforeGoal = $state(false);
  /** The cluster plays as soon as it is there. */
  playing = $state(false);
  /** Why there is no cluster: 'no-wasm', or what went wrong. */
  clusterError = $state('');
  /** Why the solution could not be played to its end. */
  solutionError = $state('');
  progressData = $state.raw<ProgressData>(emptyProgress());
  /** Why progress is not kept; see ProgressStore. */
  storageError = $state<ProgressStore['storageError']>('');
  private store: ProgressStore | null = null;
  private goal: GoalChecker | null = null;
  /** How many records the goal has seen. */
  private checkedRecords = 0;
  /** The page has paused the cluster, and plays on when the open step is done. */
  private pausedForAction = false;
  /** undoMistake is under way. A second click must not undo more. */
  private undoing = false;
  private loadCount = 0;
  /** The page that is open, and whether a link has led straight to its task. */
  private currentPage: { page: Page; atTask: boolean } | undefined;
  /** Actions that belong to the cluster as it was given. */
  private setupActionCount = 0;
  /** When the learner got the cluster, ns. */
  private handoverTime = 0;
  /** How many actions the learner had done when we last looked. */
  private seenActionCount = 0;
  /** Time was stopped until the next action. */
  private pausedForHelp = false;
  /** So many records had happened when the task was solved. */
  private recordsAtGoal = 0;
  /** So many actions had been done when the task was solved. */
  private actionsAtGoal = 0;

  /** Says which lesson the page shows. */
  open(name: string, lesson: Lesson): void {
    this.name = name;
    this.lesson = lesson;
    if (this.currentPage) void this.openPage(this.currentPage.page, this.currentPage.atTask);
  }

  get opened(): boolean {
    return this.scenario !== null;
  }

  /** The stage hides every control except "Crash" and "Restart". */
  get minimalControls(): boolean {
    return this.opened && this.lesson!.calm === true && !this.task?.challenge;
  }

  /** The stage shows a sentence of the story. */
  get narrating(): boolean {
    const { story } = this;
    if (!story || story.interrupted || this.playing) return false;
    if (story.time !== story.end) return story.time < story.end;

    // A checklist that is already open needs the tools, which the subtitle hides.
    const listIsOpen = this.task?.expect !== undefined && this.isUnlocked(this.task);
    return !this.started && !listIsOpen;
  }

  /** Opens a page. The learner's run stays if the text goes on from it. */
  async openPage(page: Page, atTask: boolean): Promise<void> {
    this.currentPage = { page, atTask };
    if (!this.lesson) return;
    const unsolved = page.tasks.find((id) => !this.isDone(this.name, id));
    const task = this.lesson.tasks.find((t) => t.id === unsolved) ?? null;
    const story = this.createStory(task);
    if (task && this.task?.id === task.id && this.story?.name === story?.name) {
      if (atTask && !this.story?.finished) this.story?.skip();
      return;
    }

    // A story is only true of its recording, so a page with a script never keeps the learner's run.
    const followsSolvedTask =
      this.goalReached && !this.viewingBeforeGoal && this.task?.id === page.previousTask && !page.script;
    if (followsSolvedTask && (page.tasks.length === 0 || (task?.continues && this.continueRun(task)))) {
      this.setStory(null);
      return;
    }

    this.setStory(story);
    if (atTask) this.story?.skip();
    await this.loadCluster(task, false, false);
  }

  /** Returns the open page's story, unless the stage goes to a later task of that page. */
  private createStory(task: Task | null): StoryPlayer | null {
    const lesson = this.lesson!;
    const { narrated, script, tasks } = this.currentPage!.page;
    if (!narrated || (task && task.id !== tasks[0])) return null;
    return new StoryPlayer(script, lesson.scripts![script]!.story!, storyStartMs(lesson, script));
  }

  private setStory(story: StoryPlayer | null): void {
    this.story?.detach();
    this.story = story;
  }

  /** Moves the story on. Returns false if it has nothing left to tell. */
  advanceStory(): boolean {
    // A press that comes before the cluster must not turn the page.
    if (!this.opened) return this.currentPage?.page.narrated ?? false;
    if (!this.story?.interrupted) return this.story?.next() ?? false;
    void this.resumeStory();
    return true;
  }

  /** Discards the learner's actions, and returns to the sentence in which they took over. */
  resumeStory(): Promise<void> {
    this.story?.detach();
    return this.loadCluster(this.task, false, false);
  }

  /** Gives the present run to the next task, unless the learner has taken it somewhere else. */
  private continueRun(task: Task): boolean {
    const session = this.session!;
    const { model } = session;
    if (this.showingSolution || session.actions.length !== this.actionsAtGoal) return false;
    if (targetNodeOf(solutionActions(task)[0]!.line, model.stateAfter(this.shownRecords), model) < 0) return false;
    this.reset(task, false);
    this.scenario = initialTaskScenario(this.lesson!, task);
    this.playing = false;
    this.handOver(session);
    return true;
  }

  private reset(task: Task | null, showSolution: boolean): void {
    this.task = task;
    this.showingSolution = showSolution;
    this.completedSubgoals = this.seenActionCount = 0;
    this.clusterError = this.solutionError = this.suggestedAction = this.acceptedAction = '';
    this.goalRestarted =
      this.goalReached =
      this.viewingBeforeGoal =
      this.helpRequested =
      this.pausedForHelp =
      this.stuck =
      this.started =
        false;
    this.rewound = false;
    this.pauseTime = Infinity;
    this.pausedForAction = !showSolution && task?.goal.steps[0]?.pause === true;
    this.goal = this.waitProgress = this.mistake = null;
  }

  /** Hands a cluster to the learner: what was done so far isn't theirs. */
  private handOver(session: LiveSession): void {
    session.freezeActions();
    this.setupActionCount = session.actions.length;
    this.handoverTime = this.shownTime;
    if (this.task) this.checkGoal(session, this.task, true);
  }

  /** Lets time run, unless it has run before: then a pause is the learner's choice. */
  start(): void {
    if (this.started) return;
    this.started = true;
    if (!this.pausedForAction) this.playing = true;
  }

  /** The learner has done an action. A plain stage plays on, and so does a run that a replay has paused. */
  onAction(): void {
    if ((this.minimalControls || this.story?.atBookmark) && !this.pausedForAction) this.playing = true;
    this.start();
  }

  /** Leaves a sentence that is being replayed: the task begins where the story ends. */
  private leaveStory(): void {
    if (this.narrating) this.story!.skip();
  }

  /** Notes what the learner expects of a task, and lets it begin. */
  recordPrediction(task: Task, choice: number): void {
    this.predictions = new Map([...this.predictions, [task.id, choice]]);
    this.leaveStory();
    if (this.task?.id === task.id && this.session) this.start();
    else void this.restartTask(task, false);
  }

  /** Starts a task afresh, after its story. With `show`, its solution is played. */
  async restartTask(task: Task, showSolution: boolean): Promise<void> {
    if (!this.lesson || !this.currentPage) return;
    this.setStory(this.createStory(task));
    this.story?.skip();
    await this.loadCluster(task, showSolution, true);
  }

  /** Starts a new cluster for a task, or else for the open page. */
  private async loadCluster(task: Task | null, showSolution: boolean, autoplay: boolean): Promise<void> {
    const lesson = this.lesson!;
    const loadId = ++this.loadCount;
    const scenario = task
      ? initialTaskScenario(lesson, task)
      : initialPageScenario(lesson, this.currentPage!.page);
    this.scenario = scenario;
    void this.session?.close();
    this.session = null;
    this.reset(task, showSolution);
    let session: LiveSession;
    let sessionModule: typeof import('../cluster/session.ts');
    try {
      // The clinic and the quiz use this file too, but run no cluster.
      sessionModule = await import('../cluster/session.ts');
      session = await sessionModule.LiveSession.create(scriptOf(scenario));
      if (loadId !== this.loadCount) return session.close();
      await sessionModule.runActions(sessionModule.asActionTarget(session), (scenario.actions ?? []).map(parseTimedAction));
    } catch (e) {
      if (loadId !== this.loadCount) return;
      this.setStory(null);
      this.clusterError = e instanceof NoWasmError ? 'no-wasm' : e instanceof Error ? e.message : String(e);
      return;
    }
    if (loadId !== this.loadCount) return session.close();

    this.shownRecords = session.model.count;
    this.shownTime = session.model.end;
    this.handOver(session);
    session.subscribe((forked) => {
      if (forked) this.onFork(session);
    });
    const runsAtOnce = this.minimalControls && !this.story && !prefersReducedMotion();
    this.started = showSolution || runsAtOnce || (autoplay && this.isUnlocked(task));
    this.playing = this.started && !this.pausedForAction;
    this.session = session;
    if (showSolution && task) await this.playSolution(session, task, sessionModule.runActions);
  }

  /** The run's history has changed. If a given action is gone, the task has lost its starting point. */
  private onFork(session: LiveSession): void {
    const { story, task } = this;
    if (!this.rewound && session.actions.length < this.setupActionCount) {
      story?.interrupt();
      this.reset(task, false);
      this.rewound = true;
      this.pausedForAction = false;
      session.freezeActions();
    }
    if (task && !this.rewound) this.checkGoal(session, task, true);
  }

  /** The player shows the moment after so many records. What it has not shown is not judged. */
  setPlayhead(recordCount: number, time: number): void {
    const { session, task } = this;
    this.shownRecords = recordCount;
    this.shownTime = time;
    if (session) untrack(() => this.story?.setPlayhead(time));
    if (!session || !task || this.rewound) return;
    this.checkGoal(session, task, false);
    this.viewingBeforeGoal = this.goalReached && recordCount < this.recordsAtGoal;
    this.suggestedAction =
      this.showingSolution || this.goalReached || !this.isUnlocked(task) ? '' : this.updateHelp(session, task);
  }

  /** The learner has said what they expect, if they are asked. One who has seen the result isn't. */
  isUnlocked(task: Task | null): boolean {
    if (!task?.expect) return true;
    return this.predictions.has(task.id) || this.watchedTasks.has(task.id) || this.isDone(this.name, task.id);
  }

  /** Helps with the next action: time runs until it is due. */
  requestHelp(): void {
    this.leaveStory();
    this.helpRequested = this.started = true;
    this.pausedForHelp = false;
    this.setPlayhead(this.shownRecords, this.shownTime);
    if (!this.pausedForHelp) this.playing = true;
  }

  /** The solution's next action, if the learner has asked for it and its time has come. There, time stands. */
  private updateHelp(session: LiveSession, task: Task): string {
    const learnerActions = session.actions.slice(this.setupActionCount);
    if (learnerActions.length !== this.seenActionCount) {
      if (this.pausedForHelp) this.playing = true;
      this.helpRequested = this.pausedForHelp = false;
      this.seenActionCount = learnerActions.length;
    }
    this.pauseTime = Infinity;
    this.stuck = false;

    if (!this.helpRequested && !this.helpedTasks.has(task.id)) return '';
    if (this.goal?.isWaiting || this.mistake?.final) return '';
    const actions = solutionActions(task);
    const completed = countCompletedActions(actions, learnerActions, session.model);
    const next = actions[completed];
    const previous = actions[completed - 1];
    const last = learnerActions.at(-1);
    if (!next) {
      const finalWait = (parseTimedAction(task.solution.at(-1)!).at - previous!.at) * 1e6;
      this.stuck = this.shownTime > (last?.at ?? 0) + finalWait + SOLUTION_TIMEOUT_NS;
      return '';
    }
    const due = previous && last ? last.at + (next.at - previous.at) * 0.9e6 : next.at * 0.9e6;
    if (this.shownTime < due && !this.goal?.currentSubgoal?.pause) {
      this.pauseTime = due;
      return '';
    }
    if (!this.pausedForHelp) {
      this.pausedForHelp = true;
      this.playing = false;
    }
    if (!this.helpRequested) return '';
    if (!this.helpedTasks.has(task.id)) this.helpedTasks = new Set([...this.helpedTasks, task.id]);
    return next.line;
  }

  /** Undoes the learner's actions, back to before the one with which the try went wrong. */
  async undoMistake(): Promise<void> {
    const { session, task, mistake, playerControls } = this;
    if (!session || !task || !mistake || !playerControls || this.undoing) return;
    // No undo brings back the moment for an urgent first action.
    if (mistake.actionsToKeep === 0 && task.goal.steps[0]!.pause) return this.restartTask(task, false);

    this.playing = this.helpRequested = this.pausedForHelp = false;
    this.undoing = true;
    try {
      while (session === this.session && session.actions.length > this.setupActionCount + mistake.actionsToKeep)
        await playerControls.undo();
    } finally {
      this.undoing = false;
    }
    await tick();
    if (session !== this.session) return;

    this.checkGoal(session, task, true);
    this.playing = this.goal!.isWaiting;
    // A challenge has no list that could tell when to play on.
    this.pausedForAction = !this.playing && !task.challenge;
  }

  /** Gives the goal the records up to number `to`, and the learner's actions between them. */
  private feedChecker(goal: GoalChecker, { model, actions }: LiveSession, to: number): void {
    const feedRecords = (end: number): void => {
      goal.addRecords(
        model.records.slice(Math.max(0, this.checkedRecords - model.first), Math.max(0, end - model.first)),
      );
      this.checkedRecords = Math.max(this.checkedRecords, end);
    };
    for (const { at, line, record = 0 } of actions.slice(this.setupActionCount + goal.actionCount)) {
      // Some actions, such as a restart, have no record at the moment when they are done.
      const shown = record < to || (at <= this.shownTime && model.countAt(at) <= to);
      if (!shown) break;
      feedRecords(record);
      goal.addAction(line, at);
    }
    feedRecords(to);
  }

  /** A step has matched. Time stands still if the next one has to be done at this very moment. */
  private pauseOrResume(goal: GoalChecker): void {
    if (goal.currentSubgoal?.pause) {
      this.pausedForAction = this.started = true;
      this.playerControls?.pauseAt(goal.subgoalStartedAt);
    } else if (this.pausedForAction) {
      this.pausedForAction = false;
      this.playing = true;
    }
  }

  /** Lets the goal see what is new, or everything where history has forked. */
  private checkGoal(session: LiveSession, task: Task, forked: boolean): void {
    const { model } = session;
    const startOver = forked || this.shownTime < (this.goal?.mistake?.at ?? 0);
    if (startOver || !this.goal) {
      this.goal = new GoalChecker(task.goal, session.initialScript, this.handoverTime);
      this.checkedRecords = model.first;
    }
    const to = Math.min(this.shownRecords, model.count);
    if (to < this.checkedRecords) return;
    this.feedChecker(this.goal, session, to);
    this.goal.advanceTo(Math.min(this.shownTime, model.end));
    const completed = this.goal.completedSubgoals;
    const advanced = completed > this.completedSubgoals;
    if (completed !== this.completedSubgoals) this.goalRestarted = !advanced && !startOver && !this.goal.isChecklist;
    this.completedSubgoals = completed;
    // It stays the same as long as it is accepted, because the keyboard's focus follows it.
    const { acceptedActions } = this.goal;
    if (!acceptedActions.includes(this.acceptedAction)) this.acceptedAction = acceptedActions[0] ?? '';
    this.mistake = this.goal.mistake;
    if (advanced && !this.showingSolution) this.pauseOrResume(this.goal);
    const { from = 0, to: end = 0 } = this.goal.waitInterval ?? {};
    this.waitProgress =
      end - from >= LONG_WAIT_NS ? { done: Math.max(0, this.shownTime - from), all: end - from, end } : null;
    if (!this.goal.solved || this.goalReached) return;
    this.goalReached = true;
    this.recordsAtGoal = this.shownRecords;
    this.actionsAtGoal = this.setupActionCount + this.goal.actionCount;
    this.playing = false;
    if (this.showingSolution) {
      this.watchedTasks = new Set([...this.watchedTasks, task.id]);
      return;
    }
    const lines = session.actions.slice(this.setupActionCount).map((d) => d.line);
    this.solutions = new Map([...this.solutions, [task.id, scoreLearnerSolution(task, lines, model, to)]]);
    // A challenge has no prediction to review.
    if (task.challenge) this.mergeProgress({ done: new Set([`${this.name}/${task.id}`]) });
    else this.markDone(this.name, task.id);
  }

  /**
   * Plays the solution along with the player, which the learner may pause. It must set the session's
   * limit before it awaits anything, or else the player runs past the first actions.
   */
  private async playSolution(session: LiveSession, task: Task, run: typeof runActions): Promise<void> {
    const initialCount = session.actions.length;
    let playedCount = 0;
    const isUndisturbed = (): boolean => session === this.session && session.actions.length === initialCount + playedCount;
    const target: ActionTarget = {
      get now() {
        return session.model.end;
      },
      runTo: (t) =>
        new Promise((resolve, reject) => {
          session.timeLimit = t;
          const trySettle = (): boolean => {
            if (!isUndisturbed()) reject(SOLUTION_CANCELED);
            else if (session.model.end < t) return false;
            else resolve();
            return true;
          };
          if (trySettle()) return;
          const unsubscribe = session.subscribe(() => {
            if (trySettle()) unsubscribe();
          });
        }),
      act: async (line) => {
        playedCount++;
        try {
          await session.act(line);
        } catch (e) {
          playedCount--;
          throw e;
        }
      },
    };
    try {
      await run(target, task.solution.map(parseTimedAction));
      // Goals are reached by then, or soon after; then the world stands still.
      const end = session.model.end + SOLUTION_TIMEOUT_NS;
      while (!this.goal?.solved && session.model.end < end) await target.runTo(session.model.end + 1e8);
      this.playing = false;
    } catch (e) {
      if (e !== SOLUTION_CANCELED && !(e instanceof ActionError)) throw e;
      if (e instanceof ActionError && session === this.session) this.solutionError = e.message;
    } finally {
      session.timeLimit = Infinity;
      if (session === this.session) this.showingSolution = false;
    }
  }

  // ---- what is done ----

  private getStore(): ProgressStore {
    this.store ??= new ProgressStore(() => localStorage);
    return this.store;
  }

  private publishProgress(): void {
    const store = this.getStore();
    this.progressData = store.all;
    this.storageError = store.storageError;
  }

  get done(): CompletedIds {
    return this.progressData.done;
  }

  /** Whether a task or question of a lesson is done. */
  isDone(lesson: string, id: string): boolean {
    return this.done.has(`${lesson}/${id}`);
  }

  /** Reads what was kept, now that there is a browser, and goes on watching. */
  watchProgress(): () => void {
    this.publishProgress();
    const load = (): void => {
      this.getStore().load();
      this.publishProgress();
    };
    const onstorage = (e: StorageEvent): void => {
      if (ProgressStore.ownsKey(e.key)) load();
    };
    addEventListener('storage', onstorage);
    // The browser's "back" restores a page that has missed those events.
    addEventListener('pageshow', load);
    return () => {
      removeEventListener('storage', onstorage);
      removeEventListener('pageshow', load);
    };
  }

  markDone(lesson: string, id: string): void {
    this.getStore().add(new Set([`${lesson}/${id}`]));
    this.publishProgress();
    requestPersistentStorage();
  }

  /** Takes in more; returns how much was newly done. */
  mergeProgress(update: Partial<ProgressData>): number {
    const n = this.getStore().merge({ ...emptyProgress(), ...update });
    this.publishProgress();
    requestPersistentStorage();
    return n;
  }
}

export const lessonState = new LessonState();
