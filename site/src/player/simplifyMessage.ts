import { shortenServerNames } from './serverNames.ts';

/** Rewrites a sentence of the grader with the stage's names for servers, and without the simulator's terms. */
export function simplifyMessage(sentence: string): string {
  const text = shortenServerNames(sentence).replace(
    / of virtual time|虚拟时间 ?| \(§[\d.]+\)|（§[\d.]+）/g,
    '',
  );
  const stop = /\p{Script=Han}/u.test(text) ? '。' : '.';
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.。?？]$/.test(text) ? '' : stop);
}
