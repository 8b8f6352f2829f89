// Remembers the page on which the learner last worked, for the home page's "Continue" link, and the section at which
// they stopped reading the article. A backup includes both (storage/allCode.ts).
import { readSetting, writeSetting } from '../base/settings.ts';

const KEY = 'raftlab-last';
const ARTICLE_KEY = 'raftlab-article';
/** Using one of these controls counts as working on a page. Reading, scrolling and following links don't count. */
const CONTROLS = 'main :is(button, input, [role=button], [contenteditable])';

/**
 * Returns the location to store for a URL, such as "lessons/03-majority/" or "steps/#start". The location is a suffix
 * of CourseItem.href. Returns '' unless the URL leads to a lesson, an exercise, an exam, a lab or a clinic case.
 */
function resumableLocation(path: string, hash: string): string {
  // All exercises share one page, and the fragment names the exercise. The closing screen (#finale) and links to
  // someone else's code are not exercises.
  if (path === 'steps/') return /^#(?!finale$)[\w-]{1,40}$/.test(hash) ? path + hash : '';
  // Looking something up in the article doesn't end the learner's other work.
  if (path === 'lessons/short/') return '';
  return /^(lessons|code|clinic)\/[^/]+\/$/.test(path) ? path : '';
}

/** Stores the location whenever the learner uses a control. `path` is the page's path without the language. */
export function trackLastLocation(path: string): void {
  const saveLocation = (e: Event): void => {
    const current = resumableLocation(path, location.hash);
    if (current && e.target instanceof Element && e.target.closest(CONTROLS)) writeSetting(KEY, current);
  };

  // Listen in the capture phase, because a button's handler may change the URL. 'pointerdown' is needed because the
  // cluster view handles pointer events rather than clicks.
  for (const type of ['pointerdown', 'click', 'input']) addEventListener(type, saveLocation, true);
}

/** Returns the stored location, or '' if there is none. */
export const loadLastLocation = (): string => readSetting(KEY) ?? '';

/** Returns the ID of the section at which the reader left the article, or '' for its top. */
export const loadArticlePlace = (): string => readSetting(ARTICLE_KEY) ?? '';

export const saveArticlePlace = (section: string): void => writeSetting(ARTICLE_KEY, section);
