// Divides a lesson's text into pages, and decides what the stage shows on each.
import type { Lesson } from './scenarios.ts';

/** A piece of a page. Only `words` has Markdown, and only `story` has sentences. */
export interface Block {
  /** `words`, or the name of a directive. */
  kind: string;
  id: string;
  text: string;
  sentences: string[];
}

export interface Page {
  title: string;
  /** The numbers N for which #scene-N leads here. The first one is the page's address. */
  anchors: number[];
  tasks: string[];
  questions: string[];
  /** The tasks and questions that count for the learner's progress. */
  required: string[];
  /** Tasks that no longer exist, and whose links lead here. */
  retired: string[];
  picture: 'cluster' | 'chart' | 'none';
  /** The name of the script that the stage shows, or ''. */
  script: string;
  /** The page tells the script's story. Otherwise it shows the script's end. */
  narrated: boolean;
  /** The last task of the earlier pages, or ''. */
  previousTask: string;
}

const DIRECTIVE = /^::([a-z0-9]+)(?:\{id=([a-z0-9-]+)\})?[ \t]*$/gm;
const LIST = /^\s*(\d+\. .*\n)+/;

/** Returns the parts of each page of a text. A page begins at a heading. */
export function parseSections(markdown: string): Block[][] {
  const body = markdown.replace(/^---\n[\s\S]*?\n---/, '');
  return body.split(/^(?=## )/m).map(parseBlocks);
}

function parseBlocks(section: string): Block[] {
  const textBlock = (text: string): Block[] =>
    text.trim() ? [{ kind: 'words', id: '', text, sentences: [] }] : [];

  // Split keeps what the groups caught: text, directive, id, text, and so on.
  const pieces = section.split(DIRECTIVE);
  const blocks = textBlock(pieces[0]!);
  for (let i = 1; i < pieces.length; i += 3) {
    const [kind = '', id = '', rest = ''] = pieces.slice(i, i + 3);
    const list = kind === 'story' ? (LIST.exec(rest)?.[0] ?? '') : '';
    blocks.push({ kind, id, text: '', sentences: list.match(/(?<=^\d+\. ).*/gm) ?? [] });
    blocks.push(...textBlock(rest.slice(list.length)));
  }
  return blocks;
}

/** Describes the pages of a lesson. The first one has no heading, so it gets the lesson's title. */
export function buildPages(lesson: Lesson, sections: Block[][], title: string): Page[] {
  const isRequired = (id: string): boolean => !lesson.tasks.some((t) => t.id === id && t.challenge);
  const pages: Page[] = [];

  for (const [i, blocks] of sections.entries()) {
    const ids = (kind: string): string[] => blocks.filter((p) => p.kind === kind).map((p) => p.id);
    const tasks = ids('task');
    const anchors = lesson.anchors?.[i] ?? [i + 1];

    // The summary continues nothing, and no page shows the solution of a challenge.
    const earlierPages = i === sections.length - 1 ? [] : pages;
    const previous = earlierPages.at(-1);
    const inheritedScript = tasks.length === 0 && previous?.tasks.length === 0 ? previous.script : '';
    // The name page-N comes from older lesson files; see legacyFormat.ts.
    const ownScript = [...ids('story'), ...ids('picture'), `page-${i + 1}`].find((id) => lesson.scripts?.[id]);

    let picture: Page['picture'] = 'cluster';
    if (ids('picture').includes('none')) picture = 'none';
    if (ids('figure16').length > 0 && tasks.length === 0 && !ownScript) picture = 'chart';

    pages.push({
      title: /^## (.*)/.exec(blocks[0]?.text ?? '')?.[1]?.replace(/[`*]/g, '') ?? title,
      anchors,
      tasks,
      questions: ids('question'),
      required: [...tasks, ...ids('question')].filter(isRequired),
      retired: Object.entries(lesson.retired ?? {}).flatMap(([id, n]) => (anchors.includes(n) ? [id] : [])),
      picture,
      script: ownScript ?? inheritedScript,
      narrated: ids('story').length > 0,
      previousTask: earlierPages.flatMap((p) => p.tasks).findLast(isRequired) ?? '',
    });
  }
  return pages;
}

/** Returns the index of the page to which a fragment such as #scene-3 or #task-two-sides leads, or -1. */
export function findPageByHash(pages: readonly Page[], hash: string): number {
  return pages.findIndex(
    ({ anchors, tasks, retired }) =>
      anchors.some((n) => hash === `#scene-${n}`) ||
      [...tasks, ...retired].some((id) => hash === `#task-${id}`),
  );
}
