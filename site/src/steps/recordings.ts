// Locates the recordings that the exercise page plays until the learner's own code is compiled. Each recording shows
// an exercise's problem, using the reference solutions of the earlier exercises.
//
// The recordings are committed, because making each one takes a compilation. tests/unit/recordings.test.ts checks that
// they are up to date. To record them again:
//
//   make site && cd site && UPDATE=1 npx node --test tests/unit/recordings.test.ts

const URLS = import.meta.glob<string>('../../../labs/steps/runs/*.run', {
  eager: true,
  import: 'default',
  query: '?url&no-inline',
});

export const recordingUrl = (exerciseName: string): string =>
  URLS[`../../../labs/steps/runs/${exerciseName}.run`]!;
