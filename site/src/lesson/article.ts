// "Raft in 30 minutes" is one scrolling article, whose figures retell and continue the lessons' stories. This file
// reads its outline, labs/lessons/short/article.json. Section 10 of labs/lessons/FORMAT.md describes the format.
import { z } from 'astro/zod';
import outline from '../../../labs/lessons/short/article.json' with { type: 'json' };
import { scenarioToScriptEnd, storyStartMs } from './scenarios.ts';
import { type Lesson, type Scenario, type Sentence, scriptSchema } from './schema.ts';

const figureSchema = scriptSchema.extend({
  lesson: z.string(),
  /** The lesson's story with which the figure begins. The form "name:3" takes only its first three sentences. */
  retells: z.string().optional(),
});

const sectionSchema = z.strictObject({
  /** The section's URL fragment, which is the same in both languages. */
  id: z.string(),
  /** The numbers N for which the released fragment #scene-N leads to this section. */
  anchors: z.array(z.int()).default([]),
  figure: figureSchema.optional(),
});

/** The sections that follow the introduction. */
export const ARTICLE_SECTIONS = z.array(sectionSchema).parse(outline);

export interface Figure {
  /** The whole run, up to the end of the story. */
  scenario: Scenario;
  story: Sentence[];
  startMs: number;
}

/** Resolves a figure as if it were one more named script of its lesson. */
export function buildFigure(definition: z.infer<typeof figureSchema>, lesson: Lesson): Figure {
  const { lesson: lessonName, retells = '', ...own } = definition;
  const [name = '', count = Infinity] = retells.split(':');
  const retold = lesson.scripts?.[name];
  if (retells && !retold?.story) throw new Error(`short/article.json: ${lessonName} has no story "${name}"`);

  // The article asks for no predictions.
  const opening = (retold?.story ?? [])
    .slice(0, Number(count))
    .map(({ expect: _expect, ...sentence }) => sentence);
  const story = [...opening, ...(own.story ?? [])];
  const script = [...(retold?.script ?? []), ...(own.script ?? [])];
  const extended = {
    ...lesson,
    scripts: { ...lesson.scripts, FIGURE: { ...retold, ...own, script, story } },
  };
  return {
    scenario: scenarioToScriptEnd(extended, 'FIGURE'),
    story,
    startMs: storyStartMs(extended, 'FIGURE'),
  };
}
