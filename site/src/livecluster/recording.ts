// A Recording is a stored run of an exercise's guided scenario. It plays without the compiler and the grader, so an
// exercise can show its problem before the learner's code runs.
//
// Each recording takes a compilation, so the recordings are committed in labs/steps/runs. `make test-site` repeats
// each run and fails if it differs. To record them again:
//
//   make site && cd site && UPDATE=1 npx node --test tests/unit/recordings.test.ts

import type { ProgramRecord } from './model.ts';

export interface Recording {
  /** The Go release that compiled the program, such as "go1.26". A different release produces a different run. */
  go: string;
  /** The server ID for each of the scenario's aliases: index 0 is $A, index 1 is $B, and so on. */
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
  const { body } = await fetch(url);
  return decodeRecording(await new Response(body!.pipeThrough(new DecompressionStream('gzip'))).text());
}
