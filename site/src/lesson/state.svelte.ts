// The lesson that a page shows: its cluster, the task under way, what is solved.
// The page's islands (cluster, tasks, questions, progress) share the one `page`.
// It is touched in the browser only: on the server every page would share it.

import { tick, untrack } from 'svelte';
import { persist } from '../base/persist.ts';
import { ActionError, NoWasmError } from '../cluster/api.ts';
import type { Actor, LiveSession, runActions } from '../cluster/session.ts';
import { followed, subjectOf } from '../playground/suggestedAction.ts';
import { type Lesson, scriptOf, solutionOf, storyBegin, type Task, timed } from './scenarios.ts';
import { Goal, type Setback } from './goals.ts';
import { pageOpening, taskOpening } from './initialScenario.ts';
import type { Page } from './pages.ts';
import { type Kept, nothing, type Progress, ProgressStore } from './progress.ts';
import type { Scenario } from './schema.ts';
import { ownSolution, type Solution } from './challengeScore.ts';
import { prefersStill, Story } from './storyPlayer.svelte.ts';

/** Virtual ns after its last action in which a solution reaches its goal. */
const PATIENCE = 15e9;

/** Virtual ns. A longer wait has a counter, and doesn't stop at each event. */
const LONG_WAIT = 1e9;

/** Thrown inside a played solution when it is not to go on. */
const over = Symbol('the solution is not played any more');

class LessonState {
  name = '';
  lesson: Lesson | null = null;
  /** The task that the cluster belongs to, or null: the lesson's own cluster. */
  task = $state.raw<Task | null>(null);
  /** The solution is being played. */
  showing = $state(false);
  /** Steps of the task's goal that have matched in this world. */
  steps = $state(0);
  /** An action that the open item of the checklist accepts, or ''. */
  asked = $state('');
  session = $state.raw<LiveSession | null>(null);
  /** The tasks that the learner has skipped during this visit. */
  skipped = $state.raw<ReadonlySet<string>>(new Set());
  /** The scenario of the cluster on the stage. It is null until the first page has opened. */
  scenario = $state.raw<Scenario | null>(null);
  /** The story that leads up to this cluster. */
  story = $state.raw<Story | null>(null);
  /** The moment shown: so many records have happened. */
  private at = 0;
  private time = 0;
  /** The learner has set this cluster going. */
  started = $state(false);
  /** A long wait that is under way: virtual ns so far and in all, and when it ends. */
  waiting = $state.raw<{ done: number; all: number; end: number } | null>(null);
  /** What has gone wrong in this try, or null. */
  setback = $state.raw<Setback | null>(null);
  /** The controls of the cluster on the page. */
  stage: { undo(): Promise<void>; pauseAt(t: number): void } | null = null;
  /** The learner has acted before the moment at which they got the cluster, so the run isn't judged. */
  rewound = $state(false);
  /** The steps had to begin again. */
  again = $state(false);
  /** The task was solved just now, or its solution has ended. */
  won = $state(false);
  /** What learners expected, by task: the number of the choice. */
  expected = $state.raw<ReadonlyMap<string, number>>(new Map());
  /** Tasks whose solution was played to its end: they are not solved. */
  watched = $state.raw<ReadonlySet<string>>(new Set());
  /** The action that leads on, while the learner is helped, or ''. */
  next = $state('');
  /** When the next action is due, once the learner was helped: there, time stands. */
  until = $state(Infinity);
  /** Each action of the solution was done, but it has led nowhere. */
  stuck = $state(false);
  /** The learner has asked for the next action. */
  helping = $state(false);
  /** Tasks in which the learner was helped. */
  helped = $state.raw<ReadonlySet<string>>(new Set());
  /** What the learner did to solve a task, by task. */
  solved = $state.raw<ReadonlyMap<string, Solution>>(new Map());
  /** The moment shown is before the one at which the task was solved. */
  past = $state(false);
  /** The cluster plays as soon as it is there. */
  plays = $state(false);
  /** Why there is no cluster: 'no-wasm', or what went wrong. */
  failure = $state('');
  /** Why the solution could not be played to its end. */
  trouble = $state('');
  all = $state.raw<Kept>(nothing());
  /** Why progress is not kept; see ProgressStore. */
  notKept = $state<ProgressStore['trouble']>('');
  private store: ProgressStore | null = null;
  private goal: Goal | null = null;
  /** How many records the goal has seen. */
  private fed = 0;
  /** The page has paused the cluster, and plays on when the open step is done. */
  private holds = false;
  /** goBack is under way. A second click must not undo more. */
  private undoing = false;
  private turn = 0;
  /** The page that is open, and whether a link has led straight to its task. */
  private wanted: { page: Page; atTask: boolean } | undefined;
  /** Actions that belong to the cluster as it was given. */
  private given = 0;
  /** When the learner got the cluster, ns. */
  private handedAt = 0;
  /** How many actions the learner had done when we last looked. */
  private acted = 0;
  /** Time was stopped until the next action. */
  private stands = false;
  /** So many records had happened when the task was solved. */
  private wonAt = 0;
  /** So many actions had been done when the task was solved. */
  private wonAfter = 0;

  /** Says which lesson the page shows. */
  open(name: string, lesson: Lesson): void {
    this.name = name;
    this.lesson = lesson;
    if (this.wanted) void this.turnTo(this.wanted.page, this.wanted.atTask);
  }

  get opened(): boolean {
    return this.scenario !== null;
  }

  /** The stage hides every control except "Crash" and "Restart". */
  get plain(): boolean {
    return this.opened && this.lesson!.calm === true && !this.task?.challenge;
  }

  /** The stage shows a sentence of the story. */
  get narrating(): boolean {
    const { story } = this;
    if (!story || story.takenOver || this.plays) return false;
    if (story.time !== story.end) return story.time < story.end;

    // A checklist that is already open needs the tools, which the subtitle hides.
    const listIsOpen = this.task?.expect !== undefined && this.begun(this.task);
    return !this.started && !listIsOpen;
  }

  /** Opens a page. The learner's run stays if the text goes on from it. */
  async turnTo(page: Page, atTask: boolean): Promise<void> {
    this.wanted = { page, atTask };
    if (!this.lesson) return;
    const unsolved = page.tasks.find((id) => !this.isDone(this.name, id));
    const task = this.lesson.tasks.find((t) => t.id === unsolved) ?? null;
    const story = this.storyOf(task);
    if (task && this.task?.id === task.id && this.story?.name === story?.name) {
      if (atTask && !this.story?.told) this.story?.skip();
      return;
    }

    // A story is only true of its recording, so a page with a script never keeps the learner's run.
    const follows = this.won && !this.past && this.task?.id === page.after && !page.script;
    if (follows && (page.tasks.length === 0 || (task?.continues && this.carryOn(task)))) {
      this.setStory(null);
      return;
    }

    this.setStory(story);
    if (atTask) this.story?.skip();
    await this.load(task, false, false);
  }

  /** Returns the open page's story, unless the stage goes to a later task of that page. */
  private storyOf(task: Task | null): Story | null {
    const lesson = this.lesson!;
    const { narrated, script, tasks } = this.wanted!.page;
    if (!narrated || (task && task.id !== tasks[0])) return null;
    return new Story(script, lesson.scripts![script]!.story!, storyBegin(lesson, script));
  }

  private setStory(story: Story | null): void {
    this.story?.detach();
    this.story = story;
  }

  /** Moves the story on. Returns false if it has nothing left to tell. */
  tell(): boolean {
    // A press that comes before the cluster must not turn the page.
    if (!this.opened) return this.wanted?.page.narrated ?? false;
    if (!this.story?.takenOver) return this.story?.next() ?? false;
    void this.resumeStory();
    return true;
  }

  /** Discards the learner's actions, and returns to the sentence in which they took over. */
  resumeStory(): Promise<void> {
    this.story?.detach();
    return this.load(this.task, false, false);
  }

  /** Gives the present run to the next task, unless the learner has taken it somewhere else. */
  private carryOn(task: Task): boolean {
    const session = this.session!;
    const { model } = session;
    if (this.showing || session.actions.length !== this.wonAfter) return false;
    if (subjectOf(solutionOf(task)[0]!.line, model.stateAfter(this.at), model) < 0) return false;
    this.reset(task, false);
    this.scenario = taskOpening(this.lesson!, task);
    this.plays = false;
    this.hand(session);
    return true;
  }

  private reset(task: Task | null, show: boolean): void {
    this.task = task;
    this.showing = show;
    this.steps = this.acted = 0;
    this.failure = this.trouble = this.next = this.asked = '';
    this.again = this.won = this.past = this.helping = this.stands = this.stuck = this.started = false;
    this.rewound = false;
    this.until = Infinity;
    this.holds = !show && task?.goal.steps[0]?.pause === true;
    this.goal = this.waiting = this.setback = null;
  }

  /** Hands a cluster to the learner: what was done so far isn't theirs. */
  private hand(session: LiveSession): void {
    session.seal();
    this.given = session.actions.length;
    this.handedAt = this.time;
    if (this.task) this.judge(session, this.task, true);
  }

  /** Lets time run, unless it has run before: then a pause is the learner's choice. */
  start(): void {
    if (this.started) return;
    this.started = true;
    if (!this.holds) this.plays = true;
  }

  /** The learner has done an action. A plain stage plays on, and so does a run that a replay has paused. */
  onAction(): void {
    if ((this.plain || this.story?.pausedRun) && !this.holds) this.plays = true;
    this.start();
  }

  /** Leaves a sentence that is being replayed: the task begins where the story ends. */
  private leaveStory(): void {
    if (this.narrating) this.story!.skip();
  }

  /** Notes what the learner expects of a task, and lets it begin. */
  expect(task: Task, choice: number): void {
    this.expected = new Map([...this.expected, [task.id, choice]]);
    this.leaveStory();
    if (this.task?.id === task.id && this.session) this.start();
    else void this.begin(task, false);
  }

  /** Starts a task afresh, after its story. With `show`, its solution is played. */
  async begin(task: Task, show: boolean): Promise<void> {
    if (!this.lesson || !this.wanted) return;
    this.setStory(this.storyOf(task));
    this.story?.skip();
    await this.load(task, show, true);
  }

  /** Starts a new cluster for a task, or else for the open page. */
  private async load(task: Task | null, show: boolean, plays: boolean): Promise<void> {
    const lesson = this.lesson!;
    const turn = ++this.turn;
    const scenario = task ? taskOpening(lesson, task) : pageOpening(lesson, this.wanted!.page);
    this.scenario = scenario;
    void this.session?.close();
    this.session = null;
    this.reset(task, show);
    let session: LiveSession;
    let live: typeof import('../cluster/session.ts');
    try {
      // The clinic and the quiz use this file too, but run no cluster.
      live = await import('../cluster/session.ts');
      session = await live.LiveSession.create(scriptOf(scenario));
      if (turn !== this.turn) return session.close();
      await live.runActions(live.actorOf(session), (scenario.actions ?? []).map(timed));
    } catch (e) {
      if (turn !== this.turn) return;
      this.setStory(null);
      this.failure = e instanceof NoWasmError ? 'no-wasm' : e instanceof Error ? e.message : String(e);
      return;
    }
    if (turn !== this.turn) return session.close();

    this.at = session.model.count;
    this.time = session.model.end;
    this.hand(session);
    session.watch((forked) => {
      if (forked) this.forked(session);
    });
    const runsAtOnce = this.plain && !this.story && !prefersStill();
    this.started = show || runsAtOnce || (plays && this.begun(task));
    this.plays = this.started && !this.holds;
    this.session = session;
    if (show && task) await this.show(session, task, live.runActions);
  }

  /** The run's history has changed. If a given action is gone, the task has lost its starting point. */
  private forked(session: LiveSession): void {
    const { story, task } = this;
    if (!this.rewound && session.actions.length < this.given) {
      story?.takeOver();
      this.reset(task, false);
      this.rewound = true;
      this.holds = false;
      session.seal();
    }
    if (task && !this.rewound) this.judge(session, task, true);
  }

  /** The player shows the moment after so many records. What it has not shown is not judged. */
  see(at: number, time: number): void {
    const { session, task } = this;
    this.at = at;
    this.time = time;
    if (session) untrack(() => this.story?.see(time));
    if (!session || !task || this.rewound) return;
    this.judge(session, task, false);
    this.past = this.won && at < this.wonAt;
    this.next = this.showing || this.won || !this.begun(task) ? '' : this.invite(session, task);
  }

  /** The learner has said what they expect, if they are asked. One who has seen the result isn't. */
  begun(task: Task | null): boolean {
    if (!task?.expect) return true;
    return this.expected.has(task.id) || this.watched.has(task.id) || this.isDone(this.name, task.id);
  }

  /** Helps with the next action: time runs until it is due. */
  help(): void {
    this.leaveStory();
    this.helping = this.started = true;
    this.stands = false;
    this.see(this.at, this.time);
    if (!this.stands) this.plays = true;
  }

  /** The solution's next action, if the learner has asked for it and its time has come. There, time stands. */
  private invite(session: LiveSession, task: Task): string {
    const done = session.actions.slice(this.given);
    if (done.length !== this.acted) {
      if (this.stands) this.plays = true;
      this.helping = this.stands = false;
      this.acted = done.length;
    }
    this.until = Infinity;
    this.stuck = false;

    if (!this.helping && !this.helped.has(task.id)) return '';
    if (this.goal?.waits || this.setback?.final) return '';
    const actions = solutionOf(task);
    const n = followed(actions, done, session.model);
    const a = actions[n];
    const before = actions[n - 1];
    const last = done.at(-1);
    if (!a) {
      const finalWait = (timed(task.solution.at(-1)!).at - before!.at) * 1e6;
      this.stuck = this.time > (last?.at ?? 0) + finalWait + PATIENCE;
      return '';
    }
    const due = before && last ? last.at + (a.at - before.at) * 0.9e6 : a.at * 0.9e6;
    if (this.time < due && !this.goal?.open?.pause) {
      this.until = due;
      return '';
    }
    if (!this.stands) {
      this.stands = true;
      this.plays = false;
    }
    if (!this.helping) return '';
    if (!this.helped.has(task.id)) this.helped = new Set([...this.helped, task.id]);
    return a.line;
  }

  /** Undoes the learner's actions, back to before the one with which the try went wrong. */
  async goBack(): Promise<void> {
    const { session, task, setback, stage } = this;
    if (!session || !task || !setback || !stage || this.undoing) return;
    // No undo brings back the moment for an urgent first action.
    if (setback.keep === 0 && task.goal.steps[0]!.pause) return this.begin(task, false);

    this.plays = this.helping = this.stands = false;
    this.undoing = true;
    try {
      while (session === this.session && session.actions.length > this.given + setback.keep)
        await stage.undo();
    } finally {
      this.undoing = false;
    }
    await tick();
    if (session !== this.session) return;

    this.judge(session, task, true);
    this.plays = this.goal!.waits;
    // A challenge has no list that could tell when to play on.
    this.holds = !this.plays && !task.challenge;
  }

  /** Gives the goal the records up to number `to`, and the learner's actions between them. */
  private feed(goal: Goal, { model, actions }: LiveSession, to: number): void {
    const upTo = (end: number): void => {
      goal.feed(model.records.slice(Math.max(0, this.fed - model.first), Math.max(0, end - model.first)));
      this.fed = Math.max(this.fed, end);
    };
    for (const { at, line, record = 0 } of actions.slice(this.given + goal.actions)) {
      // Some actions, such as a restart, have no record at the moment when they are done.
      const shown = record < to || (at <= this.time && model.countAt(at) <= to);
      if (!shown) break;
      upTo(record);
      goal.act(line, at);
    }
    upTo(to);
  }

  /** A step has matched. Time stands still if the next one has to be done at this very moment. */
  private pace(goal: Goal): void {
    if (goal.open?.pause) {
      this.holds = this.started = true;
      this.stage?.pauseAt(goal.openedAt);
    } else if (this.holds) {
      this.holds = false;
      this.plays = true;
    }
  }

  /** Lets the goal see what is new, or everything where history has forked. */
  private judge(session: LiveSession, task: Task, forked: boolean): void {
    const { model } = session;
    const anew = forked || this.time < (this.goal?.setback?.at ?? 0);
    if (anew || !this.goal) {
      this.goal = new Goal(task.goal, session.head, this.handedAt);
      this.fed = model.first;
    }
    const to = Math.min(this.at, model.count);
    if (to < this.fed) return;
    this.feed(this.goal, session, to);
    this.goal.settle(Math.min(this.time, model.end));
    const steps = this.goal.progress;
    const advanced = steps > this.steps;
    if (steps !== this.steps) this.again = !advanced && !anew && !this.goal.isChecklist;
    this.steps = steps;
    // It stays the same as long as it is accepted, because the keyboard's focus follows it.
    const { choices } = this.goal;
    if (!choices.includes(this.asked)) this.asked = choices[0] ?? '';
    this.setback = this.goal.setback;
    if (advanced && !this.showing) this.pace(this.goal);
    const { from = 0, to: end = 0 } = this.goal.holding ?? {};
    this.waiting =
      end - from >= LONG_WAIT ? { done: Math.max(0, this.time - from), all: end - from, end } : null;
    if (!this.goal.solved || this.won) return;
    this.won = true;
    this.wonAt = this.at;
    this.wonAfter = this.given + this.goal.actions;
    this.plays = false;
    if (this.showing) {
      this.watched = new Set([...this.watched, task.id]);
      return;
    }
    const lines = session.actions.slice(this.given).map((d) => d.line);
    this.solved = new Map([...this.solved, [task.id, ownSolution(task, lines, model, to)]]);
    // A challenge has no prediction to review.
    if (task.challenge) this.learn({ done: new Set([`${this.name}/${task.id}`]) });
    else this.finish(this.name, task.id);
  }

  /**
   * Plays the solution along with the player, which the learner may pause. It must set the session's
   * limit before it awaits anything, or else the player runs past the first actions.
   */
  private async show(session: LiveSession, task: Task, run: typeof runActions): Promise<void> {
    const before = session.actions.length;
    let own = 0;
    const mine = (): boolean => session === this.session && session.actions.length === before + own;
    const actor: Actor = {
      get now() {
        return session.model.end;
      },
      runTo: (t) =>
        new Promise((done, fail) => {
          session.limit = t;
          const look = (): boolean => {
            if (!mine()) fail(over);
            else if (session.model.end < t) return false;
            else done();
            return true;
          };
          if (look()) return;
          const stop = session.watch(() => {
            if (look()) stop();
          });
        }),
      act: async (line) => {
        own++;
        try {
          await session.act(line);
        } catch (e) {
          own--;
          throw e;
        }
      },
    };
    try {
      await run(actor, task.solution.map(timed));
      // Goals are reached by then, or soon after; then the world stands still.
      const end = session.model.end + PATIENCE;
      while (!this.goal?.solved && session.model.end < end) await actor.runTo(session.model.end + 1e8);
      this.plays = false;
    } catch (e) {
      if (e !== over && !(e instanceof ActionError)) throw e;
      if (e instanceof ActionError && session === this.session) this.trouble = e.message;
    } finally {
      session.limit = Infinity;
      if (session === this.session) this.showing = false;
    }
  }

  // ---- what is done ----

  private progress(): ProgressStore {
    this.store ??= new ProgressStore(() => localStorage);
    return this.store;
  }

  private showProgress(): void {
    const store = this.progress();
    this.all = store.all;
    this.notKept = store.trouble;
  }

  get done(): Progress {
    return this.all.done;
  }

  /** Whether a task or question of a lesson is done. */
  isDone(lesson: string, id: string): boolean {
    return this.done.has(`${lesson}/${id}`);
  }

  /** Reads what was kept, now that there is a browser, and goes on watching. */
  recall(): () => void {
    this.showProgress();
    const load = (): void => {
      this.progress().load();
      this.showProgress();
    };
    const onstorage = (e: StorageEvent): void => {
      if (ProgressStore.concerns(e.key)) load();
    };
    addEventListener('storage', onstorage);
    // The browser's "back" restores a page that has missed those events.
    addEventListener('pageshow', load);
    return () => {
      removeEventListener('storage', onstorage);
      removeEventListener('pageshow', load);
    };
  }

  finish(lesson: string, id: string): void {
    this.progress().add(new Set([`${lesson}/${id}`]));
    this.showProgress();
    persist();
  }

  /** Takes in more; returns how much was newly done. */
  learn(news: Partial<Kept>): number {
    const n = this.progress().learn({ ...nothing(), ...news });
    this.showProgress();
    persist();
    return n;
  }
}

export const page = new LessonState();
