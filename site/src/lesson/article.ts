// "Raft in 30 minutes" is one scrolling article, whose figures retell and continue the lessons' stories. This file
// reads its outline, labs/lessons/short/article.json. Section 10 of labs/lessons/FORMAT.md describes the format.
import { z } from 'astro/zod';
import outline from '../../../labs/lessons/short/article.json' with { type: 'json' };
import { scenarioToScriptEnd, storyStartMs } from './scenarios.ts';
import {
  assertions,
  type Lesson,
  type Scenario,
  type Sentence,
  scriptSchema,
  sentenceSchema,
} from './schema.ts';

const switchSchema = z.strictObject({
  /** The cluster's setting that turns the rule off if it is false. */
  setting: z.string(),
  /** The claims of the story's last sentences while the rule is off. The earlier sentences are the same either way. */
  shows: z.array(assertions).min(1),
});

const taskSchema = z.strictObject({
  /** The number of the story's sentences after which the task's own sentences follow. */
  after: z.int().min(1),
  story: z.array(sentenceSchema).min(1),
});

const figureSchema = scriptSchema
  .extend({
    lesson: z.string(),
    /** The lesson's story with which the figure begins. The form "name:3" takes only its first three sentences. */
    retells: z.string().optional(),
    switch: switchSchema.optional(),
    task: taskSchema.optional(),
  })
  .refine((figure) => !figure.switch !== !figure.task, 'expected either a switch or a task');

const sectionSchema = z.strictObject({
  /** The section's URL fragment, which is the same in both languages. */
  id: z.string(),
  figure: figureSchema.optional(),
});

/** The sections that follow the introduction. */
export const ARTICLE_SECTIONS = z.array(sectionSchema).parse(outline);

/** One way to play a figure. */
export interface Telling {
  /** The whole run, up to the end of the story. */
  scenario: Scenario;
  story: Sentence[];
}

export interface Figure {
  startMs: number;
  original: Telling;
  /** The story with a rule turned off, or with the ending that a task asks about. */
  variant: Telling;
  /** The number of sentences at the beginning that both tellings have in common. */
  shared: number;
  /** The setting that the figure's switch turns off, or undefined if the figure has a task instead. */
  setting: string | undefined;
}

/** Resolves a figure as if it were one more named script of its lesson. */
export function buildFigure(definition: z.infer<typeof figureSchema>, lesson: Lesson): Figure {
  const { lesson: lessonName, retells = '', switch: rule, task, ...own } = definition;
  const [name = '', count = Infinity] = retells.split(':');
  const retold = lesson.scripts?.[name];
  if (retells && !retold?.story) throw new Error(`short/article.json: ${lessonName} has no story "${name}"`);

  const lessonWith = (story: Sentence[], ...moreLines: string[]): Lesson => {
    const script = [...(retold?.script ?? []), ...(own.script ?? []), ...moreLines];
    return { ...lesson, scripts: { ...lesson.scripts, FIGURE: { ...retold, ...own, script, story } } };
  };
  const tell = (story: Sentence[], ...moreLines: string[]): Telling => ({
    scenario: scenarioToScriptEnd(lessonWith(story, ...moreLines), 'FIGURE'),
    story,
  });

  // The article asks for no predictions.
  const opening = (retold?.story ?? [])
    .slice(0, Number(count))
    .map(({ expect: _expect, ...sentence }) => sentence);
  const story = [...opening, ...(own.story ?? [])];
  const common = { startMs: storyStartMs(lessonWith(story), 'FIGURE'), original: tell(story) };
  if (!rule) {
    const variant = tell([...story.slice(0, task!.after), ...task!.story]);
    return { ...common, variant, shared: task!.after, setting: undefined };
  }

  // A switch replaces only the claims, so both of its positions play the same actions at the same times.
  const shared = story.length - rule.shows.length;
  const withoutRule = story.map((sentence, i) =>
    i < shared ? sentence : { ...sentence, shows: rule.shows[i - shared]! },
  );
  return {
    ...common,
    variant: tell(withoutRule, `set ${rule.setting} false`),
    shared,
    setting: rule.setting,
  };
}
