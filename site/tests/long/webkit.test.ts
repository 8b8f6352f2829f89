// A smoke test in Safari's engine, on a screen as wide as an iPad's.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { serveSite } from '../browser/browser.ts';
import { STEP_1 } from '../browser/steps.ts';
import { startWebKit } from '../browser/webkit.ts';
import { TEST_ALL } from '../cases.ts';
import { assertResultPaneFits } from './resultPane.ts';

let server: Awaited<ReturnType<typeof serveSite>>;
let browser: Awaited<ReturnType<typeof startWebKit>>;
before(async () => {
  if (!TEST_ALL) return;
  server = await serveSite({ quick: true });
  browser = await startWebKit();
  await browser.call('/window/rect', { width: 1180, height: 840 });
});
after(() => {
  browser?.close();
  server?.close();
});

/** Navigates from within the page, as a link or the Back button does, and waits for an element of the next page. */
async function navigate(code: string, selector: string): Promise<void> {
  await browser.evaluate(`void setTimeout(() => ${code}, 200)`);
  await browser.waitFor(selector);
}

/** Replaces the code in the step's gap. */
const write = (text: string) =>
  browser.evaluate(`(() => {
    const editor = document.querySelector('.cm-content');
    editor.focus();
    editor.dispatchEvent(new KeyboardEvent('keydown', { key: 'a', ctrlKey: true, bubbles: true }));
    const clipboardData = { getData: () => ${JSON.stringify(text)} };
    editor.dispatchEvent(Object.assign(new Event('paste', { bubbles: true }), { clipboardData }));
  })()`);

async function check(code: string, verdict: '.passed' | '.failed'): Promise<void> {
  await write(code);
  await browser.click('.runbar .main:enabled');
  await browser.waitFor(verdict);
  await browser.waitFor('.live[data-busy=false][data-current=true] .program-stage .node');
}

test('WebKit checks two steps with a lesson between them, and works after Back', {
  skip: !TEST_ALL,
}, async (t) => {
  const reportMemory = (when: string) =>
    t.diagnostic(`peak memory after ${when}: ${(browser.peakMemory() / 1e9).toFixed(2)} GB`);

  await browser.call('/url', { url: `${server.url}steps/` });
  await browser.waitFor('.cm-content');
  await check(STEP_1, '.passed');
  await browser.evaluate('window.isFirstPage = true');
  const runCount = await browser.evaluate(`document.querySelector('.live').dataset.shows`);
  reportMemory('step 1');

  await navigate(`location.assign('/lessons/06-terms-and-elections/')`, '[data-cluster=on]');
  await navigate(`location.assign('/steps/')`, '.cm-content');
  await browser.waitFor('.preview button'); // the compiler has loaded
  reportMemory('opening step 2');
  await check('// later work', '.failed');
  reportMemory('a failed check of step 2');

  await navigate('history.back()', '[data-cluster=on]');
  await navigate('history.back()', '.cm-content');
  assert.ok(await browser.evaluate('window.isFirstPage'), 'the page came from the back/forward cache');
  await browser.waitFor(`.live[data-busy=false]:not([data-shows="${runCount}"]) .program-stage`);
  await check('rf.currentTerm++', '.failed');
  assert.match(await browser.evaluate('JSON.stringify(localStorage)'), /later work/);
});

test('the result pane of a lab page fits its content', { skip: !TEST_ALL }, async () => {
  await browser.call('/url', { url: `${server.url}code/election/` });
  await assertResultPaneFits(browser);
});

test('the playground copies a link, and its labels cannot be selected', { skip: !TEST_ALL }, async () => {
  await browser.call('/url', { url: `${server.url}playground/` });
  await browser.click('.scenario + button');
  await browser.waitFor('.notice');
  assert.match(await browser.evaluate(`document.querySelector('.notice').innerText`), /in the clipboard/);
  assert.equal(
    await browser.evaluate(`getComputedStyle(document.querySelector('.node .name')).webkitUserSelect`),
    'none',
  );
});
