// Makes the editor show one step: its gap is tinted, its marks can't be deleted, and other functions are folded.

import { isolateHistory } from '@codemirror/commands';
import { EditorState, type Extension, type Range, type Text, type Transaction } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, keymap, WidgetType } from '@codemirror/view';

export interface GapOptions {
  exerciseNumber: number;
  /** Other functions are hidden, and only gaps can be edited. */
  folded: boolean;
  /** The text for a number of hidden lines. */
  hidden(lines: number): string;
  unfold(): void;
  /** An edit was refused. */
  refused(): void;
}

/** Lines, including both ends. */
interface Lines {
  first: number;
  last: number;
}

/** The lines of each step's two marks. */
function gapsOf(doc: Text): Map<number, Lines> {
  const starts = new Map<number, number>();
  const gaps = new Map<number, Lines>();
  for (let n = 1; n <= doc.lines; n++) {
    const [, mark, step] = /^\s*\/\/ (STEP|END) (\d+)\b/.exec(doc.line(n).text) ?? [];
    const first = starts.get(Number(step));
    if (mark === 'STEP' && !first) starts.set(Number(step), n);
    if (mark === 'END' && first && !gaps.has(Number(step))) gaps.set(Number(step), { first, last: n });
  }
  return gaps;
}

/** Widens lines to the declaration around them, with its comment. */
function declaration(doc: Text, { first, last }: Lines): Lines {
  const text = (n: number): string => doc.line(n).text;
  const starts = (n: number): boolean => /^(func|type|const|var|import|package)\b/.test(text(n));
  while (first > 1 && !starts(first)) first--;
  while (first > 1 && text(first - 1).startsWith('//')) first--;
  while (last < doc.lines && !starts(last + 1) && !text(last + 1).startsWith('//')) last++;
  while (last > first && text(last) === '') last--;
  return { first, last };
}

class Fold extends WidgetType {
  private readonly label: string;
  private readonly open: () => void;
  constructor(label: string, open: () => void) {
    super();
    this.label = label;
    this.open = open;
  }
  override eq(other: Fold): boolean {
    return other.label === this.label;
  }
  override toDOM(): HTMLElement {
    const button = document.createElement('button');
    return Object.assign(button, { className: 'cm-fold', textContent: this.label, onclick: this.open });
  }
}

function decorate({ doc, selection }: EditorState, focus: GapOptions): DecorationSet {
  const all: Range<Decoration>[] = [];
  const gaps = gapsOf(doc);
  const gap = gaps.get(focus.exerciseNumber);
  const style = (n: number, name: string) =>
    all.push(Decoration.line({ class: name }).range(doc.line(n).from));
  for (const { first, last } of gaps.values()) for (const n of [first, last]) style(n, 'cm-mark');
  if (gap) for (let n = gap.first; n <= gap.last; n++) style(n, 'cm-gap');
  if (!gap || !focus.folded) return Decoration.set(all, true);

  // Links and searches move the cursor, so its function stays open too.
  const cursor = doc.lineAt(selection.main.head).number;
  const inside = [...gaps.values()].find((g) => g.first <= cursor && cursor <= g.last);
  const open = [declaration(doc, gap), declaration(doc, inside ?? { first: cursor, last: cursor })];
  let next = 1;
  for (const { first, last } of [
    ...open.sort((a, b) => a.first - b.first),
    { first: doc.lines + 1, last: 0 },
  ]) {
    if (first - next > 2) {
      const widget = new Fold(focus.hidden(first - next), focus.unfold);
      all.push(
        Decoration.replace({ widget, block: true }).range(doc.line(next).from, doc.line(first - 1).to),
      );
    }
    next = Math.max(next, last + 1);
  }
  // The empty gap of a later step would look like a second place to write in.
  for (const [step, { first, last }] of gaps) {
    const later = step > focus.exerciseNumber && open.some((d) => d.first < first && last < d.last);
    if (!later || first === inside?.first) continue;
    if (doc.sliceString(doc.line(first).to, doc.line(last).from).trim()) continue;
    const end = doc.line(last + 1).text === '' && cursor !== last + 1 ? last + 1 : last;
    all.push(Decoration.replace({ block: true }).range(doc.line(first).from, doc.line(end).to));
  }
  return Decoration.set(all, true);
}

/** The positions between two marks. */
const inner = (doc: Text, { first, last }: Lines) => ({
  from: doc.line(first).to + 1,
  to: doc.line(last).from - 1,
});

function allowed(tr: Transaction, { exerciseNumber, folded }: GapOptions): boolean {
  // The page's own changes are formatting and fixes. A completion may add an import.
  if (!tr.docChanged || tr.annotation(isolateHistory) || tr.isUserEvent('input.complete')) return true;
  const { doc } = tr.startState;
  const gaps = gapsOf(doc);
  if (!folded || !gaps.has(exerciseNumber)) {
    const kept = gapsOf(tr.newDoc);
    return [...gaps.keys()].every((n) => kept.has(n));
  }
  const rooms = [...gaps.values()].map((g) => inner(doc, g));
  let ok = true;
  tr.changes.iterChangedRanges((from, to) => {
    ok &&= rooms.some((r) => r.from <= from && to <= r.to);
  });
  return ok;
}

const look = EditorView.theme({
  '.cm-line.cm-gap': {
    backgroundColor: 'color-mix(in srgb, var(--t1) 9%, transparent)',
    boxShadow: 'inset 3px 0 var(--t1)',
  },
  '.cm-mark, .cm-mark span': { color: 'var(--quiet)' },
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

export function gapExtension(focus: GapOptions): Extension {
  const selectGap = (view: EditorView): boolean => {
    const gap = focus.folded && gapsOf(view.state.doc).get(focus.exerciseNumber);
    if (!gap) return false;
    const { from, to } = inner(view.state.doc, gap);
    view.dispatch({ selection: { anchor: from, head: to } });
    return true;
  };
  return [
    EditorView.decorations.compute(['doc', 'selection'], (state) => decorate(state, focus)),
    EditorState.transactionFilter.of((tr) => {
      if (allowed(tr, focus)) return tr;
      focus.refused();
      return [];
    }),
    keymap.of([{ key: 'Mod-a', run: selectGap }]),
    look,
  ];
}
