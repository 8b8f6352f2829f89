// The names of servers and clients in a lesson's text. Pointing at one lights up its node on the stage.
import { renderInlineMarkdown } from './inlineMarkdown.ts';

/** Marks names such as S4 and C1 in HTML. Tags stay as they are. */
export const markMentions = (html: string): string =>
  html.replace(/<[^>]*>|\b([SC]\d)\b(?!′)/g, (all, name?: string) =>
    name ? `<span data-mention="${name}">${name}</span>` : all,
  );

/** Curls the quotes outside of code, as Markdown does in the text around it. */
function curlQuotes(text: string): string {
  return text.replace(/`[^`]*`|["']/g, (found, at: number) => {
    if (found.length > 1) return found;
    const before = text.slice(0, at);
    if (found === '"') return before.split('"').length % 2 === 1 ? '“' : '”';
    return /(^|[\s("])$/.test(before) ? '‘' : '’';
  });
}

/** Returns the HTML of a line of Markdown, with its names marked. */
export const renderRichText = (text: string): string => markMentions(renderInlineMarkdown(curlQuotes(text)));

/** Lights up the name under the pointer, or all names in the control that has the keyboard's focus. */
export function highlightMentionedNodes({ type, target }: Event): void {
  if (!(target instanceof Element)) return;
  const focused = type === 'focusin';
  if (focused && !target.matches(':focus-visible')) return;

  const mentions = focused ? (target.closest('button')?.querySelectorAll('[data-mention]') ?? []) : [target];
  const names = [...mentions].map((e) => e.getAttribute('data-mention'));
  for (const node of document.querySelectorAll('.lesson-stage [data-name]'))
    node.toggleAttribute('data-lit', names.includes(node.getAttribute('data-name')));
}
