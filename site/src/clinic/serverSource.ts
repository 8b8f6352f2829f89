// Builds the Go source for a case of the bug clinic. The learner sees only the buggy function, so that nobody sees a
// finished lab by accident. The rest of the server is hidden, but is compiled together with that function, because
// precompiling it would need a custom linker. labs/clinic/server.go does the same for `grade clinic`.
import type { Files } from '../grader/api.ts';
import type { Case } from './cases.ts';

/**
 * Splits the correct server in two. `code` is a Go file with only the case's function, in which the bug is planted.
 * `server` contains all other code. There, the original function is renamed to `_` instead of being deleted, so that
 * the imports of its file remain used.
 */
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

/**
 * Returns `code` with imports for the packages that it uses, chosen from the packages that `server` imports. The
 * imports go on the first line, so that the compiler's line numbers match the editor's.
 */
export function withImports(server: Files, code: string): string {
  let imports = '';
  for (const text of Object.values(server)) {
    for (const [, path] of text.matchAll(/^(?:import |\t)("[\w./]+")$/gm)) {
      const name = /(\w+)"$/.exec(path!)![1]!;
      const isUsed = new RegExp(`(^|[^.\\w])${name}\\.[A-Z]`).test(code);
      if (isUsed && !(code + imports).includes(path!)) imports += `; import ${path}`;
    }
  }
  return code.replace('package raft\n', `package raft${imports}\n`);
}
