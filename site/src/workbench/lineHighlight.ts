// An editor extension that highlights lines, such as the code that handled an event or caused a failure. A line can
// also get a short note at its end. Any edit removes the highlight.

import { type Range, StateEffect, StateField, type Text } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import type { CodeHighlight } from '../livecluster/model.ts';

class NoteWidget extends WidgetType {
  private readonly text: string;
  constructor(text: string) {
    super();
    this.text = text;
  }
  override toDOM(): HTMLElement {
    return Object.assign(document.createElement('span'), { className: 'cm-note', textContent: this.text });
  }
}

const setDecorations = StateEffect.define<DecorationSet>();

export const lineHighlight = [
  StateField.define<DecorationSet>({
    create: () => Decoration.none,
    update: (old, tr) =>
      tr.effects.find((e) => e.is(setDecorations))?.value ?? (tr.docChanged ? Decoration.none : old),
    provide: (field) => EditorView.decorations.from(field),
  }),
  EditorView.theme({
    '.cm-line.cm-lit': { backgroundColor: 'color-mix(in srgb, var(--now) 16%, transparent)' },
    '.cm-content .cm-line.cm-wrong': {
      backgroundColor: 'var(--broken-soft)',
      boxShadow: 'inset 3px 0 var(--broken)',
    },
    // Forced colors remove backgrounds and shadows.
    '@media (forced-colors: active)': {
      '.cm-line.cm-lit': { outline: '1px dashed', outlineOffset: '-1px' },
      '.cm-line.cm-wrong': { outline: '2px solid', outlineOffset: '-2px' },
    },
    '.cm-note': {
      display: 'inline-block',
      marginLeft: '1em',
      padding: '0 0.4em',
      color: 'var(--on-now)',
      backgroundColor: 'var(--now)',
      borderRadius: '4px',
      fontSize: '0.9em',
    },
  }),
];

/** Returns the editor effect that shows the lines and notes of `highlight` that lie in `file`. */
export function highlightEffect(
  highlight: CodeHighlight | undefined,
  file: string,
  doc: Text,
): StateEffect<DecorationSet> {
  const notes = highlight?.notes.filter((n) => n.file === file && n.line <= doc.lines) ?? [];
  const lines = new Set(notes.map((n) => n.line));
  for (const s of highlight?.spans ?? [])
    for (let n = s.from; s.file === file && n <= Math.min(s.to, doc.lines); n++) lines.add(n);

  const panicLine = highlight?.panic?.file === file ? highlight.panic.line : 0;
  const marks: Range<Decoration>[] = [...lines].map((n) =>
    Decoration.line({ class: n === panicLine ? 'cm-wrong' : 'cm-lit' }).range(doc.line(n).from),
  );
  for (const { line, text } of notes)
    marks.push(Decoration.widget({ widget: new NoteWidget(text), side: 1 }).range(doc.line(line).to));
  return setDecorations.of(Decoration.set(marks, true));
}
