// This file defines the colours and symbols that several views of the player share.

const COLOUR_COUNT = 16;
/** The numbers of the term colours (--t1 to --t16 in tokens.css) that need light text. */
const DARK_COLOURS = new Set([1, 4, 7, 8, 10, 13, 14]);

/** Returns the number of a term's colour, from 1 to 16. The colours repeat after term 16. Term 0 gives 0. */
export function termColourIndex(term: number): number {
  return term > 0 ? ((term - 1) % COLOUR_COUNT) + 1 : 0;
}

export function termColour(term: number): string {
  return `var(--t${termColourIndex(term) || 1})`;
}

/** Returns a text colour that is readable on the term's colour. */
export function termTextColour(term: number): string {
  return DARK_COLOURS.has(termColourIndex(term)) ? 'var(--on-dark)' : 'var(--on-light)';
}

/** The symbol that marks the client operations that demonstrate a violation. */
export const VIOLATION_MARKER = '◆';

/** Returns the letter that labels a message in diagrams, such as H for a heartbeat. */
export function messageLetter(method: string, entries: number): string {
  if (method.startsWith('AppendEntries')) return entries > 0 ? 'A' : 'H';
  if (method.startsWith('RequestVote')) return 'V';
  if (method.startsWith('PreVote')) return 'P';
  if (method.startsWith('InstallSnapshot')) return 'S';
  if (method.startsWith('TimeoutNow')) return 'T';
  const name = method.slice(method.lastIndexOf('.') + 1);
  return (name[0] ?? '?').toUpperCase();
}

/** Formats a virtual time, given in ns, as seconds without the unit. */
export const formatSeconds = (ns: number): string => (ns / 1e9).toFixed(3);

/** Capitalizes and punctuates a message. The grader writes its messages like Go's errors. */
export function asSentence(message: string): string {
  const stop = /\p{Script=Han}/u.test(message) ? '。' : '.';
  return message.charAt(0).toUpperCase() + message.slice(1) + (/[.。?？]$/.test(message) ? '' : stop);
}
