// Loads the logs of the cases' failing runs when the website is built, by running a Go program that draws them.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Lang } from '../base/lang.ts';

const PROGRAM = 'github.com/raftlab/raftlab/grader/internal/learn/casestudy/sitedata';

/** Caches the program's output, which has all cases. */
let output: Promise<{ stdout: string }> | undefined;

/** Returns the log of a case's failing run, with ANSI colors. */
export async function loadLog(name: string, lang: Lang): Promise<string> {
  const env = { ...process.env, GOTOOLCHAIN: 'local' };
  output ??= promisify(execFile)('go', ['run', PROGRAM], { env, maxBuffer: 64 << 20 });
  const logs = JSON.parse((await output).stdout) as Record<string, Record<Lang, string>>;
  return logs[name]![lang];
}
