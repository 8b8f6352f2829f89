// Finds the moment at which a task ends. A goal is reached at its first match, for example when one follower has lost
// an entry. But the text after the task describes a whole picture, in which the other followers have lost it too. So
// each task states that picture (`ends` in lesson.json), and the cluster runs on until it appears.
import type { Model } from '../player/model.ts';
import { findFalseClaimsAt, type Picture } from './claims.ts';

/**
 * The longest wait for the picture, in virtual ns. The picture may never appear, for example if the learner has
 * proposed an extra command. The task is solved anyway.
 */
export const MAX_ENDING_NS = 2e9;

/**
 * Returns the first time from `solvedAt` on at which the cluster shows the picture, or else the end of the wait.
 * Returns null if that time is after `now`.
 */
export function findEnding(picture: Picture, model: Model, solvedAt: number, now: number): number | null {
  const limit = solvedAt + MAX_ENDING_NS;
  let t = solvedAt;
  while (t < limit && t <= now && findFalseClaimsAt(picture, model, t).length > 0)
    t = Math.min(limit, model.record(model.countAt(t))?.t ?? limit);
  return t <= now ? t : null;
}
