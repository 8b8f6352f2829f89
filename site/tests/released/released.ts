// Loads the fixtures in this folder: the browser storage, files and links that earlier releases of the website
// produced. Tests use them to check that the current release still reads all of them.
import { readdirSync, readFileSync } from 'node:fs';
import { strFromU8, unzipSync } from 'fflate';
import type { Files } from '../../src/grader/api.ts';
import type { SavedFolder } from '../../src/storage/labFolder.ts';

/** The contents of a release's JSON fixture. */
export interface Released {
  /** The IDs of the tasks, questions, clinic cases, lab parts and exercises that stored progress can refer to. */
  ids: string[];
  /** The IDs of the quiz questions. */
  quiz: string[];
  /** The names of the exercises, in order. Drafts and zips refer to an exercise by its number. */
  steps?: string[];
  localStorage: Record<string, string>;
  sessionStorage?: Record<string, string>;
  /** The names of the service worker's caches. They contain no learner data, so no test reads them. */
  caches?: string[];
  indexedDB: { name: string; folders: Record<string, SavedFolder> };
  /** Share links to a playground run, to a failed test's run, and to a learner's code ("Share your Raft"). */
  links: { playground: string; run: string; code?: string };
  /** The contents of an exported progress file. */
  progressFile: string;
  /** The simulator script that is encoded in `links.playground`. */
  playground: string;
}

/** All fixtures, as pairs of the release's commit hash and its data. */
export const RELEASED = readdirSync(import.meta.dirname)
  .filter((f) => f.endsWith('.json'))
  .map((f): [string, Released] => [
    f.slice(0, -5),
    JSON.parse(readFileSync(`${import.meta.dirname}/${f}`, 'utf8')) as Released,
  ]);

/** Returns the path of a file that was downloaded from a release, such as 47a1d1d5/lab.zip. */
export const savedFile = (name: string): string => `${import.meta.dirname}/${name}`;

/** Returns the drafts (saved copies of the exercise files), without using the code under test. */
export const draftsOf = (r: Released): Files[] =>
  Object.keys(r.localStorage)
    .filter((key) => key.startsWith('raftlab-steps/'))
    .map((_, i) => JSON.parse(r.localStorage[`raftlab-steps/${i}`]!) as Files);

/** The IDs that a release's exams have today, each with the stored ID that it comes from. */
const EXAM_IDS: Record<string, Record<string, string>> = {
  '47a1d1d5': {
    'exams/election': 'code/election',
    'exams/agreement': 'code/agreement',
    'exams/compaction': 'code/compaction',
  },
  '40a43ab2': { 'exams/agreement': 'code/agreement', 'exams/compaction': 'code/compaction' },
  '79a04838': { 'rewrites/election': 'rewrite/code/election' },
};

/** Returns the stored progress with today's IDs, without using the code under test. */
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
  const ids = new Set(done);
  const [release] = RELEASED.find(([, other]) => other === r)!;
  for (const [id, old] of Object.entries(EXAM_IDS[release] ?? {})) {
    ids.add(id);
    answered[id] = answered[old];
    // A lab part keeps its ID.
    if (old.startsWith('code/')) continue;
    ids.delete(old);
    delete answered[old];
  }
  return { done: ids, answered, quiz };
}

/** Returns the files in a saved zip, without using the code under test. */
export const readSavedZip = (name: string): Files =>
  Object.fromEntries(
    Object.entries(unzipSync(readFileSync(savedFile(name)))).map(([file, data]) => [file, strFromU8(data)]),
  );

/**
 * Returns only the files that a learner edits in the exercises. When a share link is opened, all other files come from
 * the current skeleton code, so tests cannot expect them to match an earlier release.
 */
export const learnersCode = (files: Files): Files =>
  Object.fromEntries(Object.entries(files).filter(([name]) => /^raft\/.*(?<!_test)\.go$/.test(name)));
