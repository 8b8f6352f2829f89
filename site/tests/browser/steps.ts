// Helpers that drive the English exercise page (steps/). A draft is one saved copy of the learner's files.
import type { Page } from 'playwright-core';
import { fromZip } from '../../src/workbench/folder.ts';
import { openDownload } from '../downloads.ts';
import { captureDownload } from './browser.ts';

/** Matches the card with a check's verdict, once no test is running and the failure's cause is known. */
export const FINAL_VERDICT = '.stepper:not(:has(.earlier-tests)) :is(.passed, .failed[aria-busy=false])';

/** A solution of the first exercise. */
export const STEP_1 = 'rf.currentTerm++\nrf.role = candidate\nrf.votedFor = rf.me\nrf.votes = 1';

/** Opens the whole log below a failure, waits for a line with the text, and closes the log again. */
export async function assertLogHas(page: Page, text: string): Promise<void> {
  await page.locator('.desk .card, .explained').getByRole('button', { name: 'Whole log' }).click();
  await page.locator('dialog[open]').getByRole('searchbox').fill(text);
  await page.locator('dialog[open] .cm-line', { hasText: text }).first().waitFor();
  await page.locator('dialog[open]').getByRole('button', { name: 'Close' }).click();
}

export function exercisePage(page: Page) {
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const menu = () => page.getByLabel('Drafts and files').click();
  const fromMenu = (name: string) => menu().then(() => press(name));
  const zip = async () => (await captureDownload(page, () => fromMenu('Save as zip'))).bytes;
  return {
    press,
    open: (name: string) => page.getByLabel('Step', { exact: true }).selectOption(name),
    draft: (n: number) => menu().then(() => page.getByLabel('Draft', { exact: true }).selectOption(`${n}`)),
    fromWorkingCode: () => fromMenu('Start here from working code'),
    skipRewrite: () => press('Skip the rewrite, and test my steps'),
    files: async () => openDownload(await zip()),
    /** Returns the files with the program for "go run .". */
    download: async () => fromZip(await zip()),
    /** Returns the localStorage entries of the drafts, by key. */
    stored: (): Promise<Record<string, string>> =>
      page.evaluate(() =>
        Object.fromEntries(Object.entries(localStorage).filter(([key]) => key.startsWith('raftlab-steps'))),
      ),

    /** Replaces the code in the gap, the editable lines of the open exercise. */
    async write(code: string): Promise<void> {
      await page.locator('.cm-content').press('ControlOrMeta+a');
      await (code ? page.keyboard.insertText(code.trimEnd()) : page.keyboard.press('Delete'));
    },

    /** Presses "Check", and waits until the tests of the earlier exercises have run too. */
    async check(): Promise<void> {
      const ended = await page.locator('.stepper').getAttribute('data-ended');
      await press('Check');
      await page.locator(`.stepper:not([data-ended="${ended}"])`).waitFor();
      await page.locator(FINAL_VERDICT).waitFor();
    },

    /**
     * Waits until the live cluster runs the current code, and returns the state of the exercise's scenario (its
     * scripted faults and requests). For example, 'done' means that the scenario reached its end, and 'missed' means
     * that the cluster did not behave as the scenario expects.
     */
    async scene(): Promise<string | null> {
      const stage = page.locator('.live[data-busy=false][data-current=true] .program-stage');
      // An exercise that isn't edited yet stays on its recording.
      const run = page.getByRole('button', { name: 'Run your code', exact: true });
      await stage.or(run).waitFor();
      if (await run.isVisible()) await run.click();
      return stage.getAttribute('data-scene');
    },

    /** Accepts each action that the scenario prompts for, and returns the headline of the success banner. */
    async act(): Promise<string> {
      for (let prompts = 0; prompts < 30; prompts++) {
        const prompt = await page.locator('.prompt:is(.question, .won)').elementHandle();
        const headline = await prompt!.$('h2');
        if (headline) return headline.innerText();
        const asked = await prompt!.innerText();
        await page.locator('.prompt button').click();
        await page.waitForFunction(
          (old) => document.querySelector<HTMLElement>('.prompt')?.innerText !== old,
          asked,
        );
      }
      throw new Error('the scenario keeps asking for actions');
    },
  };
}

/**
 * Records when the cluster's animation starts. Pass this function to addInitScript. When a server's election timer
 * first moves, the attribute data-moved of <html> is set to the milliseconds since navigation.
 */
export function recordFirstMovement(): void {
  let first: string | undefined;
  const look = (): void => {
    const timer = document.querySelector('.live .node .timer')?.outerHTML;
    first ??= timer;
    if (timer && timer !== first) document.documentElement.dataset['moved'] = performance.now().toFixed();
    else requestAnimationFrame(look);
  };
  look();
}
