// Defines the positions of the slider or switch that a task shows for a setting (TaskControl.svelte). A slider has
// few positions, so that each one is wide enough for a finger.
import { DEFAULT_SETTINGS, SWITCHES } from '../interactive/defaultSettings.ts';
import { matchesAction } from './actionPatterns.ts';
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

/** Returns the value of a setting that the cluster's script doesn't set. */
export const defaultValueOf = (setting: string, servers: number): string =>
  setting === 'members' ? String(servers) : (DEFAULT_SETTINGS[setting]?.join(' ') ?? '');

/** Returns the action for each position of the control of a subgoal's setting, from left to right. */
export function controlActions(subgoal: Subgoal, servers: number): string[] {
  const setting = settingOf(subgoal);
  if (!setting) return [];
  const values = SWITCHES.includes(setting) ? ['false', 'true'] : scaleOf(setting, servers);
  return values.map((value) => `set ${setting} ${value}`);
}

/**
 * Reports whether the checklist shows a control for a subgoal. It does only if some position completes the subgoal. A
 * lesson file may ask for any other setting or value, which the learner then chooses in the cluster's menu.
 */
export const hasControl = (subgoal: Subgoal, servers: number): boolean =>
  controlActions(subgoal, servers).some((line) => matchesAction(line, subgoal.do!));

/**
 * Reports whether an action moves a subgoal's slider toward the requested values, without reaching or passing them.
 * `from` is the setting's value before the action.
 */
export function isOnTheWay(line: string, from: string, subgoal: Subgoal, servers: number): boolean {
  const actions = controlActions(subgoal, servers);
  const position = actions.indexOf(line);
  const goal = actions.findIndex((action) => matchesAction(action, subgoal.do!));
  if (position < 0 || goal < 0) return false;

  const start = nearestPosition(scaleOf(settingOf(subgoal)!, servers), from);
  return start >= 0 && Math.min(start, goal) <= position && position <= Math.max(start, goal);
}

/** Returns the position that is closest to a value. The settings menu can choose values between two positions. */
export function nearestPosition(scale: readonly string[], value: string): number {
  const distances = scale.map((v) => Math.abs(Number.parseInt(v, 10) - Number.parseInt(value, 10)));
  return distances.indexOf(Math.min(...distances));
}
