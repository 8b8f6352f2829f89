// Decides what is on the stage: a story or a scene with the learner's newest program, or the run of a test.
// It knows no page and no editor.

import type { Lang } from '../base/lang.ts';
import { type Done, LiveSession } from '../cluster/session.ts';
import type { Built, Failure, Meaning, Outcome, Story } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { Cancelled } from '../grader/workerClient.ts';
import { describe } from '../player/describe.ts';
import { messages } from '../player/messages.ts';
import type { Mark, Model } from '../player/model.ts';
import { ask, ProgramEngine } from './engine.ts';
import { firstDifference, type ProgramModel, SAME_MOMENT } from './model.ts';
import { Performance, type Scene } from './guidedScenario.svelte.ts';

/** Where this browser keeps which variables the learner has named. */
const ANSWERS = 'raftlab-variables';
/** Virtual ns after the last gesture up to which a story is repeated. */
const AFTERMATH = 6e9;
/** Variables are read for about so many steps before a failure. */
const STEPS = 4000;

/** A run of a test, by its number among the runs of a grading. */
export interface TestRun {
  name: string;
  index: number;
  outcome: Outcome;
}

/** The first event that an edit has changed, as sentences; '' where a run has none. */
export interface Difference {
  t: number;
  old: string;
  now: string;
  /** The record of the step that went another way, or -1. */
  step: number;
}

/** A scene, and whether the learner acts in it. */
export interface Script {
  scene: Scene;
  asks: boolean;
}

/** What is on the stage. */
export interface Show {
  session: LiveSession;
  engine: ProgramEngine;
  model: ProgramModel;
  built: Built;
  /** The moment at which it opens, and whether it plays from there. */
  begin: number;
  plays: boolean;
  test?: TestRun;
  performance?: Performance;
  /** After an edit; null: the story goes as before. */
  difference?: Difference | null;
}

export class Director {
  show = $state.raw<Show>();
  meanings = $state.raw<Meaning[]>([]);
  /** How many changes of the show are under way. Meanwhile, it takes no gestures. */
  busy = $state(0);
  /** Counts the shows. */
  shows = $state(0);
  error = $state('');
  /** The moment shown, ns. */
  time = $state(0);
  /** It plays instead of a story, until the learner goes their own way. */
  script = $state.raw<Script>();
  /** The learner has clicked or typed on the stage since the script began. */
  touched = $state(false);
  private readonly worker: GraderWorker;
  private readonly lang: Lang;
  private latest: Built | undefined;
  private opened: Built | undefined;
  /** The learner's story, and its last show. They wait while a test is on the stage. */
  private own: { story: Story; show?: Show } | undefined;
  private answers = savedAnswers();
  private tail: Promise<unknown> = Promise.resolve();

  /** The worker belongs to the director from now on. */
  constructor(worker: GraderWorker, lang: Lang) {
    this.worker = worker;
    this.lang = lang;
  }

  /** Takes a new version of the program, and repeats the story with it. A test of the same version stays on the stage. */
  load(built: Built): Promise<void> {
    this.latest = built;
    return this.change(async () => {
      const tested = this.show?.test && this.show.built;
      if (tested && tested.order.files === built.order.files && sameLab(tested, built)) return;
      if (built === this.latest) await this.repeat();
    });
  }

  /** Plays a scene from its start, now or once these files are loaded. */
  direct(script: Script, files = this.latest?.order.files): void {
    if (script !== this.script) this.touched = false;
    this.script = script;
    void this.change(async () => {
      this.own = undefined;
      if (this.latest?.order.files === files) await this.repeat();
    });
  }

  /** Plays a given story from its start, now or once a program is loaded. */
  tell(story: Story): Promise<void> {
    return this.change(() => {
      this.own = { story };
      return this.repeat();
    });
  }

  /** Begins a story without gestures. */
  async restart(servers: number, seed: number): Promise<void> {
    await this.tail;
    await this.tell(await ask<Story>(this.worker, { op: 'new', servers, seed }));
  }

  /** Shows a test: at its failure, or else from its start. */
  watch(built: Built, test: TestRun): Promise<void> {
    this.latest ??= built;
    return this.change(() => this.runTest(built, test));
  }

  /** Returns from a test to the learner's story. */
  leaveTest(): Promise<void> {
    return this.change(async () => {
      if (this.show?.test) await this.repeat();
    });
  }

  /** Makes a story of what the test has done up to the moment shown. */
  takeOver(): Promise<void> {
    const until = Math.floor(this.time);
    return this.change(async () => {
      const old = this.show!;
      const story = await ask<Story>(this.worker, { op: 'story', until });

      const show = await this.play(old.built, story, until);
      const difference = (story.readFrom ?? 0) > 0 ? null : this.compare(old.model, show.model, until - 1);
      this.present({ ...show, begin: until, plays: false, ...(difference && { difference }) });
    });
  }

  /** Notes which variable has a meaning, '' for none, and draws the run again. */
  answer(meaning: string, option: string): Promise<void> {
    this.answers = { ...savedAnswers(), ...this.answers, [meaning]: option };
    try {
      localStorage.setItem(ANSWERS, JSON.stringify(this.answers));
    } catch {
      // Then the next visit asks again.
    }
    return this.change(async () => {
      const { built, test, model } = this.show!;
      if (test) return this.runTest(built, test);
      const begin = this.time;
      this.present({ ...(await this.play(built, this.story()!, model.end)), begin });
    });
  }

  /** The story as a file for grade replay. It ends at its first violation. */
  async scenario(): Promise<string> {
    await this.tail;
    const { model } = this.show!;
    const until = model.marks.find((k) => k.kind === 'broken')?.t ?? model.end;
    return ask<string>(this.worker, { op: 'scenario', until });
  }

  /** What grade replay says about the story. */
  async verdict(): Promise<Failure | null> {
    return this.worker.json<Failure | null>('replay', await this.scenario());
  }

  close(): void {
    this.worker.remote.end();
  }

  private story(): Story | undefined {
    const { own } = this;
    return own?.show ? { ...own.story, gestures: [...own.show.session.actions] } : own?.story;
  }

  private async repeat(): Promise<void> {
    const built = this.latest;
    if (!built) return;
    await this.open(built);
    if (this.own?.show && !sameLab(this.own.show.built, built)) this.own = undefined;
    const old = this.own?.show;
    const scripted = !this.own || (old?.performance && old.performance.state !== 'left');
    if (this.script && scripted) return this.perform(built, this.script);
    const story = this.story() ?? (await ask<Story>(this.worker, { op: 'new', servers: 5, seed: 1 }));
    const last = story.gestures.at(-1)?.at ?? 0;
    const until = Math.min(old?.model.end ?? last, last + AFTERMATH);
    const show = await this.play(built, story, until);
    if (!old || old.built.order.files === built.order.files) return this.present(show);

    const difference = this.compare(old.model, show.model, until);
    // It begins one event earlier, so that the learner sees the cause.
    const before = difference && show.model.marks.findLast((k) => k.t < difference.t - SAME_MOMENT);
    this.present({ ...show, difference, begin: difference ? (before?.t ?? 0) : last });
  }

  /** Opens a scene at its result. If the learner acts, or the result doesn't come, it opens at its beginning. */
  private async perform(built: Built, { scene, asks }: Script): Promise<void> {
    const story = await ask<Story>(this.worker, { op: 'new', servers: scene.servers, seed: 1 });
    const played = await this.play(built, story, 0);
    const performance = new Performance(scene, asks, played.session, played.model);
    const show = { ...played, performance };
    this.own = { story, show };
    await performance.run();
    if (scene.plays) return this.present(show);
    const missed = performance.state === 'missed';
    const begin = missed ? (performance.begin ?? 0) : performance.stop;
    this.present({ ...show, begin, plays: missed || !scene.shows });
  }

  private compare(old: Model, now: ProgramModel, until: number): Difference | null {
    const found = firstDifference(old, now, until);
    if (!found) return null;
    const say = (model: Model, k: Mark | undefined): string =>
      k ? describe(messages(this.lang), model, model.record(k.at)!, k.at) : '';
    const { t, node } = (found.now ?? found.old)!;
    const step = now.stepUpTo(found.now?.at ?? now.countAt(t + SAME_MOMENT) - 1, node, t - SAME_MOMENT);
    now.markDifference(found.now?.at ?? (step >= 0 ? step : now.countAt(t) - 1));
    return { t, old: say(old, found.old), now: say(now, found.now), step };
  }

  private async play(built: Built, story: Story, until: number): Promise<Show> {
    await this.open(built);
    const engine = new ProgramEngine(this.worker);
    await engine.play(story);
    const show = await this.run(engine, built, story.gestures, until);
    this.own = { story, show };
    return show;
  }

  private async runTest(built: Built, test: TestRun): Promise<void> {
    await this.open(built);
    const { failure, run } = test.outcome;
    const end = failure?.time ?? run.virtual;
    const from = failure ? Math.max(0, Math.floor(end - (run.virtual * STEPS) / Math.max(1, run.steps))) : 0;
    const engine = new ProgramEngine(this.worker, failure);
    await engine.watch(test.index, from, end);
    engine.model.message = failure?.message[this.lang] ?? '';
    // Only a whole run tells where the shards are.
    const show = await this.run(engine, built, [], failure || engine.model.groupSize > 0 ? end : 0);
    this.present({ ...show, test, begin: failure ? end : 0, plays: !failure });
  }

  private async run(
    engine: ProgramEngine,
    built: Built,
    gestures: readonly Done[],
    until: number,
  ): Promise<Show> {
    const { model } = engine;
    const script = [
      'kind program',
      `set lab ${built.order.lab ?? 'raft'}`,
      ...gestures.map((g) => `at ${g.at} ${g.line}`),
    ];
    const session = new LiveSession(engine, script.join('\n'), await engine.advance(until, 0), model);
    return { session, engine, model, built, begin: 0, plays: true };
  }

  /** Takes the worker from the present show, whose picture stays, and loads a program into it. */
  private async open(built: Built): Promise<void> {
    await this.show?.session.close();
    if (this.opened !== built) {
      this.opened = undefined;
      await this.worker.open({ ...built.order, stage: true }, built.wasm);
      this.opened = built;
    }
    this.meanings = await ask<Meaning[]>(this.worker, { op: 'interpret', answers: this.answers });
  }

  private present(show: Show): void {
    this.show = show;
    this.time = show.begin;
    this.error = '';
    this.shows++;
  }

  /** Changes the show, one change after another. */
  private change(work: () => Promise<void>): Promise<void> {
    this.busy++;
    return (this.tail = this.tail
      .then(work)
      .catch((e: unknown) => {
        if (!(e instanceof Cancelled)) this.error = e instanceof Error ? e.message : String(e);
      })
      .finally(() => this.busy--));
  }
}

const sameLab = (a: Built, b: Built): boolean => (a.order.lab ?? 'raft') === (b.order.lab ?? 'raft');

function savedAnswers(): Record<string, string> {
  try {
    const all = Object.entries(JSON.parse(localStorage.getItem(ANSWERS) ?? '{}') as object);
    return Object.fromEntries(all.filter(([, option]) => typeof option === 'string'));
  } catch {
    return {};
  }
}
