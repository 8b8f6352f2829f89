// Runs the checks of the exercise page, and shows their results. The check of an exercise has two stages:
//
// 1. The exercise's own tests run while the learner waits. Their verdict appears at once.
// 2. The tests of all earlier exercises run in the background, and the learner may go on meanwhile. Their end decides
//    the check: it records the pass, or determines which exercise contains the mistake.
//
// The check of an exam has only one stage, which runs all of its tests. So has the check of an exercise if an earlier
// test is bound to fail, because a first verdict that the exercise works would mislead.

import { tick } from 'svelte';
import type { Lang } from '../base/lang.ts';
import type { Files, Result } from '../grader/api.ts';
import type { CourseItem } from '../lesson/curriculum.ts';
import { failureHighlight } from '../livecluster/model.ts';
import type { ResultRecorder } from '../workbench/keepVersion.ts';
import { type Subject, standingOf } from '../workbench/subject.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import { selectExamTests, selectTests } from './backgroundTests.svelte.ts';
import {
  type Blame,
  blamedCode,
  type FailedCheck,
  failedRuns,
  fromBlameAnswer,
  toBlameQuestion,
} from './blame.ts';
import type { CheckedPage, Layout } from './checkedPage.ts';
import type { Exercise } from './exercises.ts';
import { isUntouched } from './folder.ts';

/** The item and the code at the start of a check. */
interface CheckedCode extends Required<Subject> {
  item: CourseItem;
  exercise: Exercise;
  /** The lab parts that an exam tests. */
  parts: string[];
  /** Whether the code comes from a share link. Checking such code finishes no exercise. */
  isShared: boolean;
  recordResult: ResultRecorder;
}

export class CheckRunner {
  private readonly page: CheckedPage;
  private readonly lang: Lang;
  private readonly layout: Layout;

  constructor(page: CheckedPage, lang: Lang, layout: Layout) {
    this.page = page;
    this.lang = lang;
    this.layout = layout;
  }

  /** The files that a check formats. Code from a share link has none, because an edit would make it a new draft. */
  private readonly filesToFormat = $derived.by(() => {
    const { files, sharedFiles } = this.page.drafts;
    const written = sharedFiles ? [] : this.page.exercisesSoFar.filter((s) => !isUntouched(s, files));
    return [...new Set(written.map((s) => s.file))];
  });

  /** Does the work of the next check in advance, while the learner pauses. */
  async prepare(): Promise<void> {
    const { workbench, drafts, exercise, exercisesSoFar } = this.page;
    if (this.page.isExam) return workbench.rehearse();
    if (this.page.staysOnRecording || !workbench.downloads.compilerReady) return;

    const { files } = drafts;
    const formatted = await workbench.formattedCopy(this.filesToFormat);
    const isChecked = workbench.grading.phase !== '' || this.page.checkIsCurrent;
    if (files !== drafts.files || isChecked) return;

    const stages = [exercise.tests, exercisesSoFar.flatMap((s) => s.tests)];
    workbench.rehearse(
      stages.map((tests) => selectTests(this.lang, tests)),
      formatted,
    );
  }

  stopOutdatedWork(): void {
    this.page.background.stopOutdated();
    this.page.workbench.stopRehearsal();
    this.page.workbench.downloads.workerPool?.stopFindingRaces();
  }

  /** Handles the "Check" button: formats the learner's code, runs the tests and shows the result. */
  async run(): Promise<void> {
    const { workbench, drafts } = this.page;
    const { grading } = workbench;
    if (!workbench.downloads.workerPool || grading.phase) return;

    this.page.staysOnRecording = false;
    await workbench.formatFiles(this.filesToFormat);
    if (grading.phase) return;

    // Remember the files and the item, because the learner may edit or open another item while the tests run.
    const { subject, item, exercise, parts } = this.page;
    const checked = {
      ...subject,
      item,
      exercise,
      parts,
      isShared: drafts.sharedFiles !== undefined,
      recordResult: this.page.keepRun(),
    };
    this.page.notice = '';
    this.page.lastCheck = undefined;
    this.page.background.stopOutdated();
    const hasTwoStages = this.hasTwoStages();
    await this.runTests(checked.files, hasTwoStages);

    const { verdict } = grading;
    checked.recordResult(hasTwoStages && verdict?.result.status === 'passed' ? 'unfinished' : grading);
    if (!verdict) return;

    const concluded = hasTwoStages
      ? this.checkEarlierExercises(checked, verdict)
      : this.conclude(checked, verdict);
    await concluded.catch((e) => (this.page.notice = String(e)));
  }

  private hasTwoStages(): boolean {
    const { isExam, exercise, earlierExercises, drafts, background } = this.page;
    if (isExam || earlierExercises.length === 0) return false;

    const late = background.lateFailureOf(drafts.whole);
    if (late && late.exercise.number <= exercise.number) return false;
    return !earlierExercises.some((s) => isUntouched(s, drafts.files));
  }

  /** Runs the tests for which the learner waits: those of the check's first or only stage. */
  private async runTests(files: Files, hasTwoStages: boolean): Promise<void> {
    const { lang } = this;
    const { workbench, isExam, parts, exercise, exercisesSoFar } = this.page;
    if (!isExam) {
      const tests = (hasTwoStages ? [exercise] : exercisesSoFar).flatMap((s) => s.tests);
      await workbench.grade(selectTests(lang, tests), { files, reusesRuns: true });
      return;
    }

    const { unitTests, labTests } = selectExamTests(lang, exercisesSoFar, parts);
    await workbench.grade(unitTests, { files, reusesRuns: true });
    if (workbench.grading.verdict?.result.status === 'passed') await workbench.grade(labTests, { files });
  }

  /** Whether the page still shows the checked item. For an exercise, the code must be unchanged too. */
  private shows(checked: CheckedCode): boolean {
    const standing = standingOf(checked, this.page.subject);
    return (
      !this.page.showingFinale && (standing === 'current' || (standing === 'edited' && this.page.isExam))
    );
  }

  /** Shows the verdict of an exercise's own tests, and concludes the check when the earlier tests have run too. */
  private async checkEarlierExercises(checked: CheckedCode, ownVerdict: Verdict): Promise<void> {
    const { exercise, files } = checked;
    const { grading } = this.page.workbench;
    const ownTestsPassed = ownVerdict.result.status === 'passed';
    if (!ownTestsPassed && !this.shows(checked)) return;

    const finished = this.page.background.finishCheck(exercise, files, ownTestsPassed);
    const shown = ownTestsPassed ? this.showPass(checked) : this.showFailure(checked, ownVerdict, true);
    const [verdict] = await Promise.all([finished, shown]).catch((e: unknown) => {
      if (grading.verdict === ownVerdict) this.page.lastCheck = undefined;
      throw e;
    });
    if (!verdict) return;

    // If the learner has started another check meanwhile, that check keeps the screen.
    if (grading.verdict === ownVerdict) grading.verdict = verdict;
    if (verdict.result.status !== 'passed') {
      // The provisional pass goes even after an edit, because undoing that edit would bring it back.
      const isLastCheck = standingOf(this.page.lastCheck, checked) === 'current';
      if (ownTestsPassed && isLastCheck && !this.page.lastCheck!.blamed) this.page.lastCheck = undefined;
      if (!ownTestsPassed && verdict === grading.verdict && this.shows(checked))
        this.page.lastCheck = { ...this.page.lastCheck!, searching: true };
    }
    if (ownTestsPassed && verdict.result.status !== 'passed') {
      const blamed = await this.blame(this.failedCheck(checked, verdict));
      this.page.background.reportLateFailure({ exercise, files, blamed, verdict }, this.page.drafts.whole);
    }
    await this.conclude(checked, verdict);
  }

  /** Records and shows the verdict of all of a check's tests. */
  private async conclude(checked: CheckedCode, verdict: Verdict): Promise<void> {
    const { background, workbench } = this.page;
    checked.recordResult({ verdict }, verdict.result.status === 'passed' ? [checked.item.name] : []);

    // An exam runs only some of the exercises' tests, so its verdict doesn't replace that of an exercise's check.
    const isExercise = checked.item.kind !== 'exam';
    const isShown = verdict === workbench.grading.verdict && this.shows(checked);
    if (isExercise && isShown) background.replaceLateFailure(checked.exercise, checked.files);
    if (verdict.result.status !== 'passed') return this.showFailure(checked, verdict);

    if (!checked.isShared) {
      this.page.savePass(checked.item, checked.files);
      if (isExercise) background.stopCovered(checked.exercise.number);
      else this.page.noteLabPass(checked.parts, checked.files);
    }
    if (isShown) await this.showPass(checked, verdict.result);
  }

  /** Shows a passed check. Without `result`, only the exercise's own tests have passed so far. */
  private async showPass(checked: CheckedCode, result?: Result): Promise<void> {
    if (!this.shows(checked)) return;

    const wasShown = this.page.passed;
    const { files, selection } = checked;
    this.page.lastCheck = { files, selection, ...(result && { result }) };
    if (wasShown || !this.page.checkIsCurrent) return;

    this.page.workbench.highlight(undefined, false);
    if (this.page.successScenario) {
      this.page.scenarioRequest = { scenario: this.page.successScenario, interactive: true };
      this.layout.showPane('cluster');
    } else {
      this.page.workbench.showResult();
    }
  }

  /**
   * Shows a failed check and the exercise to blame. The result appears immediately, and is refined when the search for
   * the cause ends. If `provisional` is set, only the exercise's own tests have run, and the search waits for the rest.
   */
  private async showFailure(checked: CheckedCode, verdict: Verdict, provisional = false): Promise<void> {
    const { files, selection } = checked;
    const check = this.failedCheck(checked, verdict);
    const blamed: Blame = { ...(await this.blame(check)), ...(provisional && { provisional }) };
    // Meanwhile, the learner may have opened another item or started another check.
    if (!this.shows(checked) || verdict !== this.page.workbench.grading.verdict) return;

    if (this.page.scenarioRequest?.interactive)
      this.page.scenarioRequest = { scenario: this.page.problemScenario, interactive: false };

    const run = provisional ? undefined : blamed.cluster;
    const shownBefore = this.page.lastCheck?.blamed;
    const preliminary = { files, selection, blamed, verdict, searching: run !== undefined };
    this.page.lastCheck = preliminary;
    // The result card takes space from the editor, so wait for the new layout before scrolling to the mistake.
    await tick();
    if (this.page.lastCheck !== preliminary) return;

    // Leave the cursor alone if the provisional verdict has already put it there.
    if (!shownBefore || shownBefore.exercise !== blamed.exercise) {
      this.markMistake(blamed);
      this.page.workbench.showResult();
    }
    if (!run) return;

    if (this.page.isExam) this.page.loadFailedRun(run);
    const explained = (await verdict.withCause(run.index)) ?? run.failure;
    const withCause = await this.blame({ ...check, explained });
    if (this.page.lastCheck !== preliminary) return;

    this.page.lastCheck = { files, selection, blamed: withCause, verdict };
    if (withCause.lines.length > 0) this.markMistake(withCause);
  }

  private failedCheck({ exercise, files }: CheckedCode, verdict: Verdict): FailedCheck {
    return { files, steps: this.page.exerciseSet.steps, upTo: exercise.number, failed: failedRuns(verdict) };
  }

  private async blame(check: FailedCheck): Promise<Blame> {
    return fromBlameAnswer(
      check,
      await this.page.workbench.downloads.workerPool!.blame(toBlameQuestion(check)),
    );
  }

  /** Opens the blamed or most likely exercise in the editor, and highlights the lines that the failure points to. */
  private markMistake(blamed: Blame): void {
    const exercise = blamed.exercise ?? this.page.suspects[0];
    if (!exercise || !this.page.checkIsCurrent) return;

    this.page.workbench.highlight(failureHighlight({ code: blamedCode(blamed) }), false);
    this.page.showGap(exercise, false, blamed.lines[0]?.line);
  }
}
