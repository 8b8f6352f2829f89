// Times the waits of the coding steps in headless Chromium:
//
//   npm run bench:steps -- [SITE_FOLDER [STEP...]]
//
// The default is the folder dist, and the steps 2, 13 and 24. The folder may be the website of another release, so
// that two releases can be compared. The environment variable PAUSE sets the learner's pause, in seconds. Wall times
// are meaningful only on an idle machine, so each printed row includes the machine's load average.
import { loadavg } from 'node:os';
import { serve } from '../../scripts/serve.mjs';
import type { Exercise } from '../../src/steps/exercises.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { openSite } from '../browser/browser.ts';
import { exercisePage, FINAL_VERDICT } from '../browser/steps.ts';

const [folder = 'dist', ...args] = process.argv.slice(2);
const numbers = args.length > 0 ? args.map(Number) : [2, 13, 24];
/** The time that the learner takes to read a task, and pauses before a check. It must be long enough for a build. */
const PAUSE_MS = 1000 * Number(process.env['PAUSE'] ?? 15);

const exercises = (await loadExercises('en', true)).steps;
const server = await serve(folder, 0, 1);
const site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } }, server.url);
const { page, errors } = await site.open('steps/');
const steps = exercisePage(page);

/** Presses "Check", and returns the milliseconds until the first verdict, and until the end of the whole check. */
async function timeCheck(): Promise<{ first: number; whole: number }> {
  const times = await page.evaluate(async (finalVerdict) => {
    const begin = performance.now();
    const timeUntil = async (selector: string): Promise<number> => {
      while (!document.querySelector(selector)) await new Promise((resolve) => setTimeout(resolve, 10));
      return performance.now() - begin;
    };
    document.querySelector<HTMLElement>('.runbar .main')!.click();
    return { first: await timeUntil('.passed, .failed'), whole: await timeUntil(finalVerdict) };
  }, FINAL_VERDICT);

  if ((await page.locator('.passed').count()) === 0)
    throw new Error(await page.locator('.failed').innerText());
  return times;
}

/**
 * Opens an exercise, and returns the milliseconds until its own picture moves. If the picture opens paused, the result
 * is the time until it appears.
 */
function timeOpening({ name }: Exercise): Promise<number> {
  return page.evaluate(async (name) => {
    const player = (): Element | null => document.querySelector('.live .raftlab-player');
    const nextFrame = (): Promise<number> => new Promise(requestAnimationFrame);
    const previous = player();
    const begin = performance.now();
    location.hash = name;

    while (!player() || player() === previous) await nextFrame();
    const appeared = performance.now();
    const drawing = (): string | undefined => player()?.querySelector('.stage')?.innerHTML;
    await nextFrame();
    const still = drawing();
    while (drawing() === still) {
      if (performance.now() > appeared + 2000) return appeared - begin;
      await nextFrame();
    }
    return performance.now() - begin;
  }, name);
}

async function measure(exercise: Exercise): Promise<number[]> {
  await steps.open(exercise.name);
  await steps.fromWorkingCode();
  await page.waitForTimeout(PAUSE_MS);
  await steps.write(exercise.solution);
  const atOnce = await timeCheck();

  // The comment moves the lines, so that the second check can reuse nothing from the first one.
  await steps.scene();
  await steps.write(`// once more\n${exercise.solution}`);
  await page.waitForTimeout(PAUSE_MS);
  const afterPause = await timeCheck();

  await steps.scene();
  const next = exercises[exercise.number];
  return [
    atOnce.first,
    atOnce.whole,
    afterPause.first,
    afterPause.whole,
    next ? await timeOpening(next) : NaN,
  ];
}

const printRow = (cells: string[]): void => console.log(cells.map((cell) => cell.padStart(16)).join(''));

try {
  // One check lets the browser optimize the compiler and the grader, as it has for a learner after the first step.
  await steps.write(exercises[0]!.solution);
  await steps.check();

  printRow([
    'step',
    'first verdict',
    'whole check',
    'paused: first',
    'paused: whole',
    'next step moves',
    'load',
  ]);
  for (const number of numbers) {
    const seconds = (await measure(exercises[number - 1]!)).map((ms) => `${(ms / 1000).toFixed(2)} s`);
    printRow([`${number}`, ...seconds, loadavg()[0]!.toFixed(1)]);
  }
  if (errors.length > 0) throw new Error(errors.join('\n'));
} finally {
  await site.close();
  server.close();
}
