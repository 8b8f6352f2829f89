// Creates public/preview.jpg, the preview image that apps show for links to the website. The image is a screenshot of
// the top of the home page. Run this script with `make pictures`.
import { fileURLToPath } from 'node:url';
import { openSite } from './browser/browser.ts';

const ONLY_THE_PICTURE = `
  .header, .go, .shortcuts, .show :is(p, button) { display: none !important }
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
