// A scene as it has run on a real program. It plays without the compiler and the grader.

import type { ProgramRecord } from './model.ts';

export interface Recording {
  /** The Go release that compiled the program, such as "go1.26". Another one gives another run. */
  go: string;
  /** The servers that the scene calls $A, $B and so on. */
  cast: number[];
  /** The part that is worth watching, in virtual ns. It ends with the scene's result. */
  begin: number;
  end: number;
  records: ProgramRecord[];
}

/** Returns JSON, in which objects stand for the two kinds of values that JSON lacks. */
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

/** Downloads a recording, which is stored with gzip. */
export async function fetchRecording(url: string): Promise<Recording> {
  const { body } = await fetch(url);
  return decodeRecording(await new Response(body!.pipeThrough(new DecompressionStream('gzip'))).text());
}
