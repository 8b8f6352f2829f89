export type Lang = 'en' | 'zh';

/** The catalogue's language for a page's lang attribute. */
export function langOf(tag: string | undefined): Lang {
  return tag?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}
