// Prints the website's download sizes, load times, frame rate and simulation speed. Run it with `npm run measure`.
// Exceeding a budget doesn't fail this script, but separate tests enforce the size budgets.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants } from 'node:zlib';
import { ENGINE_VERSION, encodeLink } from '../src/cluster/share.ts';
import { openSite, pageWeight } from './browser/browser.ts';
import { setPace } from './browser/playground.ts';

const printRow = (what: string, figure: string, budget: string): void =>
  console.log(`${what.padEnd(58)} ${figure.padStart(14)}   ${budget}`);

for (const path of [
  '',
  'playground/',
  'lessons/04-replicated-log/',
  'lessons/07-timeouts/',
  'zh/lessons/10-divergence/',
]) {
  const { bytes } = await pageWeight(path);
  printRow(`/${path} without wasm, compressed`, `${(bytes / 1000).toFixed(0)} kB`, 'budget 230 kB');
}

const wasm = readFileSync(fileURLToPath(new URL('../public/wasm/cluster.wasm', import.meta.url)));
const packed = brotliCompressSync(wasm, {
  params: { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 },
});
printRow('cluster.wasm, brotli', `${(packed.length / 1000).toFixed(0)} kB`, 'budget 820 kB');

const site = await openSite({ serviceWorkers: 'block' });
try {
  // Measures the milliseconds until a lesson shows its text (`text`), and until its cluster runs (`alive`).
  const timeLessonLoad = async (): Promise<{ text: number; alive: number }> => {
    const page = await site.context.newPage();
    // Take the time inside the page, because polling from Playwright would add latency.
    await page.addInitScript(() => {
      const look = (): void => {
        if (document.querySelector('[data-cluster=on] .node'))
          (globalThis as { alive?: number }).alive = performance.now();
        else requestAnimationFrame(look);
      };
      requestAnimationFrame(look);
    });
    await page.goto(`${site.url}lessons/03-majority/`);
    await page.waitForFunction(() => 'alive' in globalThis);
    const times = await page.evaluate(() => ({
      text: performance.getEntriesByName('first-contentful-paint')[0]!.startTime,
      alive: (globalThis as unknown as { alive: number }).alive,
    }));
    await page.close();
    return times;
  };

  await timeLessonLoad(); // fills the browser's cache
  const runs: { text: number; alive: number }[] = [];
  for (let i = 0; i < 5; i++) runs.push(await timeLessonLoad());
  const median = (of: (r: { text: number; alive: number }) => number): number =>
    runs.map(of).sort((a, b) => a - b)[2]!;
  printRow(
    'lesson 3, warm: text is readable (median of 5)',
    `${median((r) => r.text).toFixed(0)} ms`,
    'before any wasm',
  );
  printRow(
    'lesson 3, warm: the cluster is alive (median of 5)',
    `${median((r) => r.alive).toFixed(0)} ms`,
    'budget 1000 ms',
  );

  // Measure the frame rate with seven servers in real time.
  const { page } = await site.open('playground/');
  await page.waitForSelector('.raftlab-player .node');
  await page.locator('.tools .menu > summary').click();
  await page.getByRole('spinbutton', { name: 'Servers' }).fill('7');
  await page.getByRole('button', { name: 'New cluster' }).click();
  await page.waitForFunction(() => document.querySelectorAll('.node:not(.client)').length === 7);
  await page.locator('.tools .menu > summary').click();
  await setPace(page, '1');

  const clock = async (): Promise<number> => Number.parseFloat((await page.textContent('.clock'))!);
  const t0 = await clock();
  // Also measure the CPU time of the page's thread, because the frame rate drops on a busy machine even if each frame
  // needs little work.
  const cdp = await site.context.newCDPSession(page);
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const cpuTimeMs = async (): Promise<number> =>
    (await cdp.send('Performance.getMetrics')).metrics.find((m) => m.name === 'TaskDuration')!.value * 1000;
  const before = await cpuTimeMs();
  const { frames, late } = await page.evaluate(
    () =>
      new Promise<{ frames: number; late: number }>((done) => {
        let frames = 0;
        let late = 0;
        let last = performance.now();
        const start = last;
        const tick = (t: number): void => {
          frames++;
          if (t - last > 25) late++;
          last = t;
          if (t - start < 5000) requestAnimationFrame(tick);
          else done({ frames, late });
        };
        requestAnimationFrame(tick);
      }),
  );

  const work = (await cpuTimeMs()) - before;
  printRow('7 servers at 1x: frames a second', (frames / 5).toFixed(1), 'budget 60');
  printRow('    of these later than 25 ms', `${late} of ${frames}`, '');
  printRow('    processor time a frame', `${(work / frames).toFixed(1)} ms`, 'of 16.7 ms');
  printRow('    virtual time meanwhile', `${(((await clock()) - t0) / 1000).toFixed(1)} s`, 'in about 5 s');
  await page.close();

  // Measure the simulator's top speed by opening a share link, which simulates and records the whole run in one go.
  const timeOpeningLink = async (seconds: number): Promise<number> => {
    const script = `raftlab-cluster 1\nkind raft\nservers 5\nclients 1\nseed 1\nuntil ${seconds * 1e9}\n`;
    const { page: p } = await site.open('404.html');
    await p.goto(`${site.url}playground/`);
    await p.waitForSelector('.raftlab-player .node');
    const link = await encodeLink({ engine: ENGINE_VERSION, hash: '0'.repeat(16), script });
    // Time only the change of the URL fragment, and not the page load.
    const took = await p.evaluate(
      (hash) =>
        new Promise<number>((done) => {
          const start = performance.now();
          const look = (): void => {
            if (document.querySelector('.notice')) done(performance.now() - start);
            else setTimeout(look, 1);
          };
          location.hash = hash;
          look();
        }),
      link,
    );
    await p.close();
    return took / 1000;
  };

  // Subtract the time for an empty run, which is the fixed cost of opening a link.
  const least = await timeOpeningLink(0);
  const most = await timeOpeningLink(300);
  printRow(
    'full speed, 5 servers: virtual seconds a second',
    (300 / (most - least)).toFixed(0),
    'budget 300',
  );
} finally {
  await site.close();
}
