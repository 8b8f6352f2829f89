// Scrolls the answer to an action into view, such as a verdict, a compile error or a hint. It is for the eyes what
// announce.ts is for a screen reader.
//
// The browser scrolls every pane around the answer, as little as possible. It keeps clear of a sticky bar or picture
// only if the pane's style sheet has a scroll-padding of that size.
import { tick } from 'svelte';

/**
 * Waits until the page is updated, and then brings the elements that `find` returns into view. If they don't all fit,
 * the later ones win. So to show a tall card with its headline, return `[card, headline]`.
 *
 * The focus and the editor's cursor stay where they are. Call it only in response to an action, never for the result
 * of typing.
 */
export async function showAnswer(find: () => (Element | null | undefined)[]): Promise<void> {
  await tick();
  // An animation would be wrong with reduced motion, and each element would interrupt the previous one's.
  for (const element of find()) element?.scrollIntoView({ block: 'nearest', behavior: 'instant' });
}
