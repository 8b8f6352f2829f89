// An editor extension that focuses on one exercise. The learner writes in the exercise's gap, which is the text
// between the marker comments "// STEP n:" and "// END n". The extension tints the gap, prevents the deletion of
// markers, and folds the other functions.

import { isolateHistory } from '@codemirror/commands';
import { EditorState, type Extension, type Range, type Text, type Transaction } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, keymap, ViewPlugin, WidgetType } from '@codemirror/view';

export interface GapOptions {
  exerciseNumber: number;
  /** If true, other functions are hidden, and only gaps can be edited. */
  folded: boolean;
  /** Returns the label of a fold that hides the given number of lines. */
  hidden(lines: number): string;
  /** Called when the learner clicks a fold. */
  unfold(): void;
  /** Called when the extension rejects an edit. */
  refused(): void;
}

/** A range of 1-based line numbers, including both ends. */
interface LineRange {
  first: number;
  last: number;
}

/** Returns the lines from each STEP marker to its END marker, by exercise number. */
function findGaps(doc: Text): Map<number, LineRange> {
  const starts = new Map<number, number>();
  const gaps = new Map<number, LineRange>();
  for (let n = 1; n <= doc.lines; n++) {
    const [, marker, number] = /^\s*\/\/ (STEP|END) (\d+)\b/.exec(doc.line(n).text) ?? [];
    const first = starts.get(Number(number));
    if (marker === 'STEP' && !first) starts.set(Number(number), n);
    if (marker === 'END' && first && !gaps.has(Number(number))) gaps.set(Number(number), { first, last: n });
  }
  return gaps;
}

/** Extends a range to the top-level Go declaration that contains it, including the doc comment. */
function enclosingDeclaration(doc: Text, { first, last }: LineRange): LineRange {
  const text = (n: number): string => doc.line(n).text;
  const startsDeclaration = (n: number): boolean => /^(func|type|const|var|import|package)\b/.test(text(n));

  while (first > 1 && !startsDeclaration(first)) first--;
  while (first > 1 && text(first - 1).startsWith('//')) first--;
  while (last < doc.lines && !startsDeclaration(last + 1) && !text(last + 1).startsWith('//')) last++;
  while (last > first && text(last) === '') last--;
  return { first, last };
}

/** The button that is shown instead of folded lines. */
class FoldWidget extends WidgetType {
  private readonly label: string;
  private readonly open: () => void;
  constructor(label: string, open: () => void) {
    super();
    this.label = label;
    this.open = open;
  }
  override eq(other: FoldWidget): boolean {
    return other.label === this.label;
  }
  override toDOM(): HTMLElement {
    const button = document.createElement('button');
    // Tab must lead from the code to "Check". Keyboard users unfold with the checkbox "Whole file".
    button.tabIndex = -1;
    return Object.assign(button, { className: 'cm-fold', textContent: this.label, onclick: this.open });
  }
}

/** Returns the decorations that style the marker lines, tint the exercise's gap, and fold the other code. */
function decorate({ doc, selection }: EditorState, options: GapOptions): DecorationSet {
  const decorations: Range<Decoration>[] = [];
  const gaps = findGaps(doc);
  const gap = gaps.get(options.exerciseNumber);

  const addLineClass = (n: number, name: string) =>
    decorations.push(Decoration.line({ class: name }).range(doc.line(n).from));
  for (const { first, last } of gaps.values()) for (const n of [first, last]) addLineClass(n, 'cm-mark');
  if (gap) for (let n = gap.first; n <= gap.last; n++) addLineClass(n, 'cm-gap');
  if (!gap || !options.folded) return Decoration.set(decorations, true);

  // A link or a search can move the cursor into another function, so that function stays unfolded too.
  const cursor = doc.lineAt(selection.main.head).number;
  const gapAtCursor = [...gaps.values()].find((g) => g.first <= cursor && cursor <= g.last);
  const visible = [
    enclosingDeclaration(doc, gap),
    enclosingDeclaration(doc, gapAtCursor ?? { first: cursor, last: cursor }),
  ];

  // Fold the lines before each visible declaration, if there are more than two. A sentinel range past the last line
  // makes the loop fold the end of the file too.
  let foldStart = 1;
  for (const { first, last } of [
    ...visible.sort((a, b) => a.first - b.first),
    { first: doc.lines + 1, last: 0 },
  ]) {
    if (first - foldStart > 2) {
      const widget = new FoldWidget(options.hidden(first - foldStart), options.unfold);
      decorations.push(
        Decoration.replace({ widget, block: true }).range(doc.line(foldStart).from, doc.line(first - 1).to),
      );
    }
    foldStart = Math.max(foldStart, last + 1);
  }

  // Hide the empty gaps of later exercises, which would look like a second place to write in.
  for (const [number, { first, last }] of gaps) {
    const isVisibleLaterGap =
      number > options.exerciseNumber && visible.some((d) => d.first < first && last < d.last);
    if (!isVisibleLaterGap || first === gapAtCursor?.first) continue;
    if (doc.sliceString(doc.line(first).to, doc.line(last).from).trim()) continue;

    const end = doc.line(last + 1).text === '' && cursor !== last + 1 ? last + 1 : last;
    decorations.push(Decoration.replace({ block: true }).range(doc.line(first).from, doc.line(end).to));
  }
  return Decoration.set(decorations, true);
}

/** Returns the offsets of the text between a gap's two marker lines. */
const editableRange = (doc: Text, { first, last }: LineRange) => ({
  from: doc.line(first).to + 1,
  to: doc.line(last).from - 1,
});

function isEditAllowed(tr: Transaction, { exerciseNumber, folded }: GapOptions): boolean {
  // Always allow formatting and quick fixes, which carry the isolateHistory annotation. Also allow completions, which
  // may add an import outside the gap.
  if (!tr.docChanged || tr.annotation(isolateHistory) || tr.isUserEvent('input.complete')) return true;

  const { doc } = tr.startState;
  const gaps = findGaps(doc);
  if (!folded || !gaps.has(exerciseNumber)) {
    // The whole file is visible, so any edit is allowed as long as all markers remain.
    const newGaps = findGaps(tr.newDoc);
    return [...gaps.keys()].every((n) => newGaps.has(n));
  }

  // In the folded view, every change must be inside a gap.
  const ranges = [...gaps.values()].map((g) => editableRange(doc, g));
  let ok = true;
  tr.changes.iterChangedRanges((from, to) => {
    ok &&= ranges.some((r) => r.from <= from && to <= r.to);
  });
  return ok;
}

/**
 * When an input method's text is refused, Chromium drops the composition without sending compositionend. CodeMirror
 * would then ignore all keys, and call none of its key handlers. So this plugin sends that event before the next key.
 */
const endRefusedComposition = ViewPlugin.define((view) => {
  const onKeyDown = (e: KeyboardEvent): void => {
    if (view.compositionStarted && !e.isComposing)
      view.contentDOM.dispatchEvent(new CompositionEvent('compositionend'));
  };
  view.dom.addEventListener('keydown', onKeyDown, true);
  return { destroy: () => view.dom.removeEventListener('keydown', onKeyDown, true) };
});

const gapTheme = EditorView.theme({
  '.cm-line.cm-gap': {
    backgroundColor: 'color-mix(in srgb, var(--t1) 9%, transparent)',
    boxShadow: 'inset 3px 0 var(--t1)',
  },
  '.cm-mark, .cm-mark span': { color: 'var(--quiet)' },
  '@media (forced-colors: active)': { '.cm-line.cm-gap': { borderLeft: '3px solid' } },
  '.cm-gap.cm-mark': { fontWeight: 700 },
  '.cm-line.cm-gap.cm-lit': { backgroundColor: 'color-mix(in srgb, var(--now) 20%, transparent)' },
  '.cm-fold': {
    display: 'block',
    width: '100%',
    padding: '0.3rem 0.5rem',
    color: 'var(--quiet)',
    background: 'var(--sunk)',
    border: 0,
    fontFamily: 'var(--sans)',
    fontSize: 'var(--s1)',
    textAlign: 'start',
    cursor: 'pointer',
  },
});

export function gapExtension(options: GapOptions): Extension {
  // In the folded view, "select all" selects only the gap.
  const selectGap = (view: EditorView): boolean => {
    const gap = options.folded && findGaps(view.state.doc).get(options.exerciseNumber);
    if (!gap) return false;
    const { from, to } = editableRange(view.state.doc, gap);
    view.dispatch({ selection: { anchor: from, head: to } });
    return true;
  };

  return [
    EditorView.decorations.compute(['doc', 'selection'], (state) => decorate(state, options)),
    EditorState.transactionFilter.of((tr) => {
      if (isEditAllowed(tr, options)) return tr;
      options.refused();
      return [];
    }),
    keymap.of([{ key: 'Mod-a', run: selectGap }]),
    endRefusedComposition,
    gapTheme,
  ];
}
