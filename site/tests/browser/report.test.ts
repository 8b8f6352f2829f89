// Tests the HTML replay that `grade view` writes for a failed run. It is opened from disk, without a network.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { ClientOperation } from '../../src/player/decodedRun.ts';
import { findAxeViolations } from './accessibility.ts';
import { root } from './coding.ts';
import { assertOpeningVisible, assertOpensAtCause, nodesLabelled } from './opening.ts';
import { PHONE } from './pages.ts';
import { Views } from './views.ts';

let views: Views;
/** The client operations that violate linearizability, as reported by `grade --json`. */
let history: readonly ClientOperation[];
before(async () => {
  views = await Views.create();
  views.write('election', `${root}grader/testdata/example-bug`, '--run', 'persistence/two_candidates');
  history = views.writeService('put-version-ignored', 'kv', 'faults/storm').history!;
});
after(async () => {
  await views?.close();
});

/** Asserts that a laptop shows the cause, the stage and Play side by side, without scrolling. */
async function assertFirstScreen(page: Page): Promise<void> {
  await page.setViewportSize({ width: 1366, height: 657 });
  const boxes = await Promise.all(
    ['.finding', '.stage', '.play'].map((part) => page.locator(part).boundingBox()),
  );
  for (const box of boxes) assert.ok(box!.y >= 0 && box!.y + box!.height <= 657, JSON.stringify(boxes));
  const [cause, stage] = boxes;
  assert.ok(cause!.x + cause!.width <= stage!.x);
}

test('the first screen has the cause next to the stage, which marks the cause’s server', async () => {
  const { page } = await views.open('election');
  await assertFirstScreen(page);
  const [, server] = /Server (\d)/.exec(await page.innerText('.cause.proven'))!;
  assert.deepEqual(await nodesLabelled(page, /A rule is broken/), [`S${server}`]);

  await page.press('.raftlab-player', 'Home');
  await page.locator('.label.about-event').waitFor({ state: 'detached' });
  await page.close();
});

test('the replay opens in the term of the lost vote, and stops at the second vote', async () => {
  const { page } = await views.open('election');
  await page.locator('.stage [data-name=S0] .term', { hasText: 'T2' }).waitFor();

  const captions = [];
  for (let i = 0; i < 4; i++) {
    await page.getByRole('button', { name: 'One event forward' }).click();
    captions.push(await page.innerText('.caption'));
  }
  assert.ok(
    captions.some((caption) => caption.startsWith('S0 votes for S2 in term 2')),
    String(captions),
  );
  await page.close();
});

test('each of two mistakes leads to its own step, and neither is drawn as the cause', async () => {
  const bug = 'old-append-reply-counted';
  const failure = views.writePair(bug, 'deposed-leader-finishes-rounds', 'partition/old_answers');
  const { page, errors } = await views.open(bug);
  await assertOpeningVisible(page, failure);
  assert.deepEqual(await page.locator('.finding .number').allInnerTexts(), ['1.', '2.']);

  for (const [i, mistake] of [...[failure.cause!, ...failure.also!].entries()].reverse()) {
    await page.locator('.finding button').nth(i).click();
    await page.locator('.caption .is-cause', { hasText: mistake.what!.en }).waitFor();
    await page.locator('.chain .is-cause [aria-current]', { hasText: mistake.what!.en }).waitFor();
  }
  assert.deepEqual(await findAxeViolations(page, { where: '.failure' }), []);
  assert.deepEqual(errors, []);
  await page.close();
});

test('a quote of code has a short name, and each button is large enough', async () => {
  const { page } = await views.open('election');
  await page.getByRole('group', { name: 'Code', exact: true }).first().waitFor();
  assert.equal(await page.locator(':is(pre, .listing)[tabindex]:not([aria-label])').count(), 0);
  assert.deepEqual(await findAxeViolations(page, { rules: ['target-size'] }), []);
  await page.close();
});

test('a service’s stage marks the server that answered, and labels only the clients that matter', async () => {
  const failure = views.writeService('read-from-leaders-map', 'kv', 'faults/lossy');
  const { page, errors } = await views.open('read-from-leaders-map');
  await assertFirstScreen(page);
  await assertOpeningVisible(page, failure);

  // The replay opens at the cause, where the Get has no result yet. The history shows that result all the same.
  assert.equal(await page.innerText('.caption .is-cause'), failure.cause!.what!.en);
  const get = failure.history!.at(-1)!;
  const row = page.locator(`[role=tabpanel] li.witness[data-operation="${get.id}"]`);
  assert.ok((await row.innerText()).includes(`later → ${get.result}`), await row.innerText());

  await page.press('.raftlab-player', 'End');
  assert.deepEqual(await nodesLabelled(page, /the result is stale/), [`S${failure.cause!.server}`]);
  assert.equal(
    await page.locator('.state-card').count(),
    new Set(failure.history!.map((o) => o.client)).size,
  );
  assert.equal((await page.locator('.client .say').allTextContents()).join(''), '');

  await page.click('text=中文');
  await assertOpeningVisible(page, failure, 'zh');
  assert.deepEqual(errors, []);
  await page.close();
});

test('the stage also marks an answer that the test’s own check rejects', async () => {
  const failure = views.writeService('append-keeps-version', 'kv', 'service/basic');
  assert.equal(failure.history, undefined);
  const { page } = await views.open('append-keeps-version');
  await page.press('.raftlab-player', 'End');
  // No server fails in this test, so the leader has answered.
  const leader = await page.locator('.stage .node.leader').getAttribute('data-node');
  assert.deepEqual(await nodesLabelled(page, /gave the rejected result/), [`S${leader}`]);
  const captions = await page.locator('.client .say').allTextContents();
  assert.equal(captions.filter(Boolean).length, 1);
  await page.close();
});

test('the run opens at the cause, and ends with decoded messages, the disk, notes and the test', async () => {
  const { page, errors } = await views.open('election');
  await assertOpensAtCause(page);
  await page.locator('[role=tabpanel] [aria-current] .is-cause').waitFor();
  assert.deepEqual(await findAxeViolations(page, { where: '.report' }), []);
  await page.press('.raftlab-player', 'End');
  await page
    .getByText(/Two servers could lead one term \(Election Safety\)\./)
    .first()
    .waitFor();

  const text = await page.innerText('.report');
  assert.match(text, /Election Safety, §5\.2/);
  assert.equal(text.split(await page.innerText('.failure > h2')).length, 2, 'the message appears once');
  assert.match(text, /sends Raft\.RequestVote \{Term: \d+, CandidateID: \d/);
  assert.match(text, /The test · election\.star:\d+/);
  await page.click('.test summary');
  assert.match(await page.innerText('.source .now'), /c\.\w+/);

  await page.click('[data-view=logs]');
  const servers = await page.innerText('.servers');
  assert.match(servers, /On its disk saved at [\d.]+ ms/);
  assert.match(servers, /raft\.LogEntry/);
  assert.match(servers, /leader elected in term/);

  // Rewinding to the start also rewinds the saved state and the current line of the test.
  const line = await page.innerText('.source .now');
  await page.focus('.raftlab-player');
  await page.keyboard.press('Home');
  await page.waitForFunction(
    (now) =>
      document.querySelector('.source .now')?.textContent !== now &&
      document.querySelector('.servers')?.textContent?.includes('nothing saved yet'),
    line,
  );
  assert.deepEqual(errors, []);
  await page.close();
});

test('the variables show what was not saved, and lead to the events that set them', async () => {
  const { page, errors } = await views.open('election');
  await page.press('.raftlab-player', 'End');
  await page.click('[data-view=logs]');
  const row = page.locator('.servers tr', { has: page.getByRole('rowheader', { name: 'votedFor' }) });
  const cell = row.locator('td').filter({ hasText: 'disk: nobody' });
  const broken = await page.innerText('.dock');
  await cell.getByRole('button').click();
  await page.waitForFunction(
    (now) => document.querySelector<HTMLElement>('.dock')!.innerText !== now,
    broken,
  );
  assert.match(
    (await row.locator('td.changed').innerText()).replaceAll(/\s+/g, ' '),
    /^nobody \d disk: nobody$/,
  );
  assert.deepEqual(errors, []);
  await page.close();
});

test('a click on a timeline event moves the player to its time', async () => {
  const { page, errors } = await views.open('election');
  const sentences = await page.locator('.chain li').allInnerTexts();
  assert.ok(
    sentences.some((s) => /server \d crashes/.test(s)),
    sentences.join('\n'),
  );
  assert.match(await page.innerText('.cause'), /^[\d.]+ s .*vote.*raft\/\w+\.go:\d+, in RequestVote/s);

  const crash = page.locator('.chain li', { hasText: /server \d crashes/ });
  const server = /server (\d)/.exec(await crash.innerText())![1];
  await crash.getByRole('button').click();
  await crash.locator('[aria-current=step]').waitFor();

  // The cluster view shows the server as down at the crash, and as up at the restart.
  const place = (state: string) =>
    page.locator(`.raftlab-player .node${state}`).filter({ hasText: `S${server}` });
  await place('.down').waitFor();
  await page
    .locator('.chain li', { hasText: `server ${server} restarts` })
    .getByRole('button')
    .click();
  await place(':not(.down)').waitFor();

  // The caption is the event's own sentence. A phone scrolls to it, and to the buttons below it.
  await page.setViewportSize({ width: 390, height: 720 });
  const vote = page.locator('.chain li', { hasText: /votedFor|role/ }).first();
  assert.doesNotMatch(await vote.innerText(), /votedFor -1|role \d/);
  await vote.getByRole('button').click();
  await vote.locator('[aria-current=step]').waitFor();
  assert.ok((await vote.innerText()).includes(await page.innerText('.caption')));
  for (const part of ['.caption', '.play']) {
    const box = (await page.locator(part).boundingBox())!;
    assert.ok(box.y >= 0 && box.y + box.height <= 720, `${part}: ${JSON.stringify(box)}`);
  }
  assert.deepEqual(errors, []);
  await page.close();
});

test('the report of a stall shows its key’s history without scrolling, and blames no waiting code', async () => {
  const failure = views.writeService('handler-never-woken', 'kv', 'faults/old_leader');
  const { page, errors } = await views.open('handler-never-woken');
  const activity = (await page.locator('.activity').allTextContents()).join('\n');
  assert.match(activity, /What S\d does[\s\S]*kv\.rf\.Start[\s\S]*<-w\.ch/);
  assert.doesNotMatch(activity, /Where [SC]\d waits/, 'a correct service waits at the same lines');
  const box = await page.locator('.key-history').boundingBox();
  assert.ok(box!.y < page.viewportSize()!.height);
  assert.equal(await page.locator('.cause .quoted').count(), 0, 'the code that only waits is not a cause');
  assert.doesNotMatch(await page.innerText('[role=tabpanel]'), /dump/);

  // The trace goes on after the failure, but the banner, the clock and the report name one time.
  const banner = page.locator('.over .broken button');
  await banner.click();
  const clock = Number.parseFloat(await page.innerText('.clock'));
  const [, bannerMs] = /at (\d+) ms/.exec(await banner.innerText())!;
  for (const time of [Number(bannerMs), failure.time / 1e6])
    assert.ok(Math.abs(time - clock) < 1, `${time}, ${clock}`);

  await page.setViewportSize(PHONE);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0);
  assert.deepEqual(await findAxeViolations(page, { where: '.evidence' }), []);
  assert.deepEqual(errors, []);
  await page.close();
});

const ms = (t: number): string => (t / 1e6).toFixed(t < 1e9 ? 2 : 1);

test('non-linearizable operations are listed, marked in the history, and can be shown alone', async () => {
  const { page, errors } = await views.open('put-version-ignored');
  assert.ok(history.length >= 2);

  // The failure lists the client, request, result and times of each operation.
  const rows = page.locator('.failure section.witness li');
  assert.equal(await rows.count(), history.length);
  for (const [i, o] of history.entries()) {
    const text = (await rows.nth(i).innerText()).replace(/\s+/g, ' ');
    for (const part of [o.client, o.operation, `→ ${o.result}`, ms(o.call), ms(o.return)])
      assert.ok(text.includes(part), `${part} in ${text}`);
  }
  const last = history.reduce((a, b) => (b.return > a.return ? b : a));
  assert.deepEqual(
    await page
      .locator('section.witness li.last')
      .evaluateAll((l) => l.map((e) => Number((e as HTMLElement).dataset['operation']))),
    [last.id],
  );

  // The client history marks exactly the violating operations, with an icon that has an accessible name.
  const ids = history.map((o) => o.id).sort((a, b) => a - b);
  const markedIds = (): Promise<number[]> =>
    page
      .locator('[role=tabpanel] li.witness')
      .evaluateAll((l) =>
        l.map((e) => Number((e as HTMLElement).dataset['operation'])).sort((a, b) => a - b),
      );
  assert.deepEqual(await markedIds(), ids);
  assert.equal(
    await page.locator('[role=tabpanel]').getByRole('img', { name: 'part of the smallest history' }).count(),
    ids.length,
  );

  const all = await page.locator('[role=tabpanel] li[data-operation]').count();
  assert.ok(all > ids.length);
  assert.equal(await page.locator('[role=tabpanel] li.quiet').count(), all - ids.length);
  assert.ok(await page.locator('[role=tabpanel] li.witness').first().isVisible(), 'though it is long past');
  await page.getByRole('button', { name: `Only these ${ids.length}` }).click();
  await page.waitForFunction(() => !document.querySelector('[role=tabpanel] li.quiet'));
  assert.deepEqual(await markedIds(), ids);
  assert.match(await page.innerText('.legend'), /◆\s+part of the smallest history/);
  assert.deepEqual(errors, []);
  await page.close();
});

test('the player jumps to each violating operation, and the diagram shows them all', async () => {
  const { page, errors } = await views.open('put-version-ignored');
  const waitForClock = async (t: number): Promise<void> => {
    await page.locator('.clock', { hasText: `${ms(t)} ms` }).waitFor();
  };
  const o = history[0]!;
  await page.getByRole('button', { name: `Go to ${o.client}’s answer at ${ms(o.return)} ms` }).click();
  await waitForClock(o.return);
  await page.getByRole('button', { name: `Go to ${o.client}’s request at ${ms(o.call)} ms` }).click();
  await waitForClock(o.call);

  const moments = history.flatMap((h) => [h.call, h.return]).sort((a, b) => a - b);
  for (const t of moments.slice(1)) {
    await page.getByRole('button', { name: 'Next operation' }).click();
    await waitForClock(t);
  }

  await page.click('[data-view=events]');
  await page.locator('[role=tabpanel] button.witness[aria-current]', { hasText: '◆' }).waitFor();
  await page.getByRole('button', { name: /^✸ .*, at \d+ ms/ }).click();
  await page.click('[data-view=spacetime]');

  // The diagram is a canvas, so it has no elements to query. Count the pixels in #7a2fd0 instead, which is the color
  // of the violating operations.
  const countMarkerPixels = (): Promise<number> =>
    page.locator('[role=tabpanel] canvas').evaluate((c) => {
      const { width, height } = c as HTMLCanvasElement;
      const { data } = (c as HTMLCanvasElement).getContext('2d')!.getImageData(0, 0, width, height);
      let n = 0;
      for (let i = 0; i < data.length; i += 4)
        if (data[i] === 0x7a && data[i + 1] === 0x2f && data[i + 2] === 0xd0) n++;
      return n;
    });
  assert.equal(await countMarkerPixels(), 0);
  await page.getByRole('button', { name: 'Zoom to fit' }).click();
  await waitForClock(moments.at(-1)!);
  // The canvas is repainted in a later frame.
  while ((await countMarkerPixels()) <= 200) await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.deepEqual(errors, []);
  await page.close();
});

test('the Chinese report fits a phone, keeps every client in view, and is accessible', async () => {
  const { page, errors } = await views.open('put-version-ignored');
  await page.click('text=中文');
  await page.setViewportSize(PHONE);
  assert.match(await page.innerText('.failure'), /足以说明性质被破坏的最小一组操作/);
  await page
    .locator('[role=tabpanel]')
    .getByRole('img', { name: '属于能说明性质如何被破坏的最小一段历史' })
    .first()
    .waitFor();

  for (const view of ['clients', 'spacetime', 'events', 'logs']) {
    await page.click(`[data-view=${view}]`);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0, view);
  }

  // After the resize, a CSS transition moves the clients to their new places.
  await page.waitForFunction(() =>
    [...document.querySelectorAll('.stage .client')].every((client) => client.getAnimations().length === 0),
  );
  const outside = await page.locator('.stage .client').evaluateAll((nodes) => {
    const ring = document.querySelector('.stage')!.getBoundingClientRect();
    return nodes.filter((n) => {
      const b = n.querySelector('rect')!.getBoundingClientRect();
      return b.left < ring.left || b.right > ring.right || b.bottom > ring.bottom;
    }).length;
  });
  assert.equal(outside, 0);
  await page.click('[data-view=clients]');
  assert.deepEqual(await findAxeViolations(page, { where: '.report' }), []);
  assert.deepEqual(errors, []);
  await page.close();
});

test('the replay of a correct Raft marks no command in red', async () => {
  views.write('correct', `${root}grader/testdata/correct`, '--run', 'agreement/steady_load');
  const { page } = await views.open('correct');
  const commands = page.locator('section:has(> .frame)', { hasText: 'history' });
  await commands.getByRole('checkbox').check();
  assert.ok((await commands.locator('td:last-child button').count()) > 0);
  assert.deepEqual(await commands.locator('.bad').allInnerTexts(), []);
  await page.close();
});
