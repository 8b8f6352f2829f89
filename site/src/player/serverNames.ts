// The grader's messages say "server 1", but the cluster view labels that server "S1". This file rewrites the messages
// that appear next to a cluster view, so that the text and the picture use the same names.

import type { Lang } from '../base/lang.ts';

/** Replaces "server 1" with "S1", and "servers [1 2]" with "S1, S2", in an English or Chinese sentence. */
export function shortenServerNames(sentence: string): string {
  const addPrefixes = (numbers: string): string => numbers.replace(/\d+/g, 'S$&');
  return sentence
    .replace(/(?:servers |服务器 ?)\[([\d ]+)\]/gi, (_, list: string) =>
      addPrefixes(list).replaceAll(' ', ', '),
    )
    .replace(/(?:\bservers |服务器 )(\d+(?:(?:, |、)\d+)* (?:and|和) \d+)/gi, (_, list: string) =>
      addPrefixes(list),
    )
    .replace(/(?:\bserver |服务器 )(\d+)/gi, 'S$1')
    .replace(/(\p{Script=Han})(S\d)/gu, '$1 $2');
}

/** Returns a deep copy of a grading result, with short server names in all texts of the given language. */
export function shortenServerNamesDeep<T>(result: T, lang: Lang): T {
  return JSON.parse(JSON.stringify(result), (key, value) =>
    key === lang && typeof value === 'string' ? shortenServerNames(value) : value,
  );
}
