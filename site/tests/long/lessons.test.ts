// Solves the lessons, and runs the full election experiment of the Raft paper's Figure 16.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { lessonNames } from '../../src/lesson/names.mjs';
import { openSite, type Site } from '../browser/browser.ts';
import {
  askForHelp,
  completeLesson,
  countPrintedPages,
  openPageWith,
  pressQuickActions,
} from '../browser/lessons.ts';
import { cases } from '../cases.ts';
import { readLesson } from '../unit/course.ts';

const LESSONS: string[] = lessonNames();

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

for (const lang of cases(['zh'], ['en'])) {
  for (const name of cases(['02-split-brain'], LESSONS)) {
    test(`${lang} ${name}: each solution reaches its goal, each question answered`, async (t) => {
      // Use a fresh profile, because a page left open by a failed test would write its progress back to storage.
      const fresh = await openSite({ serviceWorkers: 'block' });
      t.after(() => fresh.close());
      await completeLesson(fresh, lang, name);
    });
  }
}

/** Reports whether a task takes more than the button "Heal all links", which is visible whenever a link is cut. */
function needsMoreThanHealing(lesson: string, id: string): boolean {
  const { solution } = readLesson(lesson).tasks.find((t) => t.id === id)!;
  const actions = solution.map((line) => line.split(' ')[1]).filter((action) => action !== 'wait');
  return actions.join() !== 'healAll';
}

describe('what learners do', { concurrency: 2 }, () => {
  for (const name of cases(['06-terms-and-elections'], LESSONS)) {
    test(`${name}: each task is solved by its solution, one action after another`, () =>
      askForHelp(
        site,
        name,
        readLesson(name).tasks.map((t) => t.id),
      ));
    test(`${name}: pressing all visible buttons solves no task that needs other actions`, async () => {
      const fresh = await openSite({ serviceWorkers: 'block' }); // without the progress of other tests
      try {
        const solved = await pressQuickActions(fresh, name);
        assert.deepEqual(
          solved.filter((id) => needsMoreThanHealing(name, id)),
          [],
        );
      } finally {
        await fresh.close();
      }
    });
  }
});

test('the summary of each lesson fits on one page', async () => {
  for (const lang of cases([''], ['zh/'])) {
    for (const name of LESSONS) {
      const { page } = await site.open(`${lang}lessons/${name}/`);
      assert.equal(await countPrintedPages(page), 1, lang + name);
      await page.close();
    }
  }
});

test('Figure 16 agrees with the paper', async () => {
  const { page, errors } = await site.open('lessons/07-timeouts/');
  await openPageWith(page, '.figure16');
  await page.waitForSelector('.figure16[data-state=done]');
  // Each case is a row of the results table, and the allowed range of the row's median election time in ms. For
  // comparison, the Raft paper's medians are 41,000, 1199, 287, 141, 146 and 171 ms.
  for (const [row, least, most] of [
    [0, 1000, 60_000],
    [1, 500, 2000],
    [2, 120, 400],
    [3, 120, 160],
    [4, 130, 160],
    [5, 155, 190],
  ] as const) {
    const ms = Number(await page.locator('.figure16 tbody tr').nth(row).locator('td').nth(1).textContent());
    assert.ok(ms >= least && ms <= most, `row ${row}: ${ms} ms`);
  }
  assert.deepEqual(errors, []);
  await page.close();
});
