// Decides who gets an offline copy of the website, and in which languages. The service worker, scripts/sw.js, stores
// the copy. Its updates need no page's help, because browsers check for a new service worker after each navigation.
import type { Lang } from './lang.ts';

/**
 * Matches the pages on which a visitor works, by their path without the base and the language. The home page, the
 * article, the lists, the manual and a shared run are only read, and the copy is several times as large as they are.
 */
const WORK_PAGE = /^(lessons\/\d|code\/.|clinic\/.|(steps|playground|checkout|quiz|review)\/)/;

/** Reports whether the open page is one on which visitors work. Header.astro provides its path. */
export const isWorkPage = (): boolean =>
  WORK_PAGE.test(document.querySelector<HTMLElement>('.bar[data-path]')?.dataset['path'] ?? '');

/** Adds `lang` to the offline copy, or creates the copy. It does nothing if the browser is set to save data. */
export async function installOfflineCopy(serviceWorker: ServiceWorkerContainer, lang: Lang): Promise<void> {
  if ((navigator as { connection?: { saveData?: boolean } }).connection?.saveData) return;

  const script = new URL(`${import.meta.env.BASE_URL}sw.js`, location.href);
  const registration = await serviceWorker.getRegistration();
  const newest = registration?.installing ?? registration?.waiting ?? registration?.active;
  // The service worker may belong to another website in a parent folder.
  if (newest?.scriptURL.split('?')[0] === script.href) {
    script.search = new URL(newest.scriptURL).search;
    // A URL without languages stands for all of them.
    if (!script.search || script.searchParams.getAll('lang').includes(lang)) return;
  }

  script.searchParams.append('lang', lang);
  await serviceWorker.register(script);
}
