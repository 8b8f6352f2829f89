// Keeps the grader's list of the runs that failed last, with which a lab's next grading starts. The list changes no
// result, so it lasts only as long as the tab, and errors are ignored.
import { readSetting, writeSetting } from '../base/settings.ts';

const keyOf = (lab: string | undefined): string => `raftlab-failures/${lab || 'raft'}`;

export const readLastFailures = (lab: string | undefined): string =>
  readSetting(keyOf(lab), 'sessionStorage') ?? '';

export const writeLastFailures = (lab: string | undefined, list: string): void =>
  writeSetting(keyOf(lab), list, 'sessionStorage');
