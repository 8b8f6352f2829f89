// Asks Go which step has the mistake, and puts the answer into words. The rules are in internal/blame.
import type { BlameAnswer, BlameQuestion, Failure, Files } from '../grader/api.ts';
import { simplifyMessage } from '../player/simplifyMessage.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';
import { exerciseMessages } from './messages.ts';

/** A run that has failed, with its number among the runs of a check. */
export interface FailedRun {
  index: number;
  test: string;
  failure: Failure;
}

export interface Blame {
  /** Its message is the verdict. */
  failure: Failure;
  /** The first failure of a whole cluster. Only that can be watched, and can have a cause. */
  cluster: FailedRun | undefined;
  /** Missing if we aren't sure. */
  exercise?: Exercise;
  kind: BlameAnswer['kind'];
  /** The failure is from a step's own check, but another step shares its function. */
  shared?: true;
  /** The lines of the step's gap that the failure points to. */
  lines: BlameAnswer['lines'];
}

/** A check that has failed. */
export interface FailedCheck {
  files: Files;
  /** All steps, of which the first `upTo` were checked. */
  steps: Exercise[];
  upTo: number;
  failed: FailedRun[];
  /** The failure of `Blame.cluster`, once the search for its cause has ended. */
  explained?: Failure;
}

/** Leaves out the events and hints, which are long and name no step. */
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
  const failure = answer.byCause ? explained! : failed[answer.shown]!.failure;
  const blamed = {
    failure,
    cluster: failed[answer.cluster],
    kind,
    lines,
    ...(exercise && { exercise: exercise }),
  };
  if (!shared) return blamed;
  const message = {
    en: exerciseMessages('en').checkBoth(simplifyMessage(failure.message.en), ...shared),
    zh: exerciseMessages('zh').checkBoth(simplifyMessage(failure.message.zh), ...shared),
  };
  return { ...blamed, failure: { ...failure, message }, shared: true };
}

/** Returns the steps to look at after a failed exam, the likeliest first. A step's own check leaves no doubt. */
export function findSuspects(
  { steps, suspects }: ExerciseSet,
  upTo: number,
  { exercise, kind, shared, failure }: Blame,
): Exercise[] {
  if (kind !== 'probable' || shared) return [];
  const related = (suspects[failure.property] ?? []).filter((n) => n <= upTo);
  return [...new Set(exercise ? [exercise.number, ...related] : related)].map((n) => steps[n - 1]!);
}
