// The state of the open lesson. This is the main file of the folder, which turns labs/lessons into interactive pages.
//
// A lesson is a series of pages with text next to a simulated cluster. A page can contain:
// - a story (Narration.svelte): a narrated animation, which storyPlayer.svelte.ts plays sentence by sentence.
// - tasks (Task.svelte): the learner predicts an outcome, and then follows a checklist of subgoals, such as "crash the
//   leader". goals.ts checks the run. A challenge is an optional task without a checklist.
// - multiple-choice questions (Question.svelte).
//
// When the site is built, loader.ts, schema.ts and pages.ts read the lessons. In the browser, LessonPager.svelte turns
// the pages, and LessonCluster.svelte shows the cluster. progress.ts stores the completed work, and curriculum.ts
// derives the learner's place in the course from it. article.ts builds one scrolling article from the stories.
//
// Each cluster first runs a scripted setup, and the learner then gets control. The player is the component that
// displays the run, and its playhead can be at any time that was already simulated.
//
// The components are separate Astro islands without a common parent, so they share the singleton `lessonState`. The
// quiz, the review and the home page use the singleton only for the learner's progress. Modify the
// singleton only in the browser, because all pages share one instance while the site is built.
//
// Times are virtual and in ns, except that the actions in lesson.json use ms.

import { tick, untrack } from 'svelte';
import { ActionError, type ClusterRefusal, NoWasmError } from '../cluster/api.ts';
import type { ActionTarget, LiveSession, runActions } from '../cluster/session.ts';
import { countCompletedActions, targetNodeOf } from '../interactive/suggestedAction.ts';
import { storedProgress } from '../progress/storedProgress.svelte.ts';
import { type Solution, scoreLearnerSolution } from './challengeScore.ts';
import { GoalChecker, type Mistake } from './goals.ts';
import { initialPageScenario, initialTaskScenario } from './initialScenario.ts';
import type { Page } from './pages.ts';
import { loadChoices, saveChoices } from './savedChoices.ts';
import {
  type Lesson,
  parseTimedAction,
  type Subgoal,
  scriptOf,
  solutionActions,
  storyStartMs,
  type Task,
} from './scenarios.ts';
import type { Scenario } from './schema.ts';
import { hasControl, settingOf } from './settingScales.ts';
import { prefersReducedMotion, StoryPlayer } from './storyPlayer.svelte.ts';
import { findEnding } from './taskEnding.ts';

/** A solution must reach its goal within this time after its last action. */
const SOLUTION_TIMEOUT_NS = 15e9;

/**
 * If a subgoal requires a state to last at least this long, the task shows a progress bar, and the player
 * fast-forwards.
 */
const LONG_WAIT_NS = 1e9;

/** Thrown inside playSolution when the learner takes over or the cluster is replaced. */
const SOLUTION_CANCELED = Symbol('the solution is no longer playing');

class LessonState {
  /** The name of the lesson's folder, such as "03-majority". */
  name = '';
  lesson: Lesson | null = null;
  /** The active task, or null if the cluster only illustrates the page's text. */
  task = $state.raw<Task | null>(null);
  /** Whether the task's solution is being played, after a press of "Show me". */
  showingSolution = $state(false);
  /** The active task's subgoals, in the order in which the learner is completing them. */
  subgoals = $state.raw<readonly Subgoal[]>([]);
  /** The number of the active task's subgoals that are complete in the current run. */
  completedSubgoals = $state(0);
  /**
   * One of the actions that the current subgoal accepts, or ''. The control for this action gets the focus. For a
   * setting without a control in the checklist, it is only the verb "set", which leads to the cluster's menu.
   */
  acceptedAction = $state('');
  /** The running cluster, or null while it is loading or if it failed to start. */
  session = $state.raw<LiveSession | null>(null);
  /** The cluster's settings at the playhead, by name. For example, electionMs may be "600 1200". */
  settings = $state<Record<string, string>>({});
  /** The IDs of the tasks that the learner skipped since the lesson was loaded. */
  skippedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** The scenario that sets up the current cluster. It is null until the first page opens. */
  scenario = $state.raw<Scenario | null>(null);
  /** The story that narrates the setup of the current cluster, or null if there is none. */
  story = $state.raw<StoryPlayer | null>(null);
  /** The playback position, as the number of trace records played and as a virtual time. */
  private shownRecords = 0;
  private shownTime = 0;
  /** Whether the current cluster was started after its setup. It stays true during pauses. */
  started = $state(false);
  /**
   * The progress of a long wait, such as "no leader for 2 s". `done` is the elapsed time, `all` is the total duration,
   * and `end` is the time at which the wait is over.
   */
  waitProgress = $state.raw<{ done: number; all: number; end: number } | null>(null);
  /** The learner's current mistake in the active task, or null. */
  mistake = $state.raw<Mistake | null>(null);
  /** Callbacks that control the player. LessonCluster.svelte sets them when it mounts. */
  playerControls: {
    act(line: string): Promise<void>;
    undo(): Promise<void>;
    pauseAt(t: number): void;
  } | null = null;
  /** Whether the learner went back in time and changed the cluster's setup. If so, the goal is no longer checked. */
  rewound = $state(false);
  /** Whether a goal without a checklist timed out and returned to its first subgoal. */
  goalRestarted = $state(false);
  /** Whether the current run reached the task's goal and its last picture, through the learner or through "Show me". */
  goalReached = $state(false);
  /** The index of the choice that the learner predicted, by task ID. */
  predictions = $state.raw<ReadonlyMap<string, number>>(new Map());
  /** The IDs of the tasks whose solution the learner watched to the end. Watching doesn't count as solving. */
  watchedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** The action to highlight because the learner pressed "Show the next action", or ''. */
  suggestedAction = $state('');
  /**
   * The time at which the player stops because the solution's next action is due. It is Infinity unless the learner
   * asked for help in this task.
   */
  pauseTime = $state(Infinity);
  /**
   * Whether the learner asked for help and did all of the solution's actions, but the goal wasn't reached in time.
   */
  stuck = $state(false);
  /** Whether the learner pressed "Show the next action" and has not acted since. */
  helpRequested = $state(false);
  /** The IDs of the tasks in which "Show the next action" suggested an action to the learner. */
  helpedTasks = $state.raw<ReadonlySet<string>>(new Set());
  /** The learner's solutions, by task ID. */
  solutions = $state.raw<ReadonlyMap<string, Solution>>(new Map());
  /** Whether the learner reached the goal, and then moved the player back to an earlier time. */
  viewingBeforeGoal = $state(false);
  /** Whether the player is playing. LessonCluster.svelte binds it to the player in both directions. */
  playing = $state(false);
  /** The reason why the cluster failed to start: 'no-wasm' or an error message. It is '' if nothing failed. */
  clusterError = $state('');
  /** The reason why the cluster refused an action of "Show me", or ''. */
  solutionError = $state<ClusterRefusal | ''>('');

  private goal: GoalChecker | null = null;
  /** The number of records that were passed to the goal checker. */
  private checkedRecords = 0;
  /** Whether the cluster was paused for the learner's next action. It resumes when the subgoal completes. */
  private pausedForAction = false;
  /** Whether undoMistake is running. It keeps a second click from undoing more actions. */
  private undoing = false;
  /** Counts the calls to loadCluster, so that a slow call can notice that a newer call has started. */
  private loadCount = 0;
  /** The open page. If `atTask` is true, the page's story is skipped, for example because a link led to a task. */
  private currentPage: { page: Page; atTask: boolean } | undefined;
  /** The number of leading elements of session.actions that belong to the setup. The rest are the learner's. */
  private setupActionCount = 0;
  /** The time at which the setup ended and the learner got control. */
  private handoverTime = 0;
  /** The number of the learner's actions at the last call to updateHelp. */
  private seenActionCount = 0;
  /** Whether updateHelp paused the cluster because the solution's next action is due. */
  private pausedForHelp = false;
  /** The number of records up to the task's last picture. */
  private recordsAtGoal = 0;
  /** The number of actions, including the setup, when the goal was reached. */
  private actionsAtGoal = 0;

  /**
   * Sets the lesson. The components mount in any order, so LessonPager may already have requested a page. In that
   * case, the page opens now.
   */
  open(name: string, lesson: Lesson): void {
    this.name = name;
    this.lesson = lesson;
    this.predictions = new Map(Object.entries(loadChoices(name)));
    if (this.currentPage) void this.openPage(this.currentPage.page, this.currentPage.atTask);
  }

  /** Whether the first page has opened. */
  get opened(): boolean {
    return this.scenario !== null;
  }

  /** Whether the cluster view hides every action except "Crash" and "Restart". */
  get minimalControls(): boolean {
    return this.opened && this.lesson!.calm === true && !this.task?.challenge;
  }

  /** Whether the cluster view shows a sentence of the story as a subtitle, instead of the player's controls. */
  get narrating(): boolean {
    const { story } = this;
    if (!story || story.interrupted || this.playing) return false;
    if (story.time !== story.end) return story.time < story.end;

    // The story is at its end. Its last sentence stays until the cluster starts or the task's checklist appears,
    // because the learner then needs the controls that the subtitle hides.
    const listIsOpen = this.task?.expect !== undefined && this.isUnlocked(this.task);
    return !this.started && !listIsOpen;
  }

  /** Sets up the cluster for a page and its first unsolved task. If `atTask` is true, the story is skipped. */
  async openPage(page: Page, atTask: boolean): Promise<void> {
    this.currentPage = { page, atTask };
    if (!this.lesson) return;

    const unsolved = page.tasks.find((id) => !storedProgress.isDone(this.name, id));
    const task = this.lesson.tasks.find((t) => t.id === unsolved) ?? null;
    const story = this.createStory(task);

    // If the task is already active, keep its cluster, so that the learner's work isn't lost.
    if (task && this.task?.id === task.id && this.story?.name === story?.name) {
      if (atTask && !this.story?.finished) this.story?.skip();
      return;
    }

    // If the learner just solved the previous task, this page can keep showing that run. A page with a script always
    // gets a new cluster, because the page's text describes the scripted run.
    const followsSolvedTask =
      this.goalReached && !this.viewingBeforeGoal && this.task?.id === page.previousTask && !page.script;
    if (followsSolvedTask) {
      const keptRun = page.tasks.length === 0 || (task?.continues && this.continueRun(task));
      if (keptRun) {
        this.setStory(null);
        return;
      }
    }

    this.setStory(story);
    if (atTask) this.story?.skip();
    await this.loadCluster(task, false, false);
  }

  /**
   * Returns a player for the open page's story, or null if there is no story. A story leads up to the page's first
   * task, so the result is also null for the page's later tasks.
   */
  private createStory(task: Task | null): StoryPlayer | null {
    const lesson = this.lesson!;
    const { narrated, script, tasks } = this.currentPage!.page;
    if (!narrated || (task && task.id !== tasks[0])) return null;

    const story = new StoryPlayer(script, lesson.scripts![script]!.story!, storyStartMs(lesson, script));
    story.predictions = loadChoices(`${this.name}/${script}`);
    return story;
  }

  /** Stores the learner's prediction for a sentence of the open story, and plays the sentence. */
  recordStoryPrediction(sentence: number, choice: number): void {
    const story = this.story!;
    story.predictions[sentence] = choice;
    saveChoices(`${this.name}/${story.name}`, story.predictions);
    story.playSentence(sentence);
  }

  private setStory(story: StoryPlayer | null): void {
    this.story?.detach();
    this.story = story;
  }

  /** Plays the story's next sentence, or resumes an interrupted story. Returns false if no sentence is left. */
  advanceStory(): boolean {
    // The learner pressed "Next" before the story loaded. Swallow the press, so that it doesn't turn the page.
    if (!this.opened) return this.currentPage?.page.narrated ?? false;
    if (!this.story?.interrupted) return this.story?.next() ?? false;
    void this.resumeStory();
    return true;
  }

  /** Discards the learner's actions, and returns to the sentence at which the learner interrupted the story. */
  resumeStory(): Promise<void> {
    this.story?.detach();
    return this.loadCluster(this.task, false, false);
  }

  /**
   * Starts a task in the run that solved the previous task. Returns false if the run is unsuitable: "Show me" is still
   * playing, the learner acted after reaching the goal, or no node fits the task's first action.
   */
  private continueRun(task: Task): boolean {
    const session = this.session!;
    const { model } = session;
    if (this.showingSolution || session.actions.length !== this.actionsAtGoal) return false;
    if (targetNodeOf(solutionActions(task)[0]!.line, model.stateAfter(this.shownRecords), model) < 0)
      return false;

    this.reset(task, false);
    this.scenario = initialTaskScenario(this.lesson!, task);
    this.playing = false;
    this.handOver(session);
    return true;
  }

  /** Makes `task` the active task, and clears all state that belongs to the previous run. */
  private reset(task: Task | null, showSolution: boolean): void {
    this.task = task;
    this.showingSolution = showSolution;
    this.started = false;
    this.pausedForAction = !showSolution && task?.goal.steps[0]?.pause === true;
    this.clusterError = '';
    this.solutionError = '';

    this.goal = null;
    this.subgoals = task?.goal.steps ?? [];
    this.completedSubgoals = 0;
    this.acceptedAction = '';
    this.waitProgress = null;
    this.mistake = null;
    this.goalRestarted = false;
    this.goalReached = false;
    this.viewingBeforeGoal = false;
    this.rewound = false;

    this.helpRequested = false;
    this.pausedForHelp = false;
    this.suggestedAction = '';
    this.seenActionCount = 0;
    this.pauseTime = Infinity;
    this.stuck = false;
  }

  /** Gives the learner control of the cluster. All actions so far count as setup, and can't be undone. */
  private handOver(session: LiveSession): void {
    session.freezeActions();
    this.setupActionCount = session.actions.length;
    this.handoverTime = this.shownTime;
    this.settings = {};
    this.publishSettings(session);
    if (this.task) this.checkGoal(session, this.task, true);
  }

  private publishSettings(session: LiveSession): void {
    for (const [name, values] of session.settings(this.shownTime)) this.settings[name] = values.join(' ');
  }

  /** Starts the cluster. Later calls do nothing, so that they don't override the learner's own pause. */
  start(): void {
    if (this.started) return;
    this.started = true;
    if (!this.pausedForAction) this.playing = true;
  }

  /**
   * Called after each action of the learner. The first action starts the cluster. A later action resumes a paused
   * cluster only in two cases: the view has minimal controls, or the pause came from replaying the story.
   */
  onAction(): void {
    if ((this.minimalControls || this.story?.atBookmark) && !this.pausedForAction) this.playing = true;
    this.start();
  }

  /** Jumps to the end of the story if a sentence is showing, because the task begins there. */
  private leaveStory(): void {
    if (this.narrating) this.story!.skip();
  }

  /** Stores the learner's prediction for a task, and starts the task. */
  recordPrediction(task: Task, choice: number): void {
    this.predictions = new Map([...this.predictions, [task.id, choice]]);
    saveChoices(this.name, Object.fromEntries(this.predictions));
    this.leaveStory();
    if (this.task?.id === task.id && this.session) this.start();
    else void this.restartTask(task, false);
  }

  /** Starts a task in a new cluster, and skips its story. With `showSolution`, it also plays the solution. */
  async restartTask(task: Task, showSolution: boolean): Promise<void> {
    if (!this.lesson || !this.currentPage) return;
    this.setStory(this.createStory(task));
    this.story?.skip();
    await this.loadCluster(task, showSolution, true);
  }

  /**
   * Replaces the cluster with a new cluster that is set up for `task`, or for the open page if `task` is null. If
   * `autoplay` is true, the cluster starts immediately, unless the task still needs the learner's prediction.
   */
  private async loadCluster(task: Task | null, showSolution: boolean, autoplay: boolean): Promise<void> {
    const lesson = this.lesson!;
    this.loadCount++;
    const loadId = this.loadCount;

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
      // The import is dynamic because the clinic and the quiz also use this file, but need no cluster.
      sessionModule = await import('../cluster/session.ts');
      session = await sessionModule.LiveSession.create(scriptOf(scenario));
      if (loadId !== this.loadCount) return session.close();
      await sessionModule.runActions(
        sessionModule.asActionTarget(session),
        (scenario.actions ?? []).map(parseTimedAction),
      );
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

  /** Called when the end of the run is discarded, because the learner undid an action, or rewound and then acted. */
  private onFork(session: LiveSession): void {
    const { story, task } = this;
    // Part of the setup was discarded, so the run no longer fits the story or the task.
    if (!this.rewound && session.actions.length < this.setupActionCount) {
      story?.interrupt();
      this.reset(task, false);
      this.rewound = true;
      this.pausedForAction = false;
      session.freezeActions();
    }
    if (task && !this.rewound) this.checkGoal(session, task, true);
  }

  /**
   * Called whenever the playback position changes. The simulation can be ahead of the playback, but the goal is
   * checked only against the part of the run that the learner has seen.
   */
  setPlayhead(recordCount: number, time: number): void {
    const { session, task } = this;
    this.shownRecords = recordCount;
    this.shownTime = time;
    if (session) untrack(() => this.story?.setPlayhead(time));
    if (session) this.publishSettings(session);

    if (!session || !task || this.rewound) return;
    this.checkGoal(session, task, false);
    this.viewingBeforeGoal = this.goalReached && recordCount < this.recordsAtGoal;
    this.suggestedAction =
      this.showingSolution || this.goalReached || !this.isUnlocked(task)
        ? ''
        : this.updateHelp(session, task);
  }

  /**
   * Reports whether the learner may start a task. A task that asks for a prediction stays locked until the learner
   * predicts, watches the solution, or solves the task.
   */
  isUnlocked(task: Task | null): boolean {
    if (!task?.expect) return true;
    return (
      this.predictions.has(task.id) ||
      this.watchedTasks.has(task.id) ||
      storedProgress.isDone(this.name, task.id)
    );
  }

  /** Handles "Show the next action": runs the cluster until the solution's next action is due, and suggests it. */
  requestHelp(): void {
    this.leaveStory();
    this.started = true;
    this.helpRequested = true;
    this.pausedForHelp = false;
    this.setPlayhead(this.shownRecords, this.shownTime);
    if (!this.pausedForHelp) this.playing = true;
  }

  /**
   * Guides a learner who asked for help in this task, by pausing the cluster whenever the solution's next action is
   * due. Returns that action if it is due and the learner asked to see it, and '' otherwise.
   */
  private updateHelp(session: LiveSession, task: Task): string {
    const learnerActions = session.actions.slice(this.setupActionCount);
    // A new action or an undo ends the request for help, and the pause that came with it.
    if (learnerActions.length !== this.seenActionCount) {
      if (this.pausedForHelp) this.playing = true;
      this.helpRequested = false;
      this.pausedForHelp = false;
      this.seenActionCount = learnerActions.length;
    }
    this.pauseTime = Infinity;
    this.stuck = false;

    if (!this.helpRequested && !this.helpedTasks.has(task.id)) return '';
    if (this.goal?.isWaiting || this.goal?.solved || this.mistake?.final) return '';

    // If the learner swapped two actions of the checklist, swap them in the solution too.
    const actions = solutionActions(task).map(({ at, line }) => {
      const item = task.goal.steps.findIndex((s) => s.do === line);
      return { at, line: item < 0 ? line : this.subgoals[item]!.do! };
    });
    const completed = countCompletedActions(actions, learnerActions, session.model);
    const next = actions[completed];
    const previous = actions[completed - 1];
    const last = learnerActions.at(-1);
    if (!next) {
      const finalWait = (parseTimedAction(task.solution.at(-1)!).at - previous!.at) * 1e6;
      this.stuck = this.shownTime > (last?.at ?? 0) + finalWait + SOLUTION_TIMEOUT_NS;
      return '';
    }

    // Take the solution's delay between the previous action and this one, and wait for 90% of it. The factor 0.9e6
    // also converts ms to ns.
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

  /** Handles "Go back": undoes the action that caused the mistake, and all later ones. */
  async undoMistake(): Promise<void> {
    const { session, task, mistake, playerControls } = this;
    if (!session || !task || !mistake || !playerControls || this.undoing) return;
    // If the first subgoal has the flag `pause`, its action must happen right when the task opens. Undo can't return
    // to that time, so restart the task instead.
    if (mistake.actionsToKeep === 0 && task.goal.steps[0]!.pause) return this.restartTask(task, false);

    this.pausedForHelp = false;
    this.helpRequested = false;
    this.playing = false;
    this.undoing = true;
    try {
      while (
        session === this.session &&
        session.actions.length > this.setupActionCount + mistake.actionsToKeep
      )
        await playerControls.undo();
    } finally {
      this.undoing = false;
    }
    await tick();
    if (session !== this.session) return;

    this.checkGoal(session, task, true);
    this.playing = this.goal!.isWaiting;
    // In a task with a checklist, the right action resumes the cluster. A challenge has no checklist, so the learner
    // has to resume the cluster manually.
    this.pausedForAction = !this.playing && !task.challenge;
  }

  /**
   * Passes the new trace records and the learner's new actions to the goal checker, in the order in which they
   * happened. The parameter `to` is the index of the first record to leave out.
   */
  private feedChecker(goal: GoalChecker, { model, actions }: LiveSession, to: number): void {
    const feedRecords = (end: number): void => {
      goal.addRecords(
        model.records.slice(Math.max(0, this.checkedRecords - model.first), Math.max(0, end - model.first)),
      );
      this.checkedRecords = Math.max(this.checkedRecords, end);
    };

    for (const { at, line, record = 0 } of actions.slice(this.setupActionCount + goal.actionCount)) {
      // Stop at the first action that playback has not reached. Comparing record indexes isn't enough, because some
      // actions, such as a restart, produce no record immediately. So compare the action's time as well.
      const shown = record < to || (at <= this.shownTime && model.countAt(at) <= to);
      if (!shown) break;
      feedRecords(record);
      goal.addAction(line, at);
    }
    feedRecords(to);
  }

  /**
   * Called when a subgoal completes. Pauses the cluster if the next subgoal needs an immediate action. Otherwise, if
   * the cluster was paused to wait for the learner's action, resumes it.
   */
  private pauseOrResume(goal: GoalChecker): void {
    if (goal.currentSubgoal?.pause) {
      this.started = true;
      this.pausedForAction = true;
      this.playerControls?.pauseAt(goal.subgoalStartedAt);
    } else if (this.pausedForAction) {
      this.pausedForAction = false;
      this.playing = true;
    }
  }

  /**
   * Checks the run up to the playback position, updates the state that the task displays, and ends the task if it
   * is solved. Pass `forked` as true if the run's history changed, so that the check starts from the
   * beginning.
   */
  private checkGoal(session: LiveSession, task: Task, forked: boolean): void {
    const { model } = session;
    // A checker can't go backward. Replace it if the history changed, or if the learner rewound to before a mistake.
    const startOver = forked || this.shownTime < (this.goal?.mistake?.at ?? 0);
    if (startOver || !this.goal) {
      this.goal = new GoalChecker(task.goal, session.initialScript, this.handoverTime);
      this.checkedRecords = model.first;
    }

    const to = Math.min(this.shownRecords, model.count);
    if (to < this.checkedRecords) return;
    this.feedChecker(this.goal, session, to);
    const now = Math.min(this.shownTime, model.end);
    this.goal.advanceTo(now);

    // The last item stays open until the cluster shows the task's last picture.
    const { solvedAt } = this.goal;
    const isEnding = solvedAt !== null && !this.goalReached;
    const ending = isEnding ? findEnding(task.ends, model, solvedAt, now) : null;
    const completed = this.goal.completedSubgoals - (isEnding && ending === null ? 1 : 0);
    const advanced = completed > this.completedSubgoals;
    if (completed !== this.completedSubgoals)
      this.goalRestarted = !advanced && !startOver && !this.goal.isChecklist;
    this.subgoals = this.goal.subgoals;
    this.completedSubgoals = completed;

    // Keep acceptedAction while it is valid, because every change moves the keyboard focus.
    const subgoal = this.goal.currentSubgoal;
    const needsMenu = subgoal && settingOf(subgoal) && !hasControl(subgoal, model.servers);
    const acceptedActions = needsMenu ? ['set'] : this.goal.acceptedActions;
    if (!acceptedActions.includes(this.acceptedAction)) this.acceptedAction = acceptedActions[0] ?? '';
    this.mistake = this.goal.mistake;
    if (advanced && !this.showingSolution) this.pauseOrResume(this.goal);

    const { from = 0, to: end = 0 } = this.goal.waitInterval ?? {};
    this.waitProgress =
      end - from >= LONG_WAIT_NS ? { done: Math.max(0, this.shownTime - from), all: end - from, end } : null;

    if (ending !== null) this.endTask(session, task, ending);
  }

  /** Stops the player at the time of the task's last picture, and saves the progress. */
  private endTask(session: LiveSession, task: Task, time: number): void {
    const { model } = session;
    this.goalReached = true;
    this.recordsAtGoal = model.countAt(time);
    this.actionsAtGoal = this.setupActionCount + this.goal!.actionCount;
    this.playing = false;
    // Playback advances in jumps, so it may be past that time, or in the middle of its records.
    this.playerControls?.pauseAt(time);
    if (this.showingSolution) {
      this.watchedTasks = new Set([...this.watchedTasks, task.id]);
      return;
    }

    const lines = session.actions.slice(this.setupActionCount).map((d) => d.line);
    const solution = scoreLearnerSolution(task, lines, model, this.recordsAtGoal);
    this.solutions = new Map([...this.solutions, [task.id, solution]]);
    // markDone also stores today's date, so that the review page can ask for the task's prediction again later. A
    // challenge has no prediction, so it is saved without a date.
    if (task.challenge) storedProgress.mergeProgress({ done: new Set([`${this.name}/${task.id}`]) });
    else storedProgress.markDone(this.name, task.id);
  }

  /**
   * Handles "Show me": performs each action of the solution when playback reaches the action's time. The learner can
   * pause, or take over by acting. This method must set session.timeLimit before it yields to the event loop, or else
   * playback runs past the first actions.
   */
  private async playSolution(session: LiveSession, task: Task, run: typeof runActions): Promise<void> {
    const initialCount = session.actions.length;
    let playedCount = 0;
    const isUndisturbed = (): boolean =>
      session === this.session && session.actions.length === initialCount + playedCount;

    const target: ActionTarget = {
      get now() {
        return session.model.end;
      },
      // The player advances the session, so runTo only sets a limit and waits until the session reaches it.
      runTo: (t) =>
        new Promise((resolve, reject) => {
          session.timeLimit = t;
          const trySettle = (): boolean => {
            if (!isUndisturbed()) reject(SOLUTION_CANCELED);
            else if (session.model.end < t) return false;
            else resolve();
            return true;
          };

          const settledAtOnce = trySettle();
          if (settledAtOnce) return;
          const unsubscribe = session.subscribe(() => {
            const settled = trySettle();
            if (settled) unsubscribe();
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

      // The goal may be reached some time after the last action. Run on in slices of 100 ms, and then pause.
      const end = session.model.end + SOLUTION_TIMEOUT_NS;
      while (!this.goalReached && session.model.end < end) await target.runTo(session.model.end + 1e8);
      this.playing = false;
    } catch (e) {
      if (e !== SOLUTION_CANCELED && !(e instanceof ActionError)) throw e;
      if (e instanceof ActionError && session === this.session) this.solutionError = e.reason;
    } finally {
      session.timeLimit = Infinity;
      if (session === this.session) this.showingSolution = false;
    }
  }
}

export const lessonState = new LessonState();
