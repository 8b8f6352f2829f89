// The versions that a coding page asks for: those of test runs, and those that an action such as a reset waits for,
// so that the learner can cancel it on a full disk. All other changes rely on ../storage/lossGuard.ts.
import type { Lang } from '../base/lang.ts';
import type { Result } from '../grader/api.ts';
import { newId } from '../storage/database.ts';
import {
  type Caveat,
  type Reason,
  type Snapshot,
  saveBeforeReplacing,
  saveVersion,
  type Version,
} from '../storage/versions.ts';
import type { GradingError } from './grading.svelte.ts';
import { versionMessages } from './versionMessages.ts';

/** Adds a grading's result to a run's version. `passes` names the parts or exercises that passed completely. */
export type ResultRecorder = (
  grading: { verdict?: { result: Result } | undefined; error?: GradingError | undefined } | Caveat,
  passes?: string[],
) => void;

/** Saves the code of a test run that is starting. A check with several stages may record a result after each. */
export function keepRun(snapshot: Snapshot, subject: string): ResultRecorder {
  const run = { id: newId(), subject };
  let saved = saveVersion(snapshot, 'run', run);
  // On a full disk, a write is retried. Each write waits for the previous one, so that a retry can't erase a pass.
  const update = (details: Pick<Version, 'result' | 'passes'>): void => {
    saved = saved.then(() => saveVersion(snapshot, 'run', { ...run, ...details }));
  };

  return (grading, passes = []) => {
    if (typeof grading === 'string') return update({ result: grading });

    const { verdict, error } = grading;
    if (verdict) {
      const tests = verdict.result.parts.flatMap((part) => part.tests);
      const result = { passed: tests.filter((test) => test.status === 'passed').length, total: tests.length };
      const ran = tests.filter((test) => test.status !== 'skipped').length;
      update({ result: ran < tests.length ? { ...result, ran } : result, passes });
    } else if (error?.problems.length) {
      update({ result: 'noBuild' });
    }
  };
}

/** Saves the current code, and reports whether the page may replace it. If saving fails, the learner decides. */
export async function keepOrAsk(current: () => Snapshot, reason: Reason, lang: Lang): Promise<boolean> {
  return (await saveBeforeReplacing(current, reason)) || confirm(versionMessages(lang).replaceAnyway);
}
