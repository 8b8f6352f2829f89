// Saves a screenshot of a lesson's stage at the end of each narrated sentence, without the sentence. To test the
// pictures, show them to someone, ask what is happening, and compare the answers with sentences.txt. A page without a
// story gets one screenshot.
//
// Usage: node tests/storyScreenshots.ts FOLDER [--phone] [--dark] [--zh] [--text] [--url=URL] PAGE...
//
// A page is written like 10.5, which is the fifth page of lesson 10. --text saves the whole window instead of the
// stage. --url names a running server, such as `npm run dev`, to use instead of site/dist.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { lessonNames } from '../src/lesson/names.mjs';
import { openSite } from './browser/browser.ts';
import { PHONE } from './browser/pages.ts';

const flag = { type: 'boolean', default: false } as const;
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { phone: flag, dark: flag, zh: flag, text: flag, url: { type: 'string' } },
});
const [folder = 'screenshots', ...pages] = positionals;
const STORY = '.lesson-scene.open .narration';

async function save(page: Page, name: string, sentence: string): Promise<void> {
  await page.waitForSelector('.lesson-stage .node .name');
  await page.mouse.move(0, 0); // a name under the pointer would highlight its node
  await page.waitForTimeout(200); // the player draws some parts one frame later
  const clip = options.text ? null : await page.locator('.lesson-stage .scene').boundingBox();
  await page.screenshot({ path: `${folder}/${name}.png`, ...(clip && { clip }) });
  appendFileSync(`${folder}/sentences.txt`, `${name}\t${sentence}\n`);
}

/** Saves each sentence of the open page. If a sentence asks for a prediction, this picks the first choice. */
async function saveStory(page: Page, name: string): Promise<void> {
  const sentences = await page.locator(`${STORY} .sentence`).allTextContents();
  if (sentences.length === 0) await save(page, name, '');

  for (const [i, sentence] of sentences.entries()) {
    const choice = page.locator(`${STORY} li`).nth(i).locator('.choice').first();
    // "Next" would first scroll to a sentence that is out of view.
    await page
      .locator('.lesson-scene.open .sentence[aria-current]')
      .evaluate((e) => e.scrollIntoView({ block: 'nearest' }));
    if (i > 0) await ((await choice.count()) > 0 ? choice : page.locator('.scenes .next')).click();
    await page.waitForSelector(`${STORY}[data-heard="${i + 1}"]`);
    await save(page, `${name}-${i + 1}`, sentence.trim());
  }
}

mkdirSync(folder, { recursive: true });
writeFileSync(`${folder}/sentences.txt`, '');
const site = await openSite(
  {
    viewport: options.phone ? PHONE : { width: 1440, height: 900 },
    hasTouch: options.phone,
    isMobile: options.phone,
    colorScheme: options.dark ? 'dark' : 'light',
    reducedMotion: 'reduce',
    serviceWorkers: 'block',
  },
  options.url,
);
for (const name of pages) {
  const [lesson = 0, position = 1] = name.split('.').map(Number);
  const { page, errors } = await site.open(`${options.zh ? 'zh/' : ''}lessons/${lessonNames()[lesson]}/`);
  await page.waitForSelector('.scenes[data-ready]');
  const link = page.locator('.scenes li a').nth(position - 1);
  if (position > 1) await link.click();
  await page.waitForSelector('.lesson-stage[data-cluster=on]');
  await saveStory(page, name);

  if (errors.length > 0) console.log(name, errors);
  await page.close();
}
await site.close();
console.log(`${folder} has the pictures`);
