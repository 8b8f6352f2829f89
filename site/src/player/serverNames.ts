// The grader says "server 1", and the stage says "S1". Next to a stage, all texts use the stage's names.

import type { Lang } from '../base/lang.ts';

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

/** Returns a copy of a result of the grader, in which each text of a language has the stage's names. */
export function shortenServerNamesDeep<T>(result: T, lang: Lang): T {
  return JSON.parse(JSON.stringify(result), (key, value) =>
    key === lang && typeof value === 'string' ? shortenServerNames(value) : value,
  );
}
