// Tests the playground, a simulated Raft cluster that visitors control freely. The tests cover actions by mouse and
// keyboard, and share links.
//
// Most tests start with five servers and one client. Nodes 0 to 4 are displayed as S1 to S5, and node 5 is client C1.
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, type TestContext, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { decodeLink, ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { runNative } from '../unit/engine.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { openSite, type Site } from './browser.ts';
import { PHONE } from './pages.ts';
import {
  hash,
  jumpToEvent,
  openLink,
  player,
  script,
  selectServer,
  setPace,
  startLink,
} from './playground.ts';

let site: Site;
let page: Page;
let errors: string[];
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  ({ page, errors } = await site.open('playground/'));
});
after(async () => {
  await site?.close();
});

// Each test starts from a share link, because a shared run opens paused. So no test depends on how long the cluster
// was playing.
beforeEach(() => openLink(page, startLink));
afterEach(() => {
  assert.deepEqual(errors.splice(0), []);
});

/** Runs the cluster until the next leader is elected, pauses, and returns the leader's index. */
async function runToLeader(): Promise<number> {
  await jumpToEvent(page, 'elected');
  return Number(await page.getAttribute('.node.leader', 'data-node'));
}

/** Waits until the status line contains the text, ignoring case. */
async function waitForStatus(text: string): Promise<void> {
  await page.waitForFunction(
    (t) => document.querySelector('.said')?.textContent?.toLowerCase().includes(t),
    text.toLowerCase(),
  );
}

const select = (node: number): Promise<void> => selectServer(page, node);

/** Opens or closes the cluster's menu. If `part` is not empty, also toggles the menu section with that title. */
async function toggleMenu(part: string): Promise<void> {
  await page.locator('.tools .menu > summary').click();
  if (part) await page.locator('.sheet summary', { hasText: part }).click();
}

test('each action in a server’s menu works', async () => {
  const lead = await runToLeader();
  const other = (lead + 1) % 5;
  await select(lead);
  await page.getByRole('button', { name: 'Propose' }).click();
  await waitForStatus('propose');
  await page.selectOption('select[aria-label^="Crash at a specific point"]', 'save');
  await waitForStatus('write to disk');
  await page.getByRole('button', { name: 'Propose' }).click();
  await page.waitForSelector(`[data-node="${lead}"].down`);
  assert.deepEqual(await findAxeViolations(page, { where: 'tr.down' }), []);
  await page.getByRole('button', { name: 'Restart', exact: true }).click();
  await waitForStatus('restart');

  await select(other);
  for (const [button, says] of [
    ['Time out', 'time out'],
    ['Cut outgoing', 'cut'],
    ['Heal its links', 'heal'],
    ['Cut incoming', 'cut all'],
    ['Heal its links', 'heal S'],
    ['Cut off', 'cut off'],
    ['Crash', 'crash'],
    ['Heal all links', 'heal all links'],
  ] as const) {
    await page.getByRole('button', { name: button, exact: true }).click();
    await waitForStatus(says);
  }

  assert.equal(await page.locator('.channel').count(), 0);
  await page.getByRole('button', { name: 'Undo' }).click();
  await waitForStatus('Undone: heal all links');
  assert.ok(
    (await page.locator('.channel').count()) > 0,
    'a partition border surrounds the server that is cut off',
  );
});

test('clients work by themselves, and their histories show a stale read', async () => {
  await runToLeader();
  await page.getByRole('tab', { name: 'Clients' }).click();
  await page.getByText('No client has asked for anything yet.').waitFor();

  await select(5);
  await page.getByRole('button', { name: 'Send requests' }).click();
  await waitForStatus('sends requests');
  await setPace(page, '1');
  await page.getByRole('button', { name: 'Play' }).click();
  await page.waitForFunction(() => document.querySelectorAll('[role=tabpanel] ol li').length > 3);

  await page.getByRole('button', { name: 'Stop' }).click();
  await waitForStatus('stops');
  assert.equal(await page.getByRole('button', { name: 'Send requests' }).count(), 1);

  // Wait for the last operation to return.
  await page.locator('[role=tabpanel] li').last().filter({ hasText: '→' }).waitFor();
  const history = await page.locator('[role=tabpanel] ol li').allTextContents();
  assert.ok(
    history.every((line) => /^ *C1 *(put [xy] c1|get [xy])/.test(line)),
    history.join('\n'),
  );
  await page.keyboard.press('Escape');

  // Cause a stale read: let any server answer reads, and then read from a follower that missed a write. The client
  // history must mark that read as a violation.
  await toggleMenu('Settings');
  await page.getByLabel('Reads').selectOption('any');
  await waitForStatus('by any server');
  await toggleMenu('');

  const lead = Number(await page.getAttribute('.node.leader', 'data-node'));
  const behind = (lead + 1) % 5;
  await select(behind);
  await page.getByRole('button', { name: 'Cut incoming' }).click();
  await waitForStatus('cut all');

  await select(5);
  const operate = async (op: string, server: number, shown: RegExp): Promise<void> => {
    await page
      .locator('label', { hasText: /^ask/ })
      .locator('select')
      .selectOption(`S${server + 1}`);
    await page.getByRole('button', { name: op, exact: true }).click();
    await page.locator('[role=tabpanel] li').last().filter({ hasText: shown }).waitFor();
  };
  await page.getByLabel('Value').first().fill('new');
  await operate('put', lead, /put x new → ok/);
  await operate('get', behind, /get x → /);
  await page.locator('.raftlab-player .broken').first().waitFor();
  assert.match((await page.locator('[role=tabpanel] li.broken').textContent())!, /get x.*✸/);
});

test('messages in flight are dropped, delayed and doubled', async () => {
  await runToLeader();
  const ids = await page
    .locator('.message')
    .evaluateAll((all) => all.map((m) => (m as SVGElement).dataset['message']));
  assert.ok(ids.length >= 3, `${ids.length} messages in flight`);
  for (const [i, button] of ['Drop', 'Delay', 'Duplicate'].entries()) {
    await page.keyboard.press('Escape');
    await page.locator(`[data-message="${ids[i]}"]`).dispatchEvent('click');
    await page.getByRole('button', { name: button, exact: true }).click();
    await waitForStatus(`${button.toLowerCase()} message ${ids[i]}`);
  }
  assert.equal(await page.locator(`[data-message="${ids[0]}"]`).count(), 0);
  assert.equal(await page.locator(`[data-message="${ids[2]}"] .copies`).count(), 1);
});

test('dragging cuts a direction, and a line across the ring divides it', async () => {
  await runToLeader();
  const centre = async (n: number): Promise<{ x: number; y: number }> => {
    const b = (await page.locator(`[data-node="${n}"] .token .body`).boundingBox())!;
    return { x: b.x + b.width / 2, y: b.y + b.height / 2 };
  };
  const drag = async (a: { x: number; y: number }, b: { x: number; y: number }): Promise<void> => {
    await page.mouse.move(a.x, a.y);
    await page.mouse.down();
    await page.mouse.move((a.x + b.x) / 2, (a.y + b.y) / 2);
    await page.mouse.move(b.x, b.y);
    await page.mouse.up();
  };

  await drag(await centre(0), await centre(1));
  await waitForStatus('cut S1 → S2');
  await drag(await centre(0), await centre(1));
  await waitForStatus('heal S1 → S2');

  const top = await centre(0);
  const left = await centre(4);
  await drag(
    { x: left.x - 50, y: (top.y + left.y) / 2 },
    { x: top.x + (top.x - left.x) + 50, y: (top.y + left.y) / 2 },
  );
  await waitForStatus('divide S1 | ');
  assert.ok((await page.locator('.channel').count()) > 0);
});

test('settings change while it runs, and a property breaks without persistence', async () => {
  const lead = await runToLeader();
  await toggleMenu('Settings');
  for (const name of ['PreVote', 'CheckQuorum', 'Rule of section 5.4.2', 'Random timeouts', 'Persistence']) {
    await page.getByRole('checkbox', { name }).setChecked(false);
    await waitForStatus(': off');
  }
  await page.getByRole('checkbox', { name: 'Random timeouts' }).setChecked(true);
  await page.getByRole('slider', { name: 'Election timeout, min' }).fill('200');
  await waitForStatus('Election timeout: 200–300');
  await page.getByRole('slider', { name: 'Message loss' }).fill('0.1');
  await waitForStatus('Message loss: 0.1');
  await page.getByRole('slider', { name: 'Message loss' }).fill('0');
  await toggleMenu('');
  assert.equal(await page.getByText('is asked: tune').count(), 0);

  await select(lead);
  await page.getByRole('button', { name: 'Propose' }).click();
  await jumpToEvent(page, 'committed');

  // Without persistence, restarting all servers erases their logs, so the next leader lacks the committed entry.
  for (let n = 0; n < 5; n++) {
    await select(n);
    await page.getByRole('button', { name: 'Crash', exact: true }).click();
    await page.waitForSelector(`[data-node="${n}"].down`);
    await page.getByRole('button', { name: 'Restart', exact: true }).click();
    await waitForStatus(`restart S${n + 1}`);
  }

  await runToLeader();
  await page.waitForSelector('p.broken');
  assert.match(
    (await page.textContent('p.broken'))!,
    /\((Election Safety|Leader Completeness)\), at \d+ ms|Two votes in one term, at \d+ ms/,
  );
  await page.waitForFunction(() => {
    const box = (selector: string): DOMRect => document.querySelector(selector)!.getBoundingClientRect();
    return box('p.broken').bottom <= box('.stage .plate').top;
  });
});

test('the keyboard alone plays, steps, and changes the view', async () => {
  await page.focus(player);
  const clock = async (): Promise<number> => Number.parseFloat((await page.textContent('.clock'))!);
  await page.keyboard.press('Space');
  await page.waitForFunction((s) => Number.parseFloat(document.querySelector(s)!.textContent!) > 2, '.clock');
  await page.keyboard.press('Space');
  await page.waitForSelector('button[aria-label="Play"]');

  const caption = (): Promise<string | null> => page.textContent('.caption');
  await jumpToEvent(page, 'elected');
  const [t, said] = [await clock(), await caption()];
  assert.match(said!, /S\d is elected leader of term 1/);
  await page.focus(player);
  await page.keyboard.press('ArrowLeft');
  assert.ok((await clock()) < t);
  assert.notEqual(await caption(), said);
  await page.keyboard.press('ArrowRight');
  await page.waitForFunction((old) => document.querySelector('.caption')!.textContent === old, said);

  await page.keyboard.press('Home');
  assert.equal(await clock(), 0);
  await page.keyboard.press('End');
  assert.ok((await clock()) >= t);

  for (const [key, view] of [
    ['e', 'events'],
    ['s', 'spacetime'],
    ['l', 'logs'],
  ] as const) {
    await page.keyboard.press(key);
    await page.waitForSelector(`[data-view=${view}][aria-selected=true]`);
  }
  await page.keyboard.press('2');
  await page.waitForSelector('[data-node="1"][aria-pressed=true]');
});

test('the keyboard alone selects and drops a message, partitions the network, and cuts a link', async () => {
  await runToLeader();
  const press = async (name: string): Promise<void> => {
    await page.getByRole('button', { name, exact: true }).focus();
    await page.keyboard.press('Enter');
  };

  await page.focus(player);
  await page.keyboard.press('m');
  const first = await page.getAttribute('.message.selected', 'data-message');
  await page.keyboard.press('m');
  const id = await page.getAttribute('.message.selected', 'data-message');
  assert.notEqual(id, first);
  assert.match((await page.textContent('.caption'))!, /S\d → S\d \w+\(T\d/, 'the message is spoken');
  await press('Drop');
  await waitForStatus(`drop message ${id}`);

  await page.locator('.tools .menu > summary').focus();
  await page.keyboard.press('Enter');
  await page.getByText('Network', { exact: true }).focus();
  await page.keyboard.press('Enter');
  for (const n of ['S1', 'S2'])
    await page
      .getByRole('checkbox', { name: n })
      .focus()
      .then(() => page.keyboard.press('Space'));
  await press('Divide');
  await waitForStatus('divide S1,S2 | S3,S4,S5,C1');

  await page.getByRole('combobox', { name: 'from' }).focus();
  await page.keyboard.press('ArrowDown');
  await page.getByRole('combobox', { name: 'to', exact: true }).focus();
  await page.keyboard.press('ArrowUp');
  await press('Cut');
  await waitForStatus('cut S2 → S1');
});

test('dividing the network again keeps the first border', async () => {
  await page.locator('.tools .menu > summary').click();
  await page.getByText('Network', { exact: true }).click();
  for (const [name, sides] of [
    ['S1', 'S1 | S2 S3 S4 S5'],
    ['S2', 'S1 | S2 | S3 S4 S5'],
  ] as const) {
    await page.getByRole('checkbox', { name }).check();
    await page.getByRole('button', { name: 'Divide' }).click();
    await page.locator('.caption', { hasText: sides }).waitFor();
  }
});

test('a crash falls between the two effects that were chosen', async () => {
  const lead = await runToLeader();
  // Each pair is a crash point, and the kind of event that must come directly before the crash.
  for (const [point, last] of [
    ['before send', 'answer'],
    ['save', 'save'],
    ['before save', 'request'],
    ['send', 'send'],
  ] as const) {
    await select(lead);
    await page.selectOption('select[aria-label^="Crash at a specific point"]', point);
    await waitForStatus(point.startsWith('before') ? 'just before' : 'right after');
    await page.getByRole('button', { name: 'Propose' }).click();
    await page.waitForSelector(`[data-node="${lead}"].down`);

    await page.focus(player);
    await page.keyboard.press('e');
    await page.selectOption('.filter select', 'all');
    const events = await page.locator('[role=tabpanel] li').allTextContents();
    const before = events[events.findLastIndex((e) => e.includes('in the middle of a step')) - 1]!;
    const says = {
      save: /saves to its disk|writes entr/,
      request: /is asked to replicate/,
      answer: /accepts/,
      send: /sends/,
    }[last];
    assert.match(before, says, `${point}: ${events.slice(-4).join(' | ')}`);

    await page.getByRole('button', { name: 'Undo' }).click();
    await waitForStatus('Undone: propose');
    await page.waitForSelector(`[data-node="${lead}"].leader`);
    await page.getByRole('button', { name: 'Undo' }).click();
    await waitForStatus('Undone: crash');
  }
});

test('acting in the past begins another history; undo brings the first one back, redo the second', async () => {
  const lead = await runToLeader();
  const end = await page.textContent('.clock');
  await page.focus(player);
  await page.keyboard.press('Home');
  await page.waitForSelector('.fork');
  await page.keyboard.press('ArrowRight'); // move past the start of the servers
  await select(lead);
  await page.getByRole('button', { name: 'Crash', exact: true }).click();
  await waitForStatus('crash');
  await page.waitForSelector(`[data-node="${lead}"].down`);
  assert.equal(await page.locator('.fork').count(), 0, 'this is the present now');
  const other = await runToLeader();
  assert.notEqual(other, lead);

  await page.getByRole('button', { name: 'Undo' }).click();
  await waitForStatus('Undone: crash');
  await jumpToEvent(page, 'elected');
  await page.waitForSelector(`[data-node="${lead}"].leader`);
  assert.equal(await page.textContent('.clock'), end);

  await page.getByRole('button', { name: 'Redo' }).click();
  await waitForStatus('Redone: crash');
  await jumpToEvent(page, 'elected');
  await page.waitForSelector(`[data-node="${other}"].leader`);
  await toggleMenu('Your actions (1)');
  assert.match((await page.textContent('.history'))!, /ms crash S\d/i);
});

test('an action is shown even if playback advances before the web worker handles it', async () => {
  const follower = ((await runToLeader()) + 1) % 5;
  await page.focus(player);
  await page.keyboard.press('End');
  await select(follower);

  // Hold back the next message to the cluster's web worker until the test releases it.
  const held = await page.evaluateHandle(() => {
    const post = Worker.prototype.postMessage;
    const call = { release: () => {} };
    Worker.prototype.postMessage = function (this: Worker, message: unknown) {
      Worker.prototype.postMessage = post;
      call.release = () => this.postMessage(message);
    };
    return call;
  });

  await page.getByRole('button', { name: 'Crash', exact: true }).press('Enter');
  await page.keyboard.press('Shift+ArrowRight');
  await held.evaluate((call) => call.release());
  await waitForStatus('crash');
  await page.waitForSelector(`.down[data-node="${follower}"]:focus`);
});

test('following an entry and a term', async () => {
  const lead = await runToLeader();
  await select(lead);
  await page.getByRole('button', { name: 'Propose' }).click();
  await jumpToEvent(page, 'committed');
  await page.locator('td button[aria-label*="entry 1"]').first().click();
  await page.waitForSelector('.following:has-text("Following entry 1")');

  await page.focus(player);
  await page.keyboard.press('e');
  const lines = await page.locator('[role=tabpanel] li').allTextContents();
  assert.ok(
    lines.length > 5 && lines.every((l) => /entr(y|ies)|index|AppendEntries|committed|applies/i.test(l)),
    lines.join('\n'),
  );

  await page.getByRole('button', { name: 'Stop following' }).click();
  await page.getByRole('button', { name: 'Follow term 1' }).click();
  await page.waitForSelector('.following:has-text("Following term 1")');
});

test('with reduced motion, messages in flight don’t move', async () => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  after(() => page.emulateMedia({ reducedMotion: null }));
  await runToLeader();

  // Each message must keep its position while time advances.
  const places = (): Promise<[string, string][]> =>
    page
      .locator('.message')
      .evaluateAll((all) =>
        all.map((m) => [(m as SVGElement).dataset['message']!, m.getAttribute('transform')!]),
      );
  const before = new Map(await places());
  await page.focus(player);
  await page.keyboard.press('Shift+ArrowRight');
  const same = (await places()).filter(([id]) => before.has(id));
  assert.ok(same.length >= 3, `${same.length} messages in flight before and after`);
  for (const [id, place] of same) assert.equal(place, before.get(id));
});

test('a share link replays to the hash of a native run', async () => {
  const lead = await runToLeader();
  await select(lead);
  await page.getByRole('button', { name: 'Propose' }).click();
  await page.getByRole('button', { name: 'Crash', exact: true }).click();
  await waitForStatus('crash');
  await runToLeader();

  await page.getByRole('button', { name: 'Copy link' }).click();
  await page.waitForFunction(() => location.hash !== '');
  const link = new URL(page.url()).hash;
  const shared = (await decodeLink(link.slice(1)))!;
  assert.equal(runNative(shared.script).hash.slice(0, 16), shared.hash);

  await openLink(page, link);
  await page.waitForSelector('.notice:has-text("replays exactly")');
  assert.equal(await page.locator('.node.down').count(), 1);
});

test('one and nine servers', async () => {
  for (const n of [1, 9]) {
    await toggleMenu('');
    await page.getByRole('spinbutton', { name: 'Servers' }).fill(String(n));
    await page.getByRole('button', { name: 'New cluster' }).click();
    await page.waitForFunction((k) => document.querySelectorAll('.node:not(.client)').length === k, n);
    await runToLeader();
  }
});

test('a long log scrolls inside its panel', async () => {
  const log = `at 1000000000 propose leader 30 x\nuntil 2000000000\n`;
  await openLink(
    page,
    await encodeLink({
      engine: ENGINE_VERSION,
      hash,
      script: script.replace(/until.*\n/, log).replace('5', '7'),
    }),
  );
  await page.locator('.side th', { hasText: '30' }).first().waitFor({ state: 'attached' });
  await page.setViewportSize(PHONE);
  assert.equal(await findOverflow(page), '');
});

test('the settings fit on a phone, and the timeout’s slider is wide enough to aim with', async () => {
  for (const size of [PHONE, { width: 1280, height: 900 }]) {
    await page.setViewportSize(size);
    await toggleMenu('Settings');
    const slider = await page.getByRole('slider', { name: 'Election timeout, max' }).boundingBox();
    assert.ok(slider!.width >= 200, `${slider!.width} pixels in a window of ${size.width}`);
    assert.equal(await findOverflow(page), '');
    await toggleMenu('');
  }
});

test('offline after the first visit', async () => {
  const cachedSite = await openSite();
  try {
    const first = await cachedSite.open('playground/');
    await first.page.waitForFunction(
      async () => (await navigator.serviceWorker.ready).active?.state === 'activated',
    );
    await cachedSite.context.setOffline(true);
    await first.page.reload();
    await first.page.waitForSelector('.node:not(.down)');
  } finally {
    await cachedSite.close();
  }
});

test('a new cluster counts from S0, and a link without fromZero from S1', async () => {
  const { page: fresh } = await site.open('playground/');
  const first = fresh.locator('[data-node="0"] .name');
  assert.equal(await first.textContent(), 'S0');
  await openLink(fresh, startLink);
  assert.equal(await first.textContent(), 'S1');
  await fresh.close();
});

test('the first cluster has a leader and entries, and a run survives a reload and the other language', async () => {
  const { page: tab, errors: wrong } = await site.open('playground/');
  await tab.getByText('Click a server, or draw a line').waitFor();
  await tab.waitForFunction(() => document.querySelectorAll('.node .entry:not(.open)').length === 15);
  assert.equal(await tab.getAttribute('.node.leader', 'data-name'), 'S0');

  // "Copy link" also puts the link in the address bar. A reload must not return to the linked run, which would lose
  // the actions that the visitor did after copying.
  await tab.getByRole('button', { name: 'Copy link' }).click();
  await tab.waitForSelector('.notice');
  await selectServer(tab, 3);
  await tab.getByRole('button', { name: 'Crash', exact: true }).click();
  await tab.waitForSelector('.instruction', { state: 'detached' });
  await tab.reload();
  await tab.waitForSelector('.down[data-name=S3]');
  await tab.getByRole('link', { name: '中文' }).click();
  await tab.waitForSelector(':lang(zh) .down[data-name=S3]');

  await tab.getByRole('button', { name: '复制链接' }).click();
  await tab.waitForSelector('.notice');
  await tab.getByRole('button', { name: '撤销' }).click();
  await tab.waitForSelector('[data-name=S3]:not(.down)');
  await tab.reload();
  await tab.waitForSelector('[data-name=S3]:not(.down)');
  await tab.getByRole('button', { name: '撤销', disabled: true }).waitFor();
  assert.deepEqual(wrong, []);
  await tab.close();
});

test('the first cluster replaces a damaged saved run', async () => {
  const unknownScript = { script: '?', given: 0, time: 0, playing: true, scenario: -1, untouched: false };
  for (const damaged of ['{', JSON.stringify({ script }), JSON.stringify(unknownScript)]) {
    const { page: tab, errors: wrong } = await site.open('code/');
    await tab.evaluate((text) => sessionStorage.setItem('raftlab-playground', text), damaged);
    await tab.goto(new URL('playground/', site.url).href);
    await tab.waitForSelector('.instruction');
    assert.deepEqual(wrong, []);
    await tab.close();
  }
});

/** Opens the default cluster in a new tab, paused. */
async function openDefault(t: TestContext, path = 'playground/'): Promise<Page> {
  const { page: tab, errors: wrong } = await site.open('code/');
  t.after(async () => {
    await tab.close();
    assert.deepEqual(wrong, []);
  });
  await tab.emulateMedia({ reducedMotion: 'reduce' });
  await tab.goto(site.url + path);
  await tab.waitForSelector('.instruction');
  return tab;
}

const button = (tab: Page, name: string): Locator => tab.getByRole('button', { name, exact: true });

test('a refusal is a Chinese sentence, and a button that can’t work is disabled and says why', async (t) => {
  const tab = await openDefault(t, 'zh/playground/');
  const refusal = (text: string): Promise<void> => tab.locator('.said.refused', { hasText: text }).waitFor();
  const pressDisabled = (name: string): Promise<void> =>
    tab.getByRole('button', { name, exact: true, disabled: true }).press('Enter');

  await tab.click('[data-name=S1]');
  await button(tab, '更多操作').click();
  await button(tab, '提议').click();
  await refusal('S1 不是领导者');
  await tab.getByLabel('次').fill('-1');
  await pressDisabled('提议');
  await refusal('次数必须是');

  await button(tab, '隔离').click();
  await button(tab, '隔离').waitFor({ state: 'detached' });
  await pressDisabled('切断发出方向');
  await refusal('链路本来就是这样');

  await tab.press('[data-name=C1]', 'Enter');
  await tab.getByLabel('键', { exact: true }).fill('');
  await pressDisabled('put');
  await refusal('键不能为空');
  await tab.getByLabel('键', { exact: true }).fill('x');
  await button(tab, 'put').click();
  await pressDisabled('get');
  await refusal('还在等待');
});

test('a link opens the picture that was shared', async (t) => {
  const tab = await openDefault(t);
  const picture = (): Promise<string[]> =>
    tab.locator('.clock, .caption, .node').evaluateAll((all) => all.map((e) => e.ariaLabel ?? e.textContent));
  async function assertLinkShowsPicture(): Promise<void> {
    const shared = await picture();
    await button(tab, 'Copy link').click();
    await tab.waitForSelector('.notice');
    await openLink(tab, new URL(tab.url()).hash);
    await tab.waitForSelector('.notice:has-text("replays exactly")');
    assert.deepEqual(await picture(), shared);
  }

  // The search for the next event simulates beyond it, and the event is not the last one of its instant.
  await selectServer(tab, 0);
  await button(tab, 'Crash').click();
  await tab.waitForSelector('.down');
  await jumpToEvent(tab, 'campaign');
  await assertLinkShowsPicture();

  // A scenario opens before its first action, but is simulated to its end.
  await tab.getByLabel('Scenario').selectOption({ label: 'Figure 8 of the paper' });
  await tab.waitForSelector('.down', { state: 'detached' });
  await assertLinkShowsPicture();
});

test('Undo returns from a scenario to the visitor’s run, even after a reload', async (t) => {
  const tab = await openDefault(t);
  await selectServer(tab, 3);
  await button(tab, 'Crash').click();
  await tab.waitForSelector('.down[data-name=S3]');
  await tab.getByLabel('Scenario').selectOption({ label: 'Split vote' });
  await tab.waitForSelector('.down[data-name=S3]', { state: 'detached' });

  await tab.reload();
  await tab.getByRole('button', { name: 'Undo' }).click();
  await tab.waitForSelector('.down[data-name=S3]');
  assert.equal(await tab.getByLabel('Scenario').inputValue(), '-1');
  await tab.getByRole('button', { name: 'Undo' }).click();
  await tab.waitForSelector('[data-name=S3]:not(.down)');
  await tab.getByRole('button', { name: 'Undo', disabled: true }).waitFor();
});

test('Redo returns to the run that Undo has left, with its actions', async (t) => {
  const tab = await openDefault(t);
  const press = (name: string) => tab.getByRole('button', { name }).click();
  await selectServer(tab, 3);
  await button(tab, 'Crash').click();
  await tab.waitForSelector('.down[data-name=S3]');
  await tab.getByLabel('Scenario').selectOption({ label: 'Split vote' });
  await tab.waitForSelector('.down[data-name=S3]', { state: 'detached' });
  await selectServer(tab, 2);
  await button(tab, 'Crash').click();
  await tab.waitForSelector('.down[data-name=S2]');

  await press('Undo');
  await tab.waitForSelector('[data-name=S2]:not(.down)');
  await press('Undo');
  await tab.waitForSelector('.down[data-name=S3]');
  await press('Redo');
  await tab.waitForSelector('[data-name=S3]:not(.down)');
  assert.notEqual(await tab.getByLabel('Scenario').inputValue(), '-1');
  await press('Redo');
  await tab.waitForSelector('.down[data-name=S2]');
  await tab.getByRole('button', { name: 'Redo', disabled: true }).waitFor();
});

test('on a phone, the list of scenarios stays readable next to “Heal all links”', async (t) => {
  const tab = await openDefault(t);
  await tab.setViewportSize(PHONE);
  await selectServer(tab, 0);
  await button(tab, 'Cut off').click();
  await button(tab, 'Heal all links').waitFor();
  const { width } = (await tab.getByLabel('Scenario').boundingBox())!;
  assert.ok(width >= 90, `${width} pixels`);
  assert.equal(await findOverflow(tab), '');
});
