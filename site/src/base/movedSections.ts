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
  'lessons/short/#task-crash-the-leader': 'lessons/00-crash-the-leader/#task-crash-the-leader',
  'lessons/short/#task-old-leader-returns': 'lessons/00-crash-the-leader/#task-old-leader-returns',
  'lessons/short/#task-follow-a-put': 'lessons/04-replicated-log/#task-follow-a-put',
  'lessons/short/#task-king-maker': 'lessons/06-terms-and-elections/#task-king-maker',
  'lessons/short/#task-two-candidates': 'lessons/06-terms-and-elections/#task-two-candidates',
  'lessons/short/#task-king-without-land': 'lessons/09-old-leader/#task-king-without-land',
  'lessons/short/#task-figure-eight': 'lessons/10-divergence/#task-figure-eight',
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
