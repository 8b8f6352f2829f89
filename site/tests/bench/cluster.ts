// Benchmarks the live cluster in headless Chromium. The live cluster runs the learner's code next to the editor. This
// script measures how fast it responds to actions and edits, its memory use and its frame rate. Run the script with
// `npm run bench:page`.
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { openSite } from '../browser/browser.ts';
import { openCoding, readFolder, root, waitForNewRun } from '../browser/coding.ts';
import { setPace } from '../browser/playground.ts';

const printRow = (what: string, value: string, goal = ''): void =>
  console.log(
    `${what.padEnd(58)} ${value.padStart(12)}  ${goal.padEnd(22)} load ${loadavg()[0]!.toFixed(1)}`,
  );
const median = (all: number[]): number => all.toSorted((a, b) => a - b)[all.length >> 1]!;

const site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } });
const { page } = await openCoding(site, 'code/election/', readFolder(`${root}grader/testdata/correct`));
const system = await site.context.browser()!.newBrowserCDPSession();

/** Returns the resident memory of the page and its web workers, in MB. It works only on Linux. */
async function memory(): Promise<number> {
  const { processInfo } = await system.send('SystemInfo.getProcessInfo');
  const kB = (id: number): number =>
    Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))![1]);
  return Math.max(...processInfo.filter((p) => p.type === 'renderer').map((p) => kB(p.id))) / 1000;
}

/** Clicks the named action in the menu of server S0. Returns the milliseconds until the effect is drawn. */
async function timeAction(name: string): Promise<number> {
  await page.locator('[data-node="0"]').click();
  return page.getByRole('button', { name, exact: true }).evaluate(async (button: HTMLElement) => {
    const picture = (): string =>
      String(['.channel', '.node.down'].map((s) => document.querySelectorAll(s).length));
    const [begin, was] = [performance.now(), picture()];
    button.click();
    while (picture() === was) await new Promise(requestAnimationFrame);
    return performance.now() - begin;
  });
}

/** Makes an edit that requires recompiling. Returns the seconds until the cluster runs the new code. */
async function timeEdit(n: number): Promise<number> {
  await page.locator('.cm-content').press('Control+End');
  const begin = performance.now();
  await waitForNewRun(page, () => page.keyboard.insertText(`\nfunc init() { time.Sleep(-${n + 1}) }`));
  await page.locator('.clock').evaluate(async (clock) => {
    for (const was = clock.textContent; clock.textContent === was;) await new Promise(requestAnimationFrame);
  });
  return (performance.now() - begin) / 1000;
}

await page.locator('.node.leader').waitFor();
const actionTimes: number[] = [];
for (const name of [
  'Cut off',
  'Heal its links',
  'Cut off',
  'Heal its links',
  'Cut off',
  'Heal its links',
  'Crash',
]) {
  actionTimes.push(await timeAction(name));
  await page.waitForTimeout(2000);
}
printRow(
  'live cluster: action to its effect, median of 7',
  `${median(actionTimes).toFixed(0)} ms`,
  'at most 100 ms',
);
printRow('  length of the scenario', await page.locator('.clock').innerText());

const editTimes: number[] = [];
const sizes: number[] = [];
for (let n = 0; n < 30; n++) {
  editTimes.push(await timeEdit(n));
  if (process.platform === 'linux') sizes.push(await memory());
}
printRow('  edit to a moving cluster, median of 30', `${median(editTimes).toFixed(2)} s`, 'at most 3 s');
for (let n = 0; n < sizes.length; n += 10)
  printRow(
    `  memory, median after edits ${n + 1} to ${n + 10}`,
    `${median(sizes.slice(n, n + 10)).toFixed(0)} MB`,
    'no growth',
  );

await setPace(page, '1');
await page.locator('[data-node="0"]').click();
await page.getByRole('button', { name: 'Restart' }).click();
await page.getByRole('button', { name: 'Pause' }).waitFor();
const frames = await page.evaluate(async () => {
  let n = 0;
  for (const end = performance.now() + 5000; performance.now() < end; n++)
    await new Promise(requestAnimationFrame);
  return n / 5;
});
printRow('  frames a second, five servers in real time', frames.toFixed(1), '60');
await site.close();
