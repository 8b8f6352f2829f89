// CheckedPage is the part of the exercise page that the checks use. pageState.svelte.ts implements and documents it.
import type { Files, Result } from '../grader/api.ts';
import type { CourseItem } from '../lesson/curriculum.ts';
import type { ScenarioRequest } from '../livecluster/controller.svelte.ts';
import type { Drafts } from '../workbench/drafts.svelte.ts';
import type { ResultRecorder } from '../workbench/keepVersion.ts';
import type { Subject } from '../workbench/subject.ts';
import type { Workbench } from '../workbench/workbench.svelte.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import type { BackgroundTests } from './backgroundTests.svelte.ts';
import type { Blame, FailedRun } from './blame.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';

/** Brings a pane of the page into view. */
export interface Layout {
  showPane(pane: 'text' | 'cluster'): void;
}

/** The result of a check, with the files and the item that were checked. */
export interface CheckResult extends Required<Subject> {
  /** The failure and the exercise that it is attributed to. It is absent if the check passed. */
  blamed?: Blame;
  /** The grading whose runs `blamed` refers to. */
  verdict?: Verdict;
  /** Whether the search for the failure's cause is still running. */
  searching?: boolean;
  /** The grader's result. It is set only when all of the check's tests have passed. */
  result?: Result;
}

/** The part of the page's state that CheckRunner, ExamState and FinaleTests use. */
export interface CheckedPage {
  readonly drafts: Drafts;
  readonly workbench: Workbench;
  readonly background: BackgroundTests;
  readonly exerciseSet: ExerciseSet;

  readonly item: CourseItem;
  readonly isExam: boolean;
  readonly showingFinale: boolean;
  readonly exercise: Exercise;
  readonly earlierExercises: Exercise[];
  readonly exercisesSoFar: Exercise[];
  readonly parts: string[];
  readonly problemScenario: ScenarioRequest['scenario'];
  readonly successScenario: ScenarioRequest['scenario'] | undefined;
  readonly subject: Required<Subject>;
  readonly checkIsCurrent: boolean;
  readonly passed: boolean;
  readonly suspects: Exercise[];

  lastCheck: CheckResult | undefined;
  notice: string;
  focusedExercise: Exercise | undefined;
  scenarioRequest: ScenarioRequest | undefined;
  staysOnRecording: boolean;

  isDone(item: CourseItem): boolean;
  savePass(item: CourseItem, files: Files): void;
  noteLabPass(parts: string[], files: Files): void;
  saveRewritePass(item: CourseItem): void;
  keepRun(): ResultRecorder;
  addDraft(files: Files, item: CourseItem): void;
  openNamed(name: string): void;
  showGap(exercise: Exercise, focus: boolean, line?: number): void;
  loadFailedRun(run: FailedRun): void;
}
