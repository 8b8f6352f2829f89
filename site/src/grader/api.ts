// The types of the messages that the website exchanges with the grader (grader/web/main.go) and the Go compiler,
// which both run in web workers. This file also re-exports the types that `make golden` generates from Go.

import type {
  CodePlace,
  Edit,
  Failure,
  Hover,
  Item,
  OpeningLine,
  Problem,
  Race,
  ReportProblem,
  Result,
  Text,
} from '../base/go.d.ts';

export type * from '../base/go.d.ts';

/** The files of a folder: maps each slash-separated path to the file's text. */
export type Files = Record<string, string>;

/** The position of a compiled Go package in a pack, which is a file of concatenated package archives. */
export interface PackLocation {
  /** The pack's key in Manifest.files. */
  file: string;
  /** The offset in bytes. */
  at: number;
  size: number;
}

/** The contents of manifest.json, in which wasm/toolchain lists the files of the browser's Go toolchain. */
export interface Manifest {
  /** The Go release. */
  go: string;
  /** Identifies this build of the toolchain. */
  key: string;
  /** The tools and packs by name, such as "compile". */
  files: Record<string, { parts: string[]; bytes: number }>;
  /** The export data that the compiler reads, by import path. */
  export: Record<string, PackLocation>;
  /** The object code that the linker reads, by import path. */
  objects: Record<string, PackLocation>;
  /** The precompiled support packages of the labs (labs/kit), by BuildCommand.key. */
  kit: Record<string, PackLocation>;
}

/** One invocation of the compiler or the linker. It mirrors Command in grader/build, which documents the fields. */
export interface BuildCommand {
  tool: string;
  args: string[];
  files: Record<string, Uint8Array>;
  imports: string[];
  package: string;
  out: string;
  key: string;
}

/** The response of package internal/source/editor to each kind of query about a position in the source code. */
export interface EditorResponses {
  complete: { from: number; items: Item[] | null };
  hover: Hover | null;
  define: CodePlace | null;
  rename: { edits: Edit[] | null; problem: Text };
}

/**
 * Tells how the points have changed since an earlier grading. This type mirrors Summary in the Go package
 * grader/internal/progress.
 */
export interface ChangeSummary {
  head: string;
}

/** The result of searching for the causes of all failures in a grading. */
export interface Review {
  /** A copy of the grading's result, with the causes filled in. Its problems lack the data races. */
  result: Result & { problems: ReportProblem[] };
  /** The changes since the gradings of earlier versions of the learner's code, or null if nothing changed. */
  change: ChangeSummary | null;
}

/** The data races found during a grading. At most one race is listed per variable. */
export interface RaceCheck {
  races: Race[];
  /** All problems, including the races. Only the checkout page gets them with the causes of the failures. */
  problems?: ReportProblem[];
  /** The reason why the race check was skipped, entirely or in part. */
  unchecked?: Text;
}

type FailureSummary = { [K in 'message' | 'code' | 'cause']: Failure[K] };

/**
 * The input from which the grader decides which exercise contains a mistake. It mirrors Question in package
 * grader/internal/learn/blame.
 */
export interface BlameQuestion {
  files: Files;
  /** The exercises. They are sent with each request, so the grader does not have to embed them. */
  steps: { number: number; name: string; file: string; given: string; sameFunction: number }[];
  /** The number of exercises that were checked. */
  upTo: number;
  /** One entry per failed run. */
  failed: { part: string; name: string; failure: FailureSummary }[];
  /** The failure that the grader diagnosed, including its cause. Undefined until the diagnosis has finished. */
  explained?: FailureSummary;
}

/** The failed test of an exam, and the names of the functions that the exam asks for. */
export interface BriefQuestion {
  test: { part: string; name: string; title: Text | undefined; failure: Failure };
  functions: string[];
}

/** The grader's response to a BriefQuestion. It mirrors Brief in package grader/internal/learn/repair. */
export interface ExamBrief {
  rule: Text;
  sentence: Text;
  lines?: OpeningLine[];
  details: Failure;
  /** Whether a replay of the run shows the failure. */
  canRepeat: boolean;
}

/** The grader's response to a BlameQuestion. It mirrors Answer in package grader/internal/learn/blame. */
export interface BlameAnswer {
  /** The number of the exercise with the mistake, or 0 if the grader is not sure. */
  step: number;
  kind: 'unwritten' | 'wrong' | 'probable';
  /** The lines that the editor marks in the exercise with the mistake. */
  lines: { line: number; role?: Text }[];
  /** The index in BlameQuestion.failed of the failure to display. */
  shown: number;
  /** The index in BlameQuestion.failed of the run to play in the live cluster, or -1. */
  cluster: number;
  /**
   * Whether the exercise was identified from the cause in BlameQuestion.explained. If so, BlameQuestion.explained is
   * displayed instead of the failure at index `shown`.
   */
  byCause: boolean;
  /** If the failing function contains code from two exercises, the numbers of both exercises. */
  shared?: [number, number];
}

/** The value that a function of the grader returns when it fails. */
export interface ErrorResponse {
  error: string;
  cause: 'usage' | 'build' | 'internal' | 'interrupt';
  kind?: string;
  problems?: Problem[];
}

/** The options with which GraderWorker.open loads a compiled program. */
export interface GradingOptions {
  /** The Go release that compiled the program. */
  go: string;
  /** The program's SHA-256, if it is known. The grader then doesn't compute it, and doesn't load a program twice. */
  hash?: string;
  /** The lab's name. The default is the Raft lab. */
  lab?: string;
  /**
   * The Raft implementation below a service such as the key/value store. "reference" selects raftlab's own Raft. The
   * default is the learner's Raft.
   */
  raft?: string;
  files?: Files;
  parts?: string[];
  /** A regular expression that selects tests by name. */
  run?: string;
  seed?: number;
  seeds?: number;
  /** Whether to run all tests even if failures make them slow, as `grade --all` does. */
  all?: boolean;
  /** Whether the tests are an exam, which a broken rule of Raft or a data race fails even if all runs pass. */
  exam?: boolean;
  /** The runs to start with, as the grader listed them during an earlier grading. */
  lastFailures?: string;
  /**
   * The source code of a scenario to run instead of the lab's tests. The scenario comes from a hunt, which is a random
   * search for failures.
   */
  scenario?: string;
  /** Whether the program will run as an interactive live cluster. */
  stage?: boolean;
  lang: string;
}

/** A learner's program as WebAssembly, with the options for GraderWorker.open. */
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
