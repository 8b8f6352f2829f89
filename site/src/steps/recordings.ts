// Each step's problem, recorded with our solutions of the steps before it.
// tests/unit/recordings.test.ts writes the files, and checks that they are up to date.

const URLS = import.meta.glob<string>('../../../labs/steps/runs/*.run', {
  eager: true,
  import: 'default',
  query: '?url&no-inline',
});

export const recordingUrl = (exerciseName: string): string =>
  URLS[`../../../labs/steps/runs/${exerciseName}.run`]!;
