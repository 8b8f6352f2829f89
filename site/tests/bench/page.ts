// Benchmarks the coding pages in headless Chromium: download sizes, and the time to a verdict or a type error. Run it
// with `npm run bench:page`. Wall times are meaningful only on an idle machine, so each printed row includes the
// machine's load average.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { type BrowserContext, chromium, type Page } from 'playwright-core';
import { serve } from '../../scripts/serve.mjs';
import { EXECUTABLE, FLAGS } from '../browser/browser.ts';
import { readFolder, root, storeFolder, waitForCompiler } from '../browser/coding.ts';
import { exercisePage, recordFirstMovement } from '../browser/steps.ts';

const correct = readFolder(`${root}grader/testdata/correct`);
const lines = Object.entries(correct)
  .filter(([n]) => n.endsWith('.go'))
  .reduce((n, [, t]) => n + t.split('\n').length - 1, 0);
const server = await serve(`${root}site/dist`);
const sizes = JSON.parse(readFileSync(`${root}site/public/toolchain/sizes.json`, 'utf8')) as {
  quality: number;
  files: Record<string, { packed: number }>;
};

const mb = (n: number): string => `${(n / 1e6).toFixed(2)} MB`;
const compressedSize = (re: RegExp): number =>
  Object.entries(sizes.files).reduce((n, [f, s]) => (re.test(f) ? n + s.packed : n), 0);
const load = (): string => `load ${loadavg()[0]!.toFixed(1)}`;
const printRow = (what: string, value: string, budget = ''): void =>
  console.log(`${what.padEnd(58)} ${value.padStart(12)}  ${budget.padEnd(22)} ${load()}`);

console.log(`${cpus().length} cores, ${lines} lines of Go, brotli ${sizes.quality}`);
printRow('download: grader, checker and types (first)', mb(compressedSize(/^grader\.wasm|go\/export/)));
printRow('download: compiler, linker, library, kit', mb(compressedSize(/go\/(compile|link|objects|kit)/)));
printRow(
  'download: all of it',
  mb(compressedSize(/^grader\.wasm|go\/(export|compile|link|objects|kit)/)),
  'at most 16 MB (brotli 11)',
);
printRow('download: rarer packages, on demand', mb(compressedSize(/go\/more/)));

/** Starts Chromium with the given profile folder, and calls f. Reusing a folder simulates a returning visitor. */
async function visit(
  profile: string,
  workers: 'allow' | 'block',
  f: (page: Page, context: BrowserContext) => Promise<void>,
): Promise<void> {
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: EXECUTABLE!,
    headless: true,
    args: FLAGS,
    viewport: { width: 1280, height: 900 },
    serviceWorkers: workers,
  });
  context.setDefaultTimeout(120_000);
  try {
    const page = await context.newPage();
    await f(page, context);
  } finally {
    await context.close();
  }
}

const address = `${server.url}code/election/`;
const time = async (f: () => Promise<unknown>): Promise<number> => {
  const begin = performance.now();
  await f();
  return (performance.now() - begin) / 1000;
};
const s = (n: number): string => `${n.toFixed(2)} s`;

const emptyProfile = mkdtempSync(`${tmpdir()}/raftlab-bench-`);
await visit(emptyProfile, 'allow', async (page) => {
  await page.addInitScript(recordFirstMovement);
  await page.goto(`${server.url}steps/`);
  const moved = await page.locator('html[data-moved]').getAttribute('data-moved');
  printRow('step 1, first visit: the recording moves', s(Number(moved) / 1000), 'at most 2 s');

  await exercisePage(page).scene();
  printRow(
    'step 1, first visit: the learner’s code runs',
    s((await page.evaluate(() => performance.now())) / 1000),
  );
}).finally(() => rmSync(emptyProfile, { recursive: true }));

/**
 * Runs the tests that `what` selects: a test's name, 'part' or 'all'. Returns the verdict's text, and the time until
 * the verdict appeared, measured inside the page.
 */
async function grade(page: Page, what: string): Promise<{ seconds: number; text: string }> {
  await page.locator('.runbar select.what').selectOption(what);
  const seconds = await page.evaluate(async () => {
    const begin = performance.now();
    const button = [...document.querySelectorAll<HTMLButtonElement>('.runbar button')][0]!;
    button.click();
    await new Promise<void>((done) => {
      // The previous verdict may still be on the page. Wait until it disappears, and then for the new verdict.
      let gone = !document.querySelector('.verdict');
      const look = (): void => {
        const there = document.querySelector('.verdict, .told.refused');
        gone ||= !there;
        if (gone && there) done();
        else requestAnimationFrame(look);
      };
      requestAnimationFrame(look);
    });
    return (performance.now() - begin) / 1000;
  });
  return {
    seconds,
    text: (await page.locator('.verdict, .told.refused').first().innerText()).replace(/\s+/g, ' '),
  };
}

/** Appends a line to the code in the editor, so that the next test run has to compile again. */
async function edit(page: Page): Promise<void> {
  await page.locator('.cm-content').click();
  await page.keyboard.press('Control+End');
  await page.keyboard.type(`\nvar _ = ${Math.floor(performance.now())}`);
}

for (const workers of ['block', 'allow'] as const) {
  const how = workers === 'block' ? 'without a service worker' : 'with the service worker';
  const profile = mkdtempSync(`${tmpdir()}/raftlab-bench-`);
  try {
    await visit(profile, workers, async (page) => {
      // Store the learner's files in IndexedDB. Any URL of the website's origin works for that, even a missing page.
      await page.goto(`${server.url}licenses-none`);
      await storeFolder(page, correct);
      printRow(
        `first visit, ${how}: one can type`,
        s(
          await time(async () => {
            await page.goto(address);
            await page.locator('.cm-content').waitFor();
          }),
        ),
      );
      printRow(
        '  the checker is here',
        s(await time(() => page.locator('.coding[data-ready=yes]').waitFor())),
      );
      printRow('  the compiler is here and warm', s(await time(() => waitForCompiler(page))));

      const first = await grade(page, 'election/initial');
      printRow('  one test, the first Run ever', s(first.seconds), 'at most 6 s');
      for (let i = 0; i < 3; i++) {
        await edit(page);
        printRow(
          '  one test after an edit, warm',
          s((await grade(page, 'election/initial')).seconds),
          'at most 2 s',
        );
      }

      if (workers === 'allow') {
        // Reload once the service worker is active, so that it caches the downloads for the second visit.
        await page.evaluate(() => navigator.serviceWorker.ready);
        await page.reload();
        await waitForCompiler(page);
        return;
      }

      for (let i = 0; i < 2; i++) {
        await edit(page);
        const part = await grade(page, 'part');
        printRow('  the election part after an edit', s(part.seconds), 'at most 5 s');
      }
      for (let i = 0; i < 2; i++) {
        await edit(page);
        const all = await grade(page, 'all');
        printRow('  the whole suite after an edit', s(all.seconds), 'at most 15 s');
        console.log(`    ${all.text}`);
      }

      // Measure the time from a keystroke until the editor marks a type error.
      const waits: number[] = [];
      for (let i = 0; i < 8; i++) {
        await page.locator('.cm-content').click();
        await page.keyboard.press('Control+End');
        await page.keyboard.type('\nvar a int = "');
        waits.push(
          await page.evaluate(async () => {
            const begin = performance.now();
            document.execCommand('insertText', false, 'x');
            while (!document.querySelector('.cm-lintRange-error')) await new Promise(requestAnimationFrame);
            return performance.now() - begin;
          }),
        );
        for (let k = 0; k < 16; k++) await page.keyboard.press('Backspace');
        await page.waitForFunction(() => !document.querySelector('.cm-lintRange-error'));
      }
      printRow(
        '  last key to type error, median of 8',
        `${waits.sort((a, b) => a - b)[4]!.toFixed(0)} ms`,
        'at most 300 ms',
      );
    });

    await visit(profile, workers, async (page) => {
      let fetched = 0;
      page.on('response', (r) => {
        if (!r.fromServiceWorker() && /toolchain/.test(r.url()))
          void r
            .request()
            .sizes()
            .then((x) => {
              fetched += x.responseBodySize;
            })
            .catch(() => undefined);
      });

      const wait = await time(async () => {
        await page.goto(address);
        await waitForCompiler(page);
      });
      printRow(`second visit, ${how}: compiler here and warm`, s(wait), `${mb(fetched)} fetched`);
      printRow(
        '  one test, the first Run of the visit',
        s((await grade(page, 'election/initial')).seconds),
        'at most 3 s',
      );
    });
  } finally {
    rmSync(profile, { recursive: true, force: true });
  }
}
server.close();
