// Tests which files the offline copy stores, and how it shares a host with other pages and other copies of the website.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import offline from '../../scripts/offline.mjs';
import { FakeOrigin, type Files } from './fakeServiceWorker.ts';

const COMPILER = 'toolchain/cccccccccccccccc/compile.wasm';
const grader = (release: number): string => `toolchain/aaaaaaaaaaaaaaa${release}/grader.wasm`;
const index = (release: number): string => `toolchain/bbbbbbbbbbbbbbb${release}/sizes.json`;

/** Builds a small website for the folder `scope`. All releases have the same compiler. */
function build(scope: string, release: number): Files {
  const toolchain = [COMPILER, grader(release)].map((path) => [path, { parts: [{ path }] }]);
  const files: Files = {
    'index.html': `home ${release}`,
    'zh/index.html': `首页 ${release}`,
    [`_astro/page-${release}.js`]: `script ${release}`,
    'manual/pictures/lab.png': `picture ${release}`,
    'pagefind/index/en_1a.pf_index': 'words',
    'pagefind/index/zh-cn_1a.pf_index': '词',
    [COMPILER]: 'compiler',
    [grader(release)]: `grader ${release}`,
    [index(release)]: JSON.stringify({ files: Object.fromEntries(toolchain) }),
  };

  const dist = mkdtempSync(`${tmpdir()}/raftlab-`);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dist, path)), { recursive: true });
    writeFileSync(join(dist, path), text);
  }
  offline(scope).hooks['astro:build:done']({ dir: pathToFileURL(dist) });
  files['sw.js'] = readFileSync(join(dist, 'sw.js'), 'utf8');
  rmSync(dist, { recursive: true });

  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [scope + path.replace('index.html', ''), text]),
  );
}

/** Gives the visitor an offline copy of release 1 in caches without a scope in their names, as 0.14 stores it. */
function addUnscopedCopy(origin: FakeOrigin, scope: string, cacheName: string, otherPages: Files = {}): void {
  origin.caches.set(cacheName, {
    [scope]: 'home 1',
    [`${scope}_astro/page-1.js`]: 'script 1',
    ...otherPages,
  });
  origin.caches.set('raftlab-toolchain', {
    ...origin.caches.get('raftlab-toolchain'),
    [scope + COMPILER]: 'compiler',
    [scope + grader(1)]: 'grader 1',
    [scope + index(1)]: '{}',
  });
}

const unscopedCaches = (origin: FakeOrigin): string[] =>
  [...origin.caches.keys()].filter((name) => name.startsWith('raftlab-')).sort();

for (const scope of ['/', '/raftlab/']) {
  test(`the copy in ${scope} stores the files of its build, and none of the host's other files`, async () => {
    const origin = new FakeOrigin();
    origin.host = build(scope, 1);
    const visit = await origin.install(scope);

    for (const other of ['schedule/', 'manual/pictures/class.png', 'wasm/demo.js', '_astro/course.js'])
      for (const text of ['5 March', '1 March']) {
        origin.host[scope + other] = text;
        assert.equal(await visit(scope + other), text, other);
      }

    await visit(`${scope}manual/pictures/lab.png`);
    origin.host = undefined;
    assert.equal(await visit(scope), 'home 1');
    assert.equal(await visit(`${scope}manual/pictures/lab.png`), 'picture 1');
  });

  for (const [lang, own, other, home] of [
    ['en', '', 'zh/', 'home 1'],
    ['zh', 'zh/', '', '首页 1'],
  ]) {
    test(`the ${lang} copy in ${scope} gets the other language from the host, or offline shows its own`, async () => {
      const origin = new FakeOrigin();
      origin.host = build(scope, 1);
      const visit = await origin.install(scope, `?lang=${lang}`);

      origin.host = build(scope, 2);
      assert.equal(await visit(scope + own), home);
      assert.equal(await visit(scope + other), origin.host[scope + other]);
      // The page of release 2 must not have joined the scripts of release 1.
      origin.host = undefined;
      assert.equal(await visit(scope + other), home);
    });
  }
}

const ENGLISH = ['/', '/pagefind/index/en_1a.pf_index'];
const CHINESE = ['/zh/', '/pagefind/index/zh-cn_1a.pf_index'];

for (const [query, paths] of [
  ['?lang=en', ENGLISH],
  ['?lang=zh', CHINESE],
  ['?lang=zh&lang=en', [...ENGLISH, ...CHINESE]],
  ['', [...ENGLISH, ...CHINESE]],
] as const) {
  test(`sw.js${query} downloads the scripts and ${paths.join(' ')}`, async () => {
    const origin = new FakeOrigin();
    origin.host = build('/', 1);
    await origin.install('/', query);
    assert.deepEqual(origin.requests.toSorted(), ['/_astro/page-1.js', ...paths].toSorted());
  });
}

for (const [updated, other] of [
  ['/', '/old/'],
  ['/new/', '/'],
  ['/new/', '/old/'],
] as const) {
  test(`an update in ${updated} deletes its earlier release, and keeps the copy in ${other}`, async () => {
    const origin = new FakeOrigin();
    origin.host = { ...build(updated, 1), ...build(other, 1) };
    await origin.install(other);
    origin.caches.get(`raftlab ${other} toolchain`)![other + grader(1)] = 'grader 1';
    const otherCaches = structuredClone(origin.caches);
    await origin.install(updated);

    origin.host = build(updated, 2);
    const visit = await origin.install(updated);
    assert.equal(await visit(updated), 'home 2');
    assert.ok([...origin.caches.values()].every((files) => !(`${updated}_astro/page-1.js` in files)));
    for (const [name, files] of otherCaches) assert.deepEqual(origin.caches.get(name), files, name);
  });

  test(`an update in ${updated} keeps the unscoped caches of the copy in ${other}`, async () => {
    const origin = new FakeOrigin();
    addUnscopedCopy(origin, other, 'raftlab-0a');
    const otherCaches = structuredClone(origin.caches);
    addUnscopedCopy(origin, updated, 'raftlab-0b');

    origin.host = build(updated, 2);
    const visit = await origin.install(updated);
    await visit(updated);
    assert.deepEqual(unscopedCaches(origin), ['raftlab-0a', 'raftlab-toolchain']);
    for (const [name, files] of otherCaches) assert.deepEqual(origin.caches.get(name), files, name);
  });
}

test('an update deletes unscoped caches after the last old tab', async () => {
  const origin = new FakeOrigin();
  addUnscopedCopy(origin, '/', 'raftlab-0a', { '/schedule/': '5 March' });
  origin.tabs = ['old'];
  origin.host = { ...build('/', 2), '/schedule/': '1 March' };
  const visit = await origin.install('/');

  assert.equal(await visit('/schedule/'), '1 March');
  assert.equal(await visit('/_astro/page-1.js'), 'script 1');

  origin.tabs = ['new'];
  await visit('/schedule/');
  assert.deepEqual(unscopedCaches(origin), []);
  origin.host = undefined;
  assert.equal(await visit('/'), 'home 2');
});
