// The types of the exercise data, which cmd/grade/internal/steps/sitedata prints as JSON. In each exercise, the
// learner fills in a gap: the lines between the comments "// STEP n:" and "// END n" in a provided Raft program.
import type { Files } from '../grader/api.ts';

export interface Exercise {
  /** The exercise's number, starting at 1. Learners see it as "Step 7". */
  number: number;
  name: string;
  /** The name of the lesson that explains the topic. */
  lesson: string;
  /** The full names of the tests that check this exercise. */
  tests: string[];
  /** If an exam follows this exercise, the parts of the Raft lab whose tests the exam runs. Otherwise empty. */
  exam: string[];
  title: string;
  /** A description of how the cluster misbehaves before the exercise is solved. */
  problem: string;
  /** The task in Markdown: paragraphs with code spans, and a list ("- ") of the identifiers to use. */
  task: string;
  /** The rule of Raft that the exercise implements. */
  rule: string;
  /** The hints, one paragraph each, in the order in which they are revealed. */
  hints: string[];
  pseudocode: string;
  /** The path of the file that contains the gap. */
  file: string;
  /** The initial content of the gap. */
  given: string;
  /** The code that solves the exercise, or '' if the site is built without solutions. */
  solution: string;
  /** The number of an earlier exercise whose gap is further down in the same function, or 0 if there is none. */
  sameFunction: number;
}

/** A group of provided Go declarations, which is appended to a file when the learner reaches a certain exercise. */
interface Piece {
  file: string;
  /** The text that the file starts with, in case the file has to be created. */
  head: string;
  code: string;
  /** The number of the exercise that adds the piece to `file`. */
  from: number;
  /**
   * The number of the first exercise in which other code refers to the piece. If the piece isn't added to its file by
   * then, it is kept in the generated file raft/later.go in the meantime.
   */
  needed: number;
  /** The text that replaces `code` in raft/later.go, if the two differ. */
  stub?: string;
}

export interface ExerciseSet {
  steps: Exercise[];
  pieces: Piece[];
  /** The files that the learner starts with. They don't include the Raft program, which is built from `pieces`. */
  skeleton: Files;
  /**
   * Maps the name of a property to the numbers of the exercises whose code can violate it, most likely first. The
   * lists come from labs/steps/suspects.txt.
   */
  suspects: Record<string, number[]>;
}

/**
 * Reports whether a test is an exercise's unit test. A unit test calls only the exercise's function, on prepared
 * server states, so a mistake in another function can't make the test fail.
 */
export const isUnitTest = (test: string): boolean => test.startsWith('own/');

/** The name of the lab that contains the exercises' tests. */
export const EXERCISE_LAB = 'raft-steps';
/** The file in an exported zip that holds the number of the open exercise. */
export const CURRENT_EXERCISE_FILE = 'raft-step.txt';
