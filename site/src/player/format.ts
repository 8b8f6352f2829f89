// How the player names and draws things that more than one view shows.

const COLOUR_COUNT = 8;
const DARK_COLOURS = new Set([1, 4, 7, 8]);

/** The number of a term's colour: after 8 comes 1 again. 0: no term. */
export function termColourIndex(term: number): number {
  return term > 0 ? ((term - 1) % COLOUR_COUNT) + 1 : 0;
}

export function termColour(term: number): string {
  return `var(--t${termColourIndex(term) || 1})`;
}

/** The text colour that reads best on the term's colour. */
export function termTextColour(term: number): string {
  return DARK_COLOURS.has(termColourIndex(term)) ? 'var(--on-dark)' : 'var(--on-light)';
}

/** Stands at an operation that belongs to the smallest history that shows how a property broke. */
export const VIOLATION_MARKER = '◆';

/** A message's letter in the space-time diagram. */
export function messageLetter(method: string, entries: number): string {
  if (method.startsWith('AppendEntries')) return entries > 0 ? 'A' : 'H';
  if (method.startsWith('RequestVote')) return 'V';
  if (method.startsWith('PreVote')) return 'P';
  if (method.startsWith('InstallSnapshot')) return 'S';
  if (method.startsWith('TimeoutNow')) return 'T';
  const name = method.slice(method.lastIndexOf('.') + 1);
  return (name[0] ?? '?').toUpperCase();
}
