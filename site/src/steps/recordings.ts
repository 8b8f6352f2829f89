// Locates the recorded runs that the exercise page plays until the learner's own code is compiled. Each recording
// shows how the cluster misbehaves before an exercise is solved. It was made with the reference solutions of the
// earlier exercises.
//
// The recordings are checked into the repository, because each one requires compiling a program.
// tests/unit/recordings.test.ts checks that they are up to date. To record them again:
//
//   make site && cd site && UPDATE=1 npm run test:files -- tests/unit/recordings.test.ts

const URLS = import.meta.glob<string>('../../../labs/steps/runs/*.run', {
  eager: true,
  import: 'default',
  query: '?url&no-inline',
});

export const recordingUrl = (exerciseName: string): string =>
  URLS[`../../../labs/steps/runs/${exerciseName}.run`]!;
