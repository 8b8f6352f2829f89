// Defines the positions of the slider that a task shows for a setting (TaskControl.svelte). A slider has few
// positions, so that each one is wide enough for a finger.
import type { Subgoal } from './schema.ts';

/** The shortest election timeouts on the slider, in ms. The longest timeout is twice as long, as in the Raft paper. */
const SHORTEST_TIMEOUTS = [110, 120, 130, 150, 200, 250, 300, 400, 500, 600, 800, 1000, 1500, 2000];

/** Returns the name of the setting that a subgoal asks the learner to change, or undefined. */
export const settingOf = (subgoal: Subgoal): string | undefined => /^set (\S+)/.exec(subgoal.do ?? '')?.[1];

/**
 * Returns the values on a setting's slider, from left to right, such as "110 220". The result is empty for a setting
 * that has no slider.
 */
export function scaleOf(setting: string, servers: number): string[] {
  if (setting === 'electionMs') return SHORTEST_TIMEOUTS.map((ms) => `${ms} ${2 * ms}`);
  if (setting === 'members') return Array.from({ length: servers }, (_, i) => String(i + 1));
  return [];
}

/** Returns the position that is closest to a value. The settings menu can choose values between two positions. */
export function nearestPosition(scale: readonly string[], value: string): number {
  const distances = scale.map((v) => Math.abs(Number.parseInt(v, 10) - Number.parseInt(value, 10)));
  return distances.indexOf(Math.min(...distances));
}
