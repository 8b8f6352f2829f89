// Puts the editor's highlight into words for a screen reader.

import type { LiveClusterMessages } from './messages.ts';
import type { CodeHighlight } from './model.ts';

/** Returns the lines that ran, file by file, and then the changes of variables. */
export function describeHighlight(m: LiveClusterMessages, { spans, notes }: CodeHighlight): string {
  const files = [...new Set(spans.map((span) => span.file))].map((file) => {
    const ranges: { from: number; to: number }[] = [];
    for (const { from, to } of spans.filter((span) => span.file === file).sort((a, b) => a.from - b.from)) {
      const last = ranges.at(-1);
      if (last && from <= last.to + 1) last.to = Math.max(last.to, to);
      else ranges.push({ from, to });
    }
    return m.linesRan(
      file,
      ranges.map(({ from, to }) => (from === to ? String(from) : m.lineRange(from, to))),
    );
  });

  // A note is repeated at the handler's signature if its line is outside of the handler.
  const changes = notes.filter((note) => note === notes.find(({ text }) => text === note.text));
  return [...files, ...changes.map(({ line, text }) => m.changeAt(line, text))].join(' ');
}
