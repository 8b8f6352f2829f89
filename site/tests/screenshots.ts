// Takes screenshots of each kind of page for manual review: on a desktop and a phone, in light and dark.
//
// Usage: node tests/screenshots.ts FOLDER [PATH...]
import { mkdirSync } from 'node:fs';
import { openSite } from './browser/browser.ts';
import { PHONE, waitForHydration } from './browser/pages.ts';
import { jumpToEvent } from './browser/playground.ts';

const [folder = 'screenshots', ...paths] = process.argv.slice(2);
mkdirSync(folder, { recursive: true });
const pages =
  paths.length > 0
    ? paths
    : [
        '',
        'playground/',
        'lessons/',
        'lessons/04-replicated-log/',
        'zh/lessons/02-split-brain/',
        'clinic/',
        'quiz/',
        'review/',
        'clinic/04-forgotten-vote/',
        'code/election/',
      ];

const desktop = { viewport: { width: 1366, height: 850 } };
const phone = { viewport: PHONE, hasTouch: true, isMobile: true };
for (const [name, options] of Object.entries({
  desktop,
  'desktop-dark': { ...desktop, colorScheme: 'dark' as const },
  phone,
  'phone-dark': { ...phone, colorScheme: 'dark' as const },
})) {
  const site = await openSite({ ...options, serviceWorkers: 'block' });
  for (const path of pages) {
    const { page, errors } = await site.open(path);
    await waitForHydration(page, path);
    if (path.includes('playground')) await jumpToEvent(page, 'elected');
    await page.waitForTimeout(1000); // let animations finish
    await page.screenshot({ path: `${folder}/${(path || 'home').replaceAll('/', '_')}-${name}.png` });

    const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    if (wide > 0) console.log(`${path} ${name}: ${wide} px too wide`);
    if (errors.length > 0) console.log(path, name, errors);
    await page.close();
  }
  await site.close();
}
console.log(`${folder} has the pictures`);
