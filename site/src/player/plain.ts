/** Rewrites a sentence of the grader with the stage's names for servers, and without the simulator's terms. */
export function plain(sentence: string): string {
  const text = sentence
    .replace(/(?:servers |服务器 ?)\[([\d ]+)\]/gi, (_, list: string) =>
      list.replace(/\d+/g, 'S$&').replaceAll(' ', ', '),
    )
    .replace(/(?:\bserver |服务器 )(\d+)/gi, 'S$1')
    .replace(/ of virtual time|虚拟时间 ?| \(§[\d.]+\)|（§[\d.]+）/g, '');
  const stop = /\p{Script=Han}/u.test(text) ? '。' : '.';
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.。?？]$/.test(text) ? '' : stop);
}
