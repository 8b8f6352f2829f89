// Builds the Go source for a case of the bug clinic. The editor shows only the buggy function, so that learners don't
// see a solution of the lab by accident. The rest of the server is hidden. It is still compiled from source together
// with the function, because using a precompiled server would need a custom linker.
//
// grader/internal/learn/clinic/server.go builds the source in the same way for `grade clinic`.
import type { Files } from '../grader/api.ts';
import type { Case } from './cases.ts';

/**
 * Plants the case's bug in the correct server, and splits the result in two. `code` is a Go file that contains only
 * the buggy function and the comment `names`, and `server` contains all other code.
 *
 * The correct version of the function stays in `server`, renamed to `_`. Deleting it could leave unused imports, which
 * Go rejects.
 *
 * `short` is the case's version of the function in short.txtar, if it has one. The last paragraph of `names` is left
 * out unless the function deals with snapshots.
 */
export function extractBuggyFunction(
  c: Case,
  correct: Files,
  names = '',
  short?: string,
): { server: Files; code: string } {
  const text = correct[c.file]!;
  const fix = `${c.fixes.find((f) => f.correct)!.code}\n`;
  const at = text.indexOf(fix);
  const start = text.lastIndexOf('\nfunc ', at) + 1;
  const end = text.indexOf('\n}\n', at + fix.length - 1) + 3;
  const head = text.slice(start, at);
  const buggy = short ?? `${head}${c.broken}\n${text.slice(at + fix.length, end)}`;
  const neededNames = buggy.includes('rf.baseIndex') ? names : names.replace(/\n\n.*/s, '\n');

  return {
    server: {
      ...correct,
      [c.file]:
        text.slice(0, start) + head.replace(/^func \(rf \*Raft\) \w+/, 'func (rf *Raft) _') + text.slice(at),
    },
    code: `package raft\n\n${buggy}\n${neededNames}`,
  };
}

/**
 * Adds the missing imports to `code`. Only packages that the files in `server` already import are considered. The
 * imports are appended to the first line, so that the compiler's line numbers match the editor's.
 */
export function withImports(server: Files, code: string): string {
  // A call that the learner has commented out needs no import, and Go would reject an unused one.
  const statements = code.replace(/\/\/.*|\/\*[\s\S]*?\*\/|"(?:\\.|[^"\\\n])*"/g, ' ');
  let imports = '';
  for (const text of Object.values(server)) {
    for (const [, path] of text.matchAll(/^(?:import |\t)("[\w./]+")$/gm)) {
      const name = /(\w+)"$/.exec(path!)![1]!;
      const isUsed = new RegExp(`(^|[^.\\w])${name}\\.[A-Z]`).test(statements);
      if (isUsed && !(code + imports).includes(path!)) imports += `; import ${path}`;
    }
  }
  return code.replace(/^\s*package raft\b/m, `$&${imports}`);
}
