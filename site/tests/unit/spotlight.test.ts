// Tests what a lesson's stage points out during a story, for the real lessons and for small scripts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Lang } from '../../src/base/lang.ts';
import { parseScript } from '../../src/cluster/session.ts';
import { drawScenery, layOutScenario } from '../../src/lesson/drawings.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { nextIndexes } from '../../src/lesson/nextIndexes.ts';
import { NodeCards } from '../../src/lesson/nodeCards.ts';
import { parseSections } from '../../src/lesson/pages.ts';
import { scenarioToScriptEnd, storyStartMs, stripForBrowser } from '../../src/lesson/scenarios.ts';
import type { Scenario } from '../../src/lesson/schema.ts';
import { SentenceSpotlight } from '../../src/lesson/spotlight.ts';
import { nodeName, noteText, serverCaption } from '../../src/player/describe.ts';
import { findLogEvidence } from '../../src/player/failureSpotlight.ts';
import { playerMessages } from '../../src/player/messages.ts';
import type { ClusterState, Model, NodeState } from '../../src/player/model.ts';
import { sceneryBoxes } from '../../src/player/scenery.ts';
import type { Spotlight } from '../../src/player/stage.ts';
import { MAX_OVERLAP, placeLabels } from '../../src/player/stageLabels.ts';
import { overlap, PHONE_STAGE, SMALL, stageSizes } from '../../src/player/stageLayout.ts';
import { alignedIndexes, alignLog, layOutLog } from '../../src/player/stageLog.ts';
import { talliesOf } from '../../src/player/tallies.ts';
import { readLabFile, readLesson } from './course.ts';
import { Engine } from './engine.ts';
import { recordScenario } from './storyClaims.ts';

const engine = await Engine.load();

/** The last frame of a sentence. */
interface Frame {
  name: string;
  story: string;
  lang: Lang;
  claims: string;
  scenario: Scenario;
  model: Model;
  state: ClusterState;
  spotlight: Spotlight;
}

async function framesOf(lessonName: string): Promise<Frame[]> {
  const lesson = stripForBrowser(readLesson(lessonName), 'en');
  const frames: Frame[] = [];
  for (const [id, { story }] of Object.entries(lesson.scripts ?? {})) {
    if (!story) continue;
    const scenario = scenarioToScriptEnd(lesson, id);
    const { model } = await recordScenario(engine, scenario);
    for (const lang of ['en', 'zh'] as const) {
      const parts = parseSections(readLabFile(`lessons/${lessonName}/${lang}.md`)).flat();
      const { sentences } = parts.find((p) => p.kind === 'story' && p.id === id)!;
      for (const [i, { until, shows }] of story.entries()) {
        const from = (story[i - 1]?.until ?? storyStartMs(lesson, id)) * 1e6;
        const claims = shows?.['network'] ?? '';
        const sentence = { text: sentences[i]!, from, until: until * 1e6, claims };
        const state = model.stateAfter(model.countAt(until * 1e6));
        const spotlight = new SentenceSpotlight(model, sentence, lang).at(state);
        frames.push({
          name: `${lessonName}: ${sentence.text}`,
          story: id,
          lang,
          claims,
          scenario,
          model,
          state,
          spotlight,
        });
      }
    }
  }
  return frames;
}

const frames: Frame[] = [];
for (const name of lessonNames() as string[]) frames.push(...(await framesOf(name)));

const describeMessages = (model: Model, { messages }: Spotlight): string[] =>
  messages.map((s) => `${nodeName(model, s.from)}>${nodeName(model, s.to)} ${s.lines.join(' / ')}`);

test('each message that a sentence claims has a label', () => {
  for (const { name, claims, model, spotlight } of frames)
    for (const [, link] of claims.matchAll(/(\w+>\w+) [A-Z]/g))
      assert.ok(
        describeMessages(model, spotlight).some((text) => text.startsWith(link!)),
        `${name}: ${link}`,
      );
});

/** Returns the last frame of the English sentence that contains `words`. */
const frameOf = (words: string): Frame => frames.find((f) => f.lang === 'en' && f.name.includes(words))!;
const storyOf = (id: string): Frame[] => frames.filter((f) => f.lang === 'en' && f.story === id);

test('labels say what their sentences say', () => {
  const labels = ({ model, spotlight }: Frame): string[] => describeMessages(model, spotlight);
  assert.deepEqual(labels(frameOf('frees the lock on both')), ['S1>C1 unlock → yes']);
  assert.deepEqual(labels(storyOf('repair')[4]!), ['S1>S2 ok, I have “d”']);
  assert.ok(labels(storyOf('read-index')[1]!).includes('S2>S0 Am I still your leader?'));
  assert.ok(labels(storyOf('read-index')[2]!).includes('S0>S2 yes, you are'));
});

test('only a whole network splits', () => {
  const event = ({ spotlight }: Frame) => spotlight.events.find((e) => e.node < 0)?.lines;
  const story = storyOf('figure-eight');
  assert.deepEqual(event(story[1]!), ['the network splits', 'S0 S1 | S2 S3 S4']);
  assert.deepEqual(event(story[4]!), ['the sides are now', 'S0 S1 S2 | S3 S4']);
});

test('the repair of a log shows nextIndex going back and forward', () => {
  const marks = storyOf('repair').map(({ scenario, model, state }) => {
    assert.ok(scenario.draws?.includes('nextIndex'));
    return nextIndexes(model, state).find((s) => s.node === 0)?.index;
  });
  assert.deepEqual(marks, [3, 3, 2, 2, 4]);
});

test('the early commit shows the client’s "ok" from the commit on', () => {
  const cards = storyOf('early-commit').map(({ scenario, model, state }) =>
    new NodeCards(model, () => new Map(), 'en').card(scenario.draws ?? [], 0, state, state.t),
  );
  assert.deepEqual(
    cards.map((card) => card.some((line) => line.value === 'b: ok')),
    [false, true, true],
  );
});

test('a log that is too long folds other entries than the compared one', () => {
  const log = Array.from({ length: 12 }, () => ({ term: 1, data: new TextEncoder().encode('a') }));
  const node = { ...frames[0]!.state.nodes[0]!, base: 0, log } as NodeState;
  const { cells } = layOutLog(playerMessages('en'), node, 0, 110, SMALL, [4]);
  assert.deepEqual(
    cells.map((c) => (c.kind === 'entry' ? c.index : c.text)),
    ['+3', 4, '+6', 11, 12],
  );
});

test('no arrow crosses a cut link', () => {
  for (const { name, model, state, spotlight } of frames)
    for (const { from, to, lost } of spotlight.messages)
      assert.ok(lost || !state.cut[from * model.nodes + to], name);
});

test('Chinese labels contain no English except commands and values', () => {
  for (const { name, spotlight } of frames.filter((f) => f.lang === 'zh'))
    for (const line of [...spotlight.messages, ...spotlight.events].flatMap((s) => s.lines))
      assert.doesNotMatch(line.replace(/\b(put|get|add|ok|ms|blue|red)\b/g, ''), /[a-z]{2}/, name);
});

test('the Chinese label of a failure names a change of members as the log does', async () => {
  const scenario = scenarioToScriptEnd(readLesson('14-membership'), 'direct-change');
  const actions = [...scenario.actions!, '1350 timeOut S0', '2500 wait'];
  const { model } = await recordScenario(engine, { ...scenario, actions });
  const { at } = model.marks.findLast((k) => k.kind === 'broken')!;
  const { events } = findLogEvidence(playerMessages('zh'), model, at)!;
  assert.deepEqual(events.map((e) => e.lines.at(-1)).sort(), ['应用了 ∅', '应用了 配置 5']);
});

for (const [device, view] of Object.entries({
  phone: { width: 390, height: 340, inset: 0 },
  'phone with an open prediction': { ...PHONE_STAGE, inset: 0 },
  desktop: { width: 983, height: 735, inset: 42 },
})) {
  test(`on a ${device}, no card or label covers a node, a log or another label`, () => {
    const covered: string[] = [];
    for (const { name, lang, scenario, model, state, spotlight } of frames) {
      const m = playerMessages(lang);
      const { settings } = parseScript(scenario.script.join('\n'));
      const nodeCards = new NodeCards(model, () => settings, lang);
      const layout = layOutScenario(scenario, model, state.cut, view);
      const logOf = (n: NodeState) =>
        layout.arrangement === 'rows'
          ? alignLog(m, n, 0, alignedIndexes(state.nodes, layout.logWidth))
          : layOutLog(m, n, 0, layout.logWidth, stageSizes(layout.radius));
      const contents = state.nodes.map((n, i) => ({
        log: i < model.servers ? logOf(n) : undefined,
        note: i < model.servers ? serverCaption(m, n, noteText(m, model, n)) : 'put x 1 → ok',
        dots: talliesOf(model, state, i).reduce((sum, tally) => sum + tally.of, 0),
        card: nodeCards.card(scenario.draws ?? [], i, state, state.t),
      }));

      const scenery = drawScenery(scenario, model, state, state.t, layout, lang, true);
      const reserved = sceneryBoxes(
        layout,
        scenery,
        contents.map((c) => c.note),
      );
      const { nodes, cards, labels } = placeLabels(layout, model.servers, contents, spotlight, reserved);
      const boxes = [...cards, ...labels].map((placed) => placed.box);
      const isLabelled = spotlight.messages.length === 0 || labels.some((l) => l.kind === 'message');
      assert.ok(isLabelled, `no room for a label: ${name}`);
      // The point of this story is who votes and who refuses.
      if (state === storyOf('protected').at(-1)!.state)
        assert.equal(labels.filter((l) => l.kind === 'message').length, 3, name);
      if (boxes.some((a) => [...nodes, ...boxes].some((b) => a !== b && overlap(a, b) > MAX_OVERLAP)))
        covered.push(name);
    }
    assert.deepEqual(covered, []);
  });
}

const SCRIPT = [
  'kind raft',
  'fromZero',
  'servers 3',
  'exact',
  'set electionMs 86400000 86400000',
  'set latencyMs 50 50',
  'set preVote false',
  'set checkQuorum false',
  'set heartbeatMs 200',
];
/** S0 and S1 store a and b. S2 has only a. */
const BEHIND = ['100 timeOut S0', '310 propose S0 1 a', '730 partition S2/rest', '800 propose S0 1 b'];
const OUTDATED_CANDIDATE = [...BEHIND, '1120 crash S0', '1130 healAll', '1200 timeOut S2'];
const NEW_LEADER = [...BEHIND, '1120 crash S0', '1130 healAll', '1200 timeOut S1'];

for (const [actions, from, until, expected, slots] of [
  [['100 timeOut S0', '100 timeOut S1'], 140, 175, 'S1>S0 no: I voted for myself', []],
  [OUTDATED_CANDIDATE, 1190, 1225, 'S2>S1 Vote for me in term 2? / my log ends at index 1, term 1', ['S2 1']],
  // The refusal arrives at 1300 ms, and keeps its label.
  [OUTDATED_CANDIDATE, 1225, 1400, 'S1>S2 no: my log is newer', ['S1 2', 'S2 1']],
  [NEW_LEADER, 1301, 1325, 'S1>S2 Do you have index 2, term 1?', ['S1 2', 'S2 2']],
  [NEW_LEADER, 1325, 1375, 'S2>S1 no: I have no index 2', ['S2 2', 'S1 2']],
  [NEW_LEADER, 1375, 1425, 'S1>S2 store “b” / after index 1, term 1?', ['S1 1', 'S2 1']],
] as const) {
  test(`a message says: ${expected}`, async () => {
    const { model } = await recordScenario(engine, {
      script: SCRIPT,
      actions: [...actions, `${until} wait`],
    });
    const claims = expected.startsWith('S1>S0') ? 'S1>S0 RequestVoteReply no' : '';
    const sentence = { text: '', from: from * 1e6, until: until * 1e6, claims };
    const spotlight = new SentenceSpotlight(model, sentence, 'en').at(model.stateAfter(model.count));

    assert.ok(describeMessages(model, spotlight).includes(expected), `${describeMessages(model, spotlight)}`);
    assert.deepEqual(
      spotlight.slots.map((s) => `S${s.node} ${s.index}`),
      slots,
    );
  });
}

test('nextIndex goes back after a refusal, and forward after a confirmation', async () => {
  const { model } = await recordScenario(engine, { script: SCRIPT, actions: [...NEW_LEADER, '1600 wait'] });
  const forS2 = (ms: number): number | undefined =>
    nextIndexes(model, model.stateAfter(model.countAt(ms * 1e6))).find((s) => s.node === 2)?.index;
  assert.deepEqual([1250, 1325, 1425, 1525].map(forS2), [undefined, 3, 2, 3]);
});

test('a server that told its client "ok" shows that after its crash', async () => {
  const actions = ['100 timeOut S0', '310 propose S0 1 a', '500 crash S0', '600 wait'];
  const { claimsAt } = await recordScenario(engine, { script: SCRIPT, actions, draws: ['answers'] });
  const told = (ms: number): boolean => claimsAt(ms)['S0']!.includes('told its client: a: ok');
  assert.deepEqual([400, 450, 600].map(told), [false, true, true]);
});
