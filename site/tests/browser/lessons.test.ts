// Tests the lesson pages: tasks, questions, exporting and importing progress, and browsers without storage,
// WebAssembly or JavaScript. tests/long/lessons.test.ts solves all lessons in both languages.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { readLesson } from '../unit/course.ts';
import { captureDownload, openEmpty, openSite, type Site } from './browser.ts';
import { askForHelp, completeLesson, openPageWith, pressQuickActions, waitForTaskEnd } from './lessons.ts';
import { setPace } from './playground.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

// The tests share one browser profile. A page left open by a failed test could change the next test's storage.
afterEach(async () => {
  for (const page of site.context.pages()) await page.close();
});

test('each solution reaches its goal, each question is answered', () =>
  completeLesson(site, 'en', '04-replicated-log'));

test('a solution that is shown keeps the time between its first actions', () =>
  completeLesson(site, 'en', '11-reads'));

test('a learner who asks for help gets one action at a time, while the cluster is paused', () =>
  askForHelp(site, '10-divergence', ['keep-the-unknown'], 2000));

test('pressing all visible buttons solves no task', async () => {
  assert.deepEqual(await pressQuickActions(site, '12-snapshots'), []);
});

test('a first-time visitor causes and explains an election within ten clicks, without scrolling', async () => {
  const { page, errors } = await openEmpty(site);
  await page.evaluate(() => localStorage.clear());
  await page.setViewportSize({ width: 1366, height: 768 });
  await page.goto(`${site.url}lessons/`);

  let clicks = 0;
  const click = async (what: Locator): Promise<void> => {
    await what.waitFor();
    const box = (await what.boundingBox())!;
    assert.ok(box.y >= 0 && box.y + box.height <= 768, `${await what.textContent()} is out of view`);
    await what.click();
    clicks++;
  };

  const begin = Date.now();
  await click(page.getByRole('link', { name: 'Crash the leader' }));
  await page.waitForSelector('.scenes[data-ready]');
  await click(page.locator('.lesson-scene.open .choice', { hasText: 'choose another' }));
  await click(page.locator('.node.leader'));
  await click(page.getByRole('button', { name: 'Crash', exact: true }));
  await page.waitForSelector('.won');
  await click(page.getByRole('button', { name: 'Read on' }));

  await page.locator('.words > :focus', { hasText: 'heartbeat' }).waitFor();
  await page.locator('[data-question=why-votes] label', { hasText: 'no heartbeat' }).click();
  await page.waitForSelector('[data-question=why-votes].done');
  console.log(`${clicks + 1} clicks, ${Math.round((Date.now() - begin) / 1000)} s`);
  assert.ok(clicks < 10);
  assert.equal(await page.evaluate(() => scrollY), 0);

  // After a reload, the lesson opens at the next unsolved task.
  await page.reload();
  await page.locator('[data-task=old-leader-returns] .choice').first().waitFor();
  assert.deepEqual(errors, []);
});

test('a reload keeps a prediction, and its task can still be solved', async () => {
  const { page, errors } = await openEmpty(site);
  await page.evaluate(() => localStorage.clear());
  await page.goto(`${site.url}lessons/00-crash-the-leader/`);
  await page.locator('.lesson-scene.open .choice', { hasText: 'choose another' }).click();

  await page.reload();
  await page.locator('.lesson-scene.open .expected', { hasText: 'choose another' }).waitFor();
  await page.click('.node.leader');
  await page.getByRole('button', { name: 'Crash', exact: true }).click();
  await page.waitForSelector('.won');
  assert.deepEqual(errors, []);
});

test('the next page goes on with the learner’s run, and a challenge counts what it asks for', async () => {
  const { page, errors } = await openEmpty(site);
  await page.evaluate(() => localStorage.clear());
  await page.goto(`${site.url}lessons/00-crash-the-leader/`);
  const act = async (node: Locator, name: string): Promise<void> => {
    await node.click();
    await page.getByRole('button', { name, exact: true }).click();
    await page.locator('.pop').waitFor({ state: 'detached' });
  };

  await act(page.locator('.node.leader'), 'Crash');
  await setPace(page, 'fast');
  await page.waitForSelector('.won');

  const moment = await page.innerText('.clock');
  await page.locator('.scenes li a').nth(1).click();
  await page.waitForSelector('[data-of=old-leader-returns][data-cluster=on]');
  assert.equal(await page.innerText('.clock'), moment);

  await page.locator('.scenes li a').nth(2).click();
  await page.waitForSelector('[data-of=challenge][data-cluster=on]');
  const leader = await page.getAttribute('.node.leader', 'data-node');
  for (const n of ['0', '1', '2'].filter((n) => n !== leader).slice(0, 2))
    await act(page.locator(`[data-node="${n}"]`), 'Crash');
  await act(page.locator('.node.leader'), 'Crash');
  await page.getByText(/[\d.]+ of 5 s/).waitFor();
  await page.getByText('Your solution: 3 crashes').waitFor();
  assert.equal(await page.locator('.solutions ol').first().locator('li').count(), 3);
  assert.doesNotMatch(await page.innerText('#task-challenge'), /help/);
  assert.deepEqual(errors, []);
});

test('a near miss is explained, and the learner goes back', async () => {
  const { page, errors } = await site.open('lessons/06-terms-and-elections/#task-two-candidates');
  await page.waitForSelector('[data-of=two-candidates][data-cluster=on]');
  await page.locator('[data-task=two-candidates] .choice').first().click();
  const timeOut = async (node: number): Promise<void> => {
    await page.locator(`[data-node="${node}"]`).click();
    await page.getByRole('button', { name: 'Time out', exact: true }).click();
    await page.locator('.pop').waitFor({ state: 'detached' });
  };

  await setPace(page, '1');
  await timeOut(0);
  await page.getByText('the cluster is paused for this action').waitFor();

  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await page.locator('.setback', { hasText: 'before the other one timed out' }).getByRole('button').click();
  await page.locator('.node.leader').waitFor({ state: 'detached' });
  await timeOut(0);
  await timeOut(1);
  await waitForTaskEnd(page, 'two-candidates');
  assert.deepEqual(errors, []);
});

test('an action on the wrong server ticks nothing, and going back undoes all that followed', async () => {
  const { page, errors } = await site.open('lessons/10-divergence/#task-keep-the-unknown');
  const task = page.locator('[data-task=keep-the-unknown]');
  await page.waitForSelector('[data-of=keep-the-unknown][data-cluster=on]');
  await task.locator('.choice').first().click();
  const act = async (node: number, name: string): Promise<void> => {
    await page.locator(`[data-node="${node}"]`).click();
    await page.getByRole('button', { name, exact: true }).click();
    await page.locator('.pop').waitFor({ state: 'detached' });
  };

  // S0 has to crash within 50 ms of virtual time. At 10x speed, a single frame covers more than that, so this checks
  // that the cluster still pauses in time.
  await setPace(page, '10');
  await task.getByText('the cluster is paused for this action').waitFor();
  await act(2, 'Crash');
  await act(0, 'Crash');
  assert.match(await task.locator('.setback').innerText(), /You did “Crash S2”, but the list says “Crash S0/);
  assert.equal(await task.locator('.steps .on').count(), 0);

  await task.getByRole('button', { name: 'Go back' }).click();
  await task.locator('.setback').waitFor({ state: 'detached' });
  await act(0, 'Crash');
  await setPace(page, '10');
  await act(1, 'Time out');
  await task.locator('.steps .next', { hasText: 'Propose c' }).waitFor();
  await act(1, 'Propose c');
  await waitForTaskEnd(page, 'keep-the-unknown');
  assert.deepEqual(errors, []);
});

/** Opens a task, picks the first answer to its prediction question, and sets the playback to real time. */
async function beginTask(lesson: string, id: string): Promise<{ page: Page; task: Locator }> {
  const { page } = await site.open(`lessons/${lesson}/#task-${id}`);
  const task = page.locator(`[data-task=${id}]`);
  await openPageWith(page, `[data-task=${id}]`);
  await task.locator('.choice').first().click();
  await page.waitForSelector(`[data-of=${id}][data-cluster=on]`);
  await setPace(page, '1');
  return { page, task };
}

/** Presses a button in the menu of a server or a client. */
async function press(page: Page, node: number, name: string): Promise<void> {
  await page.locator(`[data-node="${node}"]`).click();
  await page.getByRole('button', { name, exact: true }).click();
  await page.locator('.pop').waitFor({ state: 'detached' });
}

test('a double click on “Go back” undoes only the mistake', async () => {
  const { page, task } = await beginTask('10-divergence', 'figure-eight');
  await press(page, 4, 'Restart');
  await press(page, 1, 'Crash');
  await task.getByRole('button', { name: 'Go back' }).evaluate((button: HTMLElement) => {
    button.click();
    button.click();
  });
  await task.locator('.setback').waitFor({ state: 'detached' });
  for (let i = 0; i < 2; i++) await press(page, 4, 'Time out');
  await waitForTaskEnd(page, 'figure-eight');
});

test('“Heal its links” also heals the link from a server to a client', async () => {
  const { page } = await beginTask('13-exactly-once', 'paid-twice');
  for (const server of [1, 2, 0]) await press(page, server, 'Heal its links');
  await waitForTaskEnd(page, 'paid-twice');
});

test('dragging a server onto a client cuts their link', async () => {
  const { page } = await site.open('lessons/11-reads/');
  await page.waitForSelector('.open .narration[data-heard="1"]');
  await page.locator('[data-name=S0]').dragTo(page.locator('[data-name=C1]'));
  await page.locator('.stage .gap').waitFor({ state: 'attached' });
});

test('the menu alone divides the network', async () => {
  const { page, task } = await beginTask('03-majority', 'even-split');
  const leader = Number(await page.getAttribute('.node.leader', 'data-node'));
  await press(page, leader, 'Cut off');
  await task.locator('.setback', { hasText: 'under “Network”' }).getByRole('button').click();
  await task.locator('.setback').waitFor({ state: 'detached' });

  const menu = page.locator('.tools .menu');
  await menu.locator('> summary').click();
  await menu.getByText('Network', { exact: true }).click();
  for (const name of [`S${leader}`, leader === 0 ? 'S1' : 'S0'])
    await menu.getByRole('checkbox', { name }).check();
  await menu.getByRole('button', { name: 'Divide' }).click();
  await task.locator('.steps .on', { hasText: 'two and two' }).waitFor();
});

test('the menu changes the members', async () => {
  const { page } = await beginTask('14-membership', 'removed-and-angry');
  const menu = page.locator('.tools .menu');
  await menu.locator('> summary').click();
  await menu.getByText('Settings', { exact: true }).click();
  await menu.getByRole('combobox', { name: 'Members' }).selectOption('3');
  await waitForTaskEnd(page, 'removed-and-angry');
});

/** Fires the events of a drag that ends where it began, which don't include a change event. */
const dragAwayAndBack = (slider: Locator): Promise<void> =>
  slider.evaluate((input: HTMLInputElement) => {
    for (const value of [input.max, input.value]) {
      input.value = value;
      input.dispatchEvent(new Event('input', { bubbles: true }));
    }
    input.dispatchEvent(new PointerEvent('pointerup', { bubbles: true }));
  });

test('a task’s slider shows its value during a drag, and acts on release', async () => {
  const { page, task } = await beginTask('07-timeouts', 'too-nervous');
  const slider = task.getByRole('slider', { name: 'Election timeout' });
  await task.getByText('Election timeout: 600–1200 ms').waitFor();

  await slider.hover();
  await page.mouse.down();
  await slider.hover({ position: { x: 2, y: 20 } });
  await task.getByText('Election timeout: 110–220 ms').waitFor();
  assert.equal(await task.locator('.steps .on').count(), 0);

  await page.mouse.up();
  await task.locator('.steps .on', { hasText: 'Election timeout: 110–220 ms' }).waitFor();
});

test('a task’s slider follows the cluster after a drag that ends where it began', async () => {
  const { page, task } = await beginTask('07-timeouts', 'too-nervous');
  const slider = task.getByRole('slider', { name: 'Election timeout' });
  await slider.press('ArrowLeft');
  await task.getByText('Election timeout: 500–1000 ms').waitFor();
  assert.equal(await task.locator('.setback').count(), 0);

  await dragAwayAndBack(slider);
  await page.locator('.lesson-stage .tools .menu > summary').click();
  await page.locator('.lesson-stage .tools .menu').getByText('Settings', { exact: true }).click();
  const shortest = page.getByRole('slider', { name: 'Election timeout, min' });
  await shortest.fill('300');
  await task.getByText('Election timeout: 300–1000 ms', { exact: true }).waitFor();
});

test('a task’s slider and checkbox work with the keyboard', async () => {
  const members = await beginTask('14-membership', 'removed-in-peace');
  await members.task.getByRole('slider', { name: 'Members' }).press('ArrowLeft');
  await members.task.locator('.steps .on', { hasText: 'Members: 3' }).waitFor();
  await members.page.close();

  const { page, task } = await beginTask('08-split-votes', 'let-chance-decide');
  await task.getByRole('checkbox', { name: 'Random timeouts' }).press('Space');
  await waitForTaskEnd(page, 'let-chance-decide');
});

test('a learner solves a task with the keyboard alone, and the focus leads the way', async (t) => {
  // Use a fresh browser profile, because another test already solves this task in the shared profile.
  const fresh = await openSite({ serviceWorkers: 'block' });
  t.after(() => fresh.close());
  const { page, errors } = await fresh.open('lessons/06-terms-and-elections/');
  const id = 'two-candidates';
  await openPageWith(page, `[data-task="${id}"]`);
  await page.waitForSelector(`[data-of="${id}"][data-cluster=on] .raftlab-player`);
  await setPace(page, '1');
  await page.locator(`[data-task="${id}"] .choice`).first().press('Enter');

  for (const server of ['S0', 'S1']) {
    await page.waitForSelector(`[data-name=${server}]:focus`);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.pop button');
    for (const button of ['Crash', 'Cut off', 'Time out']) {
      await page.keyboard.press('Tab');
      assert.equal(await page.innerText(':focus'), button);
    }
    await page.keyboard.press('Enter');
  }
  await page.waitForSelector('.won button:focus');
  assert.deepEqual(errors, []);
});

test('a server’s long menu closes once its item is ticked', async () => {
  const { page } = await beginTask('09-old-leader', 'doubt-yourself');
  await page.click('.node.leader');
  await page.getByRole('button', { name: 'More actions' }).click();
  await page.getByRole('button', { name: 'Cut incoming' }).click();
  await page.locator('.pop').waitFor({ state: 'detached' });
});

test('the learner’s own action stops the playback of a solution', async () => {
  const { page, errors } = await site.open('lessons/03-majority/');
  const box = '[data-task="even-split"]';
  await openPageWith(page, box);
  await page.locator(`${box} summary`).click();
  await page.locator(box).getByRole('button', { name: 'Show me' }).click();
  await page.waitForSelector('[data-of="even-split"][data-cluster=on] .node');
  await page.locator(`${box} .quiet`).waitFor();
  await page.getByText('The network is divided').waitFor();

  await page.locator('[data-node="2"]').click();
  await page.getByRole('button', { name: 'Crash', exact: true }).click();
  await page.locator(`${box} .quiet`).waitFor({ state: 'detached' });
  assert.deepEqual(errors, []);
});

test('progress can be exported and imported, and invalid files are refused without loss', async () => {
  const { page, errors } = await site.open('lessons/');
  await page.evaluate(() => {
    localStorage.clear();
    localStorage.setItem(
      'raftlab-progress',
      '{"raftlab":"progress","version":1,"done":["03-majority/why-odd"]}',
    );
  });
  await page.reload();
  await page.waitForSelector('[data-keep][data-ready]');
  const mine = (
    await captureDownload(page, () => page.getByRole('button', { name: 'Save a backup' }).click())
  ).bytes.toString();
  assert.match(mine, /03-majority\/why-odd/);

  const files: [string, string, RegExp][] = [
    ['other.json', '{"name":"x"}', /other\.json is not a raftlab backup/],
    ['cut.json', mine.slice(0, -8), /cut\.json is damaged/],
    ['new.json', '{"raftlab":"progress","version":9,"done":[]}', /newer version/],
    [
      'add.json',
      '{"raftlab":"progress","version":1,"done":["03-majority/two-of-five"]}',
      /its progress was added/,
    ],
    ['add.json', '{"raftlab":"progress","version":1,"done":["03-majority/two-of-five"]}', /no new progress/],
  ];
  for (const [file, text, says] of files) {
    await page.setInputFiles('[data-keep] input', {
      name: file,
      mimeType: 'application/json',
      buffer: Buffer.from(text),
    });
    await page.waitForFunction(
      (p) => new RegExp(p).test(document.querySelector('[data-keep] .imported')?.textContent ?? ''),
      says.source,
    );
  }
  assert.equal(await page.locator('[data-done="2"]').count(), 1, 'one lesson has both');
  assert.deepEqual(errors, []);
});

test('without storage, the page warns and keeps the progress in memory', async () => {
  const page = await site.context.newPage();
  await page.addInitScript(() => {
    Object.defineProperty(globalThis, 'localStorage', {
      get() {
        throw new DOMException('denied', 'SecurityError');
      },
    });
  });
  await page.goto(`${site.url}lessons/03-majority/`);
  await page.waitForSelector('text=This browser blocks storage for this website');

  await openPageWith(page, '[data-question=why-odd]');
  const right = readLesson('03-majority')
    .questions.find((q) => q.id === 'why-odd')!
    .choices.findIndex((c) => c.correct);
  const order = (await page.getAttribute('[data-question=why-odd]', 'data-order'))!.split(',').map(Number);
  for (const skip of await page.locator('.lesson-scene.open .skip').all()) await skip.click();
  await page.locator('[data-question=why-odd] input').nth(order.indexOf(right)).check();
  await page.waitForSelector('[data-done="1"]');
});

test('no WebAssembly: a message, and the text stays', async () => {
  const page = await site.context.newPage();
  await page.addInitScript(() => {
    delete (globalThis as { WebAssembly?: unknown }).WebAssembly;
  });
  await page.goto(`${site.url}lessons/07-timeouts/`);
  await page.waitForSelector('.lesson-stage [role=alert]');
  assert.match((await page.textContent('.lesson-stage [role=alert]')) ?? '', /WebAssembly/);
  await page.locator('.lesson-scene.open .words p').last().waitFor();
  assert.equal(await page.locator('.sentence:visible').count(), 4);
  await openPageWith(page, '.figure16');
  await page.waitForSelector('.figure16 [role=alert]');
});

test('no JavaScript: text, tasks and questions can be read', async () => {
  const other = await openSite({ javaScriptEnabled: false });
  try {
    const { page } = await other.open('zh/lessons/03-majority/');
    for (const t of readLesson('03-majority').tasks)
      assert.ok(await page.getByText(t.title.zh).first().isVisible(), t.title.zh);
    for (const q of readLesson('03-majority').questions)
      assert.ok(await page.getByText(q.choices[0]!.text.zh).first().isVisible());
  } finally {
    await other.close();
  }
});

test('Figure 16 starts its trials when it is visible, and accepts custom ranges', async () => {
  const { page, errors } = await site.open('lessons/07-timeouts/');
  const figure = page.locator('.figure16');
  const trials = (row: number): Promise<unknown> =>
    page.waitForFunction(
      (n) =>
        Number(document.querySelectorAll('.figure16 tbody tr')[n]?.querySelector('td')?.textContent) >= 10,
      row,
    );

  await openPageWith(page, '.figure16');
  await trials(5);
  await figure.getByRole('button', { name: 'Stop' }).click();
  await page.waitForSelector('.figure16[data-state=stopped]');
  const median = Number(await figure.locator('tbody tr').nth(5).locator('td').nth(1).textContent());
  assert.ok(median >= 150 && median <= 200, `${median} ms; the paper has 171`);

  const add = async (least: string, most: string): Promise<void> => {
    await figure.getByLabel('min (ms)').fill(least);
    await figure.getByLabel('max (ms)').fill(most);
    await figure.getByRole('button', { name: 'Add' }).click();
  };
  await add('900', '100');
  await page.waitForSelector('.figure16 >> text=Enter a new range');
  await add('4', '8');
  await trials(6);
  await figure.getByRole('button', { name: 'Stop' }).click();
  await page.getByRole('button', { name: 'Remove 4–8' }).click();
  assert.equal(await figure.locator('tbody tr').count(), 6);
  assert.deepEqual(errors, []);
});
