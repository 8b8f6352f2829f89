// Tests the article "Raft in 30 minutes" in the browser. tests/unit/article.test.ts checks what its figures show.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, test } from 'node:test';
import type { Locator, Page, Request } from 'playwright-core';
import { cases } from '../cases.ts';
import { ARTICLE_FOLDER, drawStills, findDifference } from '../stills.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { openEmpty, openSite, serveSite } from './browser.ts';
import { PHONE } from './pages.ts';

const ARTICLE = 'lessons/short/';
const LAPTOP = { width: 1366, height: 657 };
const SMALL_PHONE = { width: 360, height: 640 };
const site = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce' });
after(() => site.close());
// The article would open where the previous test left it.
afterEach(async () => {
  for (const page of site.context.pages()) await page.close();
  const { page } = await openEmpty(site);
  await page.evaluate(() => localStorage.clear());
});

async function showFigure(page: Page, id: string): Promise<Locator> {
  const figure = page.locator(`#${id} figure`);
  await figure.evaluate((e) => e.scrollIntoView({ block: 'center' }));
  await figure.locator('.node .name').first().waitFor();
  return figure;
}

/** Goes to the last sentence of a figure's variant, and waits for the closing sentence. */
async function showEnding(figure: Locator): Promise<void> {
  await figure.locator('ol:not([inert]) [data-step]').last().dispatchEvent('click');
  await figure.locator('.variant.ended').waitFor();
}

/** Returns the number of px by which an element reaches under the website's header, or beyond the window's bottom. */
const hiddenPixels = (element: Locator): Promise<number> =>
  element.evaluate((e) => {
    const { top, bottom } = e.getBoundingClientRect();
    const headerBottom = document.querySelector('header')!.getBoundingClientRect().bottom;
    return Math.round(Math.max(0, headerBottom - top) + Math.max(0, bottom - innerHeight));
  });

const heightOf = (page: Page): Promise<number> => page.locator('article').evaluate((e) => e.clientHeight);

test('without JavaScript, the text, each still and step, and the exercise are there', async (t) => {
  const plain = await openSite({ javaScriptEnabled: false, viewport: PHONE });
  t.after(() => plain.close());
  const { page } = await plain.open(ARTICLE);
  assert.match(await page.innerText('#figure-8'), /Is the entry safe\?.*S4 overwrites b with c/s);
  assert.match(await page.innerText('#figure-8'), /Turn this rule off.*has an “ok” for b/s);
  for (const image of await page.locator('#figure-8 img').all()) {
    await image.scrollIntoViewIfNeeded();
    const response = await page.request.get(new URL((await image.getAttribute('src'))!, page.url()).href);
    assert.match(await response.text(), /^<svg/);
  }
  assert.equal(await page.locator('#figure-8 img:visible').count(), 2);
  assert.equal(await findOverflow(page), '');
  assert.equal(await page.locator('.controls:visible').count(), 0);
  assert.equal(await page.getAttribute('.exercise a', 'href'), '/steps/#candidate');
});

test('without WebAssembly, a figure shows the still for each position of its switch', async (t) => {
  const plain = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce' });
  t.after(() => plain.close());
  await plain.context.addInitScript(() => Reflect.deleteProperty(globalThis, 'WebAssembly'));
  const { page } = await plain.open(`${ARTICLE}#one-vote-off`);
  const figure = page.locator('#one-vote figure');
  await figure.getByRole('img', { name: 'both lead term 1' }).waitFor();
  await figure.getByRole('switch').click();
  const still = figure.getByRole('img', { name: 'the only leader of term 1' });
  await still.evaluate((e: HTMLImageElement) => e.decode());
  assert.ok((await still.boundingBox())!.height > 200, 'the still is too small to read');
});

test('looking at it all on a phone downloads at most 1.6 MB, and using it moves no text', async (t) => {
  const server = await serveSite();
  const phone = await openSite({ viewport: PHONE, hasTouch: true, reducedMotion: 'reduce' }, server.url);
  t.after(() => phone.close().then(() => server.close()));
  const requests: Request[] = [];
  phone.context.on('requestfinished', (r) => requests.push(r));
  await phone.context.clock.install();
  const { page, errors } = await phone.open(`zh/${ARTICLE}`);
  const height = await heightOf(page);

  const ids = await page.locator('article > section:has(figure)').evaluateAll((all) => all.map((e) => e.id));
  for (const id of ids) await showFigure(page, id);

  // A lesson would have begun the offline copy by now.
  await page.clock.runFor(15_000);
  assert.equal(await page.evaluate(async () => (await navigator.serviceWorker.getRegistrations()).length), 0);
  const sizes = await Promise.all(requests.map((r) => r.sizes()));
  const bytes = sizes.reduce((sum, s) => sum + s.responseBodySize, 0);
  t.diagnostic(`${bytes} bytes`);
  assert.ok(requests.some((r) => r.url().endsWith('.wasm')) && bytes <= 1_600_000);

  for (const id of ids) {
    const figure = await showFigure(page, id);
    await figure.locator('.next').tap();
    await figure.locator('[data-step="2"][aria-current]').waitFor();
    assert.equal(await heightOf(page), height, id);
    await figure.locator('.variant button').tap();
    await showEnding(figure);
    assert.equal(await heightOf(page), height, `the variant of ${id}`);
    assert.match(
      await figure.locator('[data-name=S0]').evaluate((e) => getComputedStyle(e).touchAction),
      /pan-y/,
    );
  }
  assert.ok(
    (await page.locator('figure[data-cluster=on]').count()) <= 2,
    'distant figures keep their clusters',
  );
  assert.equal(await findOverflow(page), '');
  assert.ok(!requests.some((r) => r.url().includes('/stills/')), 'a still was downloaded');
  assert.deepEqual(errors, []);
});

test('the keyboard steps through a figure, interferes, returns to the story, and scrolls on', async (t) => {
  const { page, errors } = await site.open(ARTICLE);
  t.after(() => page.close());
  const figure = await showFigure(page, 'split-brain');
  const height = await heightOf(page);
  for (let i = 0; i < 6; i++) await figure.locator('.next').press(i % 2 ? 'Space' : 'ArrowRight');
  await figure.getByText('2 holders!').waitFor();
  assert.equal(await figure.getAttribute('data-playing'), null);

  await page.keyboard.press('ArrowLeft');
  await figure.locator('[data-name=S0]').press('Enter');
  await figure.getByRole('button', { name: 'Crash', exact: true }).waitFor();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await figure.locator('[data-name=S0].down').waitFor();
  await figure.getByRole('button', { name: 'Pause' }).press('Enter');
  assert.equal(await heightOf(page), height);
  assert.deepEqual(await findAxeViolations(page, { where: '#split-brain', includeMinor: true }), []);

  await figure.getByRole('button', { name: 'Back to the story' }).press('Enter');
  await figure.locator('[data-name=S0]:not(.down)').waitFor();
  await page.keyboard.press('Enter');
  await figure.getByText('2 holders!').waitFor();

  await figure.locator('[data-name=S0]').press('Home');
  await page.waitForFunction(() => scrollY === 0);
  assert.deepEqual(errors, []);
});

test('the arrow keys keep working in a window that shows one sentence at a time', async (t) => {
  const { page } = await site.open(ARTICLE);
  t.after(() => page.close());
  await page.setViewportSize(PHONE);
  const figure = await showFigure(page, 'split-brain');
  await figure.getByRole('button', { name: 'Play', exact: true }).press('Shift+Tab');
  for (const step of [2, 3, 4]) {
    await page.keyboard.press('ArrowRight', { delay: 100 });
    await figure.locator(`[data-step="${step}"][aria-current]`).waitFor();
  }
});

test('a figure plays by itself, lets the wheel scroll, and stops out of view', async (t) => {
  const moving = await openSite({ serviceWorkers: 'block' });
  t.after(() => moving.close());
  const { page } = await moving.open(ARTICLE);
  const figure = await showFigure(page, 'single-point-of-failure');
  await page.locator('#single-point-of-failure').evaluate((e) => e.scrollIntoView());
  await figure.locator('[data-step="2"][aria-current]').waitFor();

  // Unlike a story, a cluster that the reader has taken over would never stop by itself.
  await figure.locator('[data-name=S3]').click();
  await figure.getByRole('button', { name: 'Crash', exact: true }).click();
  await page.waitForSelector('figure[data-playing]:not(.narrating)');
  await page.mouse.wheel(0, 1500);
  await page.waitForSelector('#single-point-of-failure figure[data-playing]', { state: 'detached' });
});

test('a link leads to its section in both languages, and both themes are accessible', async (t) => {
  const { page } = await site.open(`${ARTICLE}#figure-8`);
  t.after(() => page.close());
  await page.waitForSelector('#figure-8 .node .name');
  assert.deepEqual(await findAxeViolations(page, { includeMinor: true }), []);

  await page.emulateMedia({ colorScheme: 'dark' });
  await page.getByRole('link', { name: '中文' }).click();
  await page.waitForSelector(':root:lang(zh)[data-theme=dark] #figure-8 .node .name');
  assert.deepEqual(await findAxeViolations(page, { includeMinor: true }), []);
});

for (const viewport of cases([LAPTOP, SMALL_PHONE], [PHONE])) {
  test(`each figure fits into ${viewport.width}×${viewport.height}`, async (t) => {
    for (const path of [ARTICLE, `zh/${ARTICLE}`]) {
      const { page } = await site.open(path);
      t.after(() => page.close());
      await page.setViewportSize(viewport);
      // A figure has the same size in all of its states. It is scrolled to as a link would do it.
      for (const wrapper of await page.locator('.figure').all()) {
        await wrapper.evaluate((e) => e.scrollIntoView());
        const id = await wrapper.evaluate((e) => e.closest('section')!.id);
        assert.equal(await hiddenPixels(wrapper.locator('figure')), 0, `${path}#${id}`);
      }
    }
  });
}

test('a laptop’s first screen has the text and the first figure, which waits for its section', async (t) => {
  const moving = await openSite({ serviceWorkers: 'block', viewport: LAPTOP });
  t.after(() => moving.close());
  for (const path of [`zh/${ARTICLE}`, ARTICLE]) {
    const { page } = await moving.open(path);
    await page.waitForSelector('figure[data-cluster=on]');
    for (const part of ['.words p', 'figure'])
      assert.equal(await hiddenPixels(page.locator(`article ${part}`).first()), 0, `${path}: ${part}`);
    assert.equal(await page.locator('figure[data-playing]').count(), 0);
  }

  const page = moving.context.pages().at(-1)!;
  await page
    .locator('article h2')
    .first()
    .evaluate((e) => e.scrollIntoView());
  await page.waitForSelector('figure[data-playing]');
  assert.equal(await hiddenPixels(page.locator('article figure').first()), 0);
});

test('a link opens a figure where the two stories part, and the keyboard turns the rule on again', async (t) => {
  const { page, errors } = await site.open(`${ARTICLE}#figure-8-off`);
  t.after(() => page.close());
  const figure = page.locator('#figure-8 figure');
  const rule = figure.getByRole('switch', {
    name: 'A leader counts copies only for entries of its own term.',
  });
  await figure.getByRole('switch', { checked: false }).waitFor();
  await figure.locator('.differs [data-step="6"][aria-current]').waitFor();
  await showEnding(figure);
  await figure.getByText('But “b” is lost!').waitFor();
  assert.match(await figure.locator('.remark').innerText(), /^Without the rule, S0 promises too early/);
  assert.deepEqual(await findAxeViolations(page, { where: '#figure-8', includeMinor: true }), []);

  // With reduced motion, the figure stays at its last sentence.
  await rule.press('Space');
  await figure.getByText('answer for “b”').waitFor();
  assert.equal(await figure.getByText('But “b” is lost!').count(), 0);
  assert.equal(new URL(page.url()).hash, '#figure-8');

  await page.locator('#summary a[href="#figure-8-off"]').click();
  await figure.getByRole('switch', { checked: false }).waitFor();
  assert.deepEqual(errors, []);
});

test('a switch and a task play by themselves up to their closing sentence', async (t) => {
  const moving = await openSite({ serviceWorkers: 'block' });
  t.after(() => moving.close());
  const { page, errors } = await moving.open(ARTICLE);
  const withSwitch = await showFigure(page, 'one-vote');
  await withSwitch.locator('ol:not([inert]) [data-step="4"]').click();
  await withSwitch.getByRole('switch').click();
  await withSwitch.locator('[data-step="3"][aria-current]').waitFor();
  await withSwitch.locator('.remark', { hasText: 'term 1 has two leaders' }).waitFor();

  const withTask = await showFigure(page, 'elections');
  await withTask.getByRole('button', { name: 'Find out' }).click();
  await withTask.locator('.remark', { hasText: 'its ring was the shortest' }).waitFor();
  await withTask.getByRole('button', { name: 'Undo' }).click();
  await withTask.locator('[data-name=S3].leader').waitFor();
  assert.deepEqual(errors, []);
});

test('a reader returns to the section where they stopped, and then goes on to step 1', async () => {
  const { page } = await site.open(ARTICLE);
  const placeIs = (id: string) =>
    page.waitForFunction((want) => localStorage.getItem('raftlab-article') === want, id);
  await showFigure(page, 'old-leader');
  await placeIs('old-leader');
  await page.goto(site.url);
  await page.getByRole('link', { name: 'Continue reading' }).click();
  await page.waitForFunction(
    () => Math.abs(document.querySelector('#old-leader')?.getBoundingClientRect().top ?? 999) < 150,
  );

  await page.locator('#summary').evaluate((e) => e.scrollIntoView());
  await placeIs('summary');
  await page.locator('#write-it').evaluate((e) => e.scrollIntoView());
  await placeIs('');
  await page.goto(site.url);
  assert.equal(await page.getAttribute('.go[data-ready] > a', 'href'), '/steps/#candidate');
});

test('using a figure keeps a lab as the place to continue', async (t) => {
  const reader = await openSite({ reducedMotion: 'reduce' });
  t.after(() => reader.close());
  const { page } = await reader.open(ARTICLE);
  await page.evaluate(() => localStorage.setItem('raftlab-last', 'code/agreement/'));
  await (await showFigure(page, 'one-vote')).getByRole('switch').click();

  await page.reload();
  await showFigure(page, 'figure-8');
  await page.goto(reader.url);
  assert.equal(await page.getAttribute('.go[data-ready] > a', 'href'), '/code/agreement/');
});

test('a still is stale if a text, a colour or a shape differs, but not if it has only moved', () => {
  const saved = '<g><text x="1">S0</text><rect x="2" fill="#102030"/></g>';
  const compare = (from: string, to: string): string | undefined =>
    findDifference(saved, saved.replace(from, to));
  assert.equal(compare('x="2" fill="#102030"', 'x="3.5" fill="#112030"'), undefined);
  assert.match(compare('S0', 'S1')!, /the file has text "S0", but the figure has text "S1"/);
  assert.match(compare('#102030', '#ff2030')!, /after text "S0".*rgb\(16,32,48\).*rgb\(255,32,48\)/);
  assert.match(compare('</g>', '<circle/></g>')!, /the file has nothing, but the figure has circle/);
});

test('the stills show what the live figures show', async () => {
  const differences = [...(await drawStills())].flatMap(([path, svg]) => {
    const difference = findDifference(readFileSync(ARTICLE_FOLDER + path, 'utf8'), svg);
    return difference ? [`${path}: ${difference}`] : [];
  });
  assert.deepEqual(
    differences,
    [],
    `run \`make pictures\`, because stills are stale:\n${differences.join('\n')}`,
  );
});

test('a phone’s first screen has the title and the whole first figure, which plays', async (t) => {
  const phone = await openSite({ serviceWorkers: 'block', viewport: { width: 390, height: 720 } });
  t.after(() => phone.close());
  for (const path of [ARTICLE, `zh/${ARTICLE}`]) {
    const { page } = await phone.open(path);
    await page.waitForSelector('figure[data-playing]');
    for (const part of ['.headline', 'figure'])
      assert.equal(await hiddenPixels(page.locator(`article ${part}`).first()), 0, `${path}: ${part}`);
    // The section's box lies over the introduction, whose text must stay selectable.
    await page.locator('.opening > .words p').first().click({ trial: true });
    await page.evaluate(() => localStorage.clear());
    await page.close();
  }
});

test('Back returns to the reader’s place, and not to a switch that they used earlier', async () => {
  const { page } = await site.open(ARTICLE);
  await (await showFigure(page, 'one-vote')).getByRole('switch').click();
  const link = page.locator('#summary a[href="#figure-8-off"]');
  await link.scrollIntoViewIfNeeded();
  await page.waitForFunction(() => location.hash === '');

  await link.click();
  await page.locator('#figure-8').getByRole('switch', { checked: false }).waitFor();
  await page.goBack();
  await page.waitForFunction(
    (e) => Math.abs(e!.getBoundingClientRect().top) < innerHeight,
    await link.elementHandle(),
  );
});
