/** Moves the focus to a heading or a paragraph, so that a screen reader reads on from there. It doesn't scroll. */
export function focusText(text: HTMLElement | null | undefined): void {
  if (!text) return;
  // A control keeps its place in the order of the Tab key.
  if (text.tabIndex < 0) text.tabIndex = -1;
  text.focus({ preventScroll: true });
}
