// The state of an exam's rewrite. In a rewrite, the learner writes whole functions again, in a copy of the code that is
// stored with the draft. Only runs of whole clusters judge the copy, and the exercises never read it. A learner who skips
// the rewrite takes the exam with the exercises' code, which pageState.svelte.ts handles.
import type { Lang } from '../base/lang.ts';
import type { ExamBrief, Failure, Result } from '../grader/api.ts';
import type { Subject } from '../workbench/subject.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import { type FailedRun, failedRuns } from './blame.ts';
import type { CheckedPage, Layout } from './checkedPage.ts';
import type { Exercise } from './exercises.ts';
import { isUntouched } from './folder.ts';
import {
  emptied,
  findDiffering,
  findObstacle,
  findUnwritten,
  functionsOf,
  type Obstacle,
  ownCode,
  takenOver,
} from './rewrite.ts';
import { EXAM_SCENARIOS, IDLE_SCENARIO } from './scenarios.ts';
import { findMethod, isRaftFile, lineAt } from './source.ts';

/** The first failed run of a rewrite's check. */
export interface RewriteFailure extends FailedRun, Required<Subject> {
  /** The grading that the run belongs to. */
  verdict: Verdict;
  brief: ExamBrief;
  /** The exam's methods that were still empty. */
  unwritten: string[];
  /** Whether the search for the failure's cause is still running. */
  searching: boolean;
}

export class ExamState {
  /** Counts how often the page opened an item. Afterwards, the page must call `openIfWanted`. */
  openedCount = $state(0);
  /** The failure of the copy's most recent check. A pass is recorded in the page's `lastCheck`, as for any item. */
  failed = $state.raw<RewriteFailure>();
  /** The reason why the open exam shows the exercises' code although the learner wants the rewrite. */
  obstacle = $state.raw<Obstacle>();

  private readonly page: CheckedPage;
  private readonly lang: Lang;
  private readonly layout: Layout;
  /** Whether the learner asked for the rewrite or skipped it, by the exam's name. */
  private readonly choices = new Map<string, boolean>();

  constructor(page: CheckedPage, lang: Lang, layout: Layout) {
    this.page = page;
    this.lang = lang;
    this.layout = layout;
  }

  /** Whether the editor shows the copy. */
  readonly isOpen = $derived.by(() => this.page.drafts.copy !== undefined);
  /** The task of the open exam. It is defined only while an exam is open. */
  readonly rewrite = $derived.by(() => this.page.exercise.rewrite!);
  /** Whether the open item is an exam whose copy exists, or can be made because all its exercises are written. */
  readonly isAvailable = $derived.by(() => {
    const { isExam, showingFinale, drafts, earlierExercises } = this.page;
    if (!isExam || showingFinale || drafts.sharedFiles) return false;
    return this.isBegun || !earlierExercises.some((s) => isUntouched(s, drafts.files));
  });
  /** Whether the draft contains the open exam's copy, which is stored at the first edit. */
  readonly isBegun = $derived.by(() => this.page.drafts.hasCopy(this.rewrite.folder));
  /** The exercises whose code differs from the open copy. */
  readonly differing = $derived.by(() => {
    const { exerciseSet, drafts } = this.page;
    return this.isOpen ? findDiffering(this.rewrite, exerciseSet.steps, drafts.whole, drafts.files) : [];
  });
  /** The exam's functions as the learner wrote them in the exercises. This is the last hint. */
  readonly ownCode = $derived.by(() => ownCode(this.rewrite, this.page.drafts.whole));

  /** Returns to the exercises' code. The page calls this before it opens an item. */
  close(): void {
    const { drafts, workbench } = this.page;
    // The copy's files have the same names. Without this, "undo" could bring the copy's text into the exercises' code.
    if (this.isOpen) workbench.editor.retainFiles({});
    drafts.showCopy(undefined);
    this.failed = undefined;
    this.obstacle = undefined;
    this.openedCount++;
  }

  /** Opens the copy, unless the learner skipped the rewrite or already passed the exam without it. */
  openIfWanted(): void {
    const { page } = this;
    if (this.isOpen || !this.isAvailable) return;
    if (!(this.choices.get(page.item.name) ?? (this.isBegun || !page.isDone(page.item)))) return;

    const { rewrite } = this;
    const { drafts, workbench } = page;
    this.obstacle = this.isBegun ? undefined : findObstacle(rewrite, drafts.files);
    if (this.obstacle) return;

    workbench.editor.retainFiles({});
    workbench.editor.setExtension([]);
    page.focusedExercise = undefined;
    drafts.showCopy({ folder: rewrite.folder, create: (files) => emptied(rewrite, files) });

    workbench.showFile(workbench.activeFile);
    this.showMethod(findUnwritten(rewrite, drafts.files)[0] ?? rewrite.methods[0]!, false);
    page.scenarioRequest = { scenario: IDLE_SCENARIO, interactive: false };
    workbench.checker.schedule(0);
  }

  /** Switches between the rewrite and the exercises' code. */
  choose(rewrites: boolean): void {
    this.choices.set(this.page.item.name, rewrites);
    this.page.openNamed(this.page.item.name);
  }

  /** Makes a new copy of the exercises' code. That happens in a new draft, so the old copy isn't lost. */
  startAgain(): void {
    const { page } = this;
    this.choices.set(page.item.name, true);
    page.addDraft(page.drafts.withoutCopy(this.rewrite.folder), page.item);
  }

  /** Replaces a differing exercise's code in the copy with its current code. The rest of the copy stays as it is. */
  takeOver(exercise: Exercise): void {
    const { drafts, workbench } = this.page;
    workbench.showFile(exercise.file);
    workbench.editor.replace(takenOver(exercise, drafts.whole, drafts.files));
    workbench.checker.schedule(0);
  }

  /** Moves the editor's cursor into one of the exam's methods. */
  showMethod(name: string, focus: boolean): void {
    const { drafts, workbench } = this.page;
    const method = findMethod(drafts.files, name);
    if (!method) return;

    // The last line of the body is blank in a new copy.
    workbench.showFile(method.file);
    workbench.editor.goToLine(lineAt(drafts.files[method.file]!, method.end) - 1, focus, 'end');
  }

  /** Handles the "Check" button: formats the copy, runs the lab's tests and shows the result. */
  async check(): Promise<void> {
    const { page, lang } = this;
    const { workbench, drafts } = page;
    const { grading } = workbench;
    if (!workbench.downloads.workerPool || grading.phase) return;

    const { copy } = drafts;
    const { item, parts } = page;
    // Formatting is an edit, which would store a copy that the learner hasn't begun.
    if (this.isBegun && isRaftFile(workbench.activeFile)) await workbench.formatFiles([workbench.activeFile]);
    if (grading.phase || drafts.copy !== copy) return;

    const { subject } = page;
    page.notice = '';
    page.lastCheck = undefined;
    this.failed = undefined;
    const recordResult = page.keepRun();
    await workbench.grade({ lang, seed: 1, lab: 'raft', parts, exam: true }, { files: subject.files });

    const { verdict } = grading;
    recordResult(grading, verdict?.result.status === 'passed' ? [item.name] : []);
    if (!verdict) return;
    if (verdict.result.status === 'passed') page.saveRewritePass(item);
    // The learner may have opened another item while the tests ran.
    if (drafts.copy !== copy) return;

    const [run] = failedRuns(verdict);
    if (verdict.result.status === 'passed') await this.showPass(subject, verdict.result);
    else if (run) await this.showFailure(subject, run, verdict);
  }

  private async showPass(subject: Required<Subject>, result: Result): Promise<void> {
    this.page.lastCheck = { ...subject, result };
    if (!this.page.passed) return;

    const scenario = EXAM_SCENARIOS[this.page.item.name];
    if (scenario) {
      this.page.scenarioRequest = { scenario, interactive: true };
      this.layout.showPane('cluster');
    } else {
      this.page.workbench.showResult();
    }
  }

  /** Shows a failure at once, and adds its cause later. An empty method is cause enough. */
  private async showFailure(subject: Required<Subject>, run: FailedRun, verdict: Verdict): Promise<void> {
    if (this.page.scenarioRequest?.interactive)
      this.page.scenarioRequest = { scenario: IDLE_SCENARIO, interactive: false };

    const { copy } = this.page.drafts;
    const unwritten = findUnwritten(this.rewrite, subject.files);
    const brief = await this.summarize(run, run.failure, verdict);
    if (this.page.drafts.copy !== copy) return;

    const preliminary = { ...run, ...subject, verdict, brief, unwritten, searching: unwritten.length === 0 };
    this.failed = preliminary;
    this.page.workbench.showResult();
    if (!preliminary.searching) return;

    if (brief.canRepeat) this.page.loadFailedRun(run);
    const failure = (await verdict.withCause(run.index)) ?? run.failure;
    if (this.failed !== preliminary) return;
    const explained = await this.summarize(run, failure, verdict);
    if (this.failed !== preliminary) return;

    this.failed = { ...preliminary, failure, brief: explained, searching: false };
    this.page.workbench.controller?.explain(run.failure, explained.details);
  }

  private summarize(run: FailedRun, failure: Failure, { result }: Verdict): Promise<ExamBrief> {
    const [part = '', name = ''] = run.test.split('/');
    const title = result.parts.flatMap((p) => p.tests).find((t) => t.part === part && t.name === name)?.title;
    const question = { test: { part, name, title, failure }, functions: functionsOf(this.rewrite) };
    return this.page.workbench.downloads.workerPool!.brief(question);
  }
}
