// The short path, "Raft in 30 minutes", is a selection of pages from several lessons. This file reads its definition,
// labs/lessons/short/path.json, and looks up the pages. The pages keep their lessons' tasks and questions, so work on
// the path counts for the full lessons. Section 10 of labs/lessons/FORMAT.md describes the format.
import { z } from 'astro/zod';
import definition from '../../../labs/lessons/short/path.json' with { type: 'json' };
import { type Block, buildPages, type LessonPage } from './pages.ts';
import { type Lesson, type Text, textSchema } from './schema.ts';

const pathSchema = z.strictObject({
  title: textSchema,
  description: textSchema,
  minutes: z.int().min(1),
  pages: z
    .array(z.strictObject({ lesson: z.string(), anchor: z.int().min(1), bridge: textSchema.optional() }))
    .min(1),
  summary: z.array(textSchema).min(1),
});

export const SHORT_PATH = pathSchema.parse(definition);

/** The path's address, relative to the home page. */
export const SHORT_PATH_ROUTE = 'lessons/short/';

/** A lesson in one language. `sections` has the blocks of each page. */
export interface LessonSource<B extends Block> {
  lesson: Lesson;
  title: string;
  sections: B[][];
}

/** A page of the path. */
export interface PathPage<B extends Block> {
  /** The page as in its lesson, except that its anchor is its position on the path. */
  page: LessonPage;
  lesson: Lesson;
  blocks: B[];
  /** A paragraph below the heading that supplies what the skipped pages would have taught. */
  bridge: Text | undefined;
}

/** Returns the pages of the path, without its summary. Throws if the path names a page that doesn't exist. */
export function findPathPages<B extends Block>(sourceOf: (name: string) => LessonSource<B>): PathPage<B>[] {
  return SHORT_PATH.pages.map(({ lesson: name, anchor, bridge }, position) => {
    const { lesson, title, sections } = sourceOf(name);
    const pages = buildPages(lesson, sections, title);
    const i = pages.findIndex((p) => p.anchors.includes(anchor));
    if (i < 0) throw new Error(`short/path.json: ${name} has no page with the anchor ${anchor}`);

    const page = { ...pages[i]!, lesson: name, anchors: [position + 1] };
    return { page, lesson, blocks: sections[i]!, bridge };
  });
}
