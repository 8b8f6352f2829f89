// What the editor offers while one writes Go. The answers come from grader/editor.

import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
  insertCompletionText,
  pickedCompletion,
} from '@codemirror/autocomplete';
import type { Extension } from '@codemirror/state';
import { EditorView, hoverTooltip, keymap } from '@codemirror/view';
import type { Answers } from '../grader/api.ts';
import { bytes, changes, units } from './offsets.ts';

/** Asks about a position in the text shown; undefined if nobody can answer. */
export type Ask = <Q extends keyof Answers>(
  question: Q,
  text: string,
  at: number,
  name?: string,
) => Promise<Answers[Q] | undefined>;

export interface Help {
  ask: Ask;
  /** Shows where the thing at a position is declared. */
  define(at: number): void;
  /** Gives the thing at a position another name. */
  rename(at: number): void;
}

const ICONS: Record<string, string> = { field: 'property', package: 'namespace' };

export function help({ ask, define, rename }: Help): Extension {
  const complete = async (c: CompletionContext): Promise<CompletionResult | null> => {
    const text = c.state.doc.toString();
    if (!c.explicit && !/[\p{L}\p{N}_."/]/u.test(text[c.pos - 1] ?? '')) return null;
    const found = await ask('complete', text, bytes(text, c.pos));
    // A list that opens after the editor has lost the focus would stay open.
    if (!found?.items || c.view?.hasFocus === false) return null;
    return {
      from: units(text, found.from),
      validFor: /^[\p{L}\p{N}_]*$/u,
      options: found.items.map((i): Completion => {
        const { import: add } = i;
        return {
          label: i.name,
          type: ICONS[i.kind] ?? i.kind,
          boost: (i.rank ?? 0) * 10,
          ...(i.type ? { detail: i.type } : {}),
          ...(i.doc ? { info: i.doc } : {}),
          ...(add && {
            apply: (view, picked, from, to) => {
              view.dispatch(
                insertCompletionText(view.state, i.name, from, to),
                { annotations: pickedCompletion.of(picked) },
                { changes: changes(text, [add]) }, // it stands above what was typed since
              );
            },
          }),
        };
      }),
    };
  };

  return [
    autocompletion({ override: [complete] }),
    hoverTooltip(
      async (view, pos) => {
        const text = view.state.doc.toString();
        const found = await ask('hover', text, bytes(text, pos));
        if (!found) return null;
        return {
          pos: units(text, found.from),
          end: units(text, found.to),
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
          define(view.state.selection.main.head);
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
        if (at !== null) define(at);
        return at !== null;
      },
    }),
  ];
}
