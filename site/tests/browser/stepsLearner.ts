// The random learner of the exercise page. The learner jumps ahead, rewrites given steps, checks them, restarts an exam,
// edits in a second tab, and takes the code through zips and backups. After each action, the ticks and the finale's
// "You wrote N lines" must match what the learner has typed.
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import type { Exercise } from '../../src/steps/exercises.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { exerciseMessages } from '../../src/steps/messages.ts';
import { captureDownload, openEmpty, type Site } from './browser.ts';
import { clickMenuItem, TOOLCHAIN } from './coding.ts';
import { editorShows, undo } from './learner.ts';
import { exercisePage } from './steps.ts';

const t = exerciseMessages('en');
const { steps: EXERCISES } = await loadExercises('en', true);
/** The steps that the learner rewrites and checks. Their tests are the quickest. */
const EARLY = EXERCISES.slice(0, 4);
const LAST = EXERCISES.at(-1)!;

/** Returns a random item. */
export type Picker = <T>(items: readonly T[]) => T;

/** The number of lines that the learner has typed into a draft, by the step's number. All other steps were given. */
type Typed = Map<number, number>;

export class StepsLearner {
  readonly log: string[] = [];
  private readonly pick: Picker;
  private readonly url: string;
  private readonly page: Page;
  /** The second tab. It has no compiler, so its finale runs no tests. */
  private readonly other: Page;
  private readonly drafts: Typed[] = [];
  private typed: Typed = new Map();
  private readonly ticks = new Set<number>();

  private constructor(pick: Picker, url: string, page: Page, other: Page) {
    this.pick = pick;
    this.url = url;
    this.page = page;
    this.other = other;
  }

  /** Returns a learner who has no code and no tick, but may open the finale. */
  static async open(site: Site, pick: Picker): Promise<StepsLearner> {
    const { page } = await openEmpty(site);
    const { page: other } = await openEmpty(site);
    await other.route(TOOLCHAIN, () => undefined);
    await other.addInitScript(() =>
      addEventListener('storage', (e) => 'isFrozen' in window && e.stopImmediatePropagation()),
    );
    const progress = JSON.stringify({ raftlab: 'progress', version: 3, done: ['steps/finale'] });
    await page.evaluate((text) => localStorage.setItem('raftlab-progress-3', text), progress);
    await page.goto(`${site.url}steps/`);
    return new StepsLearner(pick, site.url, page, other);
  }

  private addDraft(typed: Typed): void {
    this.typed = new Map(typed);
    this.drafts.push(this.typed);
  }

  private async show(page: Page, { name, number }: Exercise): Promise<void> {
    await exercisePage(page).open(name);
    await page.locator('.cm-gap', { hasText: `STEP ${number}:` }).waitFor();
  }

  /** Types a correct answer into the active draft, and returns the comment that ends each of its lines. */
  private async write(page: Page, exercise: Exercise): Promise<string> {
    const comment = `// <${this.log.length}>`;
    const lines = exercise.solution.match(/\S.*/g)!.map((line) => `${line} ${comment}`);
    await this.show(page, exercise);
    await exercisePage(page).write(lines.join('\n'));
    this.typed.set(exercise.number, lines.length);
    return comment;
  }

  private async waitForDraft(): Promise<void> {
    await this.page.waitForFunction(
      (index) => localStorage.getItem('raftlab-steps') === String(index),
      this.drafts.indexOf(this.typed),
    );
  }

  private async upload(name: string, buffer: Buffer): Promise<void> {
    const file = { name, mimeType: 'application/octet-stream', buffer };
    await this.page.locator('input[type=file]').setInputFiles(file);
  }

  private readonly actions: Record<string, (page: Page) => Promise<void>> = {
    jumpAhead: async (page) => {
      const target = this.pick([LAST.name, 'exam-compaction']);
      await exercisePage(page).open(target);
      await clickMenuItem(page, t.fresh);
      this.addDraft(new Map());
      if (target === LAST.name) await this.write(page, LAST);
    },
    write: async (page) => void (await this.write(page, this.pick(EARLY))),
    overwriteAndUndo: async (page) => {
      await this.show(page, this.pick(EARLY));
      await exercisePage(page).write('// oops');
      await undo(page);
    },
    check: async (page) => {
      const exercise = this.pick(EARLY);
      await this.show(page, exercise);
      await exercisePage(page).check();
      await page.locator('.passed').waitFor();
      for (const number of this.typed.keys()) if (number <= exercise.number) this.ticks.add(number);

      await this.checkTicks(page);
      assert.equal(
        await page.locator('.text .given').isVisible(),
        !this.typed.has(exercise.number),
        'the note',
      );
    },
    restartExam: async (page) => {
      const steps = exercisePage(page);
      await steps.open('exam-election');
      await steps.press('RequestVote');
      await page.keyboard.insertText('// my attempt');
      await steps.press(t.rewriteAgain);
      this.addDraft(this.typed);
    },
    chooseDraft: async (page) => {
      if (this.drafts.length === 1) return;
      this.typed = this.pick(this.drafts);
      await exercisePage(page).draft(this.drafts.indexOf(this.typed));
    },
    saveAndOpenZip: async (page) => {
      const { name, bytes } = await captureDownload(page, () => clickMenuItem(page, t.save));
      await this.upload(name, bytes);
      this.addDraft(this.typed);
    },
    openBackupInEmptyBrowser: async (page) => {
      const { name, bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save a backup'));
      await page.evaluate(() => localStorage.clear());
      await page.reload();
      await this.show(page, EARLY[0]!);
      await this.upload(name, bytes);
      await page.getByText('The file was imported').waitFor();
    },
    writeInSecondTab: async (page) => {
      const exercise = this.pick(EARLY);
      const comment = await this.write(this.other, exercise);
      await this.show(page, exercise);
      await editorShows(page, comment);
    },
    writeInBothTabs: async (page) => {
      // The second tab misses the first tab's edit, as a frozen tab does. So its own edit forks the draft.
      await this.other.evaluate('window.isFrozen = true');
      const before = new Map(this.typed);
      const comment = await this.write(page, this.pick(EARLY));
      await this.other.waitForFunction((text) => Object.values(localStorage).join().includes(text), comment);

      this.addDraft(before);
      await this.write(this.other, this.pick(EARLY));
      await this.other.getByText(t.forked).waitFor();
      await exercisePage(page).draft(this.drafts.length - 1);
    },
  };

  private async checkTicks(page: Page): Promise<void> {
    const titles = await page.locator('.stops option', { hasText: '✓' }).allTextContents();
    const expected = EXERCISES.filter((s) => this.ticks.has(s.number)).map(
      (s) => `✓ ${s.number}. ${s.title}`,
    );
    assert.deepEqual(titles, expected, 'the ticks are wrong');
  }

  private async checkClaims(): Promise<void> {
    const { other } = this;
    await this.waitForDraft();
    await other.goto('about:blank');
    await other.goto(`${this.url}steps/#finale`);

    const text = await other.locator('.finale > .text header').innerText();
    const claimed = Number(/You wrote (\d+) line/.exec(text)?.[1] ?? 0);
    const lineCount = [...this.typed.values()].reduce((sum, count) => sum + count, 0);
    assert.equal(claimed, lineCount, `the finale counts ${claimed} lines instead of ${lineCount}`);
    await this.checkTicks(other);
  }

  private async act(name: string): Promise<void> {
    this.log.push(name);
    await this.actions[name]!(this.page);
    await this.checkClaims();
  }

  /** Plays rounds that have every action, in a random order. */
  async work(rounds: number): Promise<void> {
    await this.act('jumpAhead');
    for (let round = 0; round < rounds; round++) {
      const deck = [...Object.keys(this.actions), 'write', 'check', 'check'];
      while (deck.length > 0) await this.act(deck.splice(this.pick([...deck.keys()]), 1)[0]!);
    }
    await this.act('check');
  }
}
