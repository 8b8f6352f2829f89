// What wasm/grader and the compiler say and are told. The Go side is wasm/grader/main.go.

import type { CodePlace, Edit, Failure, Hover, Item, Problem, Race, Result, Text } from '../base/go.d.ts';

export type * from '../base/go.d.ts';

/** A folder: path with slashes → text. */
export type Files = Record<string, string>;

export interface PackLocation {
  file: string;
  at: number;
  size: number;
}

/** wasm/toolchain's manifest.json. */
export interface Manifest {
  go: string;
  key: string;
  files: Record<string, { parts: string[]; bytes: number }>;
  export: Record<string, PackLocation>;
  objects: Record<string, PackLocation>;
  kit: Record<string, PackLocation>;
}

/** One run of the compiler or the linker. */
export interface BuildCommand {
  tool: string;
  args: string[];
  files: Record<string, Uint8Array>;
  imports: string[];
  package: string;
  out: string;
  key: string;
}

/** What grader/editor answers to each question about a position. */
export interface EditorResponses {
  complete: { from: number; items: Item[] | null };
  hover: Hover | null;
  define: CodePlace | null;
  rename: { edits: Edit[] | null; problem: Text };
}

/** The Summary of package internal/progress. */
export interface ChangeSummary {
  head: string;
  rows: { gone: boolean; label: string; place?: string; text: string }[];
  note?: string;
}

/** What the search for all causes of a grading has found. */
export interface Review {
  /** A copy of the verdict, with the causes. */
  result: Result;
  /** Since the gradings of earlier code, unless nothing has changed. */
  change: ChangeSummary | null;
}

/** The data races of a grading, one for each variable. */
export interface RaceCheck {
  races: Race[];
  /** Why the check was off, wholly or in part. */
  unchecked?: Text;
}

type FailureSummary = { [K in 'message' | 'code' | 'cause']: Failure[K] };

/** The Question of package internal/blame, which says what each field means. */
export interface BlameQuestion {
  files: Files;
  steps: { number: number; name: string; file: string; given: string; sameFunction: number }[];
  upTo: number;
  failed: { part: string; name: string; failure: FailureSummary }[];
  explained?: FailureSummary;
}

/** The Answer of package internal/blame. */
export interface BlameAnswer {
  step: number;
  kind: 'unwritten' | 'wrong' | 'probable';
  lines: { line: number; role?: Text }[];
  shown: number;
  cluster: number;
  byCause: boolean;
  shared?: [number, number];
}

/** What a function of the grader answers when it fails. */
export interface ErrorResponse {
  error: string;
  cause: 'usage' | 'build' | 'internal' | 'interrupt';
  kind?: string;
  problems?: Problem[];
}

/** What grader.open is told besides the module. */
export interface GradingOptions {
  go: string;
  /** By name; the Raft lab if it is left out. */
  lab?: string;
  /** What a service stands on: "reference", or the folder's own if it is left out. */
  raft?: string;
  files?: Files;
  parts?: string[];
  run?: string;
  seed?: number;
  seeds?: number;
  /** A hunt's scenario; it replaces the lab's tests. */
  scenario?: string;
  /** It runs as a live cluster. */
  stage?: boolean;
  lang: string;
}

/** A compiled program, and what a worker needs to open it. */
export interface CompiledProgram {
  wasm: Uint8Array;
  options: GradingOptions;
}

/** A failure of the grader or of a build, as an exception. */
export class GraderError extends Error {
  readonly response: ErrorResponse;
  constructor(response: ErrorResponse) {
    super(response.error);
    this.response = response;
  }
}
