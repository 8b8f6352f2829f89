import { shortenServerNames } from './serverNames.ts';

/**
 * Adapts a message of the grader for the website. It shortens "server 1" to "S1", and removes "of virtual time" and
 * references to the Raft paper such as "(§5.2)". The result is capitalized and punctuated as a sentence.
 */
export function simplifyMessage(sentence: string): string {
  const text = shortenServerNames(sentence).replace(
    / of virtual time|虚拟时间 ?| \(§[\d.]+\)|（§[\d.]+）/g,
    '',
  );
  const stop = /\p{Script=Han}/u.test(text) ? '。' : '.';
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.。?？]$/.test(text) ? '' : stop);
}
