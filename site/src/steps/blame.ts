// Asks Go which step has the mistake, and puts the answer into words. The rules are in internal/blame.
import type { BlameAnswer, BlameQuestion, Failure, Files } from '../grader/api.ts';
import { plain } from '../player/simplifyMessage.ts';
import { stepMessages } from './messages.ts';
import type { Path, Step } from './exercises.ts';

/** A run that has failed, with its number among the runs of a check. */
export interface Failed {
  index: number;
  test: string;
  failure: Failure;
}

export interface Blame {
  /** Its message is the verdict. */
  failure: Failure;
  /** The first failure of a whole cluster. Only that can be watched, and can have a cause. */
  cluster: Failed | undefined;
  /** Missing if we aren't sure. */
  step?: Step;
  kind: BlameAnswer['kind'];
  /** The failure is from a step's own check, but another step shares its function. */
  shared?: true;
  /** The lines of the step's gap that the failure points to. */
  lines: BlameAnswer['lines'];
}

/** A check that has failed. */
export interface Check {
  files: Files;
  /** All steps, of which the first `upTo` were checked. */
  steps: Step[];
  upTo: number;
  failed: Failed[];
  /** The failure of `Blame.cluster`, once the search for its cause has ended. */
  explained?: Failure;
}

/** Leaves out the events and hints, which are long and name no step. */
const clues = ({ message, code, cause }: Failure) => ({ message, code, cause });

export function questionOf({ failed, explained, ...rest }: Check): BlameQuestion {
  return {
    ...rest,
    failed: failed.map(({ test, failure }) => {
      const [part = '', name = ''] = test.split('/');
      return { part, name, failure: clues(failure) };
    }),
    ...(explained && { explained: clues(explained) }),
  };
}

export function blameOf({ steps, failed, explained }: Check, answer: BlameAnswer): Blame {
  const { kind, lines, shared } = answer;
  const step = steps[answer.step - 1];
  const failure = answer.byCause ? explained! : failed[answer.shown]!.failure;
  const blamed = { failure, cluster: failed[answer.cluster], kind, lines, ...(step && { step }) };
  if (!shared) return blamed;
  const message = {
    en: stepMessages('en').checkBoth(plain(failure.message.en), ...shared),
    zh: stepMessages('zh').checkBoth(plain(failure.message.zh), ...shared),
  };
  return { ...blamed, failure: { ...failure, message }, shared: true };
}

/** Returns the steps to look at after a failed exam, the likeliest first. A step's own check leaves no doubt. */
export function suspectsOf(
  { steps, suspects }: Path,
  upTo: number,
  { step, kind, shared, failure }: Blame,
): Step[] {
  if (kind !== 'probable' || shared) return [];
  const related = (suspects[failure.property] ?? []).filter((n) => n <= upTo);
  return [...new Set(step ? [step.number, ...related] : related)].map((n) => steps[n - 1]!);
}
