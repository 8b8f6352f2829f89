// Records when the learner last changed the code of each scope (see Snapshot.scope), in milliseconds since 1970. A
// backup carries these times, so that opening it doesn't replace newer code without a question.
import { readSetting, writeSetting } from '../base/settings.ts';

const PREFIX = 'raftlab-edited/';

/** Returns undefined if the time is unknown, for example because an earlier release stored the code. */
export const readEditTime = (scope: string): number | undefined =>
  Number(readSetting(PREFIX + scope)) || undefined;

/** Records a change. The time never goes back, because an older backup may replace only some of the labs. */
export function recordEdit(scope: string, time = Date.now()): void {
  writeSetting(PREFIX + scope, String(Math.max(time, readEditTime(scope) ?? 0)));
}
