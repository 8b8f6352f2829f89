// Builds grader/report/player/player.html, a self-contained page that plays a run. The grade command creates an HTML
// replay by inserting a run's trace into this template. player.html is committed, so that building the command needs
// only Go.
//
// player.html starts with a hash of its sources. With `--check`, this script only verifies that the hash is current.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const site = fileURLToPath(new URL('..', import.meta.url));
const out = `${site}../grader/report/player/player.html`;

/** Returns the SHA-256 of the names and contents of the player's source files. */
export function sourceHash() {
  const sum = createHash('sha256');
  const folder = `${site}src/`;
  const names = ['base', 'player'].flatMap((dir) => readdirSync(folder + dir).map((f) => `${dir}/${f}`));
  // Skip type declarations such as go.d.ts. They produce no code, so changing them must not require a rebuild.
  for (const name of names.filter((f) => !f.endsWith('.d.ts')).sort())
    sum
      .update(`${name}\0`)
      .update(readFileSync(folder + name))
      .update('\0');
  return sum.digest('hex');
}

if (process.argv.includes('--check')) {
  const first = readFileSync(out, 'utf8').slice(0, 200);
  if (!first.includes(sourceHash())) {
    console.error('grader/report/player/player.html is older than its sources: run make player');
    process.exit(1);
  }
  process.exit(0);
}

// Vite and its Svelte plugin are imported late, because they load slowly and --check does not need them.
const [{ build }, { svelte }] = await Promise.all([import('vite'), import('@sveltejs/vite-plugin-svelte')]);
const result = await build({
  root: site,
  configFile: false,
  logLevel: 'warn',
  publicDir: false,
  plugins: [svelte({ configFile: false, emitCss: false, compilerOptions: { css: 'injected' } })],
  build: {
    write: false,
    cssCodeSplit: false,
    lib: { entry: `${site}src/player/embed.ts`, formats: ['iife'], name: 'raftlabPlayer' },
  },
});

const files = (Array.isArray(result) ? result[0] : result).output;
const js = files
  .filter((f) => f.type === 'chunk')
  .map((f) => f.code)
  .join('\n');
const css = files
  .filter((f) => f.type === 'asset' && f.fileName.endsWith('.css'))
  .map((f) => f.source)
  .join('\n');

const shell = readFileSync(`${site}src/player/embed.html`, 'utf8');
// The replacements are functions, because replace() would expand patterns such as `$&` in a replacement string.
const page = shell
  .replace('/*HASH*/', () => sourceHash())
  .replace('/*CSS*/', () => css)
  .replace('/*JS*/', () => js.replaceAll('</script', '<\\/script'));

mkdirSync(`${site}../grader/report/player`, { recursive: true });
writeFileSync(out, page);
console.log(`${out}: ${page.length} bytes`);
