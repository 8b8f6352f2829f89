// The state of the page of the steps: the open stop, the learner's drafts and progress, and the last check.

import { tick } from 'svelte';
import { download } from '../base/download.ts';
import type { Lang } from '../base/lang.ts';
import { requestPersistentStorage } from '../base/persist.ts';
import type { Edit, Files, Result } from '../grader/api.ts';
import {
  type CourseItem,
  finishedItems,
  idsForPassedItems,
  nextItem,
  passedInLabId,
} from '../lesson/curriculum.ts';
import { ProgressStore } from '../lesson/progress.ts';
import type { ScenarioRequest } from '../livecluster/controller.svelte.ts';
import { Drafts } from '../workbench/drafts.svelte.ts';
import { FolderError, fromZip, toZip } from '../workbench/folder.ts';
import { codeMessages } from '../workbench/messages.ts';
import { Workbench } from '../workbench/workbench.svelte.ts';
import {
  type Blame,
  type FailedCheck,
  type FailedRun,
  findSuspects,
  fromBlameAnswer,
  toBlameQuestion,
} from './blame.ts';
import {
  CURRENT_EXERCISE_FILE,
  EXERCISE_LAB,
  type Exercise,
  type ExerciseSet,
  isUnitTest,
} from './exercises.ts';
import { addCodeUpTo, findGap, isUntouched, padEmptyGaps, STUBS_FILE, solvedFolder } from './folder.ts';
import { decodeFolderLink, LINK_LIMIT } from './link.ts';
import { exerciseMessages } from './messages.ts';
import { recordingUrl } from './recordings.ts';
import { EXAM_SCENARIOS, EXERCISE_SCENARIOS, FINALE_SCENARIO, IDLE_SCENARIO } from './scenarios.ts';

/** The parts of the page that a ExercisePageState brings into view. */
export interface Layout {
  showPane(pane: 'text' | 'cluster'): void;
  showResult(): void;
}

/** The result of a check. It has passed unless it blames something. */
interface CheckResult {
  files: Files;
  blamed?: Blame;
  /** The search for the cause is still running. */
  searching?: boolean;
  result?: Result;
}

export class ExercisePageState {
  readonly drafts: Drafts;
  readonly workbench: Workbench;
  /** The steps and exams, in order. */
  readonly items: CourseItem[];
  readonly lastItem: CourseItem;

  /** The open step or exam. */
  item: CourseItem;
  /** The finale has the page. Behind it, the last exam is open. */
  showingFinale = $state(false);
  /** The step whose gap the editor shows. After a failed check, it may be an earlier one. */
  focusedExercise = $state.raw<Exercise>();
  /** The editor shows the whole file, and not only the function with the gap. */
  wholeFile = $state(false);
  /** A message below the editor, or ''. */
  notice = $state('');
  /** The scene that the cluster plays. */
  scenarioRequest = $state.raw<ScenarioRequest>();
  /** The last check of the open stop. */
  lastCheck = $state.raw<CheckResult>();

  private readonly lang: Lang;
  private readonly t: ReturnType<typeof exerciseMessages>;
  private readonly exerciseSet: ExerciseSet;
  /** All stops, including the lessons. */
  private readonly curriculum: CourseItem[];
  private readonly layout: Layout;
  private readonly progress = new ProgressStore(() => localStorage);
  private doneIds = $state.raw(this.progress.all.done);

  constructor(lang: Lang, exerciseSet: ExerciseSet, curriculum: CourseItem[], layout: Layout) {
    this.lang = lang;
    this.t = exerciseMessages(lang);
    this.exerciseSet = exerciseSet;
    this.curriculum = curriculum;
    this.layout = layout;

    this.items = curriculum.filter((s) => s.exerciseNumber);
    this.lastItem = this.items.at(-1)!;
    this.item = $state.raw(this.items[0]!);

    this.drafts = new Drafts(solvedFolder(exerciseSet, 0));
    this.workbench = new Workbench({
      lang,
      source: () => ({ files: this.drafts.files, version: this.drafts.version, lab: EXERCISE_LAB, raft: '' }),
      write: (file, text) => this.write(file, text),
      run: () => void this.check(),
      showError: (text) => (this.notice = text),
      goTo: (file, line, focus) => this.goTo(file, line, focus),
      applyEdits: (edits) => this.applyEdits(edits),
      hasLiveCluster: true,
    });
  }

  // The open stop

  readonly isExam = $derived.by(() => this.item.kind === 'exam');
  /** The open step, or the last one before the open exam. */
  readonly exercise = $derived.by(() => this.exerciseOf(this.item));
  /** The steps whose code the open stop builds on. */
  readonly earlierExercises = $derived.by(() =>
    this.isExam ? this.exercisesSoFar : this.exercisesSoFar.slice(0, -1),
  );
  /** The first earlier step that isn't written. */
  readonly firstSkipped = $derived.by(() =>
    this.earlierExercises.find(
      (s) => isUntouched(s, this.drafts.files) && !this.doneIds.has(`steps/${s.name}`),
    ),
  );
  private readonly exercisesSoFar = $derived.by(() => this.exerciseSet.steps.slice(0, this.exercise.number));

  /** Where a passed stop leads. That is a lesson only for a learner who reads them. */
  readonly nextLink = $derived.by(() => {
    const { curriculum, items, item } = this;
    if (item === this.lastItem) return { label: this.t.finale, href: '#finale' };

    const following = curriculum[curriculum.indexOf(item) + 1];
    if (following?.kind === 'lesson' && nextItem(curriculum, this.doneIds, item) === following)
      return following;

    const { label, name } = items[items.indexOf(item) + 1]!;
    return { label, href: `#${name}` };
  });

  /** The lab's parts that an exam runs. The last exam also runs those of the exams that were left out. */
  readonly parts = $derived.by(() => {
    const exams = this.item === this.lastItem ? [...this.openExams, this.item] : [this.item];
    return [...new Set(exams)].flatMap((s) => this.exerciseOf(s).exam);
  });

  private exerciseOf(item: CourseItem): Exercise {
    return this.exerciseSet.steps[item.exerciseNumber! - 1]!;
  }

  // Progress

  private readonly doneItems = $derived.by(() => finishedItems(this.curriculum, this.doneIds));
  readonly openExams = $derived.by(() => this.items.filter((s) => s.kind === 'exam' && !this.isDone(s)));
  readonly hasFinale = $derived.by(
    () => this.drafts.sharedFiles !== undefined || this.items.slice(-2).every((s) => this.isDone(s)),
  );

  isDone(item: CourseItem): boolean {
    return this.doneItems.has(item);
  }

  /** Stores that a stop has passed. Its check has covered the steps before it, too. */
  private savePass(item: CourseItem): void {
    const { items, progress } = this;
    const upTo = items.slice(0, items.indexOf(item) + 1);
    const covered = upTo.filter((s) => s.kind === 'step' || s === item || item === this.lastItem);

    progress.load();
    progress.add(idsForPassedItems(covered, items, progress.all.done));
    this.doneIds = progress.all.done;
    requestPersistentStorage();
  }

  /** Older progress doesn't say whether a part was passed in the lab or in an exam, but an exam needs the code. */
  migrateLabProgress(): void {
    const isWritten = (s: Exercise): boolean =>
      this.drafts.all.some((files) => findGap(s, files) && !isUntouched(s, files));
    if (!this.exerciseSet.steps.some(isWritten)) return; // the progress may come from another browser

    const ids = this.items
      .filter((s) => s.kind === 'exam' && !isWritten(this.exerciseOf(s)))
      .flatMap((s) => s.ids.filter((id) => this.doneIds.has(id) && !this.doneIds.has(passedInLabId(id))));
    if (ids.length === 0) return;

    this.progress.add(new Set(ids.map(passedInLabId)));
    this.doneIds = this.progress.all.done;
  }

  // The cluster

  private readonly problemScenario = $derived.by(() =>
    this.isExam ? IDLE_SCENARIO : EXERCISE_SCENARIOS[this.item.name]!.problem,
  );
  readonly preview = $derived.by(() =>
    this.isExam ? undefined : { scenario: this.problemScenario, url: recordingUrl(this.item.name) },
  );
  /** The scene that follows a pass. The last exam has none. */
  private readonly successScenario = $derived.by(() =>
    this.isExam ? EXAM_SCENARIOS[this.item.name] : EXERCISE_SCENARIOS[this.item.name]!.repaired,
  );

  /** The scene in which the learner acts, once it is on the stage. */
  readonly interactiveRunner = $derived.by(() => {
    const runner = this.workbench.controller?.activeRun?.runner;
    return runner?.interactive && runner.scenario === this.scenarioRequest?.scenario ? runner : undefined;
  });

  /** That scene, while it waits at a question or at its end. */
  readonly pausedRunner = $derived.by(() => {
    const { interactiveRunner } = this;
    if (interactiveRunner?.state !== 'asking' && interactiveRunner?.state !== 'done') return undefined;

    const { pendingChanges, time } = this.workbench.controller!;
    return !pendingChanges && time >= interactiveRunner.pauseTime ? interactiveRunner : undefined;
  });

  /** There is no scene to follow a pass, or it won't reach its end. */
  readonly noSuccessScenario = $derived.by(() => {
    const state = this.interactiveRunner?.state;
    return (
      !this.successScenario ||
      state === 'missed' ||
      state === 'left' ||
      Boolean(this.workbench.controller?.error)
    );
  });

  /** The scene that follows a pass has something left for the learner to do. */
  readonly hasPendingPrompts = $derived.by(
    () =>
      !this.noSuccessScenario &&
      this.pausedRunner?.state !== 'done' &&
      this.successScenario!.instructions.some((instruction) => 'ask' in instruction),
  );

  playFinale(): void {
    this.scenarioRequest = { scenario: FINALE_SCENARIO, interactive: true };
  }

  /** Puts a failed run of the last check on the stage. */
  showFailedRun({ index, test }: FailedRun): void {
    const verdict = this.workbench.grading.verdict!;
    void this.workbench.controller?.showTest(verdict, {
      name: test,
      index,
      outcome: verdict.outcomes[index]!,
    });
    this.layout.showPane('cluster');
  }

  // The editor

  private write(file: string, text: string): void {
    if (text === this.drafts.files[file]) return;

    if (file === STUBS_FILE) {
      this.notice = this.t.later;
      queueMicrotask(() => this.workbench.showFile(file));
      return;
    }

    this.notice = this.drafts.sharedFiles ? this.t.added : '';
    this.drafts.write(file, text);
  }

  private applyEdits(edits: readonly Edit[]): void {
    const file = edits[0]?.file;
    if (!file) return;

    this.workbench.showFile(file);
    this.workbench.editor.applyEdits(edits.filter((e) => e.file === file));
  }

  private goTo(file: string, line: number, focus: boolean): void {
    if (!(file in this.drafts.files)) return;

    this.workbench.showFile(file);
    this.workbench.editor.goToLine(line, focus);
  }

  /** Shows a line that may be outside the gap. */
  async showLine(file: string, line: number): Promise<void> {
    this.wholeFile = true;
    await tick();
    this.goTo(file, line, true);
  }

  showGap(exercise: Exercise, focus = false, line?: number): void {
    const gap = findGap(exercise, this.drafts.files);
    if (!gap) this.notice = this.t.noMarks(exercise.number, exercise.file);

    this.focusedExercise = exercise;
    this.workbench.showFile(exercise.file);
    this.workbench.editor.goToLine(line ?? (gap ? gap.last - 1 : 1), focus, 'end');
  }

  // Navigation

  /** Opens the stop or the shared code that the address names. */
  async openFromUrl(): Promise<void> {
    const hash = location.hash.slice(1);
    this.openNamed(hash);

    try {
      const files = await decodeFolderLink(this.exerciseSet.skeleton, hash);
      if (!files) return;
      this.drafts.sharedFiles = files;
      this.openFinale(hash);
    } catch (e) {
      this.open(this.item);
      const tooLarge = e instanceof FolderError && e.code === 'too-large';
      this.notice = tooLarge ? this.t.largeLink(LINK_LIMIT) : this.t.badLink;
    }
  }

  /** Opens the stop of that name, or else the one after the last that is done. */
  openNamed(name: string): void {
    const item = this.items.find((s) => s.name === name) ?? nextItem(this.items, this.doneIds);
    if (item && name !== 'finale') this.open(item);
    else this.openFinale();
  }

  private open(item: CourseItem): void {
    this.item = item;
    this.notice = '';
    this.lastCheck = undefined;
    this.wholeFile = false;
    this.showingFinale = false;
    history.replaceState(null, '', `#${item.name}`);

    const { workbench, drafts, exercise, successScenario } = this;
    this.readDraft();
    workbench.highlight(undefined, false);
    this.showGap(exercise);

    const repaired = (this.isDone(item) || drafts.sharedFiles) && !isUntouched(exercise, drafts.files);
    this.scenarioRequest =
      repaired && successScenario
        ? { scenario: successScenario, interactive: true }
        : { scenario: this.problemScenario, interactive: false };
    this.layout.showPane('text');
    workbench.checker.schedule(0);
  }

  /** A link's address stays, so that the visitor can reload it or pass it on. */
  private openFinale(fragment = 'finale'): void {
    this.openDraft(this.lastItem);
    if (!this.hasFinale) return;
    if (!this.drafts.sharedFiles && isUntouched(this.exercise, this.drafts.files)) {
      this.notice = this.t.noFinale;
      return;
    }

    this.showingFinale = true;
    history.replaceState(null, '', `#${fragment}`);
    this.playFinale();
  }

  // Drafts

  private readDraft(): void {
    this.drafts.open((files) =>
      padEmptyGaps(this.exercisesSoFar, addCodeUpTo(this.exerciseSet, files, this.exercise.number)),
    );
    this.workbench.editor.retainFiles(this.drafts.files);
  }

  /** Shows the changes that another tab has stored. */
  reloadDrafts(): void {
    this.drafts.read();
    this.readDraft();
    this.workbench.showFile(this.workbench.activeFile);
    this.workbench.checker.schedule();
  }

  /** Opens a stop after the draft has changed. Undo must not bring back the other draft's text. */
  private openDraft(item: CourseItem): void {
    this.workbench.editor.retainFiles({});
    this.open(item);
  }

  chooseDraft(draft: number, item = this.item): void {
    this.drafts.choose(draft);
    this.openDraft(item);
  }

  /** Returns from shared code to the learner's own. */
  openOwnDraft(): void {
    this.chooseDraft(this.drafts.activeIndex, nextItem(this.items, this.doneIds));
  }

  private addDraft(files: Files, item: CourseItem): void {
    this.drafts.add(files);
    this.openDraft(item);
    if (this.drafts.activeIndex > 0) this.notice = this.t.added;
  }

  /** Adds a draft in which the earlier steps are solved. */
  startFresh(): void {
    this.addDraft(solvedFolder(this.exerciseSet, this.earlierExercises.length), this.item);
  }

  async openZip(zip: File): Promise<void> {
    try {
      if (zip.size > 64 << 20) throw new FolderError('too-large');
      const { [CURRENT_EXERCISE_FILE]: savedNumber, ...files } = fromZip(
        new Uint8Array(await zip.arrayBuffer()),
      );
      this.addDraft(files, this.items.find((s) => s.exerciseNumber === Number(savedNumber)) ?? this.item);
    } catch (e) {
      this.notice = e instanceof FolderError ? codeMessages(this.lang).trouble[e.code] : String(e);
    }
  }

  saveZip(): void {
    const files = { ...this.drafts.files, [CURRENT_EXERCISE_FILE]: `${this.exercise.number}\n` };
    download('raft.zip', toZip(files), 'application/zip');
  }

  // The check

  /** The code hasn't changed since the last check. */
  readonly checkIsCurrent = $derived.by(() => this.lastCheck?.files === this.drafts.files);
  readonly passed = $derived.by(() => this.checkIsCurrent && !this.lastCheck?.blamed);
  /** The steps to look at after a failed exam. */
  readonly suspects = $derived.by(() =>
    this.isExam && this.lastCheck?.blamed
      ? findSuspects(this.exerciseSet, this.exercise.number, this.lastCheck.blamed)
      : [],
  );

  private async check(): Promise<void> {
    const { workbench, drafts } = this;
    const { grading } = workbench;
    if (!workbench.downloads.workerPool || grading.phase) return;

    // Formatting is an edit, which would make a draft of someone else's code.
    const written = drafts.sharedFiles
      ? []
      : this.exercisesSoFar.filter((s) => !isUntouched(s, drafts.files));
    await workbench.formatFiles([...new Set(written.map((s) => s.file))]);
    if (grading.phase) return;

    // The learner may edit, or open another stop, while the tests run.
    const { files, sharedFiles } = drafts;
    const { item } = this;
    this.notice = '';
    this.lastCheck = undefined;
    await this.runTests(files);

    const { verdict, runs } = grading;
    if (!verdict) return;

    if (verdict.result.status === 'passed') {
      if (!sharedFiles) this.savePass(item);
      if (item === this.item && !this.showingFinale) await this.showPass(files, verdict.result);
    } else if (item === this.item) {
      const failed = verdict.outcomes.flatMap(({ failure }, index) =>
        failure ? [{ index, failure, test: `${runs[index]!.part}/${runs[index]!.test}` }] : [],
      );
      const check = { files, steps: this.exerciseSet.steps, upTo: this.exercise.number, failed };
      await this.showFailure(check).catch((e) => (this.notice = String(e)));
    }
  }

  private async runTests(files: Files): Promise<void> {
    const { workbench, lang, isExam, parts } = this;

    // An exam starts with the steps' own checks, because only they can name a step for sure.
    const tests = this.exercisesSoFar.flatMap((s) => s.tests).filter((test) => !isExam || isUnitTest(test));
    await workbench.grade({ lang, seed: 1, lab: EXERCISE_LAB, run: `^(${tests.join('|')})$` }, { files });

    if (isExam && workbench.grading.verdict?.result.status === 'passed')
      await workbench.grade({ lang, seed: 1, lab: 'raft', parts }, { files });
  }

  private async showPass(files: Files, result: Result): Promise<void> {
    this.lastCheck = { files, result };
    if (!this.checkIsCurrent) return;

    this.workbench.highlight(undefined, false);
    if (this.successScenario) {
      this.scenarioRequest = { scenario: this.successScenario, interactive: true };
      this.layout.showPane('cluster');
    } else {
      await tick();
      this.layout.showResult();
    }
  }

  /** Shows which step has the mistake: at once, and again when the cause is known. */
  private async showFailure(check: FailedCheck): Promise<void> {
    const { files } = check;
    const { item } = this;
    const { verdict } = this.workbench.grading;
    const blamed = await this.blame(check);
    // Meanwhile, the learner may have opened another stop or started another check.
    if (this.showingFinale || item !== this.item || verdict !== this.workbench.grading.verdict) return;

    if (this.scenarioRequest?.interactive)
      this.scenarioRequest = { scenario: this.problemScenario, interactive: false };
    const run = blamed.cluster;
    const preliminary = { files, blamed, searching: run !== undefined };
    this.lastCheck = preliminary;
    await tick(); // the verdict takes room from the editor
    if (this.lastCheck !== preliminary) return;

    this.markMistake(blamed);
    this.layout.showResult();
    if (!run) return;

    const explained = (await verdict!.withCause(run.index)) ?? run.failure;
    const withCause = await this.blame({ ...check, explained });
    if (this.lastCheck !== preliminary) return;

    this.lastCheck = { files, blamed: withCause };
    if (withCause.lines.length > 0) this.markMistake(withCause);
  }

  private async blame(check: FailedCheck): Promise<Blame> {
    return fromBlameAnswer(check, await this.workbench.downloads.workerPool!.blame(toBlameQuestion(check)));
  }

  private markMistake(blamed: Blame): void {
    const exercise = blamed.exercise ?? this.suspects[0];
    if (!exercise || !this.checkIsCurrent) return;

    const spans = blamed.lines.map(({ line }) => ({ file: exercise.file, from: line, to: line }));
    this.workbench.highlight(spans[0] && { spans, notes: [], main: spans[0], isError: true }, false);
    this.showGap(exercise, false, spans[0]?.from);
  }
}
