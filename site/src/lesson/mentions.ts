// Handles mentions, which are the names of servers and clients in a lesson's text. Pointing at a mention highlights
// its node in the cluster view.
import { renderInlineMarkdown } from './inlineMarkdown.ts';

/** Wraps each name such as S4 or C1 in a span with data-mention. Attributes of HTML tags are left alone. */
export const markMentions = (html: string): string =>
  html.replace(/<[^>]*>|\b([SC]\d)\b(?!′)/g, (all, name?: string) =>
    name ? `<span data-mention="${name}">${name}</span>` : all,
  );

/** Makes straight quotes outside of code typographic, to match the text that Astro renders from Markdown. */
function curlQuotes(text: string): string {
  return text.replace(/`[^`]*`|["']/g, (found, at: number) => {
    if (found.length > 1) return found;
    const before = text.slice(0, at);
    if (found === '"') return before.split('"').length % 2 === 1 ? '“' : '”';
    return /(^|[\s("])$/.test(before) ? '‘' : '’';
  });
}

/** Converts a line of Markdown to HTML with typographic quotes and marked mentions. */
export const renderRichText = (text: string): string => markMentions(renderInlineMarkdown(curlQuotes(text)));

/** Highlights the node whose name is under the pointer, or all nodes that the focused button mentions. */
export function highlightMentionedNodes({ type, target }: Event): void {
  if (!(target instanceof Element)) return;
  const focused = type === 'focusin';
  if (focused && !target.matches(':focus-visible')) return;

  const mentions = focused ? (target.closest('button')?.querySelectorAll('[data-mention]') ?? []) : [target];
  const names = [...mentions].map((e) => e.getAttribute('data-mention'));
  for (const node of document.querySelectorAll('.lesson-stage [data-name]'))
    node.toggleAttribute('data-lit', names.includes(node.getAttribute('data-name')));
}
