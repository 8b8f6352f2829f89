// Adds completion, hover tooltips, go-to-definition and rename to the editor.
//
// The Go package internal/source/editor analyzes the code in a web worker. The website doesn't use gopls, which is
// large and needs to start processes.

import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
  closeCompletion,
  insertCompletionText,
  pickedCompletion,
  selectedCompletion,
} from '@codemirror/autocomplete';
import { type Extension, Prec } from '@codemirror/state';
import { EditorView, hoverTooltip, keymap } from '@codemirror/view';
import type { EditorResponses } from '../grader/api.ts';
import { toEditorChanges, toUtf8Offset, toUtf16Offset } from './offsets.ts';

/**
 * Sends a query, such as 'hover', about a place in the open file. `text` is the file's content, and `at` is a UTF-8
 * byte offset into it. Resolves to undefined if the type checker is not loaded yet.
 */
export type LanguageQuery = <Q extends keyof EditorResponses>(
  question: Q,
  text: string,
  at: number,
  name?: string,
) => Promise<EditorResponses[Q] | undefined>;

export interface LanguageHooks {
  query: LanguageQuery;
  /** Jumps to the declaration of the identifier at a UTF-16 offset. */
  goToDefinition(at: number): void;
  /** Starts renaming the identifier at a UTF-16 offset. */
  rename(at: number): void;
}

/** Maps a kind of completion to CodeMirror's icon name, where the two differ. */
const ICONS: Record<string, string> = { field: 'property', package: 'namespace' };

/** Closes the list if accepting its choice would change nothing, so that Enter after "votedFor int" adds a line. */
function closeNeedlessCompletion(view: EditorView): boolean {
  const { state } = view;
  const { head } = state.selection.main;
  const typed = state.sliceDoc(state.wordAt(head)?.from ?? head, head);
  const choice = selectedCompletion(state);
  // A choice with `apply` also adds an import.
  if (choice?.label === typed && !choice.apply) closeCompletion(view);
  return false;
}

export function languageFeatures({ query, goToDefinition, rename }: LanguageHooks): Extension {
  const complete = async (context: CompletionContext): Promise<CompletionResult | null> => {
    const text = context.state.doc.toString();
    if (!context.explicit && !/[\p{L}\p{N}_."/]/u.test(text[context.pos - 1] ?? '')) return null;

    const found = await query('complete', text, toUtf8Offset(text, context.pos));
    // The editor may have lost the focus during the query. A completion list that opened now would stay open.
    if (!found?.items || context.view?.hasFocus === false) return null;

    return {
      from: toUtf16Offset(text, found.from),
      validFor: /^[\p{L}\p{N}_]*$/u,
      options: found.items.map((item): Completion => {
        const { import: importEdit } = item;
        return {
          label: item.name,
          type: ICONS[item.kind] ?? item.kind,
          boost: (item.rank ?? 0) * 10,
          ...(item.type ? { detail: item.type } : {}),
          ...(item.doc ? { info: item.doc } : {}),
          ...(importEdit && {
            apply: (view, picked, from, to) => {
              view.dispatch(
                insertCompletionText(view.state, item.name, from, to),
                { annotations: pickedCompletion.of(picked) },
                // The offsets of the import edit refer to the text at the time of the query. They are still valid,
                // because anything that the learner typed since then is below the imports.
                { changes: toEditorChanges(text, [importEdit]) },
              );
            },
          }),
        };
      }),
    };
  };

  return [
    Prec.highest(keymap.of([{ key: 'Enter', run: closeNeedlessCompletion }])),
    autocompletion({ override: [complete] }),
    hoverTooltip(
      async (view, pos) => {
        const text = view.state.doc.toString();
        const found = await query('hover', text, toUtf8Offset(text, pos));
        if (!found) return null;
        return {
          pos: toUtf16Offset(text, found.from),
          end: toUtf16Offset(text, found.to),
          create: () => {
            const dom = document.createElement('div');
            dom.className = 'cm-meaning';
            const code = document.createElement('pre');
            code.textContent = found.code;
            dom.append(code, found.doc ?? '');
            return { dom };
          },
        };
      },
      { hideOnChange: true },
    ),
    keymap.of([
      {
        key: 'F12',
        run: (view) => {
          goToDefinition(view.state.selection.main.head);
          return true;
        },
      },
      {
        key: 'F2',
        run: (view) => {
          rename(view.state.selection.main.head);
          return true;
        },
      },
    ]),
    EditorView.domEventHandlers({
      mousedown: (e, view) => {
        const at = e.button === 0 && (e.ctrlKey || e.metaKey) ? view.posAtCoords(e) : null;
        if (at !== null) goToDefinition(at);
        return at !== null;
      },
    }),
  ];
}
