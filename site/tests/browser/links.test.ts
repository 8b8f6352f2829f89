// Checks the links and pictures of all built pages. The test reads site/dist, and opens no browser. For a build with
// SITE_BASE, set the same variable here.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { repositoryFileUrl } from '../../src/base/project.ts';
import { DOCUMENTS, hasRepositoryFile } from '../../src/manual/documents.ts';

const dist = fileURLToPath(new URL('../../dist/', import.meta.url));
const site = new URL((process.env['SITE_BASE'] ?? '/').replace(/\/?$/, '/'), 'https://site.invalid');
const pages = new Map(
  globSync('**/*.html', { cwd: dist }).map((file) => [file, readFileSync(dist + file, 'utf8')]),
);

/** Matches the pages whose scripts interpret the fragment, as in "steps/#start". */
const SCRIPTED_FRAGMENTS = /^(zh\/)?(steps|playground|lessons\/[^/]+)\/index/;

/** Reports whether the target of a link exists. Links to other websites are not checked. */
function targetExists(url: URL): boolean {
  const [address, fragment] = decodeURIComponent(url.href).split('#') as [string, string?];
  const repository = repositoryFileUrl('');
  if (address.startsWith(repository)) return hasRepositoryFile(address.slice(repository.length));
  if (url.origin !== site.origin) return true;
  if (!address.startsWith(site.href)) return false;

  const file = address.replace(/\/$/, '/index.html').slice(site.href.length);
  if (!fragment || SCRIPTED_FRAGMENTS.test(file)) return existsSync(dist + file);
  return pages.get(file)?.includes(` id="${fragment}"`) ?? false;
}

test('every link, anchor and picture has a target', () => {
  const links = [...pages].flatMap(([file, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]* (?:href|src)="([^"]*)"/g)].map((m) => ({ file, link: m[1]! })),
  );
  assert.ok(links.some(({ link }) => link.includes('manual/pictures/')));
  assert.deepEqual(
    links.filter(({ file, link }) => !targetExists(new URL(link, site + file))),
    [],
  );
});

test('the manual lists every handout and guide, in both languages', () => {
  for (const manual of ['manual/', 'zh/manual/'])
    for (const { name } of DOCUMENTS)
      assert.ok(
        pages.get(`${manual}index.html`)!.includes(`"${site.pathname}${manual}${name}/"`),
        manual + name,
      );
});
