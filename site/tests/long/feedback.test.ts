// Tests the pages that `grade batch` writes for a class, on a phone: the class report and the students' feedback.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { readFolder, root } from '../browser/coding.ts';
import { PHONE } from '../browser/pages.ts';
import { Views } from '../browser/views.ts';

let views: Views;
let results: string;
let page: Page;
before(async () => {
  views = await Views.create();
  const buggy = readFolder(`${root}grader/testdata/example-bug`);
  const broken = { ...buggy, 'raft/raft.go': `${buggy['raft/raft.go']}\nvar isReady = tru\n` };
  results = views.gradeClass({ bob: buggy, cy: broken });
  page = await views.newPage();
  await page.setViewportSize(PHONE);
});
after(async () => {
  await views?.close();
});

test('“Watch a run that shows it” lands on the replay', async () => {
  await page.goto(`${results}report.html`);
  await page.getByRole('link', { name: 'Watch a run that shows it' }).first().click();
  await page.waitForSelector('.report .node');
  const { y } = (await page.locator('#replay').boundingBox())!;
  assert.ok(Math.abs(y) < 2, `the replay’s heading is at y=${y}`);
});

test('a failure’s text is wrapped for the phone, and not wrapped again', async () => {
  await page.goto(`${results}students/bob/feedback.html`);
  const story = page.locator('.raftlab-feedback pre:visible').first();
  const { spaces, overflow } = await story.evaluate((pre) => ({
    spaces: getComputedStyle(pre).whiteSpace,
    overflow: pre.scrollWidth / pre.clientWidth,
  }));
  assert.equal(spaces, 'pre');
  assert.ok(overflow < 1.5, `the text is ${overflow} times as wide as its box`);
});

test('the feedback on code that doesn’t compile has the table of parts, and quotes the line', async () => {
  await page.goto(`${results}students/cy/feedback.html`);
  assert.match(await page.innerText('table'), /election\s+0 \/ \d+/);
  assert.match(await page.innerText('pre'), /var isReady = tru/);
});
