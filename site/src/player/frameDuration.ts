/** A hidden or stalled tab gets no frames. Without this limit, an animation would jump ahead afterward. */
const MAX_FRAME_MS = 100;

/**
 * Returns the real time in ms by which an animation advances between the timestamps `last` and `now`.
 *
 * The result is never negative, although `now` can be the earlier one: requestAnimationFrame passes the time at which
 * the frame began, which may precede a value that performance.now() has already returned.
 */
export function frameDuration(last: number, now: number): number {
  return Math.max(0, Math.min(now - last, MAX_FRAME_MS));
}
