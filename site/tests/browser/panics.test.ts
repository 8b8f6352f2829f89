// Tests that the playground keeps running after a lost entry, and recovers from a panic of the simulator.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { INITIAL_SCRIPT } from '../../src/playground/scenarios.ts';
import { openSite } from './browser.ts';
import { player, selectServer, setPace } from './playground.ts';

// No known run panics, so this addition to the web worker causes real panics with an argument of the wrong type.
const PLANTED_PANICS = `
{
  const run = Go.prototype.run;
  Go.prototype.run = function (instance) {
    const ready = self.raftlabReady;
    self.raftlabReady = (api) => {
      const panic = () => api.advance('wrong', 0);
      ready({
        ...api,
        create: (script) => (script.includes('crash S3') ? panic() : api.create(script)),
        act: (line) => (line === 'crash S3' ? panic() : api.act(line)),
        advance: (t, ms) => (t > 1e9 && api.script().includes('crash S4') ? panic() : api.advance(t, ms)),
      });
    };
    return run.call(this, instance);
  };
}`;

/** Opens a link to the default cluster with further actions, such as "600 crash S1" for a crash at 600 ms. */
async function open(t: TestContext, ...actions: string[]): Promise<Page> {
  const site = await openSite({ serviceWorkers: 'block' });
  await site.context.route('**/worker-*.js', async (route) => {
    const body = (await (await route.fetch()).text()) + PLANTED_PANICS;
    await route.fulfill({ contentType: 'text/javascript', body });
  });

  const script = INITIAL_SCRIPT + actions.map((a) => `at ${a.replace(' ', '000000 ')}\n`).join('');
  const link = await encodeLink({ engine: ENGINE_VERSION, hash: '0'.repeat(16), script });
  const { page, errors } = await site.open(`playground/#${link}`);
  t.after(async () => {
    await site.close();
    assert.deepEqual(errors, []);
  });
  await page.waitForSelector(player);
  return page;
}

const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

async function play(page: Page): Promise<void> {
  await setPace(page, '1');
  await press(page, 'Play');
}

async function playUntil(page: Page, seconds: number): Promise<void> {
  await page.locator('.panic').waitFor({ state: 'detached' });
  await play(page);
  await page.waitForFunction(
    (s) => Number.parseFloat(document.querySelector('.clock')!.textContent) > 1000 * s,
    seconds,
  );
}

async function crash(page: Page, server: number): Promise<void> {
  await selectServer(page, server);
  await press(page, 'Crash');
}

test('the run continues after a committed entry is overwritten', async (t) => {
  const page = await open(
    t,
    '500 set persistence false',
    '500 partition S3,S4/rest',
    ...['S0', 'S1', 'S2'].flatMap((s) => [`500 crash ${s}`, `500 restart ${s}`]),
    '1500 timeOut follower1',
    '2500 propose leader 1 x',
    '3500 healAll',
  );
  await playUntil(page, 5);
  assert.ok((await page.locator('.mark.broken').count()) > 0);
});

test('a panic is explained, also after a reload, and the last action can be undone', async (t) => {
  const page = await open(t);
  await crash(page, 4);
  await play(page);
  assert.match(await page.innerText('.panic'), /bug in raftlab.*panic: syscall\/js/s);

  await page.reload();
  await play(page);
  await press(page, 'Undo the last action');
  await playUntil(page, 1.5);
});

test('a run can be reset after a panic', async (t) => {
  const page = await open(t, '600 crash S4', '700 crash S1');
  await play(page);
  await press(page, 'Reset the run');
  await playUntil(page, 1.5);
  assert.equal(await page.locator('.node.down').count(), 0);
});

test('undoing an action that panicked keeps the earlier actions', async (t) => {
  const page = await open(t, '600 crash S1');
  await crash(page, 3);
  await press(page, 'Undo the last action');
  await playUntil(page, 1);
  assert.equal(await page.locator('.node.down').count(), 1);
});

test('a link that panics opens without the actions from the panic on', async (t) => {
  const page = await open(t, '600 crash S1', '700 crash S3', '800 crash S2');
  await press(page, 'Undo the last action');
  await playUntil(page, 1);
  assert.equal(await page.locator('.node.down').count(), 1);
});
