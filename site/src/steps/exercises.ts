// The types of the exercise data, which grader/internal/learn/steps/sitedata prints as JSON. In each exercise, the
// learner fills in a gap: the lines between the comments "// STEP n:" and "// END n" in a provided Raft program.

export type { Course, Exercise, ExerciseSet, FinaleText, Offer, Rewrite } from '../base/go.d.ts';

/**
 * Reports whether a test is an exercise's unit test. A unit test calls only the exercise's function, on prepared
 * server states, so a mistake in another function can't make the test fail.
 */
export const isUnitTest = (test: string): boolean => test.startsWith('own/');

/** The name of the lab that contains the exercises' tests. */
export const EXERCISE_LAB = 'raft-steps';
/** The file in an exported zip that holds the number of the open exercise. */
export const CURRENT_EXERCISE_FILE = 'raft-step.txt';
