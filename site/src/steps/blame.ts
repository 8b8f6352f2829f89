// Leads from a failure to a step and its lines. cmd/grade/internal/steps/blame.go has the same rules, with their reasons.
import type { Failure, Files } from '../code/api.ts';
import { gapOf } from './folder.ts';
import type { Step } from './steps.ts';

export const untouched = (step: Step, files: Files): boolean =>
  gapOf(step, files)?.code.trim() === step.given.trim();

/** The only line in which a gap differs from the step's solution. A site without solutions knows none. */
export function oddLine(step: Step, files: Files): number | undefined {
  const gap = gapOf(step, files);
  if (!gap || untouched(step, files)) return undefined;
  const lines = (code: string) =>
    [
      ...code
        .replace(/\/\/.*|[ \t\r]+/g, '')
        .split('\n')
        .entries(),
    ].filter(([, text]) => text);
  const [got, want] = [lines(gap.code), lines(step.solution)];
  const odd = got.filter(([, text], i) => text !== want[i]?.[1]);
  return got.length === want.length && odd.length === 1 ? gap.first + 1 + odd[0]![0] : undefined;
}

/** The step to fix, given the names of the tests that have failed. */
export function blame(soFar: Step[], failed: string[], files: Files): Step | undefined {
  const broken = soFar.filter((s) => s.tests.some((name) => failed.includes(name)));
  const last = broken.at(-1);
  return last === soFar.at(-1) && !broken.some((s) => untouched(s, files)) ? last : broken[0];
}

export function hasLine(step: Step, files: Files, { file, line }: { file: string; line: number }): boolean {
  const gap = gapOf(step, files);
  return file === step.file && gap !== undefined && gap.first < line && line < gap.last;
}

/** Keeps only a cause's lines in the step's gap. Falls back to those in all gaps so far. */
export function withOwnCause(failure: Failure, step: Step, soFar: Step[], files: Files): Failure {
  const { cause, conclusion: _, hints: __, ...plain } = failure;
  if (!cause?.lines || untouched(step, files)) return plain;
  for (const steps of [[step], soFar]) {
    const lines = cause.lines.filter((l) => steps.some((s) => hasLine(s, files, l)));
    if (lines.length > 0) return { ...plain, cause: { ...cause, lines } };
  }
  return plain;
}
