import type { BriefFailure } from '../player/decodedRun.ts';

/** Returns a failure without its explanations, for a page on which they may be about code that the learner can't see. */
export function bareFailure({ opening: { message } }: BriefFailure): BriefFailure {
  return { opening: { message } };
}
