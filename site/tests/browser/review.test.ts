// Tests the review, which repeats solved questions later, and the quiz that is taken before and after the lessons.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import type { Question } from '../../src/lesson/scenarios.ts';
import {
  decodeProgress,
  emptyProgress,
  encodeProgress,
  type ReviewState,
} from '../../src/progress/progress.ts';
import { readLesson } from '../unit/course.ts';
import { openEmpty, openSite, type Site } from './browser.ts';
import { PHONE } from './pages.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

test('solved questions are due for review, and an answer postpones them', async () => {
  const { page, errors } = await openEmpty(site);
  const done = new Set(['03-majority/why-odd', '02-split-brain/go-on-alone', 'clinic/04-forgotten-vote']);
  await page.evaluate(
    (p) => localStorage.setItem('raftlab-progress', p),
    encodeProgress({ ...emptyProgress(), done }),
  );

  await page.goto(`${site.url}zh/review/`);
  for (const left of [3, 2, 1]) {
    await page.waitForSelector(`[data-left="${left}"]`);
    await page.locator('[data-question] input').first().check();
    await page.getByRole('button', { name: '下一题' }).click();
  }
  await page.waitForSelector('[data-left="0"]');
  await page.reload();
  await page.waitForSelector('[data-left="0"]'); // no question is due again today
  assert.deepEqual(errors, []);
  await page.close();
});

test('a wrong choice gets the cross, and “Look it up” shows the question in its lesson', async (t) => {
  const own = await openSite({ serviceWorkers: 'block', viewport: PHONE });
  t.after(() => own.close());

  // A lesson hides the question while the task above it is unsolved, and otherwise has a long text above it.
  const lesson = '10-divergence';
  const question = '[data-question=may-it-be-dropped]';
  const tasks = readLesson(lesson).tasks.map((task) => task.id);
  for (const solvedTasks of [[], tasks]) {
    const { page, errors } = await openEmpty(own);
    const done = new Set(['may-it-be-dropped', ...solvedTasks].map((id) => `${lesson}/${id}`));
    // The tasks have passed all their reviews, so only the question is due.
    const answered = Object.fromEntries(
      solvedTasks.map((id): [string, ReviewState] => [`${lesson}/${id}`, ['2027-01-01', 4]]),
    );
    await page.evaluate(
      (p) => {
        localStorage.clear();
        localStorage.setItem('raftlab-progress', p);
      },
      encodeProgress({ ...emptyProgress(), done, answered }),
    );

    await page.goto(`${own.url}review/`);
    await page.locator(`${question} .choice:not([data-correct]) input`).first().check();
    assert.match(await page.innerText('.choice.wrong label'), /✗/);
    assert.doesNotMatch(await page.innerText('.choice.wrong .why'), /✗/);

    await page.getByRole('link', { name: 'Look it up' }).click();
    await page.waitForSelector('.lesson-stage .node');
    await page.waitForFunction((selector) => {
      const prompt = document.querySelector(`${selector} legend`)!.getBoundingClientRect();
      const pane = document.querySelector('.lesson > .text')!.getBoundingClientRect();
      return prompt.height > 0 && prompt.top >= pane.top - 1 && prompt.bottom <= pane.bottom + 1;
    }, question);
    assert.deepEqual(errors, []);
    await page.close();
  }
});

test('a tab that stays open overnight asks the questions of the new day', async (t) => {
  // The clock belongs to the whole profile.
  const own = await openSite({ serviceWorkers: 'block', timezoneId: 'UTC' });
  t.after(() => own.close());
  await own.context.clock.install({ time: '2027-03-01T22:00:00Z' });
  const { page, errors } = await openEmpty(own);
  const id = '03-majority/why-odd';
  await page.evaluate(
    (p) => localStorage.setItem('raftlab-progress', p),
    encodeProgress({ ...emptyProgress(), done: new Set([id]), answered: { [id]: ['2027-03-01', 0] } }),
  );

  await page.goto(`${own.url}review/`);
  await page.getByText('There is nothing to review today.').waitFor();
  await own.context.clock.fastForward('09:00:00');
  await page.waitForSelector('[data-question=why-odd]');
  assert.deepEqual(errors, []);
});

test('a learner takes the quiz twice, and the file with the progress has both results', async () => {
  const quiz = JSON.parse(
    readFileSync(new URL('../../../labs/lessons/quiz/questions.json', import.meta.url), 'utf8'),
  ) as Question[];

  const { page, errors } = await site.open('quiz/');
  await page.waitForSelector('[data-quiz=before]');

  // An incomplete form is stored only after a confirmation.
  page.once('dialog', (dialog) => dialog.dismiss());
  await page.getByRole('button', { name: 'Finish' }).click();
  await page.waitForSelector('[data-quiz=before] li:first-child input:focus');
  page.once('dialog', (dialog) => dialog.accept());
  await page.getByRole('button', { name: 'Finish' }).click();
  await page.waitForSelector('[data-quiz=done] p:focus');
  await page.getByRole('button', { name: 'Answer the questions again' }).click();
  for (const q of quiz)
    await page.getByLabel(q.choices.find((c) => c.correct)!.text.en, { exact: true }).check();
  // A reload keeps the unfinished answers.
  await page.reload();
  await page.getByRole('button', { name: 'Finish' }).click();
  await page.getByText('Before: 0 of 12. After: 12 of 12.').waitFor();

  const { text, why } = quiz[0]!.choices.find((c) => c.correct)!;
  assert.ok((await page.locator('td').first().innerText()).includes(`${text.en}\n${why.en}`));

  const kept = decodeProgress((await page.evaluate(() => localStorage.getItem('raftlab-progress-3')))!);
  assert.equal(kept.quiz.after!.right.length, 12);
  assert.deepEqual(errors, []);
  await page.close();
});
