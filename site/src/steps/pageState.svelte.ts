// This folder is the page "Raft in steps", on which the learner writes Raft a few lines at a time. This file holds the
// page's state and logic, and ExercisePage.svelte renders it. The folder uses these terms:
//
// - An exercise (a "step" to learners) asks for the code in one gap: the lines between "// STEP n:" and "// END n".
//   exercises.ts defines the data, folder.ts assembles the files, and gapExtension.ts adapts the editor.
// - An exam follows each chapter of exercises, and runs the Raft lab's tests. An item is an exercise or an exam.
// - A check runs the tests of the open item and of all earlier exercises. checkRunner.svelte.ts describes its
//   stages. If it fails, blame.ts determines which exercise contains the mistake.
// - A draft is one stored copy of the learner's files.
// - A scenario (scenarios.ts) is a script for the live cluster. An exercise opens with a scenario that shows its
//   problem. After a passed check, the learner plays the success scenario, in which the same situation ends well.
// - The finale follows the last exam. It hides the editor, and lets the learner try to break the finished cluster.
//   Meanwhile, finaleTests.svelte.ts runs the whole lab, unless its verdict on this code is known.

import { tick } from 'svelte';
import type { Lang } from '../base/lang.ts';
import type { Edit, Files } from '../grader/api.ts';
import {
  type CourseItem,
  FINALE_ID,
  finishedItems,
  hasPassed,
  hasReachedFinale,
  idsToStore,
  nextItem,
  rewriteId,
} from '../lesson/curriculum.ts';
import type { ScenarioRequest } from '../livecluster/controller.svelte.ts';
import { isBackupFile, openBackup } from '../progress/openBackup.ts';
import { saveBackup } from '../progress/saveBackup.ts';
import { storedProgress } from '../progress/storedProgress.svelte.ts';
import { adoptCode } from '../storage/allCode.ts';
import { readActiveIndex } from '../storage/draftStore.ts';
import { saveVersion } from '../storage/versions.ts';
import { Drafts } from '../workbench/drafts.svelte.ts';
import { FolderError } from '../workbench/folder.ts';
import { describeImportError } from '../workbench/importErrors.ts';
import { importMessages } from '../workbench/importMessages.ts';
import { keepText } from '../workbench/keepText.ts';
import { keepRun, type ResultRecorder } from '../workbench/keepVersion.ts';
import { codeMessages } from '../workbench/messages.ts';
import { standingOf } from '../workbench/subject.ts';
import { versionMessages } from '../workbench/versionMessages.ts';
import { Workbench } from '../workbench/workbench.svelte.ts';
import { openZip, saveZip } from '../workbench/zipFile.ts';
import { BackgroundTests } from './backgroundTests.svelte.ts';
import { type FailedRun, findSuspects } from './blame.ts';
import type { CheckedPage, CheckResult, Layout } from './checkedPage.ts';
import { CheckRunner } from './checkRunner.svelte.ts';
import { findEarnedItems, findOwnExercises } from './credit.ts';
import { ExamState } from './examState.svelte.ts';
import { CURRENT_EXERCISE_FILE, EXERCISE_LAB, type Exercise, type ExerciseSet } from './exercises.ts';
import { FinaleTests } from './finaleTests.svelte.ts';
import {
  addCodeUpTo,
  findAnswers,
  findGap,
  isUntouched,
  padEmptyGaps,
  STUBS_FILE,
  startingFolder,
} from './folder.ts';
import { decodeFolderLink, LINK_LIMIT } from './link.ts';
import { exerciseMessages } from './messages.ts';
import { recordingUrl } from './recordings.ts';
import { EXAM_SCENARIOS, EXERCISE_SCENARIOS, FINALE_SCENARIO, IDLE_SCENARIO } from './scenarios.ts';

export class ExercisePageState implements CheckedPage {
  readonly drafts: Drafts;
  readonly exam: ExamState;
  readonly workbench: Workbench;
  readonly background: BackgroundTests;
  readonly finaleTests: FinaleTests;
  readonly exerciseSet: ExerciseSet;
  /** The exercises and exams, in order. */
  readonly items: CourseItem[];
  readonly lastItem: CourseItem;

  /** The open exercise or exam. */
  item: CourseItem;
  /** Whether the page shows the finale. In that case, `item` is the last exam. */
  showingFinale = $state(false);
  /** The exercise whose gap the editor shows. After a failed check, this may be an earlier exercise. */
  focusedExercise = $state.raw<Exercise>();
  /** Whether the editor shows the whole file instead of only the function with the gap. */
  wholeFile = $state(false);
  /** A message below the editor, or ''. */
  notice = $state('');
  /** The scenario that the live cluster should play. */
  scenarioRequest = $state.raw<ScenarioRequest>();
  /** The result of the most recent check of the open item. */
  lastCheck = $state.raw<CheckResult>();
  /** Whether the cluster pane plays the exercise's recording, and leaves the learner's code uncompiled. */
  staysOnRecording = $state(false);

  /** Whether the open exam looks for the mistake that the finale's tests have found. */
  private repeatsFinaleTests = $state(false);

  private readonly lang: Lang;
  private readonly t: ReturnType<typeof exerciseMessages>;
  private readonly checks: CheckRunner;
  /** All lessons, exercises and exams, in order. */
  private readonly curriculum: CourseItem[];
  private readonly layout: Layout;
  /** The completed IDs in the stored progress, such as "steps/vote". */
  private readonly doneIds = $derived(storedProgress.done);

  constructor(lang: Lang, exerciseSet: ExerciseSet, curriculum: CourseItem[], layout: Layout) {
    this.lang = lang;
    this.t = exerciseMessages(lang);
    this.exerciseSet = exerciseSet;
    this.curriculum = curriculum;
    this.layout = layout;
    storedProgress.load();

    this.items = curriculum.filter((s) => s.exerciseNumber);
    this.lastItem = this.items.at(-1)!;
    this.item = $state.raw(this.items[0]!);

    this.drafts = new Drafts(startingFolder(exerciseSet, 0), (files) =>
      findAnswers(exerciseSet.steps, files),
    );
    this.exam = new ExamState(this, lang, layout);
    this.workbench = new Workbench({
      lang,
      source: () => ({ files: this.drafts.files, version: this.drafts.version, lab: EXERCISE_LAB, raft: '' }),
      selection: () => this.subject.selection,
      write: (file, text) => this.write(file, text),
      run: () => void (this.exam.isOpen ? this.exam.check() : this.checks.run()),
      showError: (text) => (this.notice = text),
      goTo: (file, line, focus) => this.goTo(file, line, focus),
      applyEdits: (edits) => this.applyEdits(edits),
      onPause: () => void this.checks.prepare(),
      hasLiveCluster: true,
    });
    this.checks = new CheckRunner(this, lang, layout);
    this.finaleTests = new FinaleTests(this, lang);
    this.background = new BackgroundTests(
      lang,
      exerciseSet.steps,
      () => this.workbench.downloads.workerPool!,
    );
  }

  // The open exercise or exam

  readonly isExam = $derived.by(() => this.item.kind === 'exam');
  /** The open exercise. If an exam is open, this is the last exercise before the exam. */
  readonly exercise = $derived.by(() => this.exerciseOf(this.item));
  /** The exercises that come before the open item. */
  readonly earlierExercises = $derived.by(() =>
    this.isExam ? this.exercisesSoFar : this.exercisesSoFar.slice(0, -1),
  );
  /** The first earlier exercise that the learner skipped: it has no code in this draft, and was never passed. */
  readonly firstSkipped = $derived.by(() =>
    this.earlierExercises.find(
      (s) => isUntouched(s, this.drafts.files) && !hasPassed(this.itemOf(s), this.doneIds),
    ),
  );
  /** All exercises up to and including `exercise`. */
  readonly exercisesSoFar = $derived.by(() => this.exerciseSet.steps.slice(0, this.exercise.number));

  /**
   * The label and the target of the "Next" button. The button leads to a lesson only if the learner finished the
   * previous lesson. Otherwise it leads to the next exercise or exam.
   */
  readonly nextLink = $derived.by(() => {
    const { curriculum, items, item } = this;
    if (item === this.lastItem) return { label: this.t.finale, href: '#finale' };

    const following = curriculum[curriculum.indexOf(item) + 1];
    // The pass isn't recorded until the earlier tests end, but the link must not change then.
    const expectsPass = this.passed && this.background.mayEarnPass && !this.isGiven;
    const doneIds = expectsPass ? new Set([...this.doneIds, ...item.ids]) : this.doneIds;
    if (following?.kind === 'lesson' && nextItem(curriculum, doneIds, item) === following) return following;

    const { label, name } = items[items.indexOf(item) + 1]!;
    return { label, href: `#${name}` };
  });

  /**
   * The lab parts that the open exam tests. On the exercises' code, the last exam also covers `unprovenExams`. The finale
   * covers all exams, because the code may have changed since it passed one.
   */
  readonly parts = $derived.by(() => {
    const coversUnproven = this.item === this.lastItem && !this.exam.isOpen;
    let exams = coversUnproven ? [...this.unprovenExams, this.item] : [this.item];
    if (this.showingFinale || this.repeatsFinaleTests) exams = this.items.filter((s) => s.kind === 'exam');
    return [...new Set(exams)].flatMap((s) => this.exerciseOf(s).exam);
  });

  private itemOf(exercise: Exercise): CourseItem {
    return this.items.find((s) => s.name === exercise.name)!;
  }

  private exerciseOf(item: CourseItem): Exercise {
    return this.exerciseSet.steps[item.exerciseNumber! - 1]!;
  }

  // Progress

  private readonly doneItems = $derived.by(() => finishedItems(this.curriculum, this.doneIds));
  /** The exams that the exercises' own code hasn't passed. A passed rewrite proves nothing about that code. */
  readonly unprovenExams = $derived.by(() =>
    this.items.filter((s) => s.kind === 'exam' && !hasPassed(s, this.doneIds)),
  );
  /** Whether the finale is available. It always is for a share link. */
  readonly hasFinale = $derived.by(
    () => this.drafts.sharedFiles !== undefined || hasReachedFinale(this.items, this.doneIds),
  );

  isDone(item: CourseItem): boolean {
    return this.doneItems.has(item);
  }

  /** The exercises that the learner wrote in the editor's files. */
  readonly ownExercises = $derived.by(() => findOwnExercises(this.exerciseSet.steps, this.drafts.files));
  /** Whether a check of the open item would test only our solutions, and so can't earn the item's tick. */
  readonly isGiven = $derived.by(
    () =>
      !this.exam.isOpen &&
      !this.drafts.sharedFiles &&
      !findEarnedItems(this.items, this.item, this.ownExercises).includes(this.item),
  );

  /** Records the learner's own share of the work in `files`, which have passed the check of `item`. */
  savePass(item: CourseItem, files: Files): void {
    const { items } = this;
    const earned = findEarnedItems(items, item, findOwnExercises(this.exerciseSet.steps, files));
    storedProgress.add(idsToStore(items, earned, this.doneIds));
    if (item === this.lastItem && !this.hasFinale) storedProgress.add([FINALE_ID]);
  }

  /** Spares the finale its tests, if `files` have just passed all of them. */
  noteLabPass(parts: string[], files: Files): void {
    const coversAll = this.exerciseSet.steps.flatMap((s) => s.exam).every((part) => parts.includes(part));
    if (coversAll) this.finaleTests.record(files, { status: 'passed' });
  }

  /** Records an exam's rewrite as passed. That finishes no exercise, because only the copy was tested. */
  saveRewritePass(item: CourseItem): void {
    storedProgress.add([rewriteId(item)]);
  }

  // The cluster

  /** The scenario that the cluster plays until the learner passes the open exercise or exam. */
  readonly problemScenario = $derived.by(() =>
    this.isExam ? IDLE_SCENARIO : EXERCISE_SCENARIOS[this.item.name]!.problem,
  );
  /** The recording to play until the learner's code is compiled. Exams have none. */
  readonly preview = $derived.by(() => {
    if (this.isExam) return undefined;

    const onrun = this.staysOnRecording ? () => (this.staysOnRecording = false) : undefined;
    return { scenario: this.problemScenario, url: recordingUrl(this.item.name), onrun };
  });
  /** The scenario that plays after a passed check. The last exam has none. */
  readonly successScenario = $derived.by(() =>
    this.isExam ? EXAM_SCENARIOS[this.item.name] : EXERCISE_SCENARIOS[this.item.name]!.repaired,
  );

  /**
   * The object that executes the requested scenario. It is defined only if the scenario is interactive (the learner
   * performs its actions) and the cluster has loaded it.
   */
  readonly interactiveRunner = $derived.by(() => {
    const runner = this.workbench.controller?.activeRun?.runner;
    return runner?.interactive && runner.scenario === this.scenarioRequest?.scenario ? runner : undefined;
  });

  /** The interactive runner while playback is paused at a prompt or at the scenario's end. Otherwise undefined. */
  readonly pausedRunner = $derived.by(() => {
    const { interactiveRunner } = this;
    if (interactiveRunner?.state !== 'asking' && interactiveRunner?.state !== 'done') return undefined;

    const { pendingChanges, time } = this.workbench.controller!;
    return !pendingChanges && time >= interactiveRunner.pauseTime ? interactiveRunner : undefined;
  });

  /**
   * Whether the scenario for a passed check is missing or can't finish. The scenario can't finish after an error, if
   * the cluster didn't reach an expected state ('missed'), or if the learner did an unexpected action ('left').
   */
  readonly noSuccessScenario = $derived.by(() => {
    const state = this.interactiveRunner?.state;
    return (
      !this.successScenario ||
      state === 'missed' ||
      state === 'left' ||
      Boolean(this.workbench.controller?.error)
    );
  });

  /** Whether the success scenario asks the learner to act and is not finished yet. */
  readonly hasPendingPrompts = $derived.by(
    () =>
      !this.noSuccessScenario &&
      this.pausedRunner?.state !== 'done' &&
      this.successScenario!.instructions.some((instruction) => 'ask' in instruction),
  );

  playFinale(): void {
    this.scenarioRequest = { scenario: FINALE_SCENARIO, interactive: true };
  }

  /**
   * Whether the cluster leaves the cores to the earlier exercises' tests. A success scenario doesn't wait, because the
   * learner is about to play it.
   */
  readonly clusterWaits = $derived.by(() => {
    const { pending, learnerWatches } = this.background;
    if (pending.length === 0 || learnerWatches || this.scenarioRequest?.interactive) return false;
    return !this.workbench.downloads.workerPool!.hasSpareCore;
  });

  /** Shows a failed run of the last check in the cluster pane. */
  showFailedRun(run: FailedRun): void {
    this.background.learnerWatches = true;
    this.loadFailedRun(run);
    this.layout.showPane('cluster');
  }

  /** Loads a failed run into the cluster pane, without bringing that pane into view. */
  loadFailedRun({ index, test }: FailedRun): void {
    // A check's second stage replaces the grading's verdict, and numbers the runs differently.
    const verdict = this.lastCheck?.verdict ?? this.workbench.grading.verdict!;
    void this.workbench.controller?.showTest(verdict, {
      name: test,
      index,
      outcome: verdict.outcomes[index]!,
    });
  }

  // The editor

  private write(file: string, text: string): void {
    if (text === this.drafts.files[file]) return;

    if (file === STUBS_FILE && !this.exam.isOpen) {
      // This file is generated, so the learner must not edit it. Restore its text once the editor's current update is
      // over.
      this.notice = this.t.later;
      queueMicrotask(() => this.workbench.showFile(file));
      return;
    }

    const { sharedFiles, activeIndex } = this.drafts;
    this.drafts.write(file, text);
    if (sharedFiles) this.notice = this.t.added;
    else if (this.drafts.activeIndex !== activeIndex) this.notice = this.t.forked;
    // The learner is in the middle of typing, and needs time to read why the draft has changed.
    else if (this.notice !== this.t.forked) this.notice = '';
    this.staysOnRecording = false;
    this.checks.stopOutdatedWork();
  }

  /** Applies a quick fix. If the fix edits several files, only the first file is changed. */
  private applyEdits(edits: readonly Edit[]): void {
    const file = edits[0]?.file;
    if (!file) return;

    this.workbench.showFile(file);
    this.workbench.editor.applyEdits(
      edits.filter((e) => e.file === file),
      this.drafts.files[file]!,
    );
  }

  private goTo(file: string, line: number, focus: boolean): void {
    if (!(file in this.drafts.files)) return;

    this.workbench.showFile(file);
    this.workbench.editor.goToLine(line, focus);
  }

  /** Unfolds the file and jumps to a line, which may be outside the gap. */
  async showLine(file: string, line: number): Promise<void> {
    this.wholeFile = true;
    await tick();
    this.goTo(file, line, true);
  }

  /** Opens an exercise's gap in the editor. The cursor goes to `line`, or by default to the end of the gap. */
  showGap(exercise: Exercise, focus = false, line?: number): void {
    const gap = findGap(exercise, this.drafts.files);
    if (!gap) this.notice = this.t.noMarks(exercise.number, exercise.file);

    this.focusedExercise = exercise;
    this.workbench.showFile(exercise.file);
    this.workbench.editor.goToLine(line ?? (gap ? gap.last - 1 : 1), focus, 'end');
  }

  // Navigation

  /** Opens the item that the URL's fragment names, or the shared code that the fragment contains. */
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

  /**
   * Handles a click on the "Next" button. Opening a lesson unloads this page, which would end the tests that must pass
   * before the exercise is recorded. So the lesson opens only after them.
   */
  async followNextLink(event: MouseEvent): Promise<void> {
    const { href } = this.nextLink;
    const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (href.startsWith('#') || opensElsewhere || !this.background.mayEarnPass) return;

    event.preventDefault();
    const { passed } = this;
    const stillWanted = await this.background.waitBeforeLeaving();
    // If the open exercise failed after all, stay and show the failure.
    if (stillWanted && passed === this.passed) location.assign(href);
  }

  /** Opens the item with the given name, or the finale. An unknown name opens the learner's next unfinished item. */
  openNamed(name: string): void {
    const item = this.items.find((s) => s.name === name) ?? nextItem(this.items, this.doneIds);
    if (item && name !== 'finale') this.open(item);
    else this.openFinale();
  }

  private open(item: CourseItem): void {
    this.exam.close();
    this.item = item;
    this.notice = '';
    this.lastCheck = undefined;
    this.wholeFile = false;
    this.showingFinale = false;
    this.repeatsFinaleTests = false;
    history.replaceState(null, '', `#${item.name}`);

    const { workbench, drafts, exercise, successScenario } = this;
    this.readDraft();
    workbench.highlight(undefined, false);
    this.showGap(exercise);

    // An exercise opens with its recording, which needs no build. The learner's code replaces it after the first edit.
    this.checks.stopOutdatedWork();
    this.staysOnRecording = !this.isExam && isUntouched(exercise, drafts.files);
    if (!this.isExam) workbench.controller?.clear();

    const repaired = (this.isDone(item) || drafts.sharedFiles) && !isUntouched(exercise, drafts.files);
    this.scenarioRequest =
      repaired && successScenario
        ? { scenario: successScenario, interactive: true }
        : { scenario: this.problemScenario, interactive: false };
    this.layout.showPane('text');
    workbench.checker.schedule(0);
  }

  /**
   * Opens the finale, or the last exam if the finale is not available. The parameter `fragment` becomes the URL's
   * fragment. For a share link, the caller passes the fragment that contains the code, so that the visitor can reload
   * the page or pass the link on.
   */
  private openFinale(fragment = 'finale'): void {
    this.openDraft(this.lastItem);
    if (!this.hasFinale) return;
    if (!this.drafts.sharedFiles && isUntouched(this.exercise, this.drafts.files)) {
      this.notice = this.t.noFinale;
      return;
    }

    this.showingFinale = true;
    this.finaleTests.hasError = false;
    history.replaceState(null, '', `#${fragment}`);
    this.playFinale();
  }

  /** Leaves the finale for the last exam, and checks the exercises' code there. That shows where the mistake is. */
  async checkAfterFinale(): Promise<void> {
    this.exam.choose(false);
    this.repeatsFinaleTests = true;
    await tick();
    await this.checks.run();
  }

  // Drafts

  /** Adds the provided code that the open exercise needs. */
  withProvidedCode(files: Files): Files {
    return padEmptyGaps(this.exercisesSoFar, addCodeUpTo(this.exerciseSet, files, this.exercise.number));
  }

  private readDraft(): void {
    this.drafts.open((files) => this.withProvidedCode(files));
    this.workbench.editor.retainFiles(this.drafts.files);
  }

  /** Picks up the code and the progress that other pages have stored, and retries a failed save. */
  syncStorage(): void {
    storedProgress.load();
    if (!this.drafts.sync()) return;

    this.readDraft();
    this.checks.stopOutdatedWork();
    this.workbench.showFile(this.workbench.activeFile);
    this.workbench.checker.schedule();
    // The cluster has survived its faults with other code.
    if (this.showingFinale) this.playFinale();
  }

  /** Opens an exercise or exam after the active draft changed, and clears the previous draft's undo history. */
  private openDraft(item: CourseItem): void {
    this.workbench.editor.retainFiles({});
    this.open(item);
  }

  chooseDraft(draft: number, item = this.item): void {
    this.drafts.choose(draft);
    this.openDraft(item);
  }

  /** Closes the shared code and returns to the learner's own draft. */
  openOwnDraft(): void {
    this.chooseDraft(this.drafts.activeIndex, nextItem(this.items, this.doneIds));
  }

  /** Saves the code of a check that is starting, unless it is someone else's. */
  keepRun(): ResultRecorder {
    return this.drafts.sharedFiles ? () => {} : keepRun(this.drafts.snapshot, this.item.name);
  }

  restoreVersion(files: Files): void {
    this.drafts.restore(files);
    this.openDraft(this.item);
    this.notice = versionMessages(this.lang).restored;
  }

  addDraft(files: Files, item: CourseItem, reason: 'reset' | 'import' = 'reset'): void {
    // The old draft stays, so nothing is lost if this fails.
    if (!this.drafts.sharedFiles) void saveVersion(this.drafts.snapshot, reason);
    this.drafts.add(files);
    this.openDraft(item);
    if (this.drafts.activeIndex > 0) this.notice = this.t.added;
  }

  /** Adds and opens a draft in which the earlier exercises are solved. */
  startFresh(): void {
    this.addDraft(startingFolder(this.exerciseSet, this.earlierExercises.length), this.item);
  }

  /** Imports a zip or a backup. A backup's draft opens at the first unfinished exercise. */
  async importFile(file: File, skeletonHashes: readonly number[]): Promise<void> {
    if (!isBackupFile(file)) return this.openZip(file);

    const { text } = await openBackup(this.lang, file, skeletonHashes, async (code) => {
      const replaced = await adoptCode(code, skeletonHashes);
      const draft = readActiveIndex();
      this.syncStorage();
      if (code.drafts.length > 0) this.chooseDraft(draft, nextItem(this.items, this.doneIds));
      return replaced;
    });
    this.notice = text;
  }

  /** Imports a zip as a new draft, and opens the exercise at which the zip was saved. */
  private async openZip(zip: File): Promise<void> {
    try {
      const imported = await openZip(zip);
      const check = async () => (await this.workbench.downloads.loaded).check(imported, 'raft', '');
      const { files: texts, leftOut } = await keepText(imported, check);
      const { [CURRENT_EXERCISE_FILE]: savedNumber, ...files } = texts;
      this.addDraft(
        files,
        this.items.find((s) => s.exerciseNumber === Number(savedNumber)) ?? this.item,
        'import',
      );
      if (leftOut.length > 0) this.notice = importMessages(this.lang).leftOut(leftOut);
    } catch (e) {
      this.notice = describeImportError(e, this.lang);
    }
  }

  saveBackup(): void {
    this.syncStorage();
    const { all, activeIndex } = this.drafts;
    void saveBackup(this.lang, { drafts: all, activeDraft: activeIndex });
  }

  async saveZip(): Promise<void> {
    const files = { ...this.drafts.whole, [CURRENT_EXERCISE_FILE]: `${this.exercise.number}\n` };
    const isRunnable = await saveZip('raft.zip', files);
    if (!isRunnable) this.notice = codeMessages(this.lang).zipLacksProgram;
  }

  // The check

  /** The code in the editor, and the item that a check would test. */
  readonly subject = $derived.by(() => ({ files: this.drafts.files, selection: this.item.name }));
  readonly checkIsCurrent = $derived.by(() => standingOf(this.lastCheck, this.subject) === 'current');
  readonly passed = $derived.by(() => this.checkIsCurrent && !this.lastCheck?.blamed);
  /** After a failed exam, the exercises that may contain the mistake, most likely first. */
  readonly suspects = $derived.by(() =>
    this.isExam && this.lastCheck?.blamed
      ? findSuspects(this.exerciseSet, this.exercise.number, this.lastCheck.blamed)
      : [],
  );
}
