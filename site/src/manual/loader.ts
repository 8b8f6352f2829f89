// The Astro content loaders that render the handouts and the guides, and list their topics, when the site is built.
import type { Loader } from 'astro/loaders';
import { adjustCopyButtons } from './copyButtons.ts';
import { DOCUMENTS, hasRepositoryFile, readRepositoryFile, resolveLinks } from './documents.ts';
import { TOPICS } from './topics.ts';

/** Matches a guide's link to its translation. The website has that link in its header. */
const TRANSLATION_LINK = /^\[(中文|English)\]\(.+\)$/m;

/** Returns the loader. A document without a translation gets a Chinese entry with the English text. */
export function manualLoader(): Loader {
  return {
    name: 'raftlab-manual',
    async load({ store, parseData, renderMarkdown, config }) {
      store.clear();
      for (const { name, files } of DOCUMENTS) {
        for (const lang of ['en', 'zh'] as const) {
          const textLang = hasRepositoryFile(files[lang]) ? lang : 'en';
          const file = files[textLang];
          const [, title, body] = /^# (.+)\n([\s\S]*)/.exec(readRepositoryFile(file)) ?? [];
          if (!title || !body)
            throw new Error(`${file}: the first line must be a title, such as "# Find a bug"`);

          const { html, metadata } = await renderMarkdown(
            resolveLinks(body.replace(TRANSLATION_LINK, ''), { file, lang, base: config.base }),
          );
          const data = {
            name,
            lang,
            textLang,
            title: title.replaceAll('`', ''),
            // A wide table scrolls sideways, so the keyboard must be able to reach it.
            html: adjustCopyButtons(html, lang).replaceAll('<table>', '<table tabindex="0">'),
            headings: metadata?.headings ?? [],
          };
          const id = `${lang}/${name}`;
          store.set({ id, data: await parseData({ id, data }) });
        }
      }
    },
  };
}

/** Loads the topics. Each has its position, because a collection doesn't keep the order of its entries. */
export const topicsLoader = () =>
  TOPICS.map(({ heading, ...topic }, position) => ({ id: heading, position, ...topic }));
