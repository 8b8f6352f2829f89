import type { Failure } from '../grader/api.ts';

/** Returns a failure without its explanations, for a page on which they may be about code that the learner can't see. */
export function bareFailure(failure: Failure): Failure {
  const { cause: _cause, code: _code, conclusion: _conclusion, unfinished: _unfinished, ...rest } = failure;
  return { ...rest, hints: [], steps: [] };
}
