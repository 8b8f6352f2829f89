// Draws the lines of a run's log. CodeMirror keeps only the visible lines in the document, and only their colors are
// parsed, so the length of the log hardly matters.
import type { Range } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, ViewPlugin } from '@codemirror/view';
import Anser from 'anser';
import { plainText, scrollEditorOnly, searchableText } from './editor.ts';

/** A line of a log, with and without its ANSI colors. */
export interface LogLine {
  colored: string;
  text: string;
}

/** The grader escapes all other control sequences in the student's output. */
const COLOR = /\x1b\[[\d;]*m/g;

export const withoutColors = (log: string): string => log.replace(COLOR, '');

export function splitLog(log: string): LogLine[] {
  return log
    .replace(/\n$/, '')
    .split('\n')
    .map((colored) => ({ colored, text: withoutColors(colored) }));
}

const markedLine = Decoration.line({ class: 'marked' });

function decorate(view: EditorView, lines: LogLine[]): DecorationSet {
  const { doc } = view.state;
  const first = doc.lineAt(view.viewport.from).number;
  const last = doc.lineAt(view.viewport.to).number;
  const ranges: Range<Decoration>[] = [];
  lines.slice(first - 1, last).forEach(({ colored, text }, i) => {
    let at = doc.line(first + i).from;
    if (text.startsWith('*')) ranges.push(markedLine.range(at));

    const spans = Anser.ansiToJson(colored, { use_classes: true, remove_empty: true });
    for (const { content, fg, decorations } of spans) {
      const classes = [fg, ...decorations].filter(Boolean).join(' ');
      if (classes) ranges.push(Decoration.mark({ class: classes }).range(at, at + content.length));
      at += content.length;
    }
  });
  return Decoration.set(ranges, true);
}

/** Shows lines of a log, and returns a function that removes them. RunLog.svelte has the styles of their colors. */
export function mountLog(parent: Element, label: string, lines: LogLine[], opensAtEnd: boolean): () => void {
  const colors = ViewPlugin.define(
    (view) => ({
      decorations: decorate(view, lines),
      update({ viewportChanged }) {
        if (viewportChanged) this.decorations = decorate(view, lines);
      },
    }),
    { decorations: (plugin) => plugin.decorations },
  );
  const doc = lines.map((line) => line.text).join('\n');
  const view = new EditorView({
    parent,
    doc,
    extensions: [plainText(label), searchableText, colors, scrollEditorOnly],
    ...(opensAtEnd && { scrollTo: EditorView.scrollIntoView(doc.length) }),
  });
  return () => view.destroy();
}
