// Records when the learner last changed the code of each scope (see Snapshot.scope), in milliseconds since 1970. The
// times are only shown, never compared, because a tab of an earlier release doesn't record its changes.
import { readSetting, writeSetting } from '../base/settings.ts';

const PREFIX = 'raftlab-edited/';

/** Returns undefined if the time is unknown, for example because an earlier release stored the code. */
export const readEditTime = (scope: string): number | undefined =>
  Number(readSetting(PREFIX + scope)) || undefined;

/** Records a change. The time 0 means that the code's age is unknown. */
export function recordEdit(scope: string, time = Date.now()): void {
  writeSetting(PREFIX + scope, String(time));
}
