/** A language of the website: English or Chinese. */
export type Lang = 'en' | 'zh';

/** Maps a language tag such as "zh-CN" to a language of the website. The default is English. */
export function langOf(tag: string | undefined): Lang {
  return tag?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}
