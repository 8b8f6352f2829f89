// An Astro content loader that reads each lab's handout and skeleton (starter code) from labs/ when the site is built.
import { readFile } from 'node:fs/promises';
import type { Loader } from 'astro/loaders';
import type { Files } from '../grader/api.ts';
import { LAB_PARTS } from '../workbench/labs.ts';
import { parseTxtar } from '../workbench/txtar.ts';

const labsDir = new URL('../../../labs/', import.meta.url);

/** A section of a handout, which starts with a "## " heading. */
export interface Section {
  /** The name of the lab part that the section describes, or '' if the section applies to all parts. */
  part: string;
  title: string;
  html: string;
}

/** The content of a lab's pages in one language. */
export interface Handout {
  /** The HTML of the text before the first section. */
  intro: string;
  sections: Section[];
  /** The lab's skeleton files, without the files of the labs that it builds on. */
  skeleton: Files;
}

/** Returns the loader. It creates one entry per lab and language, with IDs such as "raft-en" and "kv-zh". */
export function handoutLoader(): Loader {
  return {
    name: 'raftlab-handout',
    async load({ store, parseData, renderMarkdown }) {
      store.clear();
      for (const [lab, parts] of Object.entries(LAB_PARTS)) {
        const files = parseTxtar(await readFile(new URL(`${lab}/skeleton.txtar`, labsDir), 'utf8'));
        for (const lang of ['en', 'zh']) {
          const [intro, ...rest] = (
            await readFile(new URL(`${lab}/handout/${lang}.md`, labsDir), 'utf8')
          ).split(/^## /m);
          const render = async (text: string): Promise<string> =>
            rewriteHandoutLinks((await renderMarkdown(text)).html);

          const sections: Section[] = [];
          let partCount = 0;
          for (const text of rest) {
            const heading = text.slice(0, text.indexOf('\n'));
            const isPart = /^(Part \d|第.部分)/.test(heading);
            sections.push({
              part: isPart ? (parts[partCount++] ?? '') : '',
              title: isPart ? heading.replace(/^(Part \d+: |第.部分：)/, '') : heading,
              html: await render(text.slice(heading.length + 1)),
            });
          }
          if (partCount !== parts.length)
            throw new Error(`labs/${lab}/handout/${lang}.md: want ${parts.length} parts, found ${partCount}`);

          const data: Handout = {
            intro: await render(intro!.replace(/^# .*\n/, '')),
            sections,
            skeleton: files,
          };
          const id = `${lab}-${lang}`;
          store.set({ id, data: await parseData({ id, data: { ...data } }) });
        }
      }
    },
  };
}

/** Rewrites each link to another lab's Markdown handout so that it leads to that lab's first page on the website. */
function rewriteHandoutLinks(html: string): string {
  return html.replace(/href="\.\.\/\.\.\/(\w+)\/handout\/\w+\.md(#[^"]*)?"/g, (all, lab: string) =>
    LAB_PARTS[lab] ? `href="../${LAB_PARTS[lab][0]!}/"` : all,
  );
}
