// CodeMirror, set up for Go: one view, and for each file a state with its own
// history, so that undo never crosses from one file to another.

import { closeBrackets, closeBracketsKeymap, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands';
import { go } from '@codemirror/lang-go';
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  indentUnit,
  syntaxHighlighting,
} from '@codemirror/language';
import { type Diagnostic, lintGutter, lintKeymap, setDiagnostics } from '@codemirror/lint';
import { diff, unifiedMergeView } from '@codemirror/merge';
import { highlightSelectionMatches, searchKeymap } from '@codemirror/search';
import { Compartment, EditorState, type Extension } from '@codemirror/state';
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  highlightActiveLineGutter,
  keymap,
  lineNumbers,
  ViewPlugin,
} from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { Lang } from '../base/lang.ts';
import type { Edit, Files, Finding, Fix, Problem } from '../grader/api.ts';
import type { CodeHighlight } from '../livecluster/model.ts';
import { type LanguageHooks, languageFeatures } from './languageFeatures.ts';
import { highlightEffect, lineHighlight } from './lineHighlight.ts';
import { toEditorChanges, toUtf16Offset } from './offsets.ts';

// All colours have enough contrast on tinted lines too.
const light = HighlightStyle.define([
  { tag: tags.keyword, color: '#770088' },
  { tag: [tags.string, tags.character], color: '#a01010' },
  { tag: [tags.number, tags.bool], color: '#0f5c3d' },
  { tag: tags.comment, color: '#4a5c65' },
  { tag: [tags.typeName, tags.standard(tags.name)], color: '#005a70' },
  { tag: tags.function(tags.variableName), color: '#1740b0' },
]);

const dark = HighlightStyle.define(
  [
    { tag: tags.keyword, color: '#d7aef2' },
    { tag: [tags.string, tags.character], color: '#c3e88d' },
    { tag: tags.number, color: '#ffab91' },
    { tag: tags.comment, color: '#aab6c8' },
    { tag: [tags.typeName, tags.standard(tags.name)], color: '#82d2ff' },
    { tag: tags.function(tags.variableName), color: '#9ecbff' },
  ],
  { themeType: 'dark' },
);

const look = EditorView.theme({
  '&': {
    height: '100%',
    fontSize: 'var(--code-size, 0.78rem)',
    backgroundColor: 'var(--sl-color-bg)',
    color: 'var(--sl-color-text)',
  },
  '.cm-scroller': { fontFamily: 'var(--__sl-font-mono, ui-monospace, monospace)', lineHeight: '1.5' },
  // The rest of a long line is indented.
  '.cm-content .cm-line': { paddingLeft: 'calc(6px + 6ch)', textIndent: '-6ch' },
  '.cm-note': { textIndent: 0 },
  '.cm-gutters': {
    backgroundColor: 'var(--sl-color-bg-nav)',
    color: 'var(--sl-color-gray-2)',
    border: 'none',
  },
  '.cm-activeLine, .cm-activeLineGutter': {
    backgroundColor: 'color-mix(in srgb, var(--sl-color-accent) 10%, transparent)',
  },
  // The gutter and tinted lines would cover two sides of the editor's own outline.
  '&.cm-focused': { outline: 'none' },
  '&.cm-focused::after': {
    content: '""',
    position: 'absolute',
    inset: 0,
    zIndex: 201,
    border: '2px solid var(--sl-color-accent)',
    pointerEvents: 'none',
  },
  '.cm-cursor': { borderLeftColor: 'var(--sl-color-text)' },
  '.cm-tooltip': {
    backgroundColor: 'var(--sl-color-bg-nav)',
    color: 'var(--sl-color-text)',
    border: '1px solid var(--sl-color-gray-5)',
  },
  '&.cm-editor .cm-tooltip-autocomplete > ul > li[aria-selected]': {
    backgroundColor: 'var(--ink)',
    color: 'var(--on-ink)',
  },
  '.cm-completionDetail': { opacity: 0.75 },
  '.cm-completionInfo, .cm-meaning': { maxWidth: '32rem', padding: '0.4rem 0.6rem', whiteSpace: 'pre-line' },
  '.cm-meaning pre': { margin: 0, whiteSpace: 'pre-wrap', fontWeight: 600 },
  '.cm-panels': { backgroundColor: 'var(--sl-color-bg-nav)', color: 'var(--sl-color-text)' },
});

/** A verdict or an error takes room from the editor's lower end. It must not cover the cursor's line. */
const keepCursor = ViewPlugin.define((view) => {
  const box = view.scrollDOM;
  let height = 0;
  const observer = new ResizeObserver(() => {
    const { top, bottom } = view.lineBlockAt(view.state.selection.main.head);
    const covered = bottom > box.scrollTop + box.clientHeight && top < box.scrollTop + height;
    if (covered) box.scrollTop = Math.min(top, box.scrollTop + Math.max(0, height - box.clientHeight));
    height = box.clientHeight;
  });
  observer.observe(box);
  return { destroy: () => observer.disconnect() };
});

/** Without the focus, only the editor scrolls. On a phone, the page would leave the task or the cluster. */
const scrollAlone = EditorView.scrollHandler.of((view, { head }) => {
  if (view.hasFocus) return false;
  view.scrollDOM.scrollTop = view.lineBlockAt(head).top - view.scrollDOM.clientHeight / 2;
  return true;
});

/** What would remove a problem. */
export const fixesOf = (p: Problem, fixes: readonly Fix[]): Fix[] =>
  fixes.filter((f) => f.file === p.file && f.line === p.line && f.col === p.col);

export interface EditorHooks extends LanguageHooks {
  /** A file's text has changed. */
  changed(path: string, text: string): void;
  format(): void;
  run(): void;
  fix(fix: Fix): void;
}

export class Editor {
  readonly view: EditorView;
  private path = '';
  private readonly states = new Map<string, EditorState>();
  private readonly hooks: EditorHooks;
  private readonly theme = new Compartment();
  private readonly merge = new Compartment();
  private readonly extra = new Compartment();
  private extension: Extension = [];
  private readonly themeWatcher = new MutationObserver(() => this.recolour());
  private original: string | null = null;
  private readonly label: string;

  constructor(place: HTMLElement, label: string, hooks: EditorHooks) {
    this.hooks = hooks;
    this.label = label;
    this.view = new EditorView({ parent: place });
    this.themeWatcher.observe(document.documentElement, { attributeFilter: ['data-theme'] });
  }

  get text(): string {
    return this.view.state.doc.toString();
  }

  /** Adds an extension to all files. It replaces the one that was added before. */
  setExtension(extension: Extension): void {
    this.extension = extension;
    this.view.dispatch({ effects: this.extra.reconfigure(extension) });
  }

  private extensions(path: string): Extension[] {
    return [
      this.extra.of([]),
      lineNumbers(),
      EditorView.lineWrapping,
      lineHighlight,
      highlightActiveLineGutter(),
      lintGutter(),
      history(),
      drawSelection(),
      indentOnInput(),
      bracketMatching(),
      closeBrackets(),
      highlightActiveLine(),
      highlightSelectionMatches(),
      EditorState.tabSize.of(2),
      keepCursor,
      scrollAlone,
      indentUnit.of('\t'),
      path.endsWith('.go') ? [go(), languageFeatures(this.hooks)] : [],
      keymap.of([
        {
          key: 'Mod-Enter',
          run: () => {
            this.hooks.run();
            return true;
          },
        },
        {
          key: 'Mod-s',
          run: () => {
            this.hooks.format();
            return true;
          },
        },
        {
          key: 'Shift-Alt-f',
          run: () => {
            this.hooks.format();
            return true;
          },
        },
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...searchKeymap,
        ...historyKeymap,
        ...completionKeymap,
        ...lintKeymap,
        indentWithTab,
      ]),
      // Tab leaves after Esc, even if that Esc has ended a completion or a selection. Typing undoes this.
      EditorView.domEventObservers({
        keyup(e, view) {
          if (e.key === 'Escape') view.setTabFocusMode(60_000);
        },
      }),
      EditorView.contentAttributes.of({ 'aria-label': `${this.label}: ${path}`, tabindex: '0' }),
      this.theme.of(this.colours()),
      this.merge.of([]),
      look,
      EditorView.updateListener.of((u) => {
        if (u.docChanged && path === this.path) this.hooks.changed(path, u.state.doc.toString());
      }),
    ];
  }

  private colours(): Extension {
    const isDark = document.documentElement.dataset['theme'] === 'dark';
    return [
      EditorView.theme({}, { dark: isDark }),
      syntaxHighlighting(isDark ? dark : light, { fallback: true }),
    ];
  }

  private recolour(): void {
    this.view.dispatch({ effects: this.theme.reconfigure(this.colours()) });
  }

  /** Shows a file; its history is kept. */
  show(path: string, text: string): void {
    if (path === this.path) this.replace(text);
    if (this.path) this.states.set(this.path, this.view.state);
    this.path = path;
    let state = this.states.get(path);
    if (!state || state.doc.toString() !== text)
      state = EditorState.create({ doc: text, extensions: this.extensions(path) });
    this.view.setState(state);
    this.recolour();
    this.setExtension(this.extension);
    if (this.original !== null) this.showDiff(this.original);
  }

  /** Forgets files that are gone. */
  retainFiles(files: Files): void {
    for (const p of this.states.keys()) if (!(p in files)) this.states.delete(p);
    if (!(this.path in files)) this.path = '';
  }

  /** Shows what differs from a text, or with null no longer. */
  showDiff(original: string | null): void {
    this.original = original;
    this.view.dispatch({
      effects: this.merge.reconfigure(
        original === null ? [] : unifiedMergeView({ original, mergeControls: true }),
      ),
    });
  }

  /** Replaces the text, as one step of undo, where it differs. */
  replace(text: string): void {
    const old = this.view.state.doc.toString();
    if (old === text) return;
    // Small changes keep the cursor in its place.
    const pieces = diff(old, text, { scanLimit: 500 });
    this.view.dispatch({
      changes: pieces.map((p) => ({ from: p.fromA, to: p.toA, insert: text.slice(p.fromB, p.toB) })),
      annotations: isolateHistory.of('full'),
    });
  }

  /** The word at a position, or ''. */
  wordAt(at: number): string {
    const word = this.view.state.wordAt(at);
    return word ? this.view.state.sliceDoc(word.from, word.to) : '';
  }

  /** Changes the text, as one step of undo. */
  applyEdits(edits: readonly Edit[]): void {
    this.view.dispatch({
      changes: toEditorChanges(this.view.state.doc.toString(), edits),
      annotations: isolateHistory.of('full'),
    });
  }

  /** Marks the problems and findings of the file shown. */
  showDiagnostics(problems: Problem[], findings: Finding[], fixes: Fix[], lang: Lang): void {
    const { doc } = this.view.state;
    const place = (at: number, col: number): { from: number; to: number } => {
      const line = doc.line(at);
      const from = line.from + Math.min(toUtf16Offset(line.text, col - 1), line.length);
      const word = /^[\p{L}\p{N}_]+/u.exec(line.text.slice(from - line.from))?.[0].length ?? 1;
      return { from, to: Math.min(from + Math.max(word, 1), line.to) };
    };
    const marks: Diagnostic[] = [
      ...problems
        .filter((p) => p.line && p.line <= doc.lines)
        .map(
          (p): Diagnostic => ({
            ...place(p.line!, p.col ?? 1),
            severity: 'error',
            message: p.reason[lang] + (p.advice ? `\n${p.advice[lang]}` : ''),
            actions: fixesOf(p, fixes).map((f) => ({
              name: f.title[lang],
              apply: () => this.hooks.fix(f),
            })),
          }),
        ),
      ...findings
        .filter((f) => f.line <= doc.lines)
        .map(
          (f): Diagnostic => ({
            ...place(f.line, f.col),
            severity: 'warning',
            message: f.message[lang],
            source: f.check,
          }),
        ),
    ];
    this.view.dispatch(setDiagnostics(this.view.state, marks));
  }

  /** Lights up lines of the file shown, or none. */
  setHighlight(light: CodeHighlight | undefined): void {
    this.view.dispatch({ effects: highlightEffect(light, this.path, this.view.state.doc) });
  }

  goToLine(line: number, focus = true, side: 'start' | 'end' = 'start'): void {
    const { doc } = this.view.state;
    const at = doc.line(Math.min(Math.max(line, 1), doc.lines));
    this.view.dispatch({
      selection: { anchor: side === 'end' ? at.to : at.from },
      effects: EditorView.scrollIntoView(at.from, { y: 'center' }),
    });
    if (focus) this.view.focus();
  }

  close(): void {
    this.themeWatcher.disconnect();
    this.view.destroy();
  }
}
