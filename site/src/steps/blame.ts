// Leads from a failure to a step and its lines. cmd/grade/internal/steps/blame.go has the same rules, with their reasons.
import type { Failure, Files, Text } from '../grader/api.ts';
import { gapOf } from './folder.ts';
import type { Step } from './steps.ts';

/** A run that has failed, with its number among the runs of a check. */
export interface Failed {
  index: number;
  test: string;
  failure: Failure;
}

export interface Blame {
  /** Its message is the verdict. */
  failure: Failure;
  /** The first failure of a whole cluster. Only that can be watched, and can have a cause. */
  cluster: Failed | undefined;
  /** Missing if we aren't sure. */
  step?: Step;
  /** `probable`: only the cause points to the step, or another step shares its function. */
  kind: 'unwritten' | 'wrong' | 'probable';
  /** The failure is from a step's own check, but another step shares its function. */
  shared?: true;
  /** The lines of the step's gap that the failure points to. */
  lines: Line[];
}

interface Line {
  line: number;
  role?: Text;
}

/** A step's own check calls its function on prepared states, so no other function can break it. */
export const isOwn = (test: string): boolean => test.startsWith('own/');

export function untouched(step: Step, files: Files): boolean {
  const code = gapOf(step, files)?.code.trim();
  return code === '' || code === step.given.trim();
}

/** The number of a later step that has code above this step's gap in the same function. */
function writtenAbove({ number, file }: Step, files: Files): number | undefined {
  const [above = ''] = (files[file] ?? '').split(`// STEP ${number}:`);
  const [, later, code] =
    /\/\/ STEP (\d+):.*([\s\S]*?)\/\/ END \1\b/.exec(above.split('\nfunc ').at(-1)!) ?? [];
  return Number(later) > number && code?.trim() ? Number(later) : undefined;
}

/** Names the first step whose own check fails. Otherwise only `withCause` can tell. */
export function blame(soFar: Step[], failed: Failed[], files: Files): Blame {
  const cluster = failed.find((f) => !isOwn(f.test));
  for (const step of soFar) {
    const failure = failed.find((f) => isOwn(f.test) && step.tests.includes(f.test))?.failure;
    if (!failure) continue;
    if (untouched(step, files)) return { failure, cluster: undefined, step, kind: 'unwritten', lines: [] };
    const later = writtenAbove(step, files);
    if (!later) return { failure, cluster, step, kind: 'wrong', lines: linesIn(step, failure, files) };
    const suspect = soFar.find((s) => s.number === later) ?? step;
    const message = {
      en: `${plain(failure.message.en)} Steps ${step.number} and ${later} share this function, so check both.`,
      zh: `${plain(failure.message.zh)}第 ${step.number} 步和第 ${later} 步在同一个函数里，请两处都检查。`,
    };
    const lines = linesIn(suspect, failure, files);
    return {
      failure: { ...failure, message },
      cluster,
      step: suspect,
      kind: 'probable',
      shared: true,
      lines,
    };
  }
  return { failure: failed[0]!.failure, cluster, kind: 'probable', lines: [] };
}

/** Adds the lines of the cluster's failure, once its cause is known. If they lie in one gap, it names that step. */
export function withCause(blamed: Blame, failure: Failure, soFar: Step[], files: Files): Blame {
  if (blamed.step)
    return blamed.lines.length > 0 ? blamed : { ...blamed, lines: linesIn(blamed.step, failure, files) };
  const [step, other] = soFar.filter((s) => linesIn(s, failure, files).length > 0);
  return step && !other ? { ...blamed, failure, step, lines: linesIn(step, failure, files) } : blamed;
}

/** The lines of a gap that a cause names, or at which the code has crashed. */
function linesIn(step: Step, { cause, code, message }: Failure, files: Files): Line[] {
  const gap = gapOf(step, files);
  const [, file = '', line] = /([\w/]+\.go):(\d+)/.exec(code || message.en) ?? [];
  const places = cause?.lines ?? (file ? [{ file, line: Number(line) }] : []);
  return places
    .filter((p) => `/${step.file}`.endsWith(`/${p.file}`) && gap && gap.first < p.line && p.line < gap.last)
    .filter((p, i, all) => all.findIndex((o) => o.line === p.line) === i);
}

/** Rewrites a sentence of the grader with the stage's names for servers, and without the simulator's terms. */
export function plain(sentence: string): string {
  const text = sentence
    .replace(/(?:servers |服务器 ?)\[([\d ]+)\]/gi, (_, list: string) =>
      list.replace(/\d+/g, 'S$&').replaceAll(' ', ', '),
    )
    .replace(/(?:\bserver |服务器 )(\d+)/gi, 'S$1')
    .replace(/ of virtual time|虚拟时间 ?| \(§[\d.]+\)|（§[\d.]+）/g, '');
  const stop = /\p{Script=Han}/u.test(text) ? '。' : '.';
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.。?？]$/.test(text) ? '' : stop);
}
