// Tests the bug clinic, where a learner diagnoses a failing run and then repairs the bug. These tests stop before the
// repair is compiled. coding-grading.test.ts compiles the repair of one case, and tests/long/clinic.test.ts covers all
// cases.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, before, test } from 'node:test';
import { clinicMessages } from '../../src/clinic/messages.ts';
import { GRADE } from '../tools.ts';
import { findAxeViolations } from './accessibility.ts';
import { captureDownload, openSite, type Site } from './browser.ts';
import { diagnose, readCase, readStudy } from './clinic.ts';
import { stallRequests, TOOLCHAIN } from './coding.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

test('a learner names the property, finds the moment, and chooses a change', async () => {
  const name = '14-longer-is-not-newer';
  const { page, errors } = await diagnose(site, 'zh', name);
  const fix = readCase(name).fixes.find((f) => f.correct)!;
  const first = fix.code.split('\n')[0]!.trim();
  await page.locator('.repair .cm-line', { hasText: first }).waitFor();

  // The player for the repaired server (.program-stage) is imported on demand. Check that the build did not drop the
  // player's CSS as dead code.
  const css = await page.evaluate(() =>
    [...document.styleSheets].flatMap((s) => [...s.cssRules].map((r) => r.cssText)).join(),
  );
  assert.ok(css.includes('.program-stage.svelte-'));

  // The editor's colors change with the website's light or dark theme.
  const colour = (theme: string) =>
    page.evaluate(async (name) => {
      document.documentElement.dataset['theme'] = name;
      await new Promise(requestAnimationFrame);
      return getComputedStyle(document.querySelector('.repair .cm-line span')!).color;
    }, theme);
  assert.notEqual(await colour('light'), await colour('dark'));
  assert.deepEqual(errors, []);
  await page.close();
});

test('the caption describes the event that was opened', async () => {
  // In these cases, the event's step ends with another event, such as an applied entry.
  for (const name of ['07-everybody-or-nobody', '12-the-stubborn-follower']) {
    const { page } = await site.open(`clinic/${name}/`);
    await page.waitForSelector('[data-case=on]');
    const property = page.locator(`[data-question="${name}-property"]`);
    const order = (await property.getAttribute('data-order'))!.split(',');
    await property.locator('input').nth(order.indexOf('0')).check();

    for (const [i, event] of readStudy(name).events.entries()) {
      await page.locator('[data-events] .event').nth(i).click();
      await page.locator('.caption').getByText(event.what.en, { exact: true }).waitFor();
    }
    await page.close();
  }
});

test('the details have the variables that matter, with the roles by name', async () => {
  const { page } = await site.open('clinic/04-forgotten-vote/');
  const names = page.locator('.servers tbody th');
  await page.locator('.node').first().waitFor();
  assert.equal(await page.locator('.raftlab-player.details').count(), 0);

  await page.getByRole('button', { name: 'Details' }).click();
  await page.locator('.raftlab-player').press('End');
  await page.locator('.servers td button', { hasText: 'leader' }).first().waitFor();
  assert.equal(
    await page.locator('.servers td button', { hasText: 'leader' }).count(),
    await page.locator('.node.leader').count(),
  );
  assert.deepEqual(await names.allInnerTexts(), [
    'role',
    'currentTerm',
    'votedFor',
    'log',
    'commitIndex',
    'nextIndex',
  ]);

  await page.getByLabel('Show all 16 variables').check();
  assert.equal(await names.count(), 16);
  await page.close();
});

test('a case has the same log as in a terminal, without the compiler', async () => {
  const { page, errors } = await site.open('zh/clinic/04-forgotten-vote/');
  await page.waitForSelector('[data-case=on]');
  await page.getByRole('button', { name: '完整日志' }).click();
  await page.locator('dialog .cm-line', { hasText: 'votedFor=' }).first().waitFor();
  assert.deepEqual(await findAxeViolations(page), []);

  const saved = await captureDownload(page, () => page.getByRole('button', { name: '保存为文件' }).click());
  const env = { ...process.env, LC_ALL: 'en_US.UTF-8' };
  const inTerminal = execFileSync(GRADE, ['clinic', '4', '--prints=log', '--lang', 'zh'], { env });
  assert.equal(saved.bytes.toString(), inTerminal.toString());
  assert.deepEqual(errors, []);
  await page.close();
});

test('the variables of five servers fit into the panel', async () => {
  const { page } = await site.open('clinic/03-two-of-five/');
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.getByRole('button', { name: 'Details' }).click();
  await page.locator('.raftlab-player').press('End');
  assert.ok(await page.locator('.servers .frame').evaluate((e) => e.scrollWidth <= e.clientWidth));
  await page.close();
});

test('looking at an event submits nothing, and the focus follows each click', async () => {
  const name = '01-no-patience';
  const m = clinicMessages('en');
  const { ending, events, answer, hints } = readStudy(name);
  const { page, errors } = await site.open(`clinic/${name}/`);
  await page.waitForSelector('[data-case=on]');
  const focused = async (selector: string) => page.locator(`${selector}:focus`).innerText();
  const press = (label: string) => page.getByRole('button', { name: label }).press('Enter');

  await press(m.ending);
  assert.ok((await focused('p')).toLowerCase().includes(ending.en.toLowerCase()));
  await page.locator('[data-correct] input').press('Space');
  assert.equal(await focused('h3'), m.steps[1]);

  for (const event of events) {
    await press(event.what.en);
    assert.equal(await focused('.facts'), event.facts.map((fact) => fact.en).join(' '));
  }
  assert.equal(await page.locator('.response, [data-code]').count(), 0);

  await press(events[0]!.what.en);
  await press(m.submit);
  assert.equal(await focused('.response'), events[0]!.response.en);
  assert.equal(await page.locator('[data-code]').count(), 0);

  // The executed lines and the editor come before any repair, and the editor doesn't take the focus.
  await press(events[answer]!.what.en);
  await press(m.submit);
  await page.locator('[data-code] .quoted', { hasText: 'args.Term=1' }).waitFor();
  // Orca would say "panel, clickable" after each text that lies directly in the group.
  assert.doesNotMatch(
    await page.locator('[data-code] .listing').first().ariaSnapshot(),
    /^ {2}- (?!paragraph)/m,
  );
  await page.locator('.cm-line', { hasText: 'rf.matchAndStore' }).waitFor();
  await focused('.moment');
  assert.doesNotMatch(
    (await page.locator('.text, .write').allInnerTexts()).join(),
    /snapshot|baseIndex|XTerm/i,
  );

  for (const _ of hints) {
    await press(m.nextHint);
    await focused('.hint');
  }
  assert.equal(await page.locator('button.choice').count(), 0);
  await press(m.lastHint);
  await focused('.hint.last');
  assert.equal(await page.locator('button.choice').count(), 3);

  await press(m.write);
  await focused('.cm-content');
  assert.deepEqual(errors, []);
  await page.close();
});

test('the stage shows an election timer that a heartbeat fails to restart', async () => {
  const name = '01-no-patience';
  const { answer } = readStudy(name);
  const { page } = await site.open(`clinic/${name}/`);
  await page.waitForSelector('[data-case=on]');
  await page.locator('[data-correct] input').check();
  const ringAt = async (event: number): Promise<number> => {
    await page.locator('.event').nth(event).click();
    await page.locator('.facts:focus').waitFor();
    const ring = page.locator('.node').nth(1).locator('path.timer'); // S1 gets the heartbeats
    return ring.evaluate((arc) => (arc as SVGPathElement).getTotalLength());
  };

  assert.ok((await ringAt(answer)) < (await ringAt(answer - 1)) / 10);
  await page.close();
});
