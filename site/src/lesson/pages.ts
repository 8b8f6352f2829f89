// Divides a lesson's Markdown into pages, and decides what the cluster view shows on each. A page begins at a "##"
// heading. Directives such as ::task{id=even-split} place interactive blocks between its paragraphs.
import type { Lesson } from './scenarios.ts';

/** A piece of a page: either Markdown text or one directive. */
export interface Block {
  /** 'words' for Markdown text, or else the name of the directive, such as 'task' or 'story'. */
  kind: string;
  /** The ID in the directive, or ''. */
  id: string;
  /** The Markdown of a 'words' block, or ''. */
  text: string;
  /** The sentences of a 'story' block. A story is a narrated animation of the cluster. */
  sentences: string[];
}

export interface Page {
  title: string;
  /** The numbers N for which the URL fragment #scene-N opens this page. New links use the first one. */
  anchors: number[];
  tasks: string[];
  questions: string[];
  /** The IDs of the tasks and questions that count toward the learner's progress: all except challenges. */
  required: string[];
  /** The IDs of tasks that were removed from the lesson. Old links to these tasks open this page. */
  retired: string[];
  /** The illustration next to the text. 'chart' is Figure 16 of the Raft paper. */
  picture: 'cluster' | 'chart' | 'none';
  /** The name of the scripted run that the cluster view shows, or ''. It is a key in Lesson.scripts. */
  script: string;
  /** Whether the page plays the script as a story. Otherwise it shows only the script's final state. */
  narrated: boolean;
  /** The ID of the last required task on an earlier page, or ''. */
  previousTask: string;
}

const DIRECTIVE = /^::([a-z0-9]+)(?:\{id=([a-z0-9-]+)\})?[ \t]*$/gm;
/** Matches the numbered list after a ::story directive. Each item is one sentence. */
const LIST = /^\s*(\d+\. .*\n)+/;

/** Splits a lesson's Markdown into pages, and returns the blocks of each page. */
export function parseSections(markdown: string): Block[][] {
  const body = markdown.replace(/^---\n[\s\S]*?\n---/, '');
  return body.split(/^(?=## )/m).map(parseBlocks);
}

function parseBlocks(section: string): Block[] {
  const textBlock = (text: string): Block[] =>
    text.trim() ? [{ kind: 'words', id: '', text, sentences: [] }] : [];

  // The result of split includes the capture groups: text, directive name, ID, text, and so on.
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

/** Returns the plain text of a section's heading. The first section has none. */
export const headingOf = (blocks: readonly { text: string }[]): string | undefined =>
  /^## (.*)/.exec(blocks[0]?.text ?? '')?.[1]?.replace(/[`*]/g, '');

/** Describes the pages of a lesson. The first page has no heading, so it gets the lesson's title. */
export function buildPages(lesson: Lesson, sections: Block[][], title: string): Page[] {
  const isRequired = (id: string): boolean => !lesson.tasks.some((t) => t.id === id && t.challenge);
  const pages: Page[] = [];

  for (const [i, blocks] of sections.entries()) {
    const ids = (kind: string): string[] => blocks.filter((p) => p.kind === kind).map((p) => p.id);
    const tasks = ids('task');
    const anchors = lesson.anchors?.[i] ?? [i + 1];

    // A page without a task or script keeps showing the cluster of the earlier pages. The last page is the lesson's
    // summary, and inherits nothing.
    const earlierPages = i === sections.length - 1 ? [] : pages;
    const previous = earlierPages.at(-1);
    const inheritedScript = tasks.length === 0 && previous?.tasks.length === 0 ? previous.script : '';
    // The scripts named page-N come from the key `pages` of lesson.json (see schema.ts).
    const ownScript = [...ids('story'), ...ids('picture'), `page-${i + 1}`].find(
      (id) => lesson.scripts?.[id],
    );

    let picture: Page['picture'] = 'cluster';
    if (ids('picture').includes('none')) picture = 'none';
    if (ids('figure16').length > 0 && tasks.length === 0 && !ownScript) picture = 'chart';

    pages.push({
      title: headingOf(blocks) ?? title,
      anchors,
      tasks,
      questions: ids('question'),
      required: [...tasks, ...ids('question')].filter(isRequired),
      retired: Object.entries(lesson.retired ?? {}).flatMap(([id, n]) => (anchors.includes(n) ? [id] : [])),
      picture,
      script: ownScript ?? inheritedScript,
      narrated: ids('story').length > 0,
      // A page may show the solution of the previous task. Skip challenges, so that their solutions stay hidden.
      previousTask: earlierPages.flatMap((p) => p.tasks).findLast(isRequired) ?? '',
    });
  }
  return pages;
}

/** Returns the sentences of each story in `blocks`. The keys are the same as in Lesson.scripts. */
export const storiesIn = (blocks: readonly Block[]): Record<string, string[]> =>
  Object.fromEntries(blocks.flatMap((b) => (b.kind === 'story' ? [[b.id, b.sentences]] : [])));

/**
 * Returns the index of the page on which a learner continues: the first unfinished page, or the first of the pages
 * without tasks and questions that lead up to it. If every page is finished, the result is 0.
 */
export function findResumePage(pages: readonly Page[], solvedOn: (page: Page) => string[]): number {
  const firstUnfinished = pages.findIndex((p) => solvedOn(p).length < p.required.length);
  if (firstUnfinished < 0) return 0;

  const lastWorkedOn = pages.slice(0, firstUnfinished + 1).findLastIndex((p) => solvedOn(p).length > 0);
  return Math.min(lastWorkedOn + 1, firstUnfinished);
}

/** Returns the index of the page to which a fragment such as #scene-3, #task-ID or #question-ID leads, or -1. */
export function findPageByHash(pages: readonly Page[], hash: string): number {
  return pages.findIndex(
    ({ anchors, tasks, questions, retired }) =>
      anchors.some((n) => hash === `#scene-${n}`) ||
      questions.some((id) => hash === `#question-${id}`) ||
      [...tasks, ...retired].some((id) => hash === `#task-${id}`),
  );
}
