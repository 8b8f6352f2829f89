// An Astro content loader that reads each lab's handout and skeleton (starter code) from labs/ when the site is built.
import type { Loader } from 'astro/loaders';
import type { Files } from '../grader/api.ts';
import { readRepositoryFile, resolveLinks } from '../manual/documents.ts';
import { filterFiles } from '../storage/files.ts';
import { folderName, hashText, nestKvlock } from '../storage/labBorders.ts';
import { handoutOf, LAB_PARTS, partOfPage } from '../workbench/labs.ts';
import { parseTxtar } from '../workbench/txtar.ts';

/** A section of a handout, which starts with a "## " heading. */
interface Section {
  title: string;
  html: string;
}

/** Matches the start of a part's heading, such as "Part 2: " or "第二部分：". */
const PART_PREFIX = /^.*(part \d+: |第.部分：)/i;

/** Returns the loader. It creates one entry per lab and language, with IDs such as "raft-en" and "kv-zh". */
export function handoutLoader(): Loader {
  return {
    name: 'raftlab-handout',
    async load({ store, parseData, renderMarkdown, config }) {
      store.clear();
      const skeletonHashes = hashSkeletons();
      for (const lab of Object.keys(LAB_PARTS)) {
        for (const lang of ['en', 'zh'] as const) {
          const file = `labs/${handoutOf(lab)}/handout/${lang}.md`;
          const markdown = resolveLinks(readRepositoryFile(file), { file, lang, base: config.base });

          // Only the manual shows the introduction and the quick start, which is for the terminal.
          const sections: Section[] = [];
          for (const text of markdown.split(/^## /m).slice(2)) {
            const title = text.slice(0, text.indexOf('\n'));
            const { html } = await renderMarkdown(text.slice(title.length + 1));
            // Links open a new tab, so that the editor keeps its results and its undo history.
            sections.push({ title, html: html.replaceAll('<a href=', '<a target="_blank" href=') });
          }

          const id = `${lab}-${lang}`;
          const data = { ...groupSections(sections, lab, file), skeleton: readSkeleton(lab), skeletonHashes };
          store.set({ id, data: await parseData({ id, data }) });
        }
      }
    },
  };
}

/**
 * Divides a handout's sections into the lab's parts, the background that a page shows before its part, and the
 * reference that it shows afterwards.
 */
function groupSections(sections: Section[], lab: string, file: string): Record<string, Section[]> {
  const isPart = (s: Section): boolean => PART_PREFIX.test(s.title);
  const parts = LAB_PARTS[lab]!.map(partOfPage).map((name) => {
    const section = sections.find((s) => isPart(s) && s.title.includes(name));
    if (!section) throw new Error(`${file}: found no heading such as "## Part 1: ${name}"`);
    return section;
  });

  // A service's parts can't be understood without the sections directly before them. Raft's parts rely on the paper.
  const before = sections.slice(0, sections.indexOf(parts[0]!));
  const background = lab === 'raft' ? [] : before.slice(before.findLastIndex(isPart) + 1);
  return {
    parts: parts.map((s) => ({ ...s, title: s.title.replace(PART_PREFIX, '') })),
    background,
    reference: sections.filter((s) => !isPart(s) && !background.includes(s)),
  };
}

/** Returns Raft's skeleton, or the files that a service and the services below it add to Raft's skeleton. */
export function readSkeleton(lab: string): Files {
  const archive = readRepositoryFile(`labs/${handoutOf(lab)}/skeleton.txtar`);
  const files = parseTxtar(archive);
  const labBelow = /^On top of: (\w+)$/m.exec(archive)?.[1];
  if (!labBelow) return files;

  // The learner's folder already has a README.
  const added = nestKvlock(filterFiles(files, (path) => !path.startsWith('README')));
  if (labBelow === 'raft') return added;

  // The folder to leave out may have been nested, as kvsrv/lock is.
  const without = /^Without: (\w+)$/m.exec(archive)?.[1];
  return { ...filterFiles(readSkeleton(labBelow), (path) => folderName(path) !== without), ...added };
}

/** Returns the hashes of the Go files in the skeletons of all labs. */
export function hashSkeletons(): number[] {
  const texts = Object.keys(LAB_PARTS).flatMap((lab) =>
    Object.values(filterFiles(readSkeleton(lab), (path) => path.endsWith('.go'))),
  );
  return [...new Set(texts)].map(hashText);
}
