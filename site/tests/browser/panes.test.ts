// Tests the layout of the coding pages: the room for code, resizing, collapsing and zoom.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { cases } from '../cases.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { openSite } from './browser.ts';
import {
  COMPILER,
  clickMenuItem,
  openCoding,
  openReport,
  readFolder,
  root,
  runTests,
  stallRequests,
  withPlantedBug,
} from './coding.ts';
import { openProfile, press, typeLine } from './learner.ts';
import { PHONE } from './pages.ts';
import { STEP_1 } from './steps.ts';
import { openWarmSite } from './warm.ts';

/** The window of a browser on a screen of 1366×768. */
const LAPTOP = { width: 1366, height: 657 };
/** A window of 1440×800 at a zoom of 200 %. */
const ZOOMED = { width: 720, height: 400 };

/** Counts the lines of code that are completely visible. A wrapped line counts once. */
const countLines = (page: Page): Promise<number> =>
  page.locator('.editor .cm-scroller').evaluate((scroller) => {
    const { top, bottom } = scroller.getBoundingClientRect();
    return [...scroller.querySelectorAll('.cm-line')]
      .map((line) => line.getBoundingClientRect())
      .filter((line) => line.top >= top - 1 && line.bottom <= Math.min(bottom, innerHeight) + 1).length;
  });

/** Reports whether the top and the bottom of an element are on the screen, with nothing in front of them. */
const isUncovered = (element: Locator): Promise<boolean> =>
  element.evaluate(async (e) => {
    await new Promise(requestAnimationFrame);
    const { left, width, top, bottom } = e.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => e.contains(document.elementFromPoint(left + width / 2, y)));
  });

test('a laptop shows 28 lines of code, and 20 together with a failure’s cause', async (t) => {
  const site = await openWarmSite({ viewport: LAPTOP });
  t.after(() => site.close());
  const { files } = withPlantedBug(readFolder(`${root}grader/testdata/correct`), 'commit-without-followers');
  files['raft/raft.go'] = files['raft/raft.go']!.replace(
    /^func Make\([^{]*\{\n/m,
    '$&\tprintln("starting")\n',
  );
  const { page, errors } = await openCoding(site, 'code/agreement/', files);
  const assertLines = async (least: number, when: string): Promise<void> => {
    const lines = await countLines(page);
    t.diagnostic(`${lines} lines ${when}`);
    assert.ok(lines >= least, `${lines} lines ${when}`);
  };

  await page.locator('select.what').selectOption('agreement/follower_fails');
  await assertLines(28, 'while editing');

  await page.locator('.text').press('ControlOrMeta+Enter');
  await page.locator('.failure[aria-busy=false] .cause').waitFor();
  await page.locator('.problem-heading').waitFor();
  await page.locator('.live [data-test]').waitFor();
  for (const part of [
    '.failure > h2',
    '.cause > p',
    '.problem-heading',
    '.failure > .actions button',
    '.cm-activeLine.cm-lit',
  ])
    assert.ok(await isUncovered(page.locator(part).first()), part);
  await assertLines(20, 'with a failure');
  const sentence = await page.locator('.failure > h2').innerText();
  assert.equal(
    (await page.locator('.desk').innerText()).split(sentence).length,
    2,
    'the sentence appears once',
  );

  await openReport(page);
  await press(page, 'Details');
  await press(page, 'Hide the editor');
  await page.locator('.evidence details', { hasText: 'starting' }).last().locator('summary').click();
  assert.deepEqual(await findAxeViolations(page), []);
  assert.deepEqual(await findAxeViolations(page, { rules: ['target-size'], where: '.result' }), []);
  await press(page, 'Full report');

  // A link to a line brings the editor back, and compile errors take no further room from it.
  await page.locator('.cause .place').first().click();
  await page.keyboard.insertText('foo(bar)\n');
  await page.locator('.result .list', { hasText: 'undefined: bar' }).waitFor();
  await assertLines(20, 'with a failure and two errors');

  await press(page, 'Hide the result');
  assert.equal(await page.locator('.failure').isVisible(), false);
  await press(page, 'Run');
  await page.locator('.told.refused').waitFor();
  assert.deepEqual(errors, []);
});

test('a notice stays in view above a long list of errors', async (t) => {
  const site = await openSite({ serviceWorkers: 'block', viewport: LAPTOP });
  t.after(() => site.close());
  await stallRequests(site, COMPILER);
  const { page } = await openCoding(site, 'code/election/', {
    ...readFolder(`${root}grader/testdata/correct`),
    'raft/one.go': 'package raft\nconst one = 1\n',
    'raft/uses.go': `package raft\n${'var _ = one\n'.repeat(10)}`,
  });
  await page.getByRole('tab', { name: 'one.go' }).click();
  await clickMenuItem(page, 'Remove raft/one.go');
  await page.locator('.result .list li').nth(6).waitFor();
  for (const top of [0, 1000]) {
    await page.locator('.result').evaluate((result, y) => result.scrollTo(0, y), top);
    assert.ok(await isUncovered(page.locator('.notice .link')), `scrolled to ${top}`);
  }
});

test('panes resize and collapse by mouse and keyboard, and a reload keeps the layout', async (t) => {
  const { page, errors } = await (await openProfile(t, { viewport: LAPTOP })).open('code/election/');
  const box = async (pane: string) => (await page.locator(`.desk ${pane}`).boundingBox())!;
  const splitter = (name: string) => page.getByRole('separator', { name });
  const drag = async (name: string, dx: number, dy: number): Promise<void> => {
    const { x, y, width, height } = (await splitter(name).boundingBox())!;
    await page.mouse.move(x + width / 2, y + height / 2);
    await page.mouse.down();
    await page.mouse.move(x + width / 2 + dx, y + height / 2 + dy, { steps: 3 });
    await page.mouse.up();
  };

  const { width } = await box('> .text');
  await drag('left pane', 100, 0);
  await drag('result', 0, -200);
  const cluster = await box('> .cluster');
  await splitter('right pane').press('ArrowLeft');
  const widened = await box('> .cluster');
  assert.ok(widened.width > cluster.width);
  await splitter('right pane').press('Enter');

  await page.reload();
  assert.ok(Math.abs((await box('> .text')).width - width - 100) < 2);
  assert.ok(Math.abs((await box('.result')).height - 200) < 2);
  assert.equal(await page.locator('.desk > .cluster').isVisible(), false);
  await press(page, 'Show the cluster');
  assert.deepEqual(await box('> .cluster'), widened);

  await splitter('left pane').dblclick();
  assert.equal((await box('> .text')).width, width);
  await drag('left pane', 20 - width, 0);
  assert.equal(await page.locator('.desk > .text').isVisible(), false);

  // A phone has no button that would bring the task back.
  await page.setViewportSize(PHONE);
  await page.locator('.desk > .text').waitFor();
  assert.equal(await findOverflow(page), '');

  await page.setViewportSize(LAPTOP);
  for (const damaged of ['{', 'null', '{"text":{"size":"wide"},"cluster":null}']) {
    await page.evaluate((text) => localStorage.setItem('raftlab-panes/labs', text), damaged);
    await page.reload();
    assert.equal((await box('> .text')).width, width);
  }
  assert.deepEqual(errors, []);
});

test('with zoom, a step keeps the cursor, the verdict and the focus in view', async (t) => {
  const site = await openWarmSite({ viewport: ZOOMED });
  t.after(() => site.close());
  const { page } = await site.open('steps/');
  await page.locator('.runbar .main:enabled').waitFor();
  await page.locator('.cm-activeLine').click();
  for (const line of STEP_1.split('\n')) {
    await page.keyboard.insertText(`${line}\n`);
    assert.ok(await isUncovered(page.locator('.cm-activeLine')), line);
  }

  for (const key of ['Escape', 'Tab']) await page.keyboard.press(key);
  assert.equal(await page.locator('.runbar .main:focus').count(), 1);
  assert.equal(await page.locator(':focus').evaluate((e) => getComputedStyle(e).outlineOffset), '2px');
  await page.keyboard.press('Enter');
  assert.ok(await isUncovered(page.locator('.passed h2')));
  assert.ok(await isUncovered(page.locator('.passed .next')));
  assert.ok(await isUncovered(page.locator('.desk .now:focus')));
});

test('on a small phone, the toolbar doesn’t cover the cursor', async (t) => {
  const { page } = await (await openProfile(t, { viewport: { width: 360, height: 400 } })).open('steps/');
  await typeLine(page, '// first');
  for (let i = 0; i < 8; i++) {
    await page.keyboard.press('Enter');
    assert.ok(await isUncovered(page.locator('.cm-activeLine')));
  }
});

test('on a phone, the first screen of step 1 shows the line to write', async (t) => {
  const site = await openProfile(t, { viewport: { width: 390, height: 664 }, hasTouch: true });
  for (const path of ['steps/#candidate', 'zh/steps/#candidate']) {
    const { page } = await site.open(path);
    await page.waitForSelector('.cm-gap');
    for (const part of await page.locator('.desk > .text > h2, .cm-gap, .runbar .main').all())
      assert.ok(await isUncovered(part), `${path}: ${await part.innerText()}`);
  }
});

test('on a phone, the first screen of every step and exam shows the line to write', async (t) => {
  const site = await openProfile(t, { viewport: { width: 390, height: 720 }, hasTouch: true });
  const exerciseSet = await loadExercises('en', true);
  const items = exerciseSet.steps.flatMap(({ name, number, exam }) => [
    { name, solved: number - 1, line: '.cm-gap.cm-activeLine' },
    ...exam
      .slice(0, 1)
      .map((part) => ({ name: `exam-${part}`, solved: number, line: '.whole-files .cm-activeLine' })),
  ]);

  const hidden: string[] = [];
  for (const folder of cases(['steps/'], ['zh/steps/'])) {
    const { page } = await site.open(folder);
    for (const { name, solved, line } of items) {
      const draft = JSON.stringify(solvedFolder(exerciseSet, solved));
      await page.evaluate((text) => localStorage.setItem('raftlab-steps/0', text), draft);
      await page.goto('about:blank');
      await page.goto(`${site.url}${folder}#${name}`);
      await page.waitForSelector(line);
      await page.evaluate(() => document.fonts.ready.then(() => new Promise(requestAnimationFrame)));
      for (const part of [line, '.desk > .text > h2', '.runbar .main'])
        if (!(await isUncovered(page.locator(part)))) hidden.push(`${folder}#${name}: ${part}`);
    }
    await page.close();
  }
  assert.deepEqual(hidden, []);
});

test('the key/value lab’s handout keeps its width after a run, and a link shows the failed run', async (t) => {
  const site = await openWarmSite({ viewport: LAPTOP });
  t.after(() => site.close());
  const { page } = await site.open('code/service/');
  await page.locator('select.what').selectOption('service/basic');
  const width = async () => (await page.locator('.desk > .text').boundingBox())!.width;
  const before = await width();
  assert.match(await runTests(page), /FAILED.*on the reference Raft/s);
  assert.equal(await width(), before);

  await press(page, 'Show this test in the cluster view');
  await page.locator('.live[data-busy=false] [data-test="service/basic"]').waitFor();
});

test('the key/value lab opens with a wide handout, and shows the cluster on request', async (t) => {
  const { page } = await (await openProfile(t, { viewport: LAPTOP })).open('code/service/');
  const signature = page.locator('.desk .code-text pre').first().locator('.ec-line');
  await signature.first().waitFor();
  const heights = await signature.evaluateAll((lines) => lines.map((line) => line.clientHeight));
  assert.ok(Math.max(...heights) < 24, `a line of the signature wraps: ${heights}`);

  await press(page, 'Show the cluster');
  await page.reload();
  await page.locator('.desk > .cluster').waitFor();
});
