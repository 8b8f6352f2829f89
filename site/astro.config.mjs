// The build configuration of the website: static Astro pages with the Starlight theme and Svelte components.
import { fileURLToPath } from 'node:url';
import starlight from '@astrojs/starlight';
import svelte from '@astrojs/svelte';
import { defineConfig } from 'astro/config';
import { buildSync } from 'esbuild';
import headers from './scripts/headers.mjs';
import keepStyles from './scripts/keep-styles.mjs';
import largeFiles from './scripts/large-files.ts';
import offline from './scripts/offline.mjs';
import patchSearch from './scripts/patch-search.mjs';
import realCluster from './scripts/real-cluster.ts';

// The website consists of static files. To serve it from a subfolder, set SITE_BASE:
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

const [pageLoading] = buildSync({
  entryPoints: [fileURLToPath(new URL('./src/base/pageLoading.ts', import.meta.url))],
  define: { 'import.meta.env.BASE_URL': JSON.stringify(base) },
  bundle: true,
  minify: true,
  charset: 'utf8',
  write: false,
}).outputFiles;

// The bundler makes one file for each combination of components that share a module. Many small files need more
// requests and compress worse, so these groups keep modules together that pages nearly always load together.
const groups = [
  {
    name: 'base',
    test: /svelte\/src\/internal\/(client|disclose-version|init-operations)|src\/base\/(Announce|announce|clipboard|decodeText|download|fetchFile|focusText|i18n|persist|showAnswer)\.|src\/lesson\/(inlineMarkdown|savedChoices|shuffle)\.ts/,
  },
  { name: 'settings', test: /src\/(base\/(lang|settings)|storage\/editTimes)\.ts$/ },
  {
    name: 'stage',
    test: /src\/(cluster\/isolation|player\/(layout|settingMessages|stage|stageLayout|stageLog|trace))\.ts$/,
  },
  {
    name: 'cluster',
    test: /src\/(cluster\/(api|load|session)|interactive\/(defaultSettings|messages|suggestedAction))\.ts$/,
  },
  { name: 'progress', test: /src\/progress\/(progress|storedProgress\.svelte)\.ts$/ },
  { name: 'story', test: /src\/lesson\/(mentions|stageMessages|storyPlayer\.svelte)\.ts$/ },
];

export default defineConfig({
  base,
  trailingSlash: 'always',
  // Our style sheets assume that scoping adds nothing to a selector's specificity.
  scopedStyleStrategy: 'where',
  devToolbar: { enabled: false },
  vite: {
    plugins: [keepStyles(), realCluster()],
    // With these targets, the build adds the prefixes that Safari needs, as in -webkit-user-select.
    build: { cssTarget: ['safari16.4', 'chrome111', 'firefox121'] },
    environments: { client: { build: { rolldownOptions: { output: { codeSplitting: { groups } } } } } },
  },
  integrations: [
    patchSearch(),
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
        { tag: 'script', content: pageLoading.text },
      ],
      credits: false,
      // Wrap long lines in code blocks, because keyboard users cannot scroll the blocks sideways.
      expressiveCode: { defaultProps: { wrap: true } },
      pagination: true,
      disable404Route: true, // src/pages/404.astro replaces Starlight's page
    }),
    svelte(),
    largeFiles(),
    offline(base),
    headers(base),
  ],
});
