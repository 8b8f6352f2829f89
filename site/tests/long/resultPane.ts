// Checks the height of the result pane in Firefox and WebKit. The engines differ in how they limit the height of a flex
// item to its content.
import assert from 'node:assert/strict';

interface Browser {
  evaluate<T>(code: string): Promise<T>;
  waitFor(selector: string): Promise<void>;
}

/** Runs a test on the open page code/election/, which must contain the skeleton, and checks the panes' heights. */
export async function assertResultPaneFits(browser: Browser): Promise<void> {
  const read = (selector: string, property: string) =>
    browser.evaluate<number>(`document.querySelector('${selector}').${property}`);
  const click = (selector: string) => browser.evaluate(`document.querySelector('${selector}').click()`);

  await browser.waitFor('.coding[data-tools=yes]');
  assert.ok((await read('.result', 'clientHeight')) < 10, 'an empty result takes no room');

  await browser.evaluate(`Object.assign(document.querySelector('.runbar .what'), { value: 'election/initial' })
    .dispatchEvent(new Event('change', { bubbles: true }))`);
  await click('.runbar .main');
  await browser.waitFor('.result:has(.verdict) .failure[aria-busy=false]');
  const brief = await read('.result', 'clientHeight');
  assert.ok(brief > (await read('.verdict', 'clientHeight')), 'the failure is visible below the verdict');

  await click('.verdict .full');
  await browser.waitFor('.verdict [aria-expanded=true]');
  const full = await read('.result', 'clientHeight');
  assert.ok(full > brief, 'the pane grows with its content');
  assert.ok(full < (await read('.write', 'clientHeight')) / 2, 'the full report leaves room for the code');
}
