// Loads the exercises when the site is built, by running a Go program that prints them as JSON.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Lang } from '../base/lang.ts';
import type { ExerciseSet } from './exercises.ts';

const PROGRAM = 'github.com/raftlab/raftlab/grader/internal/learn/steps/sitedata';

/** Caches the program's output by its arguments, because many pages need the exercises. */
const outputs = new Map<string, Promise<{ stdout: string }>>();

export async function loadExercises(
  lang: Lang,
  solutions = process.env['SITE_SOLUTIONS'] !== 'no',
): Promise<ExerciseSet> {
  const args = ['run', PROGRAM, `-lang=${lang}`, `-solutions=${solutions}`];
  const key = args.join(' ');
  const env = { ...process.env, GOTOOLCHAIN: 'local' };

  const output = outputs.get(key) ?? promisify(execFile)('go', args, { env });
  outputs.set(key, output);
  return JSON.parse((await output).stdout) as ExerciseSet;
}
