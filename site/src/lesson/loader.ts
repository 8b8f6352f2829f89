// Loads labs/lessons into an Astro content collection when the site is built. There is one entry for each lesson and
// language, such as "03-majority/en". It contains the front matter, the rendered pages and lesson.json. The
// article's text has no lesson.json, and it contains figures instead of directives.

import { readFile } from 'node:fs/promises';
import type { Loader } from 'astro/loaders';
import { parseArticle } from './articleText.ts';
import { lessonNames } from './names.mjs';
import { parseSections } from './pages.ts';

const folder = new URL('../../../labs/lessons/', import.meta.url);

export const lessonLoader = (): Loader =>
  textLoader(lessonNames, parseSections, async (name) =>
    JSON.parse(await readFile(new URL(`${name}/lesson.json`, folder), 'utf8')),
  );

export const articleLoader = (): Loader => textLoader(() => ['short'], parseArticle);

function textLoader(
  listNames: () => string[],
  parse: (markdown: string) => { text: string }[][],
  readLesson?: (name: string) => Promise<unknown>,
): Loader {
  return {
    name: 'raftlab-lessons',
    async load({ store, parseData, renderMarkdown, watcher, logger }) {
      const load = async (): Promise<void> => {
        store.clear();
        for (const name of listNames()) {
          const lesson = await readLesson?.(name);
          for (const lang of ['en', 'zh']) {
            const id = `${name}/${lang}`;
            const file = await readFile(new URL(`${id}.md`, folder), 'utf8');
            const [, front = ''] = /^---\n([\s\S]*?)\n---\n/.exec(file) ?? [];
            const meta = Object.fromEntries(
              front.split('\n').map((l) => [l.slice(0, l.indexOf(':')), l.slice(l.indexOf(':') + 1).trim()]),
            );

            const sections = [];
            for (const parts of parse(file)) {
              const rendered = parts.map(async (p) => ({
                ...p,
                html: p.text && (await renderMarkdown(p.text)).html,
              }));
              sections.push(await Promise.all(rendered));
            }

            const data = await parseData({
              id,
              data: { ...meta, minutes: Number(meta['minutes']), name, lang, sections, lesson },
            });
            store.set({ id, data });
          }
        }
        logger.info(`${store.keys().length} lesson texts`);
      };

      await load();

      // The development server reloads the lessons when one of their files changes.
      watcher?.add(decodeURIComponent(folder.pathname));
      watcher?.on('change', (path) => {
        if (path.includes('/labs/lessons/')) void load();
      });
    },
  };
}
