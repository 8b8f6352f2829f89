// The code editor of the coding pages: CodeMirror, configured for Go. There is one view, but each file has a separate
// editor state with its undo history, so that undo never affects another file.

import {
  acceptCompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  completionKeymap,
} from '@codemirror/autocomplete';
import {
  defaultKeymap,
  history,
  historyField,
  historyKeymap,
  indentWithTab,
  isolateHistory,
} from '@codemirror/commands';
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
import {
  Annotation,
  type ChangeSet,
  Compartment,
  EditorState,
  type Extension,
  type StateEffect,
  StateField,
} from '@codemirror/state';
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  highlightActiveLineGutter,
  type KeyBinding,
  keymap,
  lineNumbers,
  ViewPlugin,
} from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { Lang } from '../base/lang.ts';
import type { Edit, Files, Finding, Fix, Problem } from '../grader/api.ts';
import type { CodeHighlight } from '../livecluster/model.ts';
import { editorPhrases } from './editorPhrases.ts';
import { type LanguageHooks, languageFeatures } from './languageFeatures.ts';
import { highlightEffect, lineHighlight } from './lineHighlight.ts';
import { toEditorChanges, toUtf16Offset } from './offsets.ts';

// All syntax colors have enough contrast even on the tinted background of highlighted lines.
const lightSyntax = HighlightStyle.define([
  { tag: tags.keyword, color: '#770088' },
  { tag: [tags.string, tags.character], color: '#a01010' },
  { tag: [tags.number, tags.bool], color: '#0f5c3d' },
  { tag: tags.comment, color: '#4a5c65' },
  { tag: [tags.typeName, tags.standard(tags.name)], color: '#005a70' },
  { tag: tags.function(tags.variableName), color: '#1740b0' },
]);

const darkSyntax = HighlightStyle.define(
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

const baseTheme = EditorView.theme({
  '&': {
    height: '100%',
    fontSize: 'var(--code-size, clamp(0.78rem, 0.73vw, 0.95rem))',
    backgroundColor: 'var(--sl-color-bg)',
    color: 'var(--sl-color-text)',
  },
  '.cm-scroller': {
    fontFamily: 'var(--__sl-font-mono, ui-monospace, monospace)',
    lineHeight: 'var(--code-leading, 1.4)',
  },
  // When a long line wraps, its continuation is indented.
  '.cm-content .cm-line': { paddingLeft: 'calc(6px + 6ch)', textIndent: '-6ch' },
  '.cm-note': { textIndent: 0 },
  '.cm-gutters': {
    backgroundColor: 'var(--sl-color-bg-nav)',
    color: 'var(--quiet)',
    border: 'none',
  },
  '.cm-gutter.cm-gutter-lint': { width: '1em' },
  '.cm-gutter .cm-lint-marker': { width: '0.7em', height: '0.7em', marginTop: '0.15em' },
  '.cm-activeLine, .cm-activeLineGutter': {
    backgroundColor: 'color-mix(in srgb, var(--sl-color-accent) 6%, transparent)',
  },
  // The focus ring is drawn as an overlay, because the gutter and tinted lines would cover two sides of an outline.
  '&.cm-focused': { outline: 'none' },
  '&.cm-focused::after': {
    content: '""',
    position: 'absolute',
    inset: 0,
    zIndex: 201,
    border: '1px solid var(--edge)',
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
  // This separator is only spoken. Without it, the name "mu" and its type would be one word, "musync.Mutex".
  '.cm-completionDetail::before': { content: '"" / " "' },
  '.cm-completionInfo, .cm-meaning': { maxWidth: '32rem', padding: '0.4rem 0.6rem', whiteSpace: 'pre-line' },
  '.cm-meaning pre': { margin: 0, whiteSpace: 'pre-wrap', fontWeight: 600 },
  '.cm-panels': { backgroundColor: 'var(--sl-color-bg-nav)', color: 'var(--sl-color-text)' },
});

/** Keeps the cursor's line visible when the editor shrinks because a verdict or an error appears below it. */
const keepCursorVisible = ViewPlugin.define((view) => {
  const scroller = view.scrollDOM;
  let oldHeight = 0;
  const observer = new ResizeObserver(() => {
    const { top, bottom } = view.lineBlockAt(view.state.selection.main.head);
    const covered =
      bottom + view.defaultLineHeight > scroller.scrollTop + scroller.clientHeight &&
      top < scroller.scrollTop + oldHeight;
    if (covered)
      scroller.scrollTop = Math.min(top, scroller.scrollTop + Math.max(0, oldHeight - scroller.clientHeight));
    oldHeight = scroller.clientHeight;
  });
  observer.observe(scroller);
  return { destroy: () => observer.disconnect() };
});

const isPhone = (): boolean => matchMedia('(max-width: 36rem)').matches;

/**
 * On a phone, the toolbar sticks to the bottom of the screen, where it would cover the cursor. EditorView.scrollMargins
 * is unsuitable, because CodeMirror hides the completions and tooltips of the lines inside such a margin.
 */
const keepCursorAboveToolbar = EditorView.cursorScrollMargin.compute(['selection'], () => ({
  x: 5,
  y: isPhone() ? 64 : 5,
}));

/** Marks a jump that the learner didn't ask for, such as the jump to a failure's cause. */
const unaskedJump = Annotation.define<boolean>();

/** Whether the cursor is still where such a jump has put it. */
const isAfterUnaskedJump = StateField.define<boolean>({
  create: () => false,
  update: (was, tr) => tr.annotation(unaskedJump) ?? (was && !tr.selection && !tr.docChanged),
});

/**
 * Scrolls only the editor, if it isn't focused or the learner didn't ask for the jump. By default, the whole page would
 * scroll too, and on a phone it would move away from the task, the cluster or the verdict.
 */
export const scrollEditorOnly = EditorView.scrollHandler.of((view, { head }) => {
  if (view.hasFocus && !view.state.field(isAfterUnaskedJump, false)) return false;

  // A phone's first screen has room for only the first few lines of the editor.
  const center = view.scrollDOM.clientHeight / 2;
  const roomAbove = isPhone() ? Math.min(center, 4 * view.defaultLineHeight) : center;
  view.scrollDOM.scrollTop = view.lineBlockAt(head).top - roomAbove;
  return true;
});

function colorTheme(): Extension {
  const isDark = document.documentElement.dataset['theme'] === 'dark';
  return [
    EditorView.theme({}, { dark: isDark }),
    syntaxHighlighting(isDark ? darkSyntax : lightSyntax, { fallback: true }),
  ];
}

/** The extensions for a read-only text. `label` is its name for screen readers. */
export const plainText = (label: string): Extension => [
  EditorView.lineWrapping,
  EditorView.editable.of(false),
  EditorState.readOnly.of(true),
  EditorState.tabSize.of(2),
  EditorView.contentAttributes.of({ 'aria-label': label }),
  editorPhrases(),
  colorTheme(),
  baseTheme,
];

const readOnlyText = (path: string): Extension => [
  lineNumbers(),
  path.endsWith('.go') ? go() : [],
  plainText(path),
];

/** Only the visible lines are in the document, so the browser's own search would miss the others. */
export const searchableText: Extension = [
  keymap.of(searchKeymap),
  EditorView.contentAttributes.of({ tabindex: '0' }),
];

/** Shows a read-only file, and returns a function that removes it. The given line is marked and focused. */
export function mountReader(parent: Element, path: string, text: string, line: number): () => void {
  const extensions = [readOnlyText(path), lineHighlight, searchableText];
  const view = new EditorView({ parent, doc: text, extensions });
  const { doc } = view.state;
  if (line && line <= doc.lines) {
    const main = { file: path, from: line, to: line };
    const anchor = doc.line(line).from;
    const mark = highlightEffect({ spans: [main], notes: [], main }, path, doc);
    view.dispatch({
      selection: { anchor },
      effects: [mark, EditorView.scrollIntoView(anchor, { y: 'center' })],
    });
    view.focus();
  }
  return () => view.destroy();
}

/**
 * Shows a read-only diff of a file, and returns a function that removes it. `unchangedLabel` stands for folded lines,
 * with a $ for their number.
 */
export function mountDiff(
  parent: Element,
  path: string,
  before: string,
  after: string,
  unchangedLabel: string,
): () => void {
  const view = new EditorView({
    parent,
    doc: after,
    extensions: [
      readOnlyText(path),
      EditorState.phrases.of({ '$ unchanged lines': unchangedLabel }),
      unifiedMergeView({
        original: before,
        mergeControls: false,
        gutter: false,
        collapseUnchanged: {},
        // With the default limit, two edits far apart in a long file would mark all lines between them.
        diffConfig: { scanLimit: 20_000, timeout: 500 },
      }),
    ],
  });
  return () => view.destroy();
}

/** Returns the changes that lead to `text`. They cover only the ranges that differ, so the cursor keeps its place. */
function changesTo(state: EditorState, text: string): ChangeSet {
  // The editor's lines always end in "\n". An imported file's "\r\n" is not a change.
  const target = state.toText(text).toString();
  const pieces = diff(state.doc.toString(), target, { scanLimit: 500 });
  return state.changes(
    pieces.map((p) => ({ from: p.fromA, to: p.toA, insert: target.slice(p.fromB, p.toB) })),
  );
}

/** Binds a key to an action that always consumes the key press. */
function bindKey(key: string, action: () => void): KeyBinding {
  const run = (): boolean => {
    action();
    return true;
  };
  return { key, run };
}

/** Returns the quick fixes that apply to a problem. */
export const fixesOf = (p: Problem, fixes: readonly Fix[]): Fix[] =>
  fixes.filter((f) => f.file === p.file && f.line === p.line && f.col === p.col);

/** The callbacks through which the editor reports edits and commands. */
export interface EditorHooks extends LanguageHooks {
  /** Called after each change to a file's text. */
  changed(path: string, text: string): void;
  /** Formats the open file (Ctrl+S). */
  format(): void;
  /** Runs the tests (Ctrl+Enter). */
  run(): void;
  /** Applies a quick fix. */
  fix(fix: Fix): void;
}

/** A page has at most one Editor. */
const DESCRIPTION_ID = 'editor-description';

export class Editor {
  readonly view: EditorView;
  /** The path of the open file, or '' if there is none. */
  private path = '';
  /** The saved editor states and scroll positions of previously opened files, by path. */
  private readonly states = new Map<string, { state: EditorState; scroll: StateEffect<unknown> }>();
  private readonly hooks: EditorHooks;
  private readonly themeCompartment = new Compartment();
  private readonly pageCompartment = new Compartment();
  /** The extension that the page passed to `setExtension`. */
  private pageExtension: Extension = [];
  private readonly themeWatcher = new MutationObserver(() => this.updateColors());
  /** The editor's name for screen readers. */
  private readonly label: string;

  constructor(parent: HTMLElement, label: string, description: string, hooks: EditorHooks) {
    this.hooks = hooks;
    this.label = label;
    this.view = new EditorView({ parent: parent });
    parent.append(
      Object.assign(document.createElement('span'), {
        id: DESCRIPTION_ID,
        hidden: true,
        textContent: description,
      }),
    );
    this.themeWatcher.observe(document.documentElement, { attributeFilter: ['data-theme'] });
  }

  get text(): string {
    return this.view.state.doc.toString();
  }

  /** Sets a page-specific extension for all files, replacing the previous one. */
  setExtension(extension: Extension): void {
    this.pageExtension = extension;
    this.view.dispatch({ effects: this.pageCompartment.reconfigure(extension) });
  }

  private extensions(path: string): Extension[] {
    return [
      this.pageCompartment.of([]),
      lineNumbers(),
      EditorView.lineWrapping,
      lineHighlight,
      highlightActiveLineGutter(),
      editorPhrases(),
      lintGutter(),
      history(),
      drawSelection(),
      indentOnInput(),
      bracketMatching(),
      closeBrackets(),
      highlightActiveLine(),
      highlightSelectionMatches(),
      EditorState.tabSize.of(2),
      keepCursorVisible,
      isAfterUnaskedJump,
      scrollEditorOnly,
      keepCursorAboveToolbar,
      indentUnit.of('\t'),
      path.endsWith('.go') ? [go(), languageFeatures(this.hooks)] : [],
      keymap.of([
        bindKey('Mod-Enter', () => {
          // When the list closes, a screen reader reads the editor again. That must not delay the verdict.
          closeCompletion(this.view);
          this.hooks.run();
        }),
        bindKey('Mod-s', () => this.hooks.format()),
        bindKey('Shift-Alt-f', () => this.hooks.format()),
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...searchKeymap,
        ...historyKeymap,
        ...completionKeymap,
        ...lintKeymap,
        { key: 'Tab', run: acceptCompletion },
        indentWithTab,
      ]),
      // After Escape, Tab moves the focus out of the editor instead of indenting. That lasts for a minute, or until
      // the learner types again. The key is observed rather than bound, so this also works if the same press of Escape
      // closed the completion list or cleared a selection.
      EditorView.domEventObservers({
        keyup(e, view) {
          if (e.key === 'Escape') view.setTabFocusMode(60_000);
          // The browser doesn't scroll to an editor that Tab focuses, if its hidden first lines lie in the window.
          if (e.key === 'Tab') view.dispatch({ scrollIntoView: true });
        },
      }),
      // A dropped file is for the page to import. By default, CodeMirror would also paste its text.
      EditorView.domEventHandlers({ drop: (e) => Boolean(e.dataTransfer?.files.length) }),
      EditorView.contentAttributes.of({
        'aria-label': `${this.label}: ${path}`,
        'aria-describedby': DESCRIPTION_ID,
        tabindex: '0',
      }),
      this.themeCompartment.of(colorTheme()),
      baseTheme,
      EditorView.updateListener.of((u) => {
        if (u.docChanged && path === this.path) this.hooks.changed(path, u.state.doc.toString());
      }),
    ];
  }

  private updateColors(): void {
    this.view.dispatch({ effects: this.themeCompartment.reconfigure(colorTheme()) });
  }

  /**
   * Opens a file, with its earlier selection and scroll position.
   *
   * If the text has changed outside the editor, a new undo history starts. For example, a lab page shows the skeleton
   * until the stored code has loaded. Undoing that change would overwrite the learner's work.
   */
  show(path: string, text: string): void {
    // Setting a state redraws every line. A screen reader would read the cursor's line as new text, before a verdict.
    if (path === this.path && changesTo(this.view.state, text).empty) return;

    if (this.path) this.states.set(this.path, { state: this.view.state, scroll: this.view.scrollSnapshot() });

    this.path = path;
    const saved = this.states.get(path);
    if (saved) {
      const changes = changesTo(saved.state, text);
      const selection = saved.state.selection.map(changes);
      this.view.setState(
        changes.empty
          ? saved.state
          : EditorState.create({ doc: text, selection, extensions: this.extensions(path) }),
      );
      this.view.dispatch({ effects: saved.scroll.map(changes) ?? [] });
    } else {
      this.view.setState(EditorState.create({ doc: text, extensions: this.extensions(path) }));
      this.view.scrollDOM.scrollTop = 0;
    }

    this.updateColors();
    this.setExtension(this.pageExtension);
  }

  /** Copies the open file's selection and undo history to another path, for a file that is being renamed. */
  copyStateTo(path: string): void {
    const fields = { history: historyField };
    const state = EditorState.fromJSON(
      this.view.state.toJSON(fields),
      { extensions: this.extensions(path) },
      fields,
    );
    this.states.set(path, { state, scroll: this.view.scrollSnapshot() });
  }

  /** Discards the saved state, including the undo history, of every file that is not in `files`. */
  retainFiles(files: Files): void {
    for (const p of this.states.keys()) if (!(p in files)) this.states.delete(p);
    if (!(this.path in files)) this.path = '';
  }

  /** Replaces the text of the open file, as a single undoable change. For text from the storage, use `show`. */
  replace(text: string): void {
    const changes = changesTo(this.view.state, text);
    if (!changes.empty) this.view.dispatch({ changes, annotations: isolateHistory.of('full') });
  }

  /** Returns the word at a UTF-16 offset, or '' if there is none. */
  wordAt(at: number): string {
    const word = this.view.state.wordAt(at);
    return word ? this.view.state.sliceDoc(word.from, word.to) : '';
  }

  /**
   * Applies edits to the open file, as a single undoable change. Their offsets refer to `source`, whose lines may end
   * in "\r\n", unlike the editor's.
   */
  applyEdits(edits: readonly Edit[], source: string): void {
    const position = (offset: number): number => this.view.state.toText(source.slice(0, offset)).length;
    this.view.dispatch({
      changes: toEditorChanges(source, edits).map((c) => ({
        ...c,
        from: position(c.from),
        to: position(c.to),
      })),
      annotations: isolateHistory.of('full'),
    });
  }

  /** Underlines errors (`problems`) and warnings (`findings`). All of them must belong to the open file. */
  showDiagnostics(problems: Problem[], findings: Finding[], fixes: Fix[], lang: Lang): void {
    const { doc } = this.view.state;

    // Go reports only where an error starts, as a line and a 1-based column in bytes. Underline the word there.
    const wordRange = (lineNumber: number, col: number): { from: number; to: number } => {
      const line = doc.line(lineNumber);
      const from = line.from + Math.min(toUtf16Offset(line.text, col - 1), line.length);
      const wordLength = /^[\p{L}\p{N}_]+/u.exec(line.text.slice(from - line.from))?.[0].length ?? 1;
      return { from, to: Math.min(from + Math.max(wordLength, 1), line.to) };
    };

    const diagnostics: Diagnostic[] = [
      ...problems
        .filter((p) => p.line && p.line <= doc.lines)
        .map(
          (p): Diagnostic => ({
            ...wordRange(p.line!, p.col ?? 1),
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
            ...wordRange(f.line, f.col),
            severity: 'warning',
            message: f.message[lang],
            source: f.check,
          }),
        ),
    ];
    this.view.dispatch(setDiagnostics(this.view.state, diagnostics));
  }

  /** Shows the part of a highlight that lies in the open file. Passing undefined clears the highlight. */
  setHighlight(highlight: CodeHighlight | undefined): void {
    this.view.dispatch({ effects: highlightEffect(highlight, this.path, this.view.state.doc) });
  }

  /** Moves the cursor to the start or the end of a 1-based line, and scrolls that line to the center. */
  goToLine(line: number, focus = true, side: 'start' | 'end' = 'start'): void {
    const { doc } = this.view.state;
    const target = doc.line(Math.min(Math.max(line, 1), doc.lines));
    const at = side === 'end' ? target.to : target.from;
    this.select(at, at, focus);
    if (focus) this.view.focus();
  }

  /** Selects the text between two offsets, and scrolls it to the center. */
  select(anchor: number, head = anchor, isAskedFor = true): void {
    this.view.dispatch({
      selection: { anchor, head },
      annotations: unaskedJump.of(!isAskedFor),
      effects: EditorView.scrollIntoView(head, { y: 'center' }),
    });
  }

  close(): void {
    this.themeWatcher.disconnect();
    this.view.destroy();
  }
}
