// When the learner presses "Check" and a test fails, the mistake may be in the open exercise or in an earlier
// exercise. The Go package grader/internal/learn/blame decides which exercise to blame, for both the website and the
// `grade` command. This file builds the request to that package and converts the response.
//
// The exercise page sends two requests: one right after the failed check, and one when the failure's cause is known.
// Each request includes the exercises, so that the grader's WebAssembly module doesn't have to contain the exercises
// and their solutions.
import type { Lang } from '../base/lang.ts';
import type { BlameAnswer, BlameQuestion, Failure, Files, Quote } from '../grader/api.ts';
import { type LogSource, logOfRun } from '../workbench/runLog.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';

/** A failed run of a test. */
export interface FailedRun {
  /** The run's index among all runs of the check. */
  index: number;
  /** The test's full name, in the form "part/name". */
  test: string;
  failure: Failure;
}

/** The attribution of a failed check to an exercise. */
export interface Blame {
  /** The failure whose message is shown to the learner. */
  failure: Failure;
  /** The run with that failure. */
  run: FailedRun;
  /**
   * The first failed run of a test that uses a whole cluster. Unlike a unit test, this run can be replayed, and the
   * grader can search it for the failure's cause.
   */
  cluster: FailedRun | undefined;
  /** The exercise that contains the mistake. It is absent if no exercise could be identified. */
  exercise?: Exercise;
  /** Whether the exercise is not written yet, certainly wrong, or only probably wrong. */
  kind: BlameAnswer['kind'];
  /** If a unit test failed in a function that contains the code of two exercises, the numbers of both. */
  shared?: [number, number];
  /** Set until the earlier exercises' tests have run. They may reveal that the mistake is in one of those exercises. */
  provisional?: true;
  /** The lines of the exercise's code that the failure points to. */
  lines: BlameAnswer['lines'];
}

/** The input and the failed runs of a check. */
export interface FailedCheck {
  files: Files;
  /** All exercises. The check covered the first `upTo` of them. */
  steps: Exercise[];
  upTo: number;
  failed: FailedRun[];
  /**
   * The failure of the run in Blame.cluster, with its cause filled in. Absent until the search for the cause ends.
   */
  explained?: Failure;
}

export const failedRuns = ({ runs, outcomes }: Verdict): FailedRun[] =>
  outcomes.flatMap((outcome, index) =>
    outcome?.failure
      ? [{ index, failure: outcome.failure, test: `${runs[index]!.part}/${runs[index]!.test}` }]
      : [],
  );

/** Returns the whole log of one of a verdict's failed runs, with the learner's prints. */
export function logOfFailedRun(lang: Lang, verdict: Verdict, { test, index, failure }: FailedRun): LogSource {
  const run = { name: test, index, outcome: verdict.outcomes[index]! };
  return logOfRun(verdict, run, { lang, shownFailure: Promise.resolve(failure) });
}

/** Drops a failure's events and hints, which are long and don't help to identify the exercise. */
const trimFailure = ({ message, code, cause }: Failure) => ({ message, code, cause });

export function toBlameQuestion({ failed, explained, ...rest }: FailedCheck): BlameQuestion {
  return {
    ...rest,
    failed: failed.map(({ test, failure }) => {
      const [part = '', name = ''] = test.split('/');
      return { part, name, failure: trimFailure(failure) };
    }),
    ...(explained && { explained: trimFailure(explained) }),
  };
}

export function fromBlameAnswer({ steps, failed, explained }: FailedCheck, answer: BlameAnswer): Blame {
  const { kind, lines, shared } = answer;
  const exercise = steps[answer.step - 1];
  const run = answer.byCause ? { ...failed[answer.cluster]!, failure: explained! } : failed[answer.shown]!;
  return {
    failure: run.failure,
    run,
    cluster: failed[answer.cluster],
    kind,
    lines,
    ...(exercise && { exercise: exercise }),
    ...(shared && { shared }),
  };
}

/** Quotes the lines of the blamed exercise. Their text comes from `files`, if given. */
export function blamedCode({ exercise, lines, failure }: Blame, files: Files = {}): Quote[] {
  if (!exercise || lines.length === 0) return [];

  const { file } = exercise;
  const source = files[file]?.split('\n') ?? [];
  const place = failure.cause?.place;
  const quoted = lines.map(({ line, role }) => ({
    file,
    line,
    text: source[line - 1]?.trim() ?? '',
    ...(role?.en && { note: role }),
    ...(place?.file === file &&
      place.line === line && { isPlace: true, panics: place.verb === 'panics', note: place.label }),
  }));
  return [{ lines: quoted }];
}

/**
 * Returns the exercises that may have caused a failed exam, most likely first. The exam covers the first `upTo`
 * exercises. The list is empty if a unit test failed, because a unit test already identifies the faulty function.
 */
export function findSuspects(
  { steps, suspects }: ExerciseSet,
  upTo: number,
  { exercise, kind, shared, failure }: Blame,
): Exercise[] {
  if (kind !== 'probable' || shared) return [];

  const related = (suspects[failure.property] ?? []).filter((n) => n <= upTo);
  return [...new Set(exercise ? [exercise.number, ...related] : related)].map((n) => steps[n - 1]!);
}
