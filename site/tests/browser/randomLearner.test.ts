// A seeded random test of the lab pages, with the real editor and storage. A learner types, undoes, reloads, changes
// parts and labs, starts over, restores versions, and imports zips and backups. The learner also overwrites a
// selection by accident, and presses every button of the editor and of its search.
//
// Each edit adds a unique mark to a lab's main file, and the test predicts the marks of every lab. So it also notices
// if an action changes another lab. A mark that an action has replaced must be in a version.
//
// A second learner, in stepsLearner.ts, tests the credit that the exercise page gives.
//
// SEEDS=1-50 runs more seeds, and SEEDS=21 only one. tests/unit/storage.test.ts covers two tabs and a failing storage.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Dialog, Locator, Page } from 'playwright-core';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import type { Files } from '../../src/grader/api.ts';
import { encodeBackup } from '../../src/progress/backup.ts';
import { emptyProgress } from '../../src/progress/progress.ts';
import { noCode } from '../../src/storage/allCode.ts';
import type { SavedFolder } from '../../src/storage/labFolder.ts';
import { LARGE_DELETION } from '../../src/storage/lossGuard.ts';
import { PENDING_PREFIX } from '../../src/storage/pendingVersions.ts';
import type { Version } from '../../src/storage/versions.ts';
import { LAB_PARTS, MAIN_FILES } from '../../src/workbench/labs.ts';
import { TEST_ALL } from '../cases.ts';
import { clickMenuItem, importFiles, openFile, TOOLCHAIN, waitForCompiler, waitForSave } from './coding.ts';
import { editorText, openProfile, press, typeLine, undo } from './learner.ts';
import { type Picker, StepsLearner } from './stepsLearner.ts';
import { openWarmSite } from './warm.ts';

const STEPS = 40;
const LABS = Object.keys(LAB_PARTS);

/** Matches the only buttons that may change the code. */
const REPLACES_CODE = /^(Start over|Remove|Restore)/;
const RUNS_TESTS = /^(Run|Find more bugs)/;

const marksIn = (text = ''): string[] => text.match(/<\d+>/g) ?? [];

/** Returns all values of an IndexedDB store, ordered by key. */
const readStore = <T>(page: Page, database: string, store: string): Promise<T[]> =>
  page.evaluate(
    async ([name, storeName]) => {
      // Opening a missing database would create it without its stores.
      if (!(await indexedDB.databases()).some((d) => d.name === name)) return [];
      const resultOf = <R>(request: IDBRequest<R>): Promise<R> =>
        new Promise((done, fail) => {
          request.onsuccess = () => done(request.result);
          request.onerror = () => fail(request.error);
        });
      const db = await resultOf(indexedDB.open(name));
      return resultOf(db.transaction(storeName).objectStore(storeName).getAll()).finally(() => db.close());
    },
    [database, store] as const,
  );

/** Returns the files of each version, newest first. */
async function readVersions(page: Page): Promise<Files[]> {
  await page.waitForFunction(
    (prefix) => !Object.keys(localStorage).some((key) => key.startsWith(prefix)),
    PENDING_PREFIX,
  );
  const versions = await readStore<Version>(page, 'raftlab-versions', 'versions');
  const files = await readStore<Files>(page, 'raftlab-versions', 'files');
  return [...versions.keys()].sort((a, b) => versions[b]!.time - versions[a]!.time).map((i) => files[i]!);
}

function seededPicker(seed: number): Picker {
  let state = Math.imul(seed, 0x9e3779b9);
  return (items) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return items[Math.floor((state / 2 ** 32) * items.length)]!;
  };
}

class Learner {
  readonly log: string[] = [];
  private readonly page: Page;
  private readonly url: string;
  private readonly pick: Picker;
  private lab = 'raft';
  /** The marks that each lab's main file must have, newest first. */
  private readonly marks: Record<string, string[]> = Object.fromEntries(LABS.map((lab) => [lab, []]));
  /** The marks that must be in a version. */
  private readonly replaced: string[] = [];
  /** The number of edits that undo can take back. */
  private undoable = 0;

  constructor(seed: number, page: Page, url: string) {
    this.pick = seededPicker(seed);
    this.page = page;
    this.url = url;
  }

  /** Prefers Raft, as learners do. */
  private pickLab(): string {
    return this.pick(['raft', this.pick(LABS)]);
  }

  private newMark(): string {
    return `<${this.log.length}>`;
  }

  private expectReplaced(lab: string, marks: string[]): void {
    if (lab === this.lab && marks.join() !== this.marks[lab]!.join()) this.undoable = 0;
    this.replaced.push(...this.marks[lab]!);
    this.marks[lab] = marks;
  }

  /** Returns a folder with new work on one lab, and the skeletons of the labs below it. */
  private workElsewhere(lab: string = this.pickLab()): Files {
    const files = { ...readSkeleton('raft'), ...readSkeleton(lab) };
    const main = MAIN_FILES[lab]!;
    this.expectReplaced(lab, [this.newMark()]);
    return { ...files, [main]: `// ${this.newMark()}\n${files[main]}` };
  }

  private async open(lab: string): Promise<void> {
    await this.page.goto(`${this.url}code/${this.pick(LAB_PARTS[lab]!)}/`);
    this.lab = lab;
    this.undoable = 0;
  }

  /** Types a line that no version has yet, and that is too long to lose. */
  private async typeMuch(): Promise<void> {
    await typeLine(this.page, `// ${this.newMark()} ${'work '.repeat(LARGE_DELETION / 4)}`);
    this.marks[this.lab]!.unshift(this.newMark());
  }

  /** Presses a button, and reports whether it is one that replaces the code. */
  private async pressButton(button: Locator): Promise<boolean> {
    const name = (await button.getAttribute('aria-label')) ?? (await button.innerText());
    this.log.push(`press ${name}`);
    const before = await this.page.locator('.coding').getAttribute('data-version');
    const ended = await this.page.locator('.coding').getAttribute('data-ended');
    await button.click();

    if (RUNS_TESTS.test(name)) await this.page.locator(`.coding:not([data-ended="${ended}"])`).waitFor();
    if (!REPLACES_CODE.test(name)) return false;
    await this.page.locator(`.coding:not([data-version="${before}"])`).waitFor();
    return true;
  }

  /** Presses the buttons in the editor and in a dialog. It goes backward, because "Close" comes first. */
  private async pressRevealedButtons(): Promise<boolean> {
    await this.page.locator('dialog[open]').getByText('Loading…').waitFor({ state: 'detached' });
    const buttons = this.page.locator(':is(.editor, dialog[open]) button:enabled:visible');
    for (let i = (await buttons.count()) - 1; i >= 0; i--) {
      // A press may remove other buttons.
      if (i < (await buttons.count()) && (await this.pressButton(buttons.nth(i)))) return true;
    }
    return false;
  }

  /** Finds the buttons on the page, so that a new button is tested too. */
  async pressEveryButton(): Promise<void> {
    const { page } = this;
    page.on('filechooser', () => {}); // With a listener, Playwright suppresses the dialog.
    await waitForSave(page);
    await waitForCompiler(page); // Until then, Run and Format are disabled.
    await page.locator('select.what').selectOption('election/initial');

    const buttons = page.locator('.desk :is(.bar, .runbar) button');
    for (let i = 0; i < (await buttons.count()); i++) {
      await this.typeMuch();
      const isInMenu = await buttons.nth(i).evaluate((e) => e.closest('.files') !== null);
      if (isInMenu) await page.locator('.files > summary').click();
      const isReplaced = (await this.pressButton(buttons.nth(i))) || (await this.pressRevealedButtons());
      await page.keyboard.press('Escape');

      if (isReplaced) {
        // Check the versions first, because the import that brings the main file back saves one too.
        this.expectReplaced('raft', []);
        await this.checkVersions();
        await importFiles(page, this.workElsewhere('raft'));
        this.log.push('importZip');
        await openFile(page, MAIN_FILES['raft']!);
      }
      await this.checkStorage();
    }
    for (const name of ['Compare with the skeleton', 'Format', 'Run'])
      assert.ok(
        this.log.some((entry) => entry.startsWith(`press ${name}`)),
        `${name} was not found`,
      );
  }

  /** Presses each button of the search, which is set to replace the latest line with nothing. */
  async pressSearchButtons(): Promise<void> {
    const { page } = this;
    const search = page.locator('.cm-search');
    for (let i = 0, count = 1; i < count; i++) {
      await this.typeMuch();
      const [mark] = this.marks[this.lab]!;
      await page.keyboard.press('ControlOrMeta+f');
      await search.getByLabel('regexp').check();
      await search.getByLabel('Find').fill(`${mark}.*`);
      // The search reads its field when a key is released. Enter then selects the match.
      for (const key of ['End', 'Enter']) await page.keyboard.press(key);

      count = await search.getByRole('button').count();
      await this.pressButton(search.getByRole('button').nth(i));
      if (this.log.at(-1)!.startsWith('press replace')) this.replaced.push(this.marks[this.lab]!.shift()!);
      await this.checkStorage();
    }
    assert.equal(this.replaced.length, 2, '"replace" and "replace all" were pressed');
  }

  private readonly actions: Record<string, (page: Page) => Promise<void>> = {
    type: async (page) => {
      await typeLine(page, `// ${this.newMark()}`);
      this.marks[this.lab]!.unshift(this.newMark());
      this.undoable++;
    },
    undo: async (page) => {
      await undo(page);
      if (this.undoable === 0) return;
      this.marks[this.lab]!.shift();
      this.undoable--;
    },
    overwrite: async (page) => {
      await this.typeMuch();
      await page.keyboard.press('ControlOrMeta+a');
      await page.keyboard.press(this.pick(['c', 'Backspace', 'Enter']));
      this.expectReplaced(this.lab, []);
      await page.reload();
    },
    reload: async (page) => {
      await page.reload();
      this.undoable = 0;
    },
    changePart: () => this.open(this.lab),
    changeLab: () => this.open(this.pickLab()),
    startOver: async (page) => {
      const before = await page.locator('.coding').getAttribute('data-version');
      await clickMenuItem(page, 'Start over');
      await page.locator(`.coding:not([data-version="${before}"])`).waitFor();
      this.expectReplaced(this.lab, []);
    },
    restore: async (page) => {
      const texts = (await readVersions(page)).map((files) => files[MAIN_FILES[this.lab]!]);
      const current = await editorText(page);
      const index = this.pick([...texts.keys()].filter((i) => texts[i] && texts[i] !== current));
      if (index === undefined) return;

      await press(page, 'Versions');
      await page.getByRole('dialog').getByRole('radio').nth(index).check();
      await press(page, 'Restore this version');
      await page.getByRole('dialog').waitFor({ state: 'detached' });
      this.expectReplaced(this.lab, marksIn(texts[index]));
    },
    importZip: (page) => importFiles(page, this.workElsewhere()),
    openBackup: async (page) => {
      const code = { ...noCode(), labs: this.workElsewhere() };
      const buffer = Buffer.from(encodeBackup({ progress: emptyProgress(), code }));
      const accept = (question: Dialog) => question.accept();
      await page.goto(`${this.url}lessons/`);
      page.on('dialog', accept);
      await page
        .locator('[data-keep][data-ready] input')
        .setInputFiles({ name: 'backup.json', mimeType: 'application/json', buffer });
      await page.getByText('The file was imported').waitFor();
      page.off('dialog', accept);
      await this.open(this.lab);
    },
  };

  private async checkStorage(): Promise<void> {
    await waitForSave(this.page);
    const [folder] = await readStore<SavedFolder>(this.page, 'raftlab-code', 'folders');
    for (const lab of LABS)
      assert.deepEqual(
        marksIn(folder?.files[MAIN_FILES[lab]!]),
        this.marks[lab],
        `the stored code of ${lab} is wrong`,
      );
    await this.checkVersions();
  }

  private async checkVersions(): Promise<void> {
    const kept = marksIn(JSON.stringify(await readVersions(this.page)));
    for (const mark of this.replaced) assert.ok(kept.includes(mark), `no version has ${mark}`);
  }

  async work(): Promise<void> {
    const names = [
      ...Object.keys(this.actions),
      'type',
      'type',
      'type',
      'undo',
      'undo',
      'restore',
      'changeLab',
    ];
    await this.checkStorage();
    // Drawing without replacement makes each seed use every action.
    const deck: string[] = [];
    for (let i = 1; i <= STEPS; i++) {
      if (deck.length === 0) deck.push(...names);
      const name = this.pick(deck);
      deck.splice(deck.indexOf(name), 1);
      this.log.push(`${i} ${name} in ${this.lab}`);
      await this.actions[name]!(this.page);

      // After a keystroke, the next action doesn't wait for the automatic save.
      if (name !== 'type' && name !== 'undo') await this.checkStorage();
      assert.deepEqual(
        marksIn(await editorText(this.page)),
        this.marks[this.lab],
        'the editor’s code is wrong',
      );
    }
    await this.checkStorage();
  }
}

async function withLearner(
  t: TestContext,
  seed: number,
  act: (learner: Learner) => Promise<void>,
  { compiles = false } = {},
): Promise<void> {
  const site = await openProfile(t);
  if (compiles) await site.context.unroute(TOOLCHAIN);
  const { page } = await site.open('code/election/');
  const learner = new Learner(seed, page, site.url);
  try {
    await act(learner);
  } catch (cause) {
    throw new Error(`failed after: ${learner.log.join(', ')}`, { cause });
  }
}

test('no button of the editor loses code', (t) =>
  withLearner(t, 1, (learner) => learner.pressEveryButton(), { compiles: true }));

test('no button of the search loses code', (t) =>
  withLearner(t, 1, (learner) => learner.pressSearchButtons()));

const [first = 1, last = first] = (process.env['SEEDS'] ?? (TEST_ALL ? '1-3' : '1')).split('-').map(Number);
for (let seed = first; seed <= last; seed++)
  test(`seed ${seed}: each lab has the learner’s latest code, and replaced code is in a version`, (t) =>
    withLearner(t, seed, (learner) => learner.work()));

for (let seed = first; seed <= last; seed++)
  test(`seed ${seed}: the ticks and the finale count only the steps that the learner has typed`, async (t) => {
    const site = await openWarmSite({ reducedMotion: 'reduce' });
    t.after(() => site.close());
    const learner = await StepsLearner.open(site, seededPicker(seed));
    await learner.work(TEST_ALL ? 3 : 1).catch((cause: unknown) => {
      throw new Error(`failed after: ${learner.log.join(', ')}`, { cause });
    });
  });
