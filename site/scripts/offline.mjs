// An Astro integration that makes the website work offline. It fills in the template scripts/sw.js and writes the
// result to dist/sw.js. That service worker caches the files of one build.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The files that the service worker downloads when it is installed. Other files are cached on first use. */
const PRECACHED = /\.(html|css|js|svg|wasm|woff2|run)$|^cards\.json$|^pagefind\//;
/**
 * Exceptions to PRECACHED: the Go toolchain, the article's stills, 404.html, and Pagefind's interfaces and worker, which
 * no page loads. The toolchain is large, and only the coding pages need it. A browser that runs a service worker shows
 * live figures instead of the stills. Some hosts send 404.html with an error status, which would fail the installation.
 */
const NOT_PRECACHED = /^(toolchain\/|lessons\/short\/stills\/|404\.html$|pagefind\/pagefind-.*\.(js|css)$)/;

/** Returns the language of a page or of a part of the search index, or undefined if both languages need the file. */
function languageOf(file) {
  // Pagefind has no stemmer for Chinese, so it searches Chinese with wasm.unknown.pagefind.
  if (/^zh\/|^pagefind\/(.*\bzh-cn_|wasm\.unknown\.)/.test(file)) return 'zh';
  if (/\.html$|^pagefind\/(.*\ben_|wasm\.en\.)/.test(file)) return 'en';
  return undefined;
}

export default function offline(base) {
  return {
    name: 'raftlab-offline',
    hooks: {
      'astro:build:done': ({ dir }) => {
        const root = fileURLToPath(dir);
        const files = readdirSync(root, { recursive: true, withFileTypes: true })
          .filter((f) => f.isFile() && f.name !== 'sw.js' && f.name !== '_headers')
          .map((f) => `${f.parentPath}/${f.name}`.slice(root.length).replace(/^\//, ''))
          .sort();
        const sum = createHash('sha256');
        for (const f of files) sum.update(f).update(readFileSync(`${root}/${f}`));

        const toolchainFolders = new Set(
          files.filter((f) => f.startsWith('toolchain/')).map((f) => f.split('/')[1]),
        );
        // The lessons can be built without the toolchain.
        const index = files.find((f) => /^toolchain\/\w+\/sizes\.json$/.test(f));
        const urlOf = (f) => base + f.replace(/(^|\/)index\.html$/, '$1');
        const isPrecached = (f) => PRECACHED.test(f) && !NOT_PRECACHED.test(f);
        // Pages store the toolchain themselves, and a Brotli copy is served under the URL of its original.
        const requested = files.filter((f) => !f.startsWith('toolchain/') && !f.endsWith('.br'));
        const precachedUrls = (lang) =>
          requested.filter((f) => isPrecached(f) && languageOf(f) === lang).map(urlOf);
        const code = readFileSync(new URL('./sw.js', import.meta.url), 'utf8')
          .replace("'BUILD'", JSON.stringify(sum.digest('hex').slice(0, 16)))
          .replace("['TOOLCHAIN']", JSON.stringify([...toolchainFolders]))
          .replace("'INDEX'", JSON.stringify(index ? base + index : ''))
          .replace("['SHARED']", JSON.stringify(precachedUrls(undefined)))
          .replace('{ LANGUAGE: [] }', JSON.stringify({ en: precachedUrls('en'), zh: precachedUrls('zh') }))
          .replace("['LATER']", JSON.stringify(requested.filter((f) => !isPrecached(f)).map(urlOf)));
        writeFileSync(`${root}/sw.js`, code);
      },
    },
  };
}
