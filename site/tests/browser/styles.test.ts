// Checks that each built page has the CSS of every Svelte component that it can show. The test reads site/dist instead
// of opening the pages, so it also covers components that appear only after a click or an error.
//
// Svelte gives the elements of a styled component a class such as "svelte-1x2y3z", and adds that class to the
// component's selectors. So each such class in a page's scripts must also occur in the page's CSS.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const dist = fileURLToPath(new URL('../../dist/', import.meta.url));
const read = (path: string): string => readFileSync(dist + path, 'utf8');
const findAll = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((m) => m[1]!);

/** The contents of a page, a script or a style sheet, as far as this test needs them. */
interface BuiltFile {
  /** The names of the scripts and style sheets that the file loads, at once or on demand. */
  loads: string[];
  usedClasses: string[];
  styledClasses: string[];
}

const parse = (text: string): BuiltFile => ({
  loads: findAll(text, /(?:_astro|\.)\/([\w.-]+\.(?:js|css))\b/g),
  usedClasses: findAll(text, /["'` ](svelte-[a-z0-9]{4,8})["'` ]/g),
  styledClasses: findAll(text, /\.(svelte-[a-z0-9]+)/g),
});

test('each page has the styles of all components in its scripts', () => {
  const assets = new Map(
    globSync('*.{js,css}', { cwd: `${dist}_astro` }).map((name) => [name, parse(read(`_astro/${name}`))]),
  );
  const used = new Set<string>();
  const unstyled = new Map<string, string>(); // maps a class to one page that lacks its styles

  for (const page of globSync('**/*.html', { cwd: dist }).sort()) {
    // Iterating over a Set also visits the elements that are added on the way.
    const files = new Set([parse(read(page))]);
    for (const file of files)
      for (const name of file.loads) if (assets.has(name)) files.add(assets.get(name)!);

    const styled = new Set([...files].flatMap((file) => file.styledClasses));
    for (const name of [...files].flatMap((file) => file.usedClasses)) {
      used.add(name);
      if (!styled.has(name) && !unstyled.has(name)) unstyled.set(name, page);
    }
  }

  assert.ok(used.size >= 40, `found only ${used.size} components. Has the form of Svelte's classes changed?`);
  assert.deepEqual(
    [...unstyled].map(([name, page]) => `${page} has no styles for the class ${name}`),
    [],
  );
});
