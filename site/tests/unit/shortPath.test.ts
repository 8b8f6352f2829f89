// Checks that the short path, "Raft in 30 minutes", makes sense without the other pages, and fits into its minutes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Lang } from '../../src/base/lang.ts';
import { type Block, findResumePage, parseSections } from '../../src/lesson/pages.ts';
import { scenarioToScriptEnd, solutionActions, storyStartMs } from '../../src/lesson/scenarios.ts';
import { findPathPages, type PathPage, SHORT_PATH } from '../../src/lesson/shortPath.ts';
import { planSegments, totalDuration } from '../../src/lesson/storyTiming.ts';
import { readLabFile, readLesson } from './course.ts';
import { Engine } from './engine.ts';
import { SimulatedLearner } from './learner.ts';
import { recordScenario } from './storyClaims.ts';

const engine = await Engine.load();

const WORDS_PER_MINUTE = 150;
/** The time to choose an answer or a prediction, after reading it. */
const SECONDS_PER_CHOICE = 5;
/** The time to find a control and press it. */
const SECONDS_PER_ACTION = 5;

function readPath(lang: Lang): PathPage<Block>[] {
  return findPathPages((name) => {
    const markdown = readLabFile(`lessons/${name}/${lang}.md`);
    const title = /^title: (.*)$/m.exec(markdown)![1]!;
    return { lesson: readLesson(name), title, sections: parseSections(markdown) };
  });
}

/** Returns all texts in one language that occur anywhere in a part of lesson.json. */
function textsIn(value: unknown, lang: Lang): string[] {
  if (typeof value !== 'object' || value === null) return [];
  if (lang in value) return [(value as Record<Lang, string>)[lang]];
  return Object.values(value).flatMap((v) => textsIn(v, lang));
}

/** Returns the tasks, the questions and the story's sentences of a page, as lesson.json defines them. */
function contentsOf({ page, lesson }: PathPage<Block>) {
  return {
    tasks: lesson.tasks.filter((t) => page.tasks.includes(t.id)),
    questions: lesson.questions.filter((q) => page.questions.includes(q.id)),
    story: page.narrated ? lesson.scripts![page.script]!.story! : [],
  };
}

/** Returns a page's Markdown and its bridge. */
const proseOf = ({ blocks, bridge }: PathPage<Block>, lang: Lang): string[] => [
  bridge?.[lang] ?? '',
  ...blocks.flatMap((b) => [b.text, ...b.sentences]),
];

for (const lang of ['en', 'zh'] as const) {
  const text = readPath(lang)
    .flatMap((p) => [...proseOf(p, lang), ...textsIn(contentsOf(p), lang)])
    .join('\n');

  test(`${lang}: no page of the path refers to a lesson or a lab`, () => {
    assert.deepEqual(text.match(/.*(\blessons?\b|\blabs?\b|课|实验).*/gi), null);
  });

  test(`${lang}: the path teaches the words that the labs assume`, () => {
    for (const word of ['consensus', 'RPC', 'RequestVote', 'AppendEntries', 'Figure 2'])
      assert.ok(text.includes(word), word);
  });
}

test('the tasks, questions and stories of the path have different IDs, because they share a document', () => {
  const blocks = readPath('en').flatMap((p) => p.blocks.filter((b) => b.id !== ''));
  const ids = blocks.map((b) => `${b.kind} ${b.id}`);
  assert.deepEqual(ids, [...new Set(ids)]);
});

test('a returning learner skips no page that only teaches', () => {
  const pages = readPath('en').map((p) => p.page);
  const resumeAfter = (solved: number[]): number =>
    findResumePage(pages, (p) => (solved.includes(p.anchors[0]!) ? p.required : [])) + 1;

  assert.equal(resumeAfter([]), 1);
  assert.equal(resumeAfter([5]), 1);
  assert.equal(resumeAfter([1, 2]), 3);
  assert.equal(resumeAfter([1, 2, 4, 5, 6, 7]), 8);
  assert.equal(resumeAfter(pages.map((_, i) => i + 1)), 1);
});

/** Returns what a learner reads on a page: everything except the hints and the messages about mistakes. */
function readingOf(p: PathPage<Block>): string[] {
  const { tasks, questions, story } = contentsOf(p);
  const shown = [
    story,
    tasks.map((t) => [t.title, t.expect, t.text, t.goal.steps.map((s) => s.say), t.won]),
    questions.map((q) => [q.prompt, q.choices.map((c) => (c.correct ? c : c.text))]),
  ];
  return [...proseOf(p, 'en'), ...textsIn(shown, 'en')];
}

/** Returns the real time of a page's story, in seconds. */
async function storySeconds(p: PathPage<Block>): Promise<number> {
  const { story } = contentsOf(p);
  if (story.length === 0) return 0;

  const { model } = await recordScenario(engine, scenarioToScriptEnd(p.lesson, p.page.script));
  const times = [storyStartMs(p.lesson, p.page.script), ...story.map((s) => s.until)].map((ms) => ms * 1e6);
  return totalDuration(story.flatMap((_, i) => planSegments(model, times[i]!, times[i + 1]!))) / 1000;
}

/** Returns the time for a page's answers and actions, and for watching the result of each action, in seconds. */
async function workSeconds(p: PathPage<Block>): Promise<number> {
  const { tasks, questions, story } = contentsOf(p);
  let seconds = SECONDS_PER_CHOICE * (tasks.length + questions.length + story.filter((s) => s.expect).length);

  for (const task of tasks) {
    const learner = await SimulatedLearner.open(engine, p.lesson, task);
    await learner.play(task.solution);
    await learner.waitForGoal();

    // Assume that the run after each action takes as long as it would in a story.
    const times = [...solutionActions(task).map((a) => a.at * 1e6), learner.goal.solvedAt!];
    for (const [i, to] of times.slice(1).entries())
      seconds += SECONDS_PER_ACTION + totalDuration(planSegments(learner.model, times[i]!, to)) / 1000;
  }
  return seconds;
}

test(`the path takes at most ${SHORT_PATH.minutes} minutes, with its tasks and animations`, async (t) => {
  const path = readPath('en');
  const texts = [...path.flatMap(readingOf), ...textsIn(SHORT_PATH.summary, 'en')];
  const words = texts.join(' ').match(/\S*\w\S*/g)!.length;

  // Add the animations to the reading time, as if the learner never read and watched at once.
  let [stories, work] = [0, 0];
  for (const page of path) {
    stories += await storySeconds(page);
    work += await workSeconds(page);
  }

  const minutes = words / WORDS_PER_MINUTE + (stories + work) / 60;
  t.diagnostic(
    `${minutes.toFixed(1)} min: ${words} words, ${Math.round(stories)} s of stories, ${Math.round(work)} s of work`,
  );
  assert.ok(minutes <= SHORT_PATH.minutes);
});
