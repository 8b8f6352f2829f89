// Draws public/preview.jpg, the image for shared links, from the top of the home page. `make pictures` runs this.
import { fileURLToPath } from 'node:url';
import { openSite } from './browser/browser.ts';

const ONLY_THE_PICTURE = `
  .header, .go, .show :is(p, button) { display: none !important }
  .home > .hero { position: fixed; z-index: 9; inset: 0; padding-inline: 4rem 2rem }
  .hero .show { inline-size: 32rem }
  .hero .say::before { content: "raftlab"; font-size: 2rem; font-weight: 700; line-height: 2.5 }
`;

const site = await openSite({
  serviceWorkers: 'block',
  viewport: { width: 1200, height: 630 },
  reducedMotion: 'reduce',
});
try {
  const { page } = await site.open('');
  await page.addStyleTag({ content: ONLY_THE_PICTURE });
  await page.screenshot({
    path: fileURLToPath(new URL('../public/preview.jpg', import.meta.url)),
    quality: 90,
  });
} finally {
  await site.close();
}
