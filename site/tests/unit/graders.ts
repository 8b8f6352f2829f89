// The two graders that tests compare: the website's WebAssembly grader in Node.js (NodeGrader), and the native grade
// command (Cli).

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { engine } from '../../../internal/sandbox/host/engine_js.mjs';
import { Toolchain } from '../../../wasm/toolchain/toolchain.mjs';
import type {
  ErrorResponse,
  GraderFunctions,
  GradingOptions,
  Manifest,
  Outcome,
  Result,
  Run,
} from '../../src/grader/api.ts';
import { COMMAND_TIMEOUT_MS, GRADE } from '../tools.ts';
import { root } from './engine.ts';

const folder = `${root}site/public/toolchain/`;

type AsText<List> = { [I in keyof List]?: List[I] extends string ? string : List[I] };

/** The functions of grader/web, for a test that may pass any text, leave out arguments, and get an error as text. */
type Api = {
  [Name in keyof GraderFunctions]: (
    ...args: AsText<Parameters<GraderFunctions[Name]>>
  ) => ReturnType<GraderFunctions[Name]> | string;
};

/** Starts the WebAssembly grader without loading the Go compiler, and returns the grader's functions. */
export async function loadGraderApi(): Promise<Api> {
  if (!existsSync(`${folder}grader.wasm`))
    throw new Error('site/public/toolchain is missing: run `npm run toolchain`');

  runInThisContext(readFileSync(`${root}site/public/wasm/wasm_exec.js`, 'utf8'));
  const { Go } = globalThis as unknown as {
    Go: new () => { importObject: WebAssembly.Imports; run(i: WebAssembly.Instance): Promise<void> };
  };

  const go = new Go();
  const eng = engine();
  const { instance } = await WebAssembly.instantiate(readFileSync(`${folder}grader.wasm`), {
    ...go.importObject,
    raftlab_engine: eng.imports,
  });
  eng.bind(instance);

  return new Promise<Api>((done) => {
    (globalThis as unknown as { raftlabReady: (a: Api) => void }).raftlabReady = done;
    void go.run(instance);
  });
}

/** The website's grader and Go toolchain, running on the calling thread instead of in web workers. */
export class NodeGrader {
  readonly api: Api;
  readonly toolchain: Toolchain;
  readonly manifest: Manifest;

  private constructor(api: Api, manifest: Manifest, exported: Uint8Array) {
    this.api = api;
    this.manifest = manifest;

    const modules = new Map<string, WebAssembly.Module>();
    const packs = new Map<string, Uint8Array>([['export', exported]]);
    const file = (name: string): Uint8Array<ArrayBuffer> =>
      readFileSync(`${folder}go/${manifest.files[name]!.parts[0]!}`);
    this.toolchain = new Toolchain(
      manifest,
      (tool) => {
        if (!modules.has(tool)) modules.set(tool, new WebAssembly.Module(file(tool)));
        return modules.get(tool)!;
      },
      (pack) => {
        if (!packs.has(pack)) packs.set(pack, file(pack));
        return packs.get(pack);
      },
    );
  }

  static async load(): Promise<NodeGrader> {
    const api = await loadGraderApi();
    const manifest = JSON.parse(readFileSync(`${folder}go/manifest.json`, 'utf8')) as Manifest;
    const exported = readFileSync(`${folder}go/export.pack`);
    api.library(JSON.stringify(manifest), exported);
    return new NodeGrader(api, manifest, exported);
  }

  compile(files: Record<string, string>, lab = '', raft = ''): Uint8Array {
    const plan = this.api.plan(JSON.stringify(files), lab, raft);
    if (typeof plan === 'string') throw new Error((JSON.parse(plan) as ErrorResponse).error);
    return this.toolchain.build(plan.commands);
  }

  /** Runs all selected tests, as `grade --json` does. */
  grade(wasm: Uint8Array, options: GradingOptions): Result {
    const opened = JSON.parse(this.api.open(JSON.stringify({ ...options, all: true }), wasm)) as {
      runs: Run[];
    } & Partial<ErrorResponse>;
    if (opened.error) throw new Error(opened.error);

    const outcomes: Outcome[] = opened.runs.map((_, i) => {
      const r = this.api.run(i);
      if (typeof r === 'string') throw new Error((JSON.parse(r) as ErrorResponse).error);
      return JSON.parse(r.outcome) as Outcome;
    });
    return JSON.parse(this.api.result(JSON.stringify(outcomes))) as Result;
  }
}

/** Runs the grade command, and manages temporary folders for the files to grade. */
export class Cli {
  private readonly dir = mkdtempSync(join(tmpdir(), 'raftlab-cli-'));

  /** Writes the files to a new temporary folder, and returns its path. */
  folder(files: Record<string, string>): string {
    const dir = mkdtempSync(join(this.dir, 'student-'));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(dir, name)), { recursive: true });
      writeFileSync(join(dir, name), text);
    }
    return dir;
  }

  /** Compiles a folder to server.wasm in that folder, and returns the module. */
  build(dir: string): Uint8Array {
    const out = join(dir, 'server.wasm');
    this.run('build', '-o', out, dir);
    return readFileSync(out);
  }

  /** Runs grade, and returns its standard output. Throws unless the exit code is 0. */
  run(...args: string[]): string {
    return execFileSync(GRADE, args, {
      encoding: 'utf8',
      maxBuffer: 64 << 20,
      timeout: COMMAND_TIMEOUT_MS,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }

  /** Grades a folder, and returns the result even if tests fail. */
  json(dir: string, ...args: string[]): Result {
    try {
      return JSON.parse(this.run('--json', ...args, dir)) as Result;
    } catch (e) {
      const { status, stdout } = e as { status?: number; stdout?: string };
      if (status === 1 && stdout) return JSON.parse(stdout) as Result;
      throw e;
    }
  }

  close(): void {
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/**
 * Returns the fields of a Result on which the website and the grade command must agree. The explanation of a failure
 * is left out, because the website computes it only after the verdict. To compare explanations, use
 * assertSameExplanation in browser/coding.ts.
 */
export function comparableResult(r: Result): unknown {
  const fromRun = (evidence: { en: string }[] = []): unknown[] =>
    evidence.filter((e) => !/^grade vet|the reference Raft/.test(e.en));
  return {
    status: r.status,
    points: r.points,
    max: r.max,
    hash: r.hash,
    module: r.module,
    raft: r.raft,
    go: r.go,
    lab: r.labHash,
    tests: r.parts.flatMap((p) =>
      p.tests.map((t) => ({
        name: `${p.name}/${t.name}`,
        status: t.status,
        points: t.points,
        runs: t.runs.map((x) => [x.seed, x.status, x.hash]),
        failure: t.failure && {
          ...t.failure,
          events: undefined,
          state: undefined,
          cause: undefined,
          also: undefined,
          activity: undefined,
          keyHistory: undefined,
          evidenceWithLines: undefined,
          conclusion: undefined,
          unread: undefined,
          hints: undefined,
          generalHints: undefined,
          steps: t.failure.steps?.map((s) => ({
            ...s,
            code: undefined,
            built: undefined,
            changes: undefined,
          })),
          evidence: fromRun(t.failure.evidence),
          keyEvidence: fromRun(t.failure.keyEvidence),
        },
      })),
    ),
  };
}
