import { tick } from 'svelte';

/**
 * Moves the focus to the element that a click has just added to the page, so that a screen reader reads it. The
 * element needs tabindex="-1".
 */
export async function reveal(find: () => HTMLElement | null | undefined): Promise<void> {
  await tick();
  const element = find();
  element?.focus({ preventScroll: true });
  element?.scrollIntoView({ block: element.matches('h3, .moment') ? 'start' : 'nearest' });
}
