// The gaps of a folder, its link, and the verdict of a step.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { render } from 'svelte/server';
import { encodeCodeLink } from '../../src/cluster/share.ts';
import type { Failure } from '../../src/code/api.ts';
import type { Lang } from '../../src/player/messages.ts';
import type { Blame } from '../../src/steps/blame.ts';
import { gapOf, grown, LATER, solvedFolder, withRoom } from '../../src/steps/folder.ts';
import { fromLink, toLink } from '../../src/steps/link.ts';
import { loadPath } from '../../src/steps/load.ts';

const { default: Verdict } = await import('../../src/steps/Verdict.svelte');
const path = await loadPath('en', true);
const { skeleton, steps } = path;
const first = steps[0]!;

test('a gap lies between the lines of its marks', () => {
  const gap = (text: string) => gapOf(first, { [first.file]: text });
  assert.deepEqual(gap('a\n\t// STEP 1: x\n\tb\n\t// END 1\n'), { code: '\tb\n', first: 2, last: 4 });
  assert.deepEqual(gap('// STEP 1:\n \t// END 1'), { code: '', first: 1, last: 2 });
  for (const text of ['// STEP 1: // END 1', '// END 1\n// STEP 1:\n', '// STEP 1:\n// END 10\n'])
    assert.equal(gap(text), undefined, text);
});

// With quadratic patterns, this test doesn't end.
test('a huge file without a gap stays as it is', () => {
  for (const filler of ['\n', ' ', '// STEP 1:', '// STEP 1:\n', 'func (', 'func\n(']) {
    const text = `// STEP 1:\n${filler.repeat(1e6)}`;
    const files = withRoom([first], grown(path, { [first.file]: text, [LATER]: '' }, 1));
    assert.ok(files[first.file]!.startsWith(text));
    assert.equal(gapOf(first, { [first.file]: text }), undefined);
  }
});

test('a link carries a finished Raft, with the line ends of the editor', async () => {
  const folder = solvedFolder(path, steps.length);
  const windows = { ...folder, [first.file]: folder[first.file]!.replaceAll('\n', '\r\n') };
  for (const files of [folder, windows])
    assert.deepEqual(await fromLink(skeleton, (await toLink(skeleton, files))!), folder);
  assert.equal(await fromLink(skeleton, first.name), null);
});

test('a link with too much code is neither made nor opened', async () => {
  for (const text of ['\n'.repeat(5000), 'x'.repeat(200_001), '长'.repeat(70_000)]) {
    const files = { [first.file]: text };
    assert.equal(await toLink(skeleton, files), null);
    await assert.rejects(fromLink(skeleton, (await encodeCodeLink(files))!), { trouble: 'too-large' });
  }
});

test('a verdict names both steps of one function', () => {
  const failure = { message: { en: 'wrong', zh: '不对' } } as Failure;
  function shown(lang: Lang, open: number, kind: Blame['kind'] = 'wrong'): (string | undefined)[] {
    const blamed = { failure, cluster: undefined, step: steps[open - 1]!, kind, lines: [] };
    const props = { lang, blamed, steps, open, searching: false, old: false, ongo() {}, onwatch: undefined };
    const { body } = render(Verdict, { props });
    return [/<h2[^>]*>([^<]*)/, /href="#(\w+)/].map((part) => part.exec(body)?.[1]);
  }
  assert.deepEqual(shown('en', 19), ['The mistake is in step 19, or in step 12 below it', 'store']);
  assert.deepEqual(shown('zh', 23), ['错误在第 23 步，或它下面的第 14 步', 'commit']);
  assert.deepEqual(shown('en', 12), ['Step 12 isn’t right yet', undefined]);
  assert.deepEqual(shown('en', 19, 'unwritten'), ['Step 19 isn’t written yet', undefined]);
});
