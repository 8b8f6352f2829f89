// Drafts from earlier releases keep their go.mod. grader/web/folder_stored.go compiles them with today's Go.
import type { Files } from '../grader/api.ts';

/** Matches the go.mod of our skeletons before they named Go 1.27. */
const EARLIER_GO_MOD = /^(module raftlab\.example\/lab\n\ngo )1\.2[4-6]\n$/;

/** Returns the files with the go.mod that the website compiles them with, so that a download compiles too. */
export function withTodaysGo(files: Files): Files {
  const start = EARLIER_GO_MOD.exec(files['go.mod'] ?? '')?.[1];
  return start ? { ...files, 'go.mod': `${start}1.27\n` } : files;
}

/** Returns the beginning of our README as the downloads with that go.mod had it, given today's. */
export const earlierHead = (head: string): string => head.replace(/ 1\.\d+ /, ' 1.24 ');
