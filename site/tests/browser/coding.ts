// Helpers that read Go fixtures and drive the coding pages (editor, grader and live cluster).
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import type { Result } from '../../src/grader/api.ts';
import { toZip } from '../../src/workbench/folder.ts';
import { openEmpty, type Site } from './browser.ts';
import { assertOpeningVisible } from './opening.ts';

export const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Returns the contents of all files under a folder, by relative path. */
export function readFolder(dir: string): Record<string, string> {
  const files: Record<string, string> = {};
  for (const f of readdirSync(dir, { recursive: true }) as string[]) {
    if (statSync(join(dir, f)).isFile()) files[f.replaceAll('\\', '/')] = readFileSync(join(dir, f), 'utf8');
  }
  return files;
}

/** Writes the files to IndexedDB as the learner's saved folder. Call it before opening a coding page. */
export async function storeFolder(page: Page, files: Record<string, string>): Promise<void> {
  await page.evaluate(
    (given) =>
      new Promise<void>((done, fail) => {
        const open = indexedDB.open('raftlab-code', 1);
        open.onupgradeneeded = () => open.result.createObjectStore('folders');
        open.onerror = () => fail(open.error ?? new Error('IndexedDB'));
        open.onsuccess = () => {
          const tx = open.result.transaction('folders', 'readwrite');
          tx.objectStore('folders').put({ files: given, revision: 1 }, 'raft');
          tx.oncomplete = () => {
            open.result.close();
            done();
          };
          tx.onerror = () => fail(tx.error ?? new Error('IndexedDB'));
        };
      }),
    files,
  );
}

/** Opens a coding page with these files as the learner's saved folder. */
export async function openCoding(
  site: Site,
  path: string,
  files: Record<string, string>,
): Promise<{ page: Page; errors: string[] }> {
  const opened = await openEmpty(site);
  await storeFolder(opened.page, files);
  await opened.page.goto(site.url + path);
  return opened;
}

/** Matches the downloads of the grader and the compiler. Tests that compile nothing can stall them. */
export const TOOLCHAIN = /\/toolchain\//;

/** Matches only the compiler's downloads. If a test stalls them, the grader still loads and type-checks code. */
export const COMPILER = /\/toolchain\/\w+\/(compile|link|objects|kit)/;

/** Leaves all requests whose URL matches unanswered, as on a very slow connection. */
export async function stallRequests(site: Site, files: RegExp): Promise<void> {
  await site.context.route(files, () => undefined);
  // The notice about the slow download would appear in the middle of a test, and could cover a button.
  await site.context.addInitScript(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('#page-notice[data-notice=slow] { visibility: hidden }');
    document.adoptedStyleSheets.push(sheet);
  });
}

/** Waits until the compiler is downloaded and warmed up. */
export async function waitForCompiler(page: Page): Promise<void> {
  await page.locator('.coding[data-tools=yes]').waitFor();
}

/** Waits until all edits are saved in the browser's storage. */
export async function waitForSave(page: Page): Promise<void> {
  await page.locator('.coding[data-saving=""]').waitFor();
}

/** Reads a counter of the page: `version` counts changes to the files, and `ended` counts finished gradings. */
async function readCounter(page: Page, name: 'version' | 'ended'): Promise<number> {
  return Number(await page.locator('.coding').getAttribute(`data-${name}`));
}

/** Calls `act`, and waits until the named counter increases. */
async function waitForIncrement(
  page: Page,
  name: 'version' | 'ended',
  act: () => Promise<unknown>,
): Promise<void> {
  const before = await readCounter(page, name);
  await act();
  await page.waitForFunction(
    ([n, was]) =>
      Number(document.querySelector<HTMLElement>('.coding')!.dataset[n as string]) > (was as number),
    [name, before] as const,
  );
}

/** Replaces a lab's files by uploading a zip, which avoids reloading the page and the compiler. */
export async function importFiles(page: Page, files: Record<string, string>): Promise<void> {
  const zip = { name: 'raft.zip', mimeType: 'application/zip', buffer: Buffer.from(toZip(files)) };
  await waitForIncrement(page, 'version', () => page.locator('input[type=file]').setInputFiles(zip));
}

export async function openFile(page: Page, name: string): Promise<void> {
  await page.locator('select.file').selectOption(name);
}

/** Selects the lab to grade, in the menu above the editor. */
export async function selectLab(page: Page, lab: string): Promise<void> {
  await page.locator('.files > summary').click();
  await page.locator('select.lab').selectOption(lab);
}

/** Presses a button in the menu above the editor. */
export async function clickMenuItem(page: Page, name: string): Promise<void> {
  await page.locator('.files > summary').click();
  await page.locator('.files').getByRole('button', { name, exact: true }).click();
}

/** Returns the verdict's text with the prefix PASSED or FAILED, or the error if the code could not be graded. */
const readOutcome = (page: Page): Promise<string> =>
  page
    .locator('.verdict, .result > .told.bad')
    .first()
    .evaluate((e: HTMLElement) => `${e.dataset['status']?.toUpperCase() ?? ''} ${e.innerText}`);

/** Unfolds the full report, if there is a verdict. */
export async function openReport(page: Page): Promise<void> {
  const folded = page.locator('.verdict [aria-expanded=false]');
  if ((await folded.count()) > 0) await folded.click();
}

/** Uploads a precompiled WebAssembly module, and returns the text of its verdict. */
export async function dropModule(page: Page, file: string): Promise<string> {
  await waitForIncrement(page, 'ended', () => page.locator('input[type=file]').setInputFiles(file));
  await openReport(page);
  return readOutcome(page);
}

/** Presses Run, opens the full report, and returns the text of the verdict or the error. */
export async function runTests(page: Page): Promise<string> {
  await waitForIncrement(page, 'ended', () => page.getByRole('button', { name: 'Run', exact: true }).click());
  await openReport(page);
  return readOutcome(page);
}

/**
 * Asserts that the page explains a failure with the same opening, evidence and hints as the grade command. `command`
 * is the command's result for the same test.
 */
export async function assertSameExplanation(page: Page, command: Result): Promise<void> {
  const failure = command.parts.flatMap((p) => p.tests).find((t) => t.failure)!.failure!;
  const { cause, evidence = [], hints = [], steps = [], keyHistory } = failure;
  await assertOpeningVisible(page, failure);

  const shown = page.locator('.failure[aria-busy=false]');
  const next = shown.getByRole('button', { name: 'Show a hint' });
  while ((await next.count()) > 0) await next.click();

  const text = (await shown.textContent())!;
  for (const want of [...evidence, ...hints])
    if (want) assert.ok(text.includes(want.en), `${want.en} in ${text}`);
  // If the failure has the history of a key, the page shows it instead of the steps.
  const events = keyHistory ? [] : steps.flatMap((s) => [s.code, s.built, s.changes]);
  for (const want of events) if (want) assert.ok(text.includes(want), `${want} in ${text}`);

  const places = await shown
    .locator('.quoted, .place')
    .evaluateAll((all) => all.map((e) => e.dataset['place'] ?? e.textContent));
  const otherLines = (cause?.others ?? []).flatMap((other) => other.place ?? []);
  // A row holds whole paths. The page may cut them, except for the lines of rank 1.
  const historyLines =
    keyHistory?.rows.flatMap((row) => row.lines ?? []).filter((l) => (l.rank ?? 1) === 1) ?? [];
  for (const { file, line } of [...(cause?.lines ?? []), ...otherLines, ...historyLines])
    assert.ok(places.includes(`${file}:${line}`), `${file}:${line} in ${places}`);
}

/** Returns the files of a txtar archive, by name. */
export function readTxtar(file: string): Record<string, string> {
  const pieces = readFileSync(file, 'utf8').split(/^-- (.+) --\n/m);
  return Object.fromEntries(
    Array.from({ length: (pieces.length - 1) / 2 }, (_, i) => [pieces[2 * i + 1]!, pieces[2 * i + 2]!]),
  );
}

/**
 * Plants a bug by applying the edits in grader/testdata/<from>/<bug>.txtar to a copy of the correct files. Returns the
 * copy, and the name of the first lab part that the bug should fail.
 *
 * Edit number N consists of the txtar sections N/file, N/old and N/new. Package internal/dev/corpus describes the
 * format.
 */
export function withPlantedBug(
  correct: Record<string, string>,
  bug: string,
  from = 'bugs',
): { files: Record<string, string>; part: string } {
  const text = readFileSync(`${root}grader/testdata/${from}/${bug}.txtar`, 'utf8');
  const pieces = text.split(/^-- (.+) --\n/m);
  const part = /^part: (\w+)$/m.exec(pieces[0]!)?.[1] ?? '';

  const files = { ...correct };
  const edits = new Map<string, Record<string, string>>();
  for (let i = 1; i + 1 < pieces.length; i += 2) {
    const [n, what] = pieces[i]!.split('/') as [string, string];
    edits.set(n, { ...edits.get(n), [what]: pieces[i + 1]! });
  }

  for (const e of edits.values()) {
    const name = e['file']!.trim();
    if (files[name]!.split(e['old']!).length !== 2)
      throw new Error(`${bug}: the old text does not stand in ${name} exactly once`);
    files[name] = files[name]!.replace(e['old']!, () => e['new'] ?? '');
  }
  return { files, part };
}

/** A beginner's raft.go that implements only part 1 of the lab, leader election. */
export const PART_1 = readFileSync(`${root}site/tests/fixtures/part-1.go.txt`, 'utf8');

/** Calls `act`, and waits until the live cluster shows a new run. */
export async function waitForNewRun(page: Page, act: () => Promise<unknown>): Promise<void> {
  const before = await page.locator('.live').getAttribute('data-shows');
  await act();
  await page
    .locator(`.live[data-busy=false]:not([data-shows="${before}"]) .node`)
    .first()
    .waitFor({ state: 'attached' });
}

/** Replaces the text in the editor, and waits until the cluster runs it. */
export function replaceCode(page: Page, text: string): Promise<void> {
  return waitForNewRun(page, () =>
    page
      .locator('.cm-content')
      .press('Control+a')
      .then(() =>
        page.locator('.cm-content').evaluate((editor, given) => {
          const clipboardData = new DataTransfer();
          clipboardData.setData('text/plain', given);
          editor.dispatchEvent(
            new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }),
          );
        }, text),
      ),
  );
}

/** Steps through the player's events until the caption matches. Pass 'ArrowLeft' to go backward. */
export async function stepTo(page: Page, caption: RegExp, key = 'ArrowRight'): Promise<void> {
  const slider = page.locator('.live .dock input');
  for (let n = 0; !caption.test(await page.locator('.live .caption').innerText()); n++) {
    if (n === 60) throw new Error(`no event says ${caption}`);
    const was = await slider.inputValue();
    await page.locator('.live .raftlab-player').press(key);
    await page.waitForFunction(
      (v) => document.querySelector<HTMLInputElement>('.live .dock input')!.value !== v,
      was,
    );
  }
}
