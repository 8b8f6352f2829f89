// Tests how the repository's Markdown files become the website's manual: their links, and the list of pages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repositoryFileUrl } from '../../src/base/project.ts';
import { DOCUMENTS, resolveLink, resolveLinks } from '../../src/manual/documents.ts';
import { manualMessages } from '../../src/manual/messages.ts';
import { TOPICS, topicsOf } from '../../src/manual/topics.ts';

const origin = { file: 'docs/students/vet.md', lang: 'en', base: '/course/' } as const;

test('a link leads to the published page, or else to the repository', () => {
  for (const [lang, link, want] of [
    ['en', '#top', '/course/manual/vet/#top'],
    ['zh', '#top', '/course/zh/manual/vet/#top'],
    ['en', 'points.zh.md', '/course/zh/manual/points/'],
    ['zh', 'points.md', '/course/zh/manual/points/'],
    ['zh', '../../labs/raft/handout/en.md#limits', '/course/manual/raft/#limits'],
    ['zh', 'pictures/a.png', '/course/manual/pictures/a.png'],
    ['en', '../instructors/ci.md#gradescope', '/course/manual/ci/#gradescope'],
    ['en', '../README.md#the-labs', repositoryFileUrl('docs/README.md#the-labs')],
    ['en', 'https://go.dev/dl/', 'https://go.dev/dl/'],
  ] as const)
    assert.equal(resolveLink(link, { ...origin, lang }), want);
});

test('code that looks like a link stays as it is', () => {
  const code = '`f[i](x)`\n\n    g[i](y)\n\n```go\nh[i](z)\n```\n';
  assert.equal(resolveLinks(`${code}[\`race\`](race.md)`, origin), `${code}[\`race\`](/course/manual/race/)`);
});

test('no two documents have the same URL', () => {
  const names = DOCUMENTS.map(({ name }) => name);
  assert.deepEqual(names, [...new Set(names)]);
});

test('a page is listed under the first heading of the index that links to it', () => {
  const index = [
    '# Manual',
    '## Students',
    '1. [Races](students/race.md#what-to-change), [the handout](../labs/raft/handout/en.md), [again](students/race.md)',
    '## Contributors',
    '[Glossary](glossary.md)',
    '### Grading',
    '| [Races](students/race.md) | [CI](instructors/ci.md) | [教师指南](instructors/teach.zh.md) |',
  ].join('\n');
  assert.deepEqual(topicsOf(index), [
    { heading: 'Students', names: ['race', 'raft'], isForInstructors: false },
    { heading: 'Grading', names: ['ci'], isForInstructors: true },
  ]);
});

test('each topic has a Chinese title', () => {
  assert.deepEqual(
    Object.keys(manualMessages('zh').topics),
    TOPICS.map(({ heading }) => heading),
  );
});
