/** A language of the website: English or Chinese. */
export type Lang = 'en' | 'zh';

/** Maps a language tag such as "zh-CN" to a language of the website. The default is English. */
export function langOf(tag: string | undefined): Lang {
  return tag?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}

/** Returns a text that is the same in all languages, such as a variable's value. */
export const verbatim = (text: string): Record<Lang, string> => ({ en: text, zh: text });
