// A Recording is a stored run of an exercise's guided scenario, which is a scripted sequence of faults and requests. A
// recording plays without the compiler and the grader, so the page can demonstrate the problem that the exercise
// solves before the learner's code runs.
//
// Making a recording requires compiling a program, so the recordings are committed in labs/steps/runs. `npm test`
// repeats each run, and fails if the run differs from its recording. To update the recordings:
//
//   make site && cd site && UPDATE=1 npm run test:files -- tests/unit/recordings.test.ts

import { fetchGzippedText } from '../base/fetchFile.ts';
import type { ProgramRecord } from './model.ts';

export interface Recording {
  /** The Go release that compiled the program, such as "go1.27". A different release produces a different run. */
  go: string;
  /** The scenario's texts refer to servers as $A, $B, and so on. cast[0] is the server ID of $A, cast[1] of $B. */
  cast: number[];
  /** The time at which playback starts, in virtual nanoseconds. */
  begin: number;
  /** The time at which the scenario reaches its result and playback stops, in virtual nanoseconds. */
  end: number;
  records: ProgramRecord[];
}

/** Encodes a recording as JSON. Byte arrays become {$bytes: [...]}, and Infinity becomes {$infinity: true}. */
export function encodeRecording(recording: Recording): string {
  return JSON.stringify(recording, (_, value) => {
    if (value instanceof Uint8Array) return { $bytes: [...value] };
    return value === Infinity ? { $infinity: true } : value;
  });
}

export function decodeRecording(json: string): Recording {
  return JSON.parse(json, (_, value) => {
    if (value?.$bytes) return Uint8Array.from(value.$bytes);
    return value?.$infinity ? Infinity : value;
  });
}

/** Downloads and decodes a gzipped recording. */
export async function fetchRecording(url: string): Promise<Recording> {
  return decodeRecording(await fetchGzippedText(url));
}
