// Keeps released links to sections working after the sections have moved to other pages. A host can't redirect these
// links, because it never sees a URL's fragment.
import { href } from './i18n.ts';
import { langOf } from './lang.ts';

const MOVED: Record<string, string> = {
  '#checkout': 'checkout/',
  '#teach': 'manual/teach/',
  '#accessibility': 'manual/teach/#accessibility',
  'lessons/#teach': 'manual/teach/',
  'lessons/#accessibility': 'manual/teach/#accessibility',
};

/** Redirects if the URL names a moved section. `path` is the page's path without the language, such as "lessons/". */
export function followMovedSections(path: string): void {
  const follow = (): void => {
    const target = MOVED[path + location.hash];
    if (target) location.replace(href(langOf(document.documentElement.lang), target));
  };
  follow();
  addEventListener('hashchange', follow);
}
