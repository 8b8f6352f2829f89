// The server around the function that the learner repairs. labs/clinic/server.go does
// the same for the command and says why.
import type { Files } from '../grader/api.ts';
import type { Case } from './cases.ts';

/** The correct server without the function that the case is about, and that function with the bug. */
export function extractBuggyFunction(c: Case, correct: Files): { server: Files; code: string } {
  const text = correct[c.file]!;
  const fix = `${c.fixes.find((f) => f.correct)!.code}\n`;
  const at = text.indexOf(fix);
  const start = text.lastIndexOf('\nfunc ', at) + 1;
  const end = text.indexOf('\n}\n', at + fix.length - 1) + 3;
  const head = text.slice(start, at);
  return {
    server: {
      ...correct,
      [c.file]:
        text.slice(0, start) + head.replace(/^func \(rf \*Raft\) \w+/, 'func (rf *Raft) _') + text.slice(at),
    },
    code: `package raft\n\n${head}${c.broken}\n${text.slice(at + fix.length, end)}`,
  };
}

/** Imports what the code uses in its first line, so that the compiler's line numbers stay right. */
export function withImports(server: Files, code: string): string {
  let imports = '';
  for (const text of Object.values(server)) {
    for (const [, path] of text.matchAll(/^(?:import |\t)("[\w./]+")$/gm)) {
      const name = /(\w+)"$/.exec(path!)![1]!;
      if (new RegExp(`(^|[^.\\w])${name}\\.[A-Z]`).test(code) && !(code + imports).includes(path!))
        imports += `; import ${path}`;
    }
  }
  return code.replace('package raft\n', `package raft${imports}\n`);
}
