// Checks the article "Raft in 30 minutes" against the simulator, and what the lessons' drawings show in its figures.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { ARTICLE_SECTIONS, buildFigure, type Figure, type Telling } from '../../src/lesson/article.ts';
import { parseArticle, ruleOffAnchor, sentencesOf } from '../../src/lesson/articleText.ts';
import { findFalseClaims } from '../../src/lesson/claims.ts';
import { drawScenery, layOutScenario } from '../../src/lesson/drawings.ts';
import { planSegments, totalDuration } from '../../src/lesson/storyTiming.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { newNode } from '../../src/player/model.ts';
import type { Scenery } from '../../src/player/scenery.ts';
import { ROW } from '../../src/player/stageLayout.ts';
import { alignedIndexes, alignLog } from '../../src/player/stageLog.ts';
import { nodeNamesIn, readLabFile, readLesson } from './course.ts';
import { Engine, root } from './engine.ts';
import { type Recording, recordScenario } from './storyClaims.ts';

const WORDS_PER_MINUTE = 150;
const engine = await Engine.load();
const LANGS = ['en', 'zh'];
const texts = LANGS.map((lang) => readLabFile(`lessons/short/${lang}.md`));
const figureTexts = texts.map((text) =>
  parseArticle(text).flatMap((blocks) => blocks.flatMap((b) => b.figure ?? [])),
);

/**
 * Every figure. A row with a setting has a switch, and lists the alarms that the last picture shows when the rule is
 * off. The other figures have a task.
 */
const FIGURES: [id: string, setting?: string, ...disaster: string[]][] = [
  ['single-point-of-failure'],
  ['split-brain'],
  ['majorities', 'majority', 'no server is in both groups', 'But “a” is lost! S3 was elected without it'],
  ['log'],
  ['elections'],
  ['one-vote', 'oneVote', '2 leaders in term 1!'],
  ['saved-vote', 'persistence', '2 leaders in term 1!'],
  ['split-votes', 'randomTimeouts', '6 elections, and no leader!'],
  ['old-leader', 'majority', 'But “a” is lost! “b” took its place', 'said “ok” with 2 of 5'],
  ['diverging-logs', 'logCheck', 'But S1 ran “c” instead of “d”!'],
  ['election-restriction', 'electionRestriction', 'But “b” is lost! S2 was elected without it'],
  [
    'figure-8',
    'commitRule',
    'But “b” is lost! “c” took its place',
    'said “ok” in term 3 for “b” from term 1',
  ],
  ['commit-rule'],
];

function figureOf(id: string): Figure {
  const definition = ARTICLE_SECTIONS.find((s) => s.id === id)!.figure!;
  return buildFigure(definition, readLesson(definition.lesson));
}

/** Plays a story, and returns its run together with the scenery at the end of each sentence. */
async function play({ scenario, story }: Telling): Promise<Recording & { sceneries: Scenery[] }> {
  const { model, claimsAt } = await recordScenario(engine, scenario);
  const sceneries = story.map(({ until }) => {
    const state = model.stateAfter(model.countAt(until * 1e6));
    const layout = layOutScenario(scenario, model, state.cut, { width: 760, height: 500, inset: 0 });
    return drawScenery(scenario, model, state, until * 1e6, layout, 'en', true);
  });
  return { model, claimsAt, sceneries };
}

const sceneriesOf = async (id: string): Promise<Scenery[]> => (await play(figureOf(id).original)).sceneries;

const alarmsIn = ({ tags = [] }: Scenery): string[] =>
  tags.filter((t) => t.colour === undefined).map((t) => t.lines.join(' '));

test('both texts follow the outline, and teach the words that the labs assume', () => {
  const outline = ARTICLE_SECTIONS.map((s) => (s.figure ? [s.id] : []));
  assert.deepEqual(
    FIGURES.map(([id]) => id),
    outline.flat(),
  );
  for (const text of texts) {
    assert.deepEqual(
      parseArticle(text).map((blocks) => blocks.flatMap((b) => b.figure?.id ?? [])),
      [[], ...outline],
    );
    for (const word of ['consensus', 'RPC', 'RequestVote', 'AppendEntries', 'Figure 2'])
      assert.ok(text.includes(word), word);
    assert.doesNotMatch(text, /^::/m, 'GitHub would show a directive as text');
  }
});

test('an image without its sentences is an error', () => {
  assert.throws(
    () => parseArticle('![A log](stills/en/log.svg)\n\nSome text.\n'),
    /expected a list.*log\.svg/,
  );
});

test('the summary links to each rule in its off position, also on GitHub', () => {
  const rules = new Set(FIGURES.flatMap(([, setting]) => setting ?? []));
  for (const text of texts) {
    const targets = text.match(/(?<=^\|.*\]\(#)[\w-]+/gm)!;
    const linkedRules = targets.map((anchor) => FIGURES.find(([id]) => ruleOffAnchor(id) === anchor)?.[1]);
    assert.deepEqual(linkedRules, [...rules]);
    for (const anchor of targets) assert.ok(text.includes(`<a id="${anchor}"></a>`), `no anchor ${anchor}`);
  }
});

test('each figure and each switch has its still, and no still is left over', () => {
  for (const [i, lang] of LANGS.entries()) {
    const names = FIGURES.flatMap(([id, setting]) => (setting ? [id, ruleOffAnchor(id)] : [id]));
    const wanted = names.map((name) => `stills/${lang}/${name}.svg`);
    const shown = figureTexts[i]!.flatMap(({ still, variant }) =>
      [still.path, variant.still?.path ?? []].flat(),
    );
    assert.deepEqual(shown, wanted);
    const saved = globSync(`stills/${lang}/*`, { cwd: `${root}labs/lessons/short` });
    assert.deepEqual(saved.sort(), wanted.sort(), 'run `make pictures`');
  }
});

/** Checks that both texts name the same nodes, and that the run shows what each sentence claims about them. */
function checkSentences(id: string, isVariant: boolean, { story }: Telling, { claimsAt }: Recording): void {
  const [en, zh] = figureTexts.map((all) =>
    sentencesOf(all.find((f) => f.id === id)!, isVariant).map(nodeNamesIn),
  );
  assert.deepEqual(zh, en);
  assert.equal(en!.length, story.length);

  for (const [i, { until, shows = {} }] of story.entries()) {
    const where = `sentence ${i + 1} of the ${isVariant ? 'variant' : 'story'}`;
    assert.deepEqual(findFalseClaims(shows, claimsAt(until)), [], where);
    const subjects = nodeNamesIn(Object.keys(shows).join(' '));
    for (const node of en![i]!) assert.ok(subjects.includes(node), `${where} has no claim about ${node}`);
  }
}

for (const [id, setting, ...disaster] of FIGURES) {
  const claim = setting
    ? `the story ends in a disaster only without ${setting}`
    : 'the story and its task are true';
  test(`${id}: ${claim}`, async () => {
    const figure = figureOf(id);
    assert.equal(figure.setting, setting);
    for (const all of figureTexts) assert.equal(all.find((f) => f.id === id)!.variant.shared, figure.shared);

    const original = await play(figure.original);
    const variant = await play(figure.variant);
    checkSentences(id, false, figure.original, original);
    checkSentences(id, true, figure.variant, variant);
    assert.deepEqual(alarmsIn(variant.sceneries.at(-1)!), disaster);
    if (!setting) return;

    assert.deepEqual(figure.variant.scenario.actions, figure.original.scenario.actions);
    assert.deepEqual(original.sceneries.flatMap(alarmsIn), [], 'the alarms with the rule on');
    // The simulator's own checker must agree with the pictures. Equal timeouts only stop the progress.
    const isViolated = ({ model }: Recording): boolean => model.marks.some((k) => k.kind === 'broken');
    assert.equal(isViolated(original), false, 'a safety violation with the rule on');
    assert.equal(isViolated(variant), setting !== 'randomTimeouts', 'a safety violation with the rule off');
  });
}

test('reading the article, and watching each figure with its switch or task, takes at most 30 minutes', async (t) => {
  // The website shows neither the images' descriptions nor the anchors.
  const shownText = texts[0]!.replace(/!\[.*|<a .*?<\/a>/g, '');
  let minutes = shownText.match(/\S*\w\S*/g)!.length / WORDS_PER_MINUTE;
  for (const [id] of FIGURES) {
    const { original, variant, shared, startMs } = figureOf(id);
    // A variant starts playing after the sentences that it shares with the story.
    for (const telling of [original, variant]) {
      const { model } = await play(telling);
      const times = [startMs, ...telling.story.map((s) => s.until)].map((ms) => ms * 1e6);
      const sentences = telling.story.map((_, i) => planSegments(model, times[i]!, times[i + 1]!));
      minutes += totalDuration(sentences.slice(telling === variant ? shared : 0).flat()) / 60_000;
    }
  }
  t.diagnostic(`${minutes.toFixed(1)} minutes`);
  assert.ok(minutes <= 30, `${minutes.toFixed(1)} minutes`);
});

test('the voter’s card tells a second vote from a forgotten one', async () => {
  const cardOf = async (id: string, telling: 'original' | 'variant', voter: string): Promise<string[]> => {
    const chosen = figureOf(id)[telling];
    const { claimsAt } = await play(chosen);
    return claimsAt(chosen.story.at(-1)!.until)[voter]!.filter((claim) => claim.includes(': '));
  };
  assert.deepEqual(await cardOf('one-vote', 'variant', 'S0'), ['voted for: S1', 'then voted for: S2']);
  assert.deepEqual(await cardOf('saved-vote', 'original', 'S2'), [
    'voted for: S0',
    'after a restart: remembers it',
  ]);
  assert.deepEqual(await cardOf('saved-vote', 'variant', 'S2'), [
    'voted for: S0',
    'after a restart: forgot it',
    'then voted for: S1',
  ]);
});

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
    [
      'majority stored “a”',
      'majority elected S2',
      'S2: in both majorities',
      'The client has an “ok” for “a”',
    ],
  );
  assert.deepEqual(
    areas!.map((a) => a.corners.length),
    [3, 3],
  );
});

test('without the rule, the three servers that stored a face the two that elected S3', async () => {
  const { sceneries } = await play(figureOf('majorities').variant);
  const coloured = ({ tags = [] }: Scenery): string[] =>
    tags.filter((t) => t.colour !== undefined).map((t) => t.lines.join(' '));
  const client = 'The client has an “ok” for “a”';
  assert.deepEqual(coloured(sceneries[0]!), ['majority stored “a”', client]);
  assert.deepEqual(coloured(sceneries.at(-1)!), ['majority stored “a”', 'only 2 of 5 elected S3', client]);
  assert.deepEqual(
    sceneries.at(-1)!.areas!.map((a) => a.corners.length),
    [3, 2],
  );
});

test('Figure 8 marks the overwritten entries only if the client has an “ok”', async () => {
  const on = (await sceneriesOf('figure-8')).at(-1)!;
  assert.equal(on.tags!.at(-1)!.lines.join(' '), 'No “ok”, so no promise is broken');
  assert.equal(on.wrongIndexes, undefined);

  const off = (await play(figureOf('figure-8').variant)).sceneries.at(-1)!;
  assert.deepEqual(off.wrongIndexes!.slice(0, 5), [undefined, 2, 2, 2, 2]);
  assert.deepEqual(
    [on, off].map(({ ghosts }) => ghosts!.filter((g) => g.hasOk).length),
    [0, 2],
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
