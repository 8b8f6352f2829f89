// The state of the page of the steps: the open stop, the learner's drafts and progress, and the last check.

import { tick } from 'svelte';
import { download } from '../base/download.ts';
import type { Lang } from '../base/lang.ts';
import { persist } from '../base/persist.ts';
import type { Edit, Files, Result } from '../grader/api.ts';
import { ProgressStore } from '../lesson/progress.ts';
import { finished, inLab, nextOf, type Stop, stopsPassed } from '../lesson/curriculum.ts';
import type { Script } from '../livecluster/controller.svelte.ts';
import { Drafts } from '../workbench/drafts.svelte.ts';
import { FolderError, fromZip, toZip } from '../workbench/folder.ts';
import { codeMessages } from '../workbench/messages.ts';
import { Workbench } from '../workbench/workbench.svelte.ts';
import { gapOf, grown, LATER, solvedFolder, untouched, withRoom } from './folder.ts';
import { fromLink, LINK_LIMIT } from './link.ts';
import { stepMessages } from './messages.ts';
import { recordingUrl } from './recordings.ts';
import { EXAMS, FINALE, IDLE, STEPS } from './scenarios.ts';
import { isOwn, LAB, type Path, STEP_FILE, type Step } from './exercises.ts';
import { type Blame, blameOf, type Check, type Failed, questionOf, suspectsOf } from './blame.ts';

/** The parts of the page that a Stepper brings into view. */
export interface Layout {
  showPane(pane: 'text' | 'cluster'): void;
  showResult(): void;
}

/** The result of a check. It has passed unless it blames something. */
interface Checked {
  files: Files;
  blamed?: Blame;
  /** The search for the cause is still running. */
  searching?: boolean;
  result?: Result;
}

export class Stepper {
  readonly drafts: Drafts;
  readonly bench: Workbench;
  /** The steps and exams, in order. */
  readonly stops: Stop[];
  readonly last: Stop;

  /** The open step or exam. */
  stop: Stop;
  /** The finale has the page. Behind it, the last exam is open. */
  finale = $state(false);
  /** The step whose gap the editor shows. After a failed check, it may be an earlier one. */
  focused = $state.raw<Step>();
  /** The editor shows the whole file, and not only the function with the gap. */
  wholeFile = $state(false);
  /** A message below the editor, or ''. */
  notice = $state('');
  /** The scene that the cluster plays. */
  script = $state.raw<Script>();
  /** The last check of the open stop. */
  checked = $state.raw<Checked>();

  private readonly lang: Lang;
  private readonly t: ReturnType<typeof stepMessages>;
  private readonly path: Path;
  /** All stops, including the lessons. */
  private readonly route: Stop[];
  private readonly layout: Layout;
  private readonly progress = new ProgressStore(() => localStorage);
  private done = $state.raw(this.progress.all.done);

  constructor(lang: Lang, path: Path, route: Stop[], layout: Layout) {
    this.lang = lang;
    this.t = stepMessages(lang);
    this.path = path;
    this.route = route;
    this.layout = layout;

    this.stops = route.filter((s) => s.step);
    this.last = this.stops.at(-1)!;
    this.stop = $state.raw(this.stops[0]!);

    this.drafts = new Drafts(solvedFolder(path, 0));
    this.bench = new Workbench({
      lang,
      source: () => ({ files: this.drafts.files, version: this.drafts.version, lab: LAB, raft: '' }),
      write: (file, text) => this.write(file, text),
      run: () => void this.check(),
      tell: (text) => (this.notice = text),
      goTo: (file, line, focus) => this.goTo(file, line, focus),
      change: (edits) => this.change(edits),
      staged: true,
    });
  }

  // The open stop

  readonly exam = $derived.by(() => this.stop.kind === 'exam');
  /** The open step, or the last one before the open exam. */
  readonly step = $derived.by(() => this.stepOf(this.stop));
  /** The steps whose code the open stop builds on. */
  readonly earlier = $derived.by(() => (this.exam ? this.soFar : this.soFar.slice(0, -1)));
  /** The first earlier step that isn't written. */
  readonly skipped = $derived.by(() =>
    this.earlier.find((s) => untouched(s, this.drafts.files) && !this.done.has(`steps/${s.name}`)),
  );
  private readonly soFar = $derived.by(() => this.path.steps.slice(0, this.step.number));

  /** Where a passed stop leads. That is a lesson only for a learner who reads them. */
  readonly next = $derived.by(() => {
    const { route, stops, stop } = this;
    if (stop === this.last) return { label: this.t.finale, href: '#finale' };

    const following = route[route.indexOf(stop) + 1];
    if (following?.kind === 'lesson' && nextOf(route, this.done, stop) === following) return following;

    const { label, name } = stops[stops.indexOf(stop) + 1]!;
    return { label, href: `#${name}` };
  });

  /** The lab's parts that an exam runs. The last exam also runs those of the exams that were left out. */
  readonly parts = $derived.by(() => {
    const exams = this.stop === this.last ? [...this.openExams, this.stop] : [this.stop];
    return [...new Set(exams)].flatMap((s) => this.stepOf(s).exam);
  });

  private stepOf(stop: Stop): Step {
    return this.path.steps[stop.step! - 1]!;
  }

  // Progress

  private readonly finishedStops = $derived.by(() => finished(this.route, this.done));
  readonly openExams = $derived.by(() => this.stops.filter((s) => s.kind === 'exam' && !this.isDone(s)));
  readonly hasFinale = $derived.by(
    () => this.drafts.received !== undefined || this.stops.slice(-2).every((s) => this.isDone(s)),
  );

  isDone(stop: Stop): boolean {
    return this.finishedStops.has(stop);
  }

  /** Stores that a stop has passed. Its check has covered the steps before it, too. */
  private savePass(stop: Stop): void {
    const { stops, progress } = this;
    const upTo = stops.slice(0, stops.indexOf(stop) + 1);
    const covered = upTo.filter((s) => s.kind === 'step' || s === stop || stop === this.last);

    progress.load();
    progress.add(stopsPassed(covered, stops, progress.all.done));
    this.done = progress.all.done;
    persist();
  }

  /** Older progress doesn't say whether a part was passed in the lab or in an exam, but an exam needs the code. */
  noteLabParts(): void {
    const written = (s: Step): boolean =>
      this.drafts.all.some((files) => gapOf(s, files) && !untouched(s, files));
    if (!this.path.steps.some(written)) return; // the progress may come from another browser

    const ids = this.stops
      .filter((s) => s.kind === 'exam' && !written(this.stepOf(s)))
      .flatMap((s) => s.ids.filter((id) => this.done.has(id) && !this.done.has(inLab(id))));
    if (ids.length === 0) return;

    this.progress.add(new Set(ids.map(inLab)));
    this.done = this.progress.all.done;
  }

  // The cluster

  private readonly problem = $derived.by(() => (this.exam ? IDLE : STEPS[this.stop.name]!.problem));
  readonly preview = $derived.by(() =>
    this.exam ? undefined : { scene: this.problem, url: recordingUrl(this.stop.name) },
  );
  /** The scene that follows a pass. The last exam has none. */
  private readonly reward = $derived.by(() =>
    this.exam ? EXAMS[this.stop.name] : STEPS[this.stop.name]!.repaired,
  );

  /** The scene in which the learner acts, once it is on the stage. */
  readonly acting = $derived.by(() => {
    const performance = this.bench.director?.show?.performance;
    return performance?.asks && performance.scene === this.script?.scene ? performance : undefined;
  });

  /** That scene, while it waits at a question or at its end. */
  readonly resting = $derived.by(() => {
    const { acting } = this;
    if (acting?.state !== 'asking' && acting?.state !== 'done') return undefined;

    const { busy, time } = this.bench.director!;
    return !busy && time >= acting.stop ? acting : undefined;
  });

  /** There is no scene to follow a pass, or it won't reach its end. */
  readonly sceneless = $derived.by(() => {
    const state = this.acting?.state;
    return !this.reward || state === 'missed' || state === 'left' || Boolean(this.bench.director?.error);
  });

  /** The scene that follows a pass has something left for the learner to do. */
  readonly hasQuestions = $derived.by(
    () => !this.sceneless && this.resting?.state !== 'done' && this.reward!.cues.some((cue) => 'ask' in cue),
  );

  playFinale(): void {
    this.script = { scene: FINALE, asks: true };
  }

  /** Puts a failed run of the last check on the stage. */
  watch({ index, test }: Failed): void {
    const verdict = this.bench.grading.verdict!;
    void this.bench.director?.watch(verdict, { name: test, index, outcome: verdict.outcomes[index]! });
    this.layout.showPane('cluster');
  }

  // The editor

  private write(file: string, text: string): void {
    if (text === this.drafts.files[file]) return;

    if (file === LATER) {
      this.notice = this.t.later;
      queueMicrotask(() => this.bench.show(file));
      return;
    }

    this.notice = this.drafts.received ? this.t.added : '';
    this.drafts.write(file, text);
  }

  private change(edits: readonly Edit[]): void {
    const file = edits[0]?.file;
    if (!file) return;

    this.bench.show(file);
    this.bench.editor.change(edits.filter((e) => e.file === file));
  }

  private goTo(file: string, line: number, focus: boolean): void {
    if (!(file in this.drafts.files)) return;

    this.bench.show(file);
    this.bench.editor.go(line, focus);
  }

  /** Shows a line that may be outside the gap. */
  async showLine(file: string, line: number): Promise<void> {
    this.wholeFile = true;
    await tick();
    this.goTo(file, line, true);
  }

  showGap(step: Step, focus = false, line?: number): void {
    const gap = gapOf(step, this.drafts.files);
    if (!gap) this.notice = this.t.noMarks(step.number, step.file);

    this.focused = step;
    this.bench.show(step.file);
    this.bench.editor.go(line ?? (gap ? gap.last - 1 : 1), focus, 'end');
  }

  // Navigation

  /** Opens the stop or the shared code that the address names. */
  async openAddress(): Promise<void> {
    const hash = location.hash.slice(1);
    this.openNamed(hash);

    try {
      const files = await fromLink(this.path.skeleton, hash);
      if (!files) return;
      this.drafts.received = files;
      this.openFinale(hash);
    } catch (e) {
      this.open(this.stop);
      const tooLarge = e instanceof FolderError && e.trouble === 'too-large';
      this.notice = tooLarge ? this.t.largeLink(LINK_LIMIT) : this.t.badLink;
    }
  }

  /** Opens the stop of that name, or else the one after the last that is done. */
  openNamed(name: string): void {
    const stop = this.stops.find((s) => s.name === name) ?? nextOf(this.stops, this.done);
    if (stop && name !== 'finale') this.open(stop);
    else this.openFinale();
  }

  private open(stop: Stop): void {
    this.stop = stop;
    this.notice = '';
    this.checked = undefined;
    this.wholeFile = false;
    this.finale = false;
    history.replaceState(null, '', `#${stop.name}`);

    const { bench, drafts, step, reward } = this;
    this.readDraft();
    bench.point(undefined, false);
    this.showGap(step);

    const repaired = (this.isDone(stop) || drafts.received) && !untouched(step, drafts.files);
    this.script = repaired && reward ? { scene: reward, asks: true } : { scene: this.problem, asks: false };
    this.layout.showPane('text');
    bench.checker.soon(0);
  }

  /** A link's address stays, so that the visitor can reload it or pass it on. */
  private openFinale(address = 'finale'): void {
    this.openDraft(this.last);
    if (!this.hasFinale) return;
    if (!this.drafts.received && untouched(this.step, this.drafts.files)) {
      this.notice = this.t.noFinale;
      return;
    }

    this.finale = true;
    history.replaceState(null, '', `#${address}`);
    this.playFinale();
  }

  // Drafts

  private readDraft(): void {
    this.drafts.open((files) => withRoom(this.soFar, grown(this.path, files, this.step.number)));
    this.bench.editor.keep(this.drafts.files);
  }

  /** Shows the changes that another tab has stored. */
  reloadDrafts(): void {
    this.drafts.read();
    this.readDraft();
    this.bench.show(this.bench.shown);
    this.bench.checker.soon();
  }

  /** Opens a stop after the draft has changed. Undo must not bring back the other draft's text. */
  private openDraft(stop: Stop): void {
    this.bench.editor.keep({});
    this.open(stop);
  }

  chooseDraft(draft: number, stop = this.stop): void {
    this.drafts.choose(draft);
    this.openDraft(stop);
  }

  /** Returns from shared code to the learner's own. */
  openOwn(): void {
    this.chooseDraft(this.drafts.at, nextOf(this.stops, this.done));
  }

  private addDraft(files: Files, stop: Stop): void {
    this.drafts.add(files);
    this.openDraft(stop);
    if (this.drafts.at > 0) this.notice = this.t.added;
  }

  /** Adds a draft in which the earlier steps are solved. */
  startFresh(): void {
    this.addDraft(solvedFolder(this.path, this.earlier.length), this.stop);
  }

  async openZip(zip: File): Promise<void> {
    try {
      if (zip.size > 64 << 20) throw new FolderError('too-large');
      const { [STEP_FILE]: at, ...files } = fromZip(new Uint8Array(await zip.arrayBuffer()));
      this.addDraft(files, this.stops.find((s) => s.step === Number(at)) ?? this.stop);
    } catch (e) {
      this.notice = e instanceof FolderError ? codeMessages(this.lang).trouble[e.trouble] : String(e);
    }
  }

  saveZip(): void {
    const files = { ...this.drafts.files, [STEP_FILE]: `${this.step.number}\n` };
    download('raft.zip', toZip(files), 'application/zip');
  }

  // The check

  /** The code hasn't changed since the last check. */
  readonly fresh = $derived.by(() => this.checked?.files === this.drafts.files);
  readonly passed = $derived.by(() => this.fresh && !this.checked?.blamed);
  /** The steps to look at after a failed exam. */
  readonly suspects = $derived.by(() =>
    this.exam && this.checked?.blamed ? suspectsOf(this.path, this.step.number, this.checked.blamed) : [],
  );

  private async check(): Promise<void> {
    const { bench, drafts } = this;
    const { grading } = bench;
    if (!bench.downloads.studio || grading.stage) return;

    // Formatting is an edit, which would make a draft of someone else's code.
    const written = drafts.received ? [] : this.soFar.filter((s) => !untouched(s, drafts.files));
    await bench.tidy([...new Set(written.map((s) => s.file))]);
    if (grading.stage) return;

    // The learner may edit, or open another stop, while the tests run.
    const { files, received } = drafts;
    const { stop } = this;
    this.notice = '';
    this.checked = undefined;
    await this.runTests(files);

    const { verdict, runs } = grading;
    if (!verdict) return;

    if (verdict.result.status === 'passed') {
      if (!received) this.savePass(stop);
      if (stop === this.stop && !this.finale) await this.celebrate(files, verdict.result);
    } else if (stop === this.stop) {
      const failed = verdict.outcomes.flatMap(({ failure }, index) =>
        failure ? [{ index, failure, test: `${runs[index]!.part}/${runs[index]!.test}` }] : [],
      );
      const check = { files, steps: this.path.steps, upTo: this.step.number, failed };
      await this.explain(check).catch((e) => (this.notice = String(e)));
    }
  }

  private async runTests(files: Files): Promise<void> {
    const { bench, lang, exam, parts } = this;

    // An exam starts with the steps' own checks, because only they can name a step for sure.
    const tests = this.soFar.flatMap((s) => s.tests).filter((test) => !exam || isOwn(test));
    await bench.grade({ lang, seed: 1, lab: LAB, run: `^(${tests.join('|')})$` }, { files });

    if (exam && bench.grading.verdict?.result.status === 'passed')
      await bench.grade({ lang, seed: 1, lab: 'raft', parts }, { files });
  }

  private async celebrate(files: Files, result: Result): Promise<void> {
    this.checked = { files, result };
    if (!this.fresh) return;

    this.bench.point(undefined, false);
    if (this.reward) {
      this.script = { scene: this.reward, asks: true };
      this.layout.showPane('cluster');
    } else {
      await tick();
      this.layout.showResult();
    }
  }

  /** Shows which step has the mistake: at once, and again when the cause is known. */
  private async explain(check: Check): Promise<void> {
    const { files } = check;
    const { stop } = this;
    const { verdict } = this.bench.grading;
    const blamed = await this.blame(check);
    // Meanwhile, the learner may have opened another stop or started another check.
    if (this.finale || stop !== this.stop || verdict !== this.bench.grading.verdict) return;

    if (this.script?.asks) this.script = { scene: this.problem, asks: false };
    const run = blamed.cluster;
    const preliminary = { files, blamed, searching: run !== undefined };
    this.checked = preliminary;
    await tick(); // the verdict takes room from the editor
    if (this.checked !== preliminary) return;

    this.markMistake(blamed);
    this.layout.showResult();
    if (!run) return;

    const explained = (await verdict!.withCause(run.index)) ?? run.failure;
    const withCause = await this.blame({ ...check, explained });
    if (this.checked !== preliminary) return;

    this.checked = { files, blamed: withCause };
    if (withCause.lines.length > 0) this.markMistake(withCause);
  }

  private async blame(check: Check): Promise<Blame> {
    return blameOf(check, await this.bench.downloads.studio!.blame(questionOf(check)));
  }

  private markMistake(blamed: Blame): void {
    const step = blamed.step ?? this.suspects[0];
    if (!step || !this.fresh) return;

    const spans = blamed.lines.map(({ line }) => ({ file: step.file, from: line, to: line }));
    this.bench.point(spans[0] && { spans, notes: [], main: spans[0], wrong: true }, false);
    this.showGap(step, false, spans[0]?.from);
  }
}
