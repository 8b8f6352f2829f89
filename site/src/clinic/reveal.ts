import { tick } from 'svelte';
import { showAnswer } from '../base/showAnswer.ts';

/**
 * Moves the focus to the element that a click has just added to the page, so that a screen reader reads it. The
 * element needs tabindex="-1".
 */
export async function reveal(find: () => HTMLElement | null | undefined): Promise<void> {
  await tick();
  const element = find();
  if (!element) return;

  element.focus({ preventScroll: true });
  // A solved step brings the whole next step into view. The details of an event need that event above them.
  if (element.matches('h3, .moment')) element.scrollIntoView({ block: 'start' });
  else await showAnswer(() => [element.closest('li') ?? element]);
}
