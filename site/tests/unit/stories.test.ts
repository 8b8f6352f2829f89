// Checks the lessons' stories (narrated animations) against the simulator. In lesson.json, each sentence of a story
// has a field `shows` with claims about the cluster, such as "S0 is the leader". The claims must be true when the
// sentence ends, at the time in its field `until` (virtual ms).
//
// Other tests check that tasks are short, and that links from earlier releases still find their pages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scoreReferenceSolution } from '../../src/lesson/challengeScore.ts';
import { findFalseClaims } from '../../src/lesson/claims.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { buildPages, findPageByHash, findResumePage, parseSections } from '../../src/lesson/pages.ts';
import {
  parseTimedAction,
  scenarioToScriptEnd,
  storyStartMs,
  stripForBrowser,
} from '../../src/lesson/scenarios.ts';
import { planSegments, totalDuration, virtualTimeAfter } from '../../src/lesson/storyTiming.ts';
import { nodeNamesIn, readLabFile, readLesson } from './course.ts';
import { Engine } from './engine.ts';
import { recordScenario } from './storyClaims.ts';

const engine = await Engine.load();
const names = lessonNames() as string[];

/** How many pages each lesson had in release d35a2f3d. */
const RELEASED_PAGES = [5, 8, 8, 9, 7, 7, 7, 8, 7, 6, 9, 8, 7, 7, 8];

for (const [number, name] of names.entries()) {
  const lesson = readLesson(name);
  const en = parseSections(readLabFile(`lessons/${name}/en.md`));
  const zh = parseSections(readLabFile(`lessons/${name}/zh.md`));
  const pages = buildPages(lesson, en, name);

  for (const [id, { story = [], shows = {} }] of Object.entries(lesson.scripts ?? {})) {
    test(`${name}: script ${id} shows what it declares`, async () => {
      const scenario = scenarioToScriptEnd(lesson, id);
      const times = scenario.actions!.map((a) => parseTimedAction(a).at);
      assert.deepEqual(
        times,
        times.toSorted((a, b) => a - b),
        'times must not decrease',
      );

      const { model, claimsAt } = await recordScenario(engine, scenario);
      const wrong = story.flatMap((s, i) =>
        findFalseClaims(s.shows ?? {}, claimsAt(s.until)).map((line) => `sentence ${i + 1}, ${line}`),
      );
      assert.deepEqual([...wrong, ...findFalseClaims(shows, claimsAt(model.end / 1e6))], []);
      if (story.length > 0)
        assert.equal(model.end, story.at(-1)!.until * 1e6, 'an action had to wait for a role');
    });

    if (story.length === 0) continue;
    test(`${name}: the sentences of ${id} are in order, with claims about each node that they name`, () => {
      const [english, chinese] = [en, zh].map((text) => {
        const parts = text.flat().filter((p) => p.kind === 'story' && p.id === id);
        assert.deepEqual(
          parts.map((p) => p.sentences.length),
          [story.length],
        );
        return parts[0]!.sentences;
      });
      assert.ok(!story[0]!.expect, 'the first sentence plays at once, so it has no prediction');

      for (const [i, { actions = [], until, shows: facts = {} }] of story.entries()) {
        const sentence = english![i]!;
        const previous = story[i - 1]?.until ?? storyStartMs(lesson, id);
        assert.ok(
          Math.min(until, ...actions.map((a) => parseTimedAction(a).at)) > previous,
          `begins too early: ${sentence}`,
        );
        assert.deepEqual(nodeNamesIn(chinese![i]!), nodeNamesIn(sentence), sentence);

        const subjects = Object.keys(facts).flatMap((key) => key.split(' '));
        assert.ok(subjects.length > 0, `no facts: ${sentence}`);
        for (const node of nodeNamesIn(sentence))
          assert.ok(subjects.includes(node), `no fact about ${node}: ${sentence}`);
      }
    });
  }

  test(`${name}: a page has one picture, and its task begins where its story ends`, () => {
    for (const [i, parts] of en.entries()) {
      const { title, tasks } = pages[i]!;
      const [picture, another] = parts.filter((p) => p.kind === 'story' || p.kind === 'picture');
      assert.ok(!another, title);
      if (!picture) continue;

      const script = lesson.scripts?.[picture.id];
      const task = lesson.tasks.find((t) => t.id === tasks[0]);
      if (picture.kind === 'picture') {
        assert.ok(!task, `${title}: a task brings its picture`);
        assert.ok(picture.id === 'none' || script?.shows || script?.story, `${title}: no script with facts`);
        continue;
      }

      assert.ok(script?.story, `${title}: no story ${picture.id}`);
      if (!task) continue;
      assert.ok(!task.challenge && parts.indexOf(picture) < parts.findIndex((p) => p.kind === 'task'), title);
      assert.deepEqual(task.scenario, { from: picture.id }, title);
      assert.ok(
        parseTimedAction(task.solution[0]!).at >= script.story.at(-1)!.until,
        `${title}: the solution begins too early`,
      );
    }
  });

  test(`${name}: released links lead to a page`, () => {
    assert.equal(zh.length, en.length);
    assert.equal(lesson.anchors?.length ?? en.length, en.length, 'expected anchors for each page');
    const anchors = pages.flatMap((p) => p.anchors);
    assert.equal(new Set(anchors).size, anchors.length, 'an anchor is used twice');

    const released = RELEASED_PAGES[number] ?? pages.length;
    for (let n = 1; n < released; n++) assert.ok(findPageByHash(pages, `#scene-${n}`) >= 0, `#scene-${n}`);
    assert.equal(
      findPageByHash(pages, `#scene-${released}`),
      pages.length - 1,
      'the summary has lost its anchor',
    );
    for (const id of Object.keys(lesson.retired ?? {}))
      assert.ok(findPageByHash(pages, `#task-${id}`) >= 0, id);
  });

  test(`${name}: no task needs more than five actions`, () => {
    const long = lesson.tasks.filter((task) => {
      const listed = task.goal.steps.filter((s) => s.do).length;
      return !task.challenge && Math.max(listed, scoreReferenceSolution(task).lines.length) > 5;
    });
    assert.deepEqual(
      long.map((t) => t.id),
      [],
    );
  });
}

test('a returning learner skips no page that only teaches', () => {
  const sections = parseSections(readLabFile('lessons/10-divergence/en.md'));
  const pages = buildPages(readLesson('10-divergence'), sections, '');
  const resumeAfter = (solved: number[]): number =>
    findResumePage(pages, (p) => (solved.includes(pages.indexOf(p)) ? p.required : []));

  assert.deepEqual(pages[1]!.required, []);
  assert.deepEqual([[], [4], [0], [0, 2], [...pages.keys()]].map(resumeAfter), [0, 0, 1, 3, 0]);
});

test('the lessons take at most 345 minutes', () => {
  for (const lang of ['en', 'zh']) {
    const minutes = names.map((name) =>
      Number(/^minutes: (\d+)$/m.exec(readLabFile(`lessons/${name}/${lang}.md`))![1]),
    );
    assert.ok(minutes.reduce((a, b) => a + b) <= 345, minutes.join(' + '));
  }
});

test('an English page carries no Chinese lesson', () => {
  for (const name of names)
    assert.doesNotMatch(JSON.stringify(stripForBrowser(readLesson(name), 'en')), /\p{Script=Han}/u);
});

test('a false claim is found, also in a cluster without Raft', async () => {
  const script = ['kind lock', 'fromZero', 'servers 2', 'clients 1'];
  const { claimsAt } = await recordScenario(engine, {
    script,
    actions: ['100 client C1 lock -', '900 wait'],
  });
  const shows = { 'S0 S1': 'holder C1', C1: 'got granted' };
  assert.deepEqual(findFalseClaims(shows, claimsAt(900)), []);
  assert.equal(findFalseClaims(shows, claimsAt(50)).length, 3);
});

test('a sentence skips idle time, and gives its messages time at any latency', async () => {
  for (const latency of [2, 40]) {
    const script = [
      'kind raft',
      'servers 3',
      'set electionMs 600 900',
      `set latencyMs ${latency} ${latency}`,
    ];
    const { model } = await recordScenario(engine, {
      script,
      actions: ['9000 propose leader 1 a', '9500 wait'],
    });
    // Plan the animation from second 3 to second 9.5. Virtual times are in ns, and playback durations are in real ms.
    const segments = planSegments(model, 3e9, 9.5e9);
    const command = segments.filter((s) => s.from >= 9e9 && s.to <= 9e9 + latency * 1e6);

    assert.ok(totalDuration(segments.filter((s) => s.to <= 9e9)) <= 2000);
    assert.ok(totalDuration(command) >= 700);
    assert.equal(virtualTimeAfter(segments, 8001), 9.5e9);
  }
});
