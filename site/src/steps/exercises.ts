// The types of the exercise data, which grader/internal/learn/steps/sitedata prints as JSON. In each exercise, the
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
  /** The name of the method that contains the gap. */
  method: string;
  /** The name of the method that calls `method`, or '' if the task doesn't refer to a caller. */
  caller: string;
  /** The task of the exam that follows this exercise, if any. */
  rewrite?: Rewrite;
}

/** The task of an exam: to write whole methods again, in a copy of the learner's package raft. */
export interface Rewrite {
  /** The folder in which a draft stores the copy, such as "exams/election". */
  folder: string;
  /** The methods whose bodies are empty in a new copy. */
  methods: string[];
  /** The helpers that a new copy lacks. */
  removed: string[];
  /** The empty body, with its braces. */
  body: string;
  /** The task in Markdown: a paragraph, and a list with one item for each of the methods. */
  task: string;
}

/** The differences between the exercises' program and the Raft lab of one year of MIT's course. */
export interface Course {
  /** The course's number and year, such as "6.5840-2025". */
  name: string;
  /** The folder of package raft in a checkout. */
  folder: string;
  /** The text to put at the top of each file. */
  header: string;
  /** Pairs of old and new text, which are replaced in this order. */
  replacements: [string, string][];
  /** The declarations to append to raft.go. */
  added: string;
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

/** One thing that the learner can do with the finished Raft. `text` is Markdown with code spans. */
export interface Offer {
  title: string;
  text: string;
}

/** The words of the finale, which the terminal shows too. grader/internal/learn/steps/finale.go describes the fields. */
export interface FinaleText {
  built: string;
  failing: string;
  testing: string;
  passed: string;
  unproven: string;
  run: Offer;
  keyValue: Offer;
  again: Offer;
  course: Offer;
  runCommand: string;
  unpack: string;
}

export interface ExerciseSet {
  steps: Exercise[];
  pieces: Piece[];
  /** The files that the learner starts with. They don't include the Raft program, which is built from `pieces`. */
  skeleton: Files;
  /** The years of MIT's course, newest first. */
  courses: Course[];
  finale: FinaleText;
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
