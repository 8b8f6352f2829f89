import { readdirSync, readFileSync } from 'node:fs';
import { strFromU8, unzipSync } from 'fflate';
import type { SavedFolder } from '../../src/code/store.ts';
import type { Files } from '../../src/grader/api.ts';

export interface Released {
  /** Names of tasks, questions, cases, parts and steps in the learner's progress. */
  ids: string[];
  quiz: string[];
  /** The steps' names, in order. Drafts and zips refer to a step by its number. */
  steps?: string[];
  localStorage: Record<string, string>;
  sessionStorage?: Record<string, string>;
  /** The names of the service worker's caches. They hold nothing of the learner's, so no test reads them. */
  caches?: string[];
  indexedDB: { name: string; folders: Record<string, SavedFolder> };
  /** `code` is the link of "Share your Raft". */
  links: { playground: string; run: string; code?: string };
  progressFile: string;
  /** The script of the playground's link. */
  playground: string;
}

/** By the releases' commits. */
export const RELEASED = readdirSync(import.meta.dirname)
  .filter((f) => f.endsWith('.json'))
  .map((f): [string, Released] => [
    f.slice(0, -5),
    JSON.parse(readFileSync(`${import.meta.dirname}/${f}`, 'utf8')) as Released,
  ]);

/** The path of a file that the pages of a release saved, such as 47a1d1d5/lab.zip. */
export const savedFile = (name: string): string => `${import.meta.dirname}/${name}`;

/** The drafts of the steps, read without the code under test. */
export const draftsOf = (r: Released): Files[] =>
  Object.keys(r.localStorage)
    .filter((key) => key.startsWith('raftlab-steps/'))
    .map((_, i) => JSON.parse(r.localStorage[`raftlab-steps/${i}`]!) as Files);

/** The stored progress, read without the code under test. */
export function progressOf(r: Released): {
  done: Set<string>;
  answered: Record<string, unknown>;
  quiz: unknown;
} {
  const { done, answered, quiz } = JSON.parse(r.localStorage['raftlab-progress']!) as {
    done: string[];
    answered: Record<string, unknown>;
    quiz: unknown;
  };
  return { done: new Set(done), answered, quiz };
}

/** The text files of a saved zip, read without the code under test. */
export const readSavedZip = (name: string): Files =>
  Object.fromEntries(
    Object.entries(unzipSync(readFileSync(savedFile(name)))).map(([file, data]) => [file, strFromU8(data)]),
  );

/** The files that a learner writes in the steps. A link takes the others from the skeleton, which may change. */
export const learnersCode = (files: Files): Files =>
  Object.fromEntries(Object.entries(files).filter(([name]) => /^raft\/.*(?<!_test)\.go$/.test(name)));
