// The types of the calls to the grader and the Go compiler, which both run in web workers. `make golden` generates the
// data types and the table of functions from Go, and this file re-exports them.

import type { BuildError, ErrorResponse, GraderFunctions, GradingOptions, Json } from '../base/go.d.ts';
import { fromJson, toJson } from './json.ts';

export type * from '../base/go.d.ts';

/** The files of a folder: maps each slash-separated path to the file's text. */
export type Files = Record<string, string>;

/** A learner's program as WebAssembly, with the options for GraderWorker.open. */
export interface CompiledProgram {
  wasm: Uint8Array;
  options: GradingOptions;
}

/** The errors in the learner's code. The grader lists only the first ones, and `more` counts the others. */
export type CodeErrors = Pick<BuildError, 'problems' | 'more'>;

type Parsed<T> = T extends Json<infer Value> ? Value : T;
type ParsedOrText<List> = { [I in keyof List]: Parsed<List[I]> | List[I] };

/** The arguments of each function of the grader. Where Go takes JSON, a caller may pass the value or its text. */
export type GraderArguments = {
  [Name in keyof GraderFunctions]: ParsedOrText<Parameters<GraderFunctions[Name]>>;
};

/** The parsed result of each function of the grader. */
export type GraderResults = { [Name in keyof GraderFunctions]: Parsed<ReturnType<GraderFunctions[Name]>> };

/** The response to each kind of query about a position in the source code. */
export type EditorResponses = Pick<GraderResults, 'complete' | 'hover' | 'define' | 'rename'>;

/** A failure of the grader or of a build, as an exception. */
export class GraderError extends Error {
  readonly response: ErrorResponse;
  constructor(response: ErrorResponse) {
    super(response.error);
    this.response = response;
  }

  /** The errors in the learner's code. The list is empty if the failure has another reason. */
  get codeErrors(): CodeErrors {
    return { problems: this.response.problems ?? [], more: this.response.more };
  }
}

/** Encodes the arguments of a call as grader/web/doc.go describes. */
export const encodeArguments = (args: unknown[]): unknown[] =>
  args.map((arg) => (typeof arg === 'object' && !(arg instanceof Uint8Array) ? toJson(arg) : arg));

/** Parses the value that a function of the grader has returned. Throws a GraderError if the function has failed. */
export function parseResponse<T>(response: Json<T | ErrorResponse> | T): T {
  if (typeof response !== 'string') return response;
  const value = fromJson(response as Json<T | ErrorResponse>);
  if (value && typeof value === 'object' && 'error' in value) throw new GraderError(value);
  return value as T;
}
