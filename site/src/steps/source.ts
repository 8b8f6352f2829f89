// Finds and edits declarations in the learner's Go source. cmd/grade/internal/steps/source.go does the same for the
// terminal.
import { goLanguage } from '@codemirror/lang-go';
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

/** Returns the position of the named method of type Raft. */
export function findMethod(files: Files, name: string): Method | undefined {
  // Parsing is slow, so parse only a file that seems to declare the method.
  const declaration = new RegExp(`\\bRaft\\s*\\)\\s*${name}\\(`);
  for (const file of Object.keys(files).filter(isRaftFile).sort()) {
    const text = files[file]!;
    if (!declaration.test(text)) continue;

    for (const node of goLanguage.parser.parse(text).topNode.getChildren('MethodDecl')) {
      const block = node.getChild('Block');
      if (block && declaration.test(text.slice(node.from, block.from)))
        return { file, start: docCommentStart(text, node.from), body: block.from, end: block.to };
    }
  }
  return undefined;
}

/** Returns the edited code without the imports that only the old code used. */
export function dropUnusedImports(old: string, edited: string): string {
  const importLine = /^import "([\w./]+)"\r?\n(?:\r?\n)?|^\t"([\w./]+)"\r?\n/gm;
  return edited.replace(importLine, (line, alone?: string, grouped?: string) => {
    const use = new RegExp(`\\b${(alone ?? grouped!).split('/').at(-1)}\\.[A-Z]`);
    return use.test(old) && !use.test(edited) ? '' : line;
  });
}
