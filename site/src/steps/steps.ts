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
  /** The gap before the step. */
  given: string;
  /** What the task asks to set or call. */
  uses: string[];
  /** '' if the site is built without solutions. */
  solution: string;
}

/** Declarations that join the learner's file together, at step `from`. Other code calls them from step `needed` on. */
interface Piece {
  file: string;
  /** The top of the file. */
  head: string;
  code: string;
  from: number;
  needed: number;
}

export interface Path {
  steps: Step[];
  pieces: Piece[];
  /** The folder without the program. */
  skeleton: Files;
}

export const LAB = 'raft-steps';
export const STEP_FILE = 'raft-step.txt';

const GAP = /^(\t+)\/\/gap (\w+)\n(.*?)^\t+\/\/end\n/gms;
const GIVEN = /^\t+\/\/-.*\n/gm;
const EFFECT = /^\t+(?:go |defer )?((?:rf|args|reply)\.[\w.]+)/gm;

/** Reads the files of labs/steps. The skeleton is the Raft lab's. */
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
      given: '',
      uses: [],
      solution: '',
    };
  });
  const named = (name: string): Step => steps.find((s) => s.name === name)!;
  const pieces: Piece[] = [];
  for (const path of Object.keys(data).sort()) {
    if (!path.startsWith('program/')) continue;
    const file = path.replace(/^program(.*)\.txt$/, 'raft$1');
    const [head = '', ...parts] = data[path]!.replace(GAP, (_, indent: string, name: string, gap: string) => {
      const step = named(name);
      step.file = file;
      step.given = (gap.match(GIVEN) ?? []).join('').replaceAll('//-', '');
      step.uses = [...new Set([...gap.matchAll(EFFECT)].map((m) => m[1]!))];
      if (solutions) step.solution = gap.replace(GIVEN, '');
      return `${indent}// STEP ${step.number}: ${step.title}\n${step.given}${indent}// END ${step.number}\n`;
    }).split('\n//from ');
    for (const part of parts) {
      const end = part.indexOf('\n');
      const [from = '', needed = from] = part.slice(0, end).split(' ');
      pieces.push({
        file,
        head,
        code: part.slice(end + 1),
        from: named(from).number,
        needed: named(needed).number,
      });
    }
  }
  const kept = Object.entries(skeleton).filter(
    ([name]) => name !== 'raft/raft.go' && !name.startsWith('README'),
  );
  return { steps, pieces, skeleton: Object.fromEntries(kept) };
}
