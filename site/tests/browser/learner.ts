// Helpers for the tests of the learner's stored code. They work on all coding pages.
import type { TestContext } from 'node:test';
import type { EditorView } from '@codemirror/view';
import type { BrowserContextOptions, Page } from 'playwright-core';
import type { Files } from '../../src/grader/api.ts';
import { openDownload } from '../downloads.ts';
import { captureDownload, openSite, type Site } from './browser.ts';
import { clickMenuItem, stallRequests, TOOLCHAIN } from './coding.ts';

/** Opens a fresh browser profile that can't compile, and closes it when the test ends. */
export async function openProfile(t: TestContext, options: BrowserContextOptions = {}): Promise<Site> {
  const site = await openSite({ serviceWorkers: 'block', ...options });
  t.after(() => site.close());
  await stallRequests(site, TOOLCHAIN);
  return site;
}

/** Inserts a line at the start of the file, or in an exercise at the start of the gap. */
export async function typeLine(page: Page, text: string): Promise<void> {
  await page.locator('.desk:not([data-saving=opening]) .editor .cm-content').press('ControlOrMeta+a');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.insertText(`${text}\n`);
}

export const editorShows = (page: Page, text: string): Promise<void> =>
  page.locator('.editor .cm-content', { hasText: text }).waitFor();

/** Returns the whole text of the open file. The editor renders only the lines that are in view. */
export const editorText = (page: Page): Promise<string> =>
  page
    .locator('.editor .cm-content')
    .evaluate((e: HTMLElement & { cmTile: { view: EditorView } }) => e.cmTile.view.state.doc.toString());

export const undo = (page: Page): Promise<void> =>
  page.locator('.editor .cm-content').press('ControlOrMeta+z');

export const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

/** Returns the page's files, by saving them as a zip. */
export const downloadFiles = async (page: Page): Promise<Files> =>
  openDownload((await captureDownload(page, () => clickMenuItem(page, 'Save as zip'))).bytes);

/** Makes all of a page's writes fail until it is reloaded. */
export const fillStorage = (page: Page): Promise<void> =>
  page.evaluate(() => {
    const refuse = (): never => {
      throw new DOMException('full', 'QuotaExceededError');
    };
    Storage.prototype.setItem = refuse;
    IDBObjectStore.prototype.put = refuse;
  });
