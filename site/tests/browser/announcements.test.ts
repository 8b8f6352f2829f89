// Compares all that a screen reader is told on a page with tests/fixtures/announcements. UPDATE=1 rewrites those files.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { recordAnnouncements, takeAnnouncements } from './announcements.ts';
import { openSite, type Site } from './browser.ts';
import { PART_1, runTests, waitForCompiler } from './coding.ts';
import { exercisePage, STEP_1 } from './steps.ts';

async function openRecordedSite(t: TestContext): Promise<Site> {
  const site = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce' });
  t.after(() => site.close());
  await recordAnnouncements(site);
  return site;
}

/** A list of the learner's actions, each with what was announced after it. */
class Transcript {
  private text = '';
  private readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Notes the announcements, once they contain `last`. */
  async note(action: string, last = ''): Promise<void> {
    this.text += `${action}\n  says: ${(await takeAnnouncements(this.page, last)) || '(nothing)'}\n`;
  }

  async noteFocus(): Promise<void> {
    const name =
      (await this.page.getAttribute(':focus', 'aria-label')) ?? (await this.page.innerText(':focus'));
    this.text += `  focus: ${name.replace(/\s+/g, ' ')}\n`;
  }

  compare(name: string): void {
    const file = new URL(`../fixtures/announcements/${name}.txt`, import.meta.url);
    if (process.env['UPDATE'] === '1') writeFileSync(file, this.text);
    assert.equal(this.text, readFileSync(file, 'utf8'));
  }
}

test('a step speaks each verdict once, and is silent while the learner types', async (t) => {
  const { page } = await (await openRecordedSite(t)).open('steps/');
  const step = exercisePage(page);
  const heard = new Transcript(page);

  await step.write('rf.role = candidat');
  await page.locator('.result .list', { hasText: 'candidat' }).waitFor();
  await heard.note('Type a mistake');
  const description = await page.getAttribute('.cm-content', 'aria-describedby');
  assert.equal(await page.textContent(`#${description}`), 'Leave the editor: Esc, then Tab');

  for (const action of ['Check', 'Check again']) {
    await step.press('Check');
    await heard.note(action, 'candidat');
  }
  await step.write(STEP_1.replace('rf.currentTerm++\n', ''));
  for (const action of ['Check a wrong answer', 'Check again']) {
    await step.check();
    await heard.note(action);
  }
  // Orca reads the cursor's line before the verdict if that line is drawn again.
  const line = await page.locator('.cm-activeLine').elementHandle();
  await step.check();
  assert.ok(await line!.evaluate((l) => l.isConnected), 'the verdict has redrawn the cursor’s line');
  await heard.note('Check a third time');

  await step.write(STEP_1);
  await step.check();
  await heard.note('Check the right answer');
  await heard.noteFocus();
  await page.locator('.passed .next').press('Enter');
  await heard.note('Next');
  await heard.noteFocus();
  heard.compare('step');
});

test('a scenario’s result is spoken once, before “Next”, and the pass isn’t repeated', async (t) => {
  const { page } = await (await openRecordedSite(t)).open('steps/#exam-election');
  const step = exercisePage(page);
  await step.fromWorkingCode();
  await step.skipRewrite();
  await step.check();
  await step.act();

  await page.locator('.passed .next:focus').waitFor();
  assert.doesNotMatch(await takeAnnouncements(page), /passed the exam|survives two crashes/);
  assert.match(
    (await page.getAttribute(':focus', 'aria-label')) ?? '',
    /^Your cluster survives two crashes\. Three of five [^.]*\. Next: Step 10\.$/,
  );
  await page.keyboard.press('Tab');
  await page.getByRole('link', { name: 'Next: Step 10', exact: true }).waitFor();
});

for (const [lang, folder] of Object.entries({ en: '', zh: 'zh/' })) {
  test(`a lesson speaks only after “Next”, which leads to the new text (${lang})`, async (t) => {
    const { page } = await (await openRecordedSite(t)).open(`${folder}lessons/03-majority/`);
    await page.waitForSelector('.lesson-scene.open .narration[data-ready]');
    const heard = new Transcript(page);
    await heard.note('Open');

    while (await page.locator('[data-scene].open').evaluate((scene) => !scene.previousElementSibling)) {
      await page.press('.scenes .next', 'Enter');
      await heard.note('Next');
      await heard.noteFocus();
    }
    heard.compare(`lesson.${lang}`);
  });
}

test('a lab speaks its verdict, and then the first failure with its place', async (t) => {
  const { page } = await (await openRecordedSite(t)).open('code/election/');
  const heard = new Transcript(page);
  await waitForCompiler(page);
  await page.locator('.cm-content').press('ControlOrMeta+a');
  await page.keyboard.insertText(PART_1.replace('rf.votedFor = args.Candidate', ''));
  await heard.note('Open the page, and paste code with a bug');

  for (const action of ['Run', 'Run again']) {
    await runTests(page);
    await page.waitForSelector('.problem-heading');
    await heard.note(action);
  }
  heard.compare('lab');
});

test('a figure of the article speaks only after it was operated, and the search speaks its count', async (t) => {
  const { page } = await (await openRecordedSite(t)).open('lessons/short/');
  const figure = page.locator('figure.live:has([role=switch])').first();
  const heard = new Transcript(page);
  await figure.scrollIntoViewIfNeeded();
  await figure.and(page.locator('[data-cluster=on]')).waitFor();
  await heard.note('Scroll to a figure');

  await figure.getByRole('switch').press('Enter');
  await figure.and(page.locator('[data-cluster=on]')).waitFor();
  await heard.note('Turn the rule off');
  while (await figure.locator('.next[aria-disabled=false]').count()) {
    await figure.locator('.next').press('Enter');
    await heard.note('Next');
  }
  heard.compare('article');

  await page.keyboard.press('Control+k');
  await page.locator('dialog input:focus').pressSequentially('vote');
  const count = await takeAnnouncements(page, 'for vote');
  assert.equal(count, await page.innerText('.pagefind-ui__message'));
});
