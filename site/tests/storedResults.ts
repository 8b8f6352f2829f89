// Reads the stored results of planted bugs (see grader/internal/acceptance/stored), so that a test needn't quote their
// sentences.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Result } from '../src/grader/api.ts';

/** Returns the English sentence that a report shows next to the message of a stored result's first test. */
export function storedEvidence(name: string): string {
  const file = new URL(`../../grader/report/testdata/stored/${name}.json.gz`, import.meta.url);
  const { result } = JSON.parse(gunzipSync(readFileSync(file)).toString()) as { result: Result };
  return result.parts[0]!.tests[0]!.failure!.keyEvidence![0]!.en;
}
