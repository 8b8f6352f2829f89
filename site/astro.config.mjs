// The build configuration of the website: static Astro pages with the Starlight theme and Svelte components.
import starlight from '@astrojs/starlight';
import svelte from '@astrojs/svelte';
import { defineConfig } from 'astro/config';
import headers from './scripts/headers.mjs';
import keepStyles from './scripts/keep-styles.mjs';
import offline from './scripts/offline.mjs';

// The website works on any static host. To serve it from a subfolder, set SITE_BASE:
//   SITE_BASE=/raftlab/ npm run build
const base = (process.env.SITE_BASE ?? '/').replace(/\/?$/, '/');

// Many apps show a link's preview image only if the image's URL is absolute. The build cannot know the host, so set
// SITE_ORIGIN when publishing:
//   SITE_ORIGIN=https://example.edu npm run build
const origin = process.env.SITE_ORIGIN ? new URL(process.env.SITE_ORIGIN).origin : '';
const preview = {
  'og:image': `${origin}${base}preview.jpg`,
  'og:image:width': '1200',
  'og:image:height': '630',
  'og:image:alt': 'A Raft cluster: a leader and four followers, each with its log',
};

export default defineConfig({
  base,
  trailingSlash: 'always',
  devToolbar: { enabled: false },
  vite: { plugins: [keepStyles()] },
  integrations: [
    starlight({
      title: 'raftlab',
      defaultLocale: 'root',
      locales: {
        root: { label: 'English', lang: 'en' },
        zh: { label: '简体中文', lang: 'zh-CN' },
      },
      components: {
        Header: './src/Header.astro',
        Footer: './src/Footer.astro',
        MarkdownContent: './src/Content.astro',
      },
      customCss: ['./src/styles/site.css'],
      head: [
        ...Object.entries(preview).map(([property, content]) => ({
          tag: 'meta',
          attrs: { property, content },
        })),
        {
          // The service worker downloads the whole website for offline use. Register it 10 seconds after the page
          // loads, so that it doesn't slow down the page's own downloads.
          tag: 'script',
          content: `if ('serviceWorker' in navigator && isSecureContext) addEventListener('load', () => setTimeout(() => navigator.serviceWorker.register('${base}sw.js').catch(() => {}), 10000));`,
        },
      ],
      credits: false,
      // Wrap long lines in code blocks, because keyboard users cannot scroll the blocks sideways.
      expressiveCode: { defaultProps: { wrap: true } },
      pagination: true,
      disable404Route: true, // src/pages/404.astro replaces Starlight's page
    }),
    svelte(),
    offline(base),
    headers(base),
  ],
});
