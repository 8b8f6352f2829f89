// Finds and edits declarations in the learner's Go source. grader/internal/learn/steps/source.go does the same for the
// terminal.
import type { Files } from '../grader/api.ts';

/** The position of a method's declaration. The offsets count UTF-16 code units. */
export interface Method {
  file: string;
  /** The start of its doc comment. */
  start: number;
  /** Its opening brace. */
  body: number;
  end: number;
}

/** Reports whether a path names a Go file of the learner's package raft. */
export const isRaftFile = (name: string): boolean => /^raft\/[^/]+\.go$/.test(name);

/** Returns the 1-based number of the line that contains an offset. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length;

/** Returns the start of the comment lines that directly precede an offset, or the offset itself if there are none. */
function docCommentStart(text: string, offset: number): number {
  let start = offset;
  while (start > 1) {
    const previous = text.lastIndexOf('\n', start - 2) + 1;
    if (!text.startsWith('//', previous)) break;
    start = previous;
  }
  return start;
}

const COMMENT_OR_LITERAL = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`/g;

/**
 * Replaces comments and literals with spaces, so that the remaining brackets and names are code. The editor's parser is
 * no alternative, because it reports errors in valid code, such as `for range n`.
 */
const blankedOut = (text: string): string =>
  text.replace(COMMENT_OR_LITERAL, (found) => found.replace(/[^\n]/g, ' '));

const CLOSING: Record<string, string> = { '(': ')', '[': ']', '{': '}' };

/** Returns the offset after the bracket that closes the one at `start`, or -1 if the brackets don't match. */
function skipBrackets(code: string, start: number): number {
  const expected: string[] = [];
  for (const { 0: bracket, index } of code.slice(start).matchAll(/[()[\]{}]/g)) {
    if (bracket in CLOSING) expected.push(CLOSING[bracket]!);
    else if (expected.pop() !== bracket) return -1;
    if (expected.length === 0) return start + index + 1;
  }
  return -1;
}

/** Reports whether Go source has the kind of syntax error that hides where its functions end. */
export function hasUnmatchedBrackets(text: string): boolean {
  const code = `(${blankedOut(text)})`;
  return skipBrackets(code, 0) !== code.length;
}

/** Returns the position of the named method of type Raft. It skips a method whose brackets don't match. */
export function findMethod(files: Files, name: string): Method | undefined {
  const declaration = new RegExp(`\\bfunc\\s*\\([^()]*\\bRaft\\s*\\)\\s*${name}\\s*\\(`);
  for (const file of Object.keys(files).filter(isRaftFile).sort()) {
    const text = files[file]!;
    if (!declaration.test(text)) continue;

    const code = blankedOut(text);
    const found = declaration.exec(code);
    const results = found ? skipBrackets(code, found.index + found[0].length - 1) : -1;
    if (!found || results < 0) continue;

    // The braces of a result type, such as interface{}, are not the body.
    const body = results + code.slice(results).search(/(?<!\b(?:interface|struct)\s*)\{/);
    const end = body < results ? -1 : skipBrackets(code, body);
    if (end >= 0) return { file, start: docCommentStart(text, found.index), body, end };
  }
  return undefined;
}

const IMPORT_SPEC = String.raw`(?:(\w+)[ \t]+)?"([\w./-]+)"[ \t;]*(?://.*|/\*.*\*/[ \t]*)?\r?\n`;
/**
 * Matches a line with one import, and the empty line after an import that isn't in a group. The groups are the name
 * and the path of a single import, and then those of an import in a group.
 */
const IMPORT_LINE = new RegExp(
  String.raw`^[ \t]*(?:import[ \t]*${IMPORT_SPEC}(?:\r?\n)?|${IMPORT_SPEC})`,
  'gm',
);

interface Import {
  /** The name before the path, or ''. */
  alias: string;
  path: string;
}

const findImports = (code: string): Import[] =>
  [...code.matchAll(IMPORT_LINE)].map((m) => ({ alias: m[1] ?? m[3] ?? '', path: m[2] ?? m[4]! }));

function usesImport(code: string, { alias, path }: Import): boolean {
  const name = alias || path.replace(/\/v\d+$/, '').replace(/.*\//, '');
  return new RegExp(`\\b${name}\\.[A-Z]`).test(blankedOut(code));
}

/** Returns the edited code without the imports that only the old code used. */
export function dropUnusedImports(old: string, edited: string): string {
  return edited.replace(IMPORT_LINE, (line) => {
    const imported = findImports(line)[0]!;
    return usesImport(old, imported) && !usesImport(edited, imported) ? '' : line;
  });
}

/** Returns code with the imports that it lacks for a snippet, which was taken from the file `origin`. */
export function addImports(code: string, snippet: string, origin: string): string {
  const lines = findImports(origin)
    .filter((imported) => usesImport(snippet, imported) && !code.includes(`"${imported.path}"`))
    .map(({ alias, path }) => `\nimport ${alias && `${alias} `}"${path}"\n`);
  return code.replace(/^\ufeff?package .*\r?\n/m, (clause) => clause + lines.join(''));
}
