// Remembers how many exercises were already solved in a draft that began with "Start here from working code". The number
// is not in the draft, whose files are the same as in the terminal. If it is lost, the learner gets credit for our code,
// which does less harm than a missing tick.
import { readSetting, writeSetting } from '../base/settings.ts';

const keyOf = (draft: number): string => `raftlab-given/${draft}`;

export const readGivenCount = (draft: number): number => Number(readSetting(keyOf(draft))) || 0;

export function writeGivenCount(draft: number, count: number): void {
  writeSetting(keyOf(draft), String(count));
}
