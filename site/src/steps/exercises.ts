// The steps, as cmd/grade/internal/steps/sitedata prints them.
import type { Files } from '../grader/api.ts';

export interface Exercise {
  number: number;
  name: string;
  lesson: string;
  tests: string[];
  /** The parts of the Raft lab that pass from this step on. */
  exam: string[];
  title: string;
  /** What the learner's cluster does wrong before the step. */
  problem: string;
  /** Markdown: paragraphs with code spans, and a list ("- ") of the names to use. */
  task: string;
  rule: string;
  /** One paragraph each, to be shown one after the other. */
  hints: string[];
  pseudocode: string;
  file: string;
  /** The gap before the step. */
  given: string;
  /** '' if the site is built without solutions. */
  solution: string;
  /** An earlier step whose gap follows this one in the same function, or 0. */
  sameFunction: number;
}

/** Declarations that join the learner's file together, at step `from`. Other code calls them from step `needed` on. */
interface Piece {
  file: string;
  /** The top of the file. */
  head: string;
  code: string;
  from: number;
  needed: number;
}

export interface ExerciseSet {
  steps: Exercise[];
  pieces: Piece[];
  /** The folder without the program. */
  skeleton: Files;
  /** For each property, the numbers of the steps that can break it. The likeliest comes first. */
  suspects: Record<string, number[]>;
}

/** A step's own check calls its function on prepared states, so no other function can break it. */
export const isUnitTest = (test: string): boolean => test.startsWith('own/');

export const EXERCISE_LAB = 'raft-steps';
export const CURRENT_EXERCISE_FILE = 'raft-step.txt';
