// Checks the article "Raft in 30 minutes" against the simulator, and what the lessons' drawings show in its figures.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ARTICLE_SECTIONS, buildFigure } from '../../src/lesson/article.ts';
import { drawScenery, layOutScenario } from '../../src/lesson/drawings.ts';
import { parseSections, storiesIn } from '../../src/lesson/pages.ts';
import { planSegments, totalDuration } from '../../src/lesson/storyTiming.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { newNode } from '../../src/player/model.ts';
import type { Scenery } from '../../src/player/scenery.ts';
import { ROW } from '../../src/player/stageLayout.ts';
import { alignedIndexes, alignLog } from '../../src/player/stageLog.ts';
import { nodeNamesIn, readLabFile, readLesson } from './course.ts';
import { Engine } from './engine.ts';
import { findFalseClaims, recordScenario } from './storyClaims.ts';

const WORDS_PER_MINUTE = 150;
const engine = await Engine.load();
const texts = ['en', 'zh'].map((lang) => readLabFile(`lessons/short/${lang}.md`));
const ids = ARTICLE_SECTIONS.filter((s) => s.figure).map((s) => s.id);

async function record(id: string) {
  const definition = ARTICLE_SECTIONS.find((s) => s.id === id)!.figure!;
  const figure = buildFigure(definition, readLesson(definition.lesson));
  return { ...figure, ...(await recordScenario(engine, figure.scenario)) };
}

test('both texts follow the outline, and teach the words that the labs assume', () => {
  for (const text of texts) {
    assert.deepEqual(
      parseSections(text).map((blocks) => Object.keys(storiesIn(blocks))),
      [[], ...ARTICLE_SECTIONS.map((s) => (s.figure ? [s.id] : []))],
    );
    for (const word of ['consensus', 'RPC', 'RequestVote', 'AppendEntries', 'Figure 2'])
      assert.ok(text.includes(word), word);
  }
});

test('each of the twelve released pages leads to one section', () => {
  const anchors = ARTICLE_SECTIONS.flatMap((s) => s.anchors).sort((a, b) => a - b);
  assert.deepEqual(
    anchors,
    Array.from({ length: 12 }, (_, i) => i + 1),
  );
});

for (const id of ids) {
  test(`${id}: the figure shows what its sentences say`, async () => {
    const { story, claimsAt } = await record(id);
    const [en, zh] = texts.map((text) => storiesIn(parseSections(text).flat())[id]!.map(nodeNamesIn));
    assert.deepEqual(zh, en);
    assert.equal(en!.length, story.length);

    for (const [i, { until, shows = {} }] of story.entries()) {
      assert.deepEqual(findFalseClaims(shows, claimsAt(until)), [], `sentence ${i + 1}`);
      const subjects = nodeNamesIn(Object.keys(shows).join(' '));
      for (const node of en![i]!)
        assert.ok(subjects.includes(node), `sentence ${i + 1} has no claim about ${node}`);
    }
  });
}

test('reading the article and watching its figures takes at most 30 minutes', async (t) => {
  let minutes = texts[0]!.match(/\S*\w\S*/g)!.length / WORDS_PER_MINUTE;
  for (const id of ids) {
    const { model, story, startMs } = await record(id);
    const times = [startMs, ...story.map((s) => s.until)].map((ms) => ms * 1e6);
    minutes += totalDuration(story.flatMap((_, i) => planSegments(model, times[i]!, times[i + 1]!))) / 60_000;
  }
  t.diagnostic(`${minutes.toFixed(1)} minutes`);
  assert.ok(minutes <= 30);
});

/** Returns the scenery at the end of each sentence of a figure. */
async function sceneriesOf(id: string): Promise<Scenery[]> {
  const { scenario, model, story } = await record(id);
  return story.map(({ until }) => {
    const state = model.stateAfter(model.countAt(until * 1e6));
    const layout = layOutScenario(scenario, model, state.cut, { width: 760, height: 500, inset: 0 });
    return drawScenery(scenario, model, state, layout, 'en', true);
  });
}

test('the work goes on without a worker, and stops without the master', async () => {
  const statuses = (await sceneriesOf('single-point-of-failure')).map((s) =>
    s.actors!.map((a) => a!.status).join(' '),
  );
  assert.deepEqual(statuses.slice(-2), [
    'ready ready down busy ready',
    'down stalled stalled stalled stalled',
  ]);
});

test('a client has the lock in its hand from its answer until it frees the lock', async () => {
  const hands = (await sceneriesOf('split-brain')).map((s) =>
    s
      .actors!.slice(2)
      .map((a) => a!.holds?.item ?? '-')
      .join(' '),
  );
  assert.deepEqual(hands, ['- -', 'lock -', 'lock -', '- -', '- -', 'lock -', 'shared-lock shared-lock']);
});

test('two majorities are drawn with the server that they share', async () => {
  const { tags, areas } = (await sceneriesOf('majorities')).at(-1)!;
  assert.deepEqual(
    tags!.map((t) => t.lines.join(' ')),
    ['majority stored a', 'majority elected S2', 'S2: in both majorities'],
  );
  assert.deepEqual(
    areas!.map((a) => a.corners.length),
    [3, 3],
  );
});

test('Figure 8 shows the two overwritten copies of b, and no loss at a restart', async () => {
  const lost = (await sceneriesOf('figure-8')).map((s) => s.ghosts!.map((g) => g.text).join(''));
  assert.deepEqual(lost, [...Array(7).fill(''), 'bb']);
});

test('logs that are too long for their rows stay aligned', () => {
  const entry = { term: 1, data: new TextEncoder().encode('a') };
  const nodes = [9, 8].map((length) => ({ ...newNode(), log: Array(length).fill(entry) }));
  const indexes = alignedIndexes(nodes, 3 * ROW.columnWidth);
  const [long, short] = nodes.map((n) => alignLog(playerMessages('en'), n, 0, indexes).cells);
  assert.deepEqual(indexes, [7, 8, 9]);
  assert.deepEqual(short, long!.slice(0, 2));
});
