// Tests the HTML replays that browser/report.test.ts leaves out: a replay in Chinese, a replay of the lock service,
// and the interview page (questions for an oral exam) that `grade batch` writes.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { root } from '../browser/coding.ts';
import { Views } from '../browser/views.ts';

let views: Views;
before(async () => {
  views = await Views.create();
  views.write(
    'zh',
    `${root}grader/testdata/example-bug`,
    '--run',
    'persistence/two_candidates',
    '--lang',
    'zh',
  );
  views.writeService('lease-too-short', 'lock', 'leases/silent_holder');
  views.writeInterview('ada', `${root}grader/testdata/correct`);
});
after(async () => {
  await views?.close();
});

test('in Chinese, on a phone, nothing runs out of the page, and the language can be changed', async () => {
  const { page, errors } = await views.open('zh');
  await page.setViewportSize({ width: 390, height: 800 });
  assert.match(await page.innerText('.report'), /未通过[\s\S]*任期 \d+/);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0);
  await page.click('text=English');
  assert.match(await page.innerText('.report'), /Term \d+/);
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'en');
  assert.deepEqual(errors, []);
  await page.close();
});

test('a run of the lock shows its clients, disks, and messages field by field', async () => {
  const { page, errors } = await views.open('lease-too-short');
  const text = await page.innerText('.failure');
  assert.match(text, /^Clients 0 and 1 .*"l"/);
  assert.match(text, /Mutual Exclusion[\s\S]*C0\s+Acquire\("l"\) → 1[\s\S]*C1\s+Acquire\("l"\) → 2/);
  assert.match(await page.innerText('[role=tabpanel]'), /C0 ◆\s+Acquire\("l"\) → 1/);

  await page.click('[data-view=logs]');
  const servers = await page.innerText('.servers');
  assert.match(servers, /On its disk saved at [\d.]+ ms[\s\S]*raft\.LogEntry[\s\S]*Kind: "testandset"/);
  assert.ok(!servers.includes('applied up to'), 'a service keeps that to itself');

  await page.click('[data-view=events]');
  const events = await page.innerText('[role=tabpanel]');
  assert.match(
    events,
    /C1 sends KVServer\.Do \{Client: \d+, Serial: \d+, Kind: "testandset", Key: "lock\/l"/,
  );
  assert.match(events, /S\d sends KVServer\.Do reply \{Leader: true, Err: "OK"/);
  assert.ok(!/C\d refuses/.test(events), events);
  assert.deepEqual(errors, []);
  await page.close();
});

test('an interview shows the moment of each question, and the answer when asked', async () => {
  const { page, errors } = await views.open('ada');
  const questions = page.locator('.questions li');
  assert.equal(await questions.count(), 5);
  assert.equal(await questions.first().locator('details p').first().isVisible(), false);
  await questions.nth(3).locator('summary').click();
  assert.ok(await questions.nth(3).locator('details p').first().isVisible());

  const moment = await questions.nth(3).getByRole('button').innerText();
  await questions.nth(3).getByRole('button').click();
  await page.waitForFunction(
    (at) => document.querySelector('.raftlab-player')?.textContent?.includes(at),
    moment.replace(/\.\d+ ms$/, '.'),
  );

  await page.setViewportSize({ width: 390, height: 800 });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0);
  assert.deepEqual(errors, []);
  await page.close();
});
