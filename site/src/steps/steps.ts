// The path of labs/steps. cmd/grade/internal/steps derives the same folders for the terminal.
import type { Files } from '../code/api.ts';

export interface Step {
  number: number;
  name: string;
  lesson: string;
  tests: string[];
  /** The parts of the Raft lab that pass from this step on. */
  exam: string[];
  title: string;
  task: string;
  rule: string;
  hint: string;
  pseudocode: string;
  file: string;
  /** '' if the site is built without solutions. */
  solution: string;
}

export interface Path {
  steps: Step[];
  /** The folder before the first step. */
  start: Files;
}

export const LAB = 'raft-steps';
export const STEP_FILE = 'raft-step.txt';

const mark = (step: Step): string => `// STEP ${step.number}: `;

/** Reads the files of labs/steps, and adds the program to the Raft lab's skeleton. */
export function readPath(data: Files, skeleton: Files, lang: string, solutions: boolean): Path {
  const lines = data['order.txt']!.trim().split('\n');
  const steps = lines.map((line, i): Step => {
    const [name = '', lesson = '', ...checks] = line.split(/ +/);
    const section = data[`${lang}.md`]!.split(`## ${name}: `)[1]!;
    const [title = '', task = '', rule = '', hint = '', pseudocode = ''] = section.split('\n\n');
    const tests = checks.filter((c) => c.includes('/'));
    const exam = checks.filter((c) => !c.includes('/'));
    return {
      number: i + 1,
      name,
      lesson,
      tests,
      exam,
      title,
      task,
      rule,
      hint,
      pseudocode,
      file: '',
      solution: '',
    };
  });
  const start = Object.fromEntries(Object.entries(skeleton).filter(([name]) => !name.startsWith('README')));
  for (const [path, code] of Object.entries(data)) {
    if (!path.startsWith('program/')) continue;
    const file = path.replace(/^program(.*)\.txt$/, 'raft$1');
    start[file] = code.replace(
      /^(\t+)\/\/gap (\w+)\n(.*?)^\t+\/\/end\n/gms,
      (_, indent: string, name: string, gap: string) => {
        const step = steps.find((s) => s.name === name)!;
        const given = /^\t+\/\/-.*\n/gm;
        step.file = file;
        if (solutions) step.solution = gap.replace(given, '');
        const body = (gap.match(given) ?? []).join('').replaceAll('//-', '');
        return `${indent}${mark(step)}${step.title}\n${body}${indent}// END ${step.number}\n`;
      },
    );
  }
  return { steps, start };
}

/** A folder in which the first steps are solved. */
export function solvedFolder({ steps, start }: Path, solved: number): Files {
  const files = { ...start };
  for (const s of steps.slice(0, solved)) {
    const gap = new RegExp(`(${mark(s)}.*?\n).*?(\t+// END ${s.number}\n)`, 's');
    files[s.file] = files[s.file]!.replace(gap, (_, from: string, to: string) => from + s.solution + to);
  }
  return files;
}

/** The line of a step's gap, or 1 if the learner has removed its mark. */
export function lineOf(step: Step, files: Files): number {
  return (files[step.file] ?? '').split('\n').findIndex((l) => l.includes(mark(step))) + 1 || 1;
}
