// Tests how the page for MIT's checkouts reads folders and archives.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { MAX_SOURCE_FILES, readCheckout } from '../../src/checkout/read.ts';
import { splitAtLinks } from '../../src/checkout/reportLinks.ts';
import type { Files } from '../../src/grader/api.ts';
import { ArchiveError } from '../../src/workbench/archiveRules.ts';
import { toZip } from '../../src/workbench/folder.ts';

const CODE = {
  'go.work': 'use ./src',
  'src/go.mod': 'module 6.5840',
  'src/raft/raft.go': 'package raft // 领导者',
  'src/vendor/modules.txt': '',
  [`src/${'a-long-name/'.repeat(25)}path.go`]: 'package long',
};
const CLUTTER = { '.git/a.go': 'x', 'src/book.txt': 'x', 'src/raft/._raft.go': 'x', '__MACOSX/a.go': 'x' };
/** The grader learns the names of the visible files that aren't read. */
const READ = { ...CODE, 'src/book.txt': '' };

const toTar = (files: Files) =>
  packTar(
    Object.entries(files).map(([name, body]) => ({ header: { name, size: Buffer.byteLength(body) }, body })),
  );
const FORMATS = { zip: toZip, tar: toTar, 'tar.gz': async (files: Files) => gzipSync(await toTar(files)) };

const read = (bytes: Uint8Array) =>
  readCheckout({ kind: 'archive', name: 'a', file: new File([new Uint8Array(bytes)], 'a') });

for (const [format, pack] of Object.entries(FORMATS)) {
  test(`a ${format} yields only the code, without the enclosing folder`, async () => {
    for (const top of ['', './', 'labs/', './labs/', 'labs\\']) {
      const entries = Object.entries({ ...CLUTTER, ...CODE }).map(([name, text]) => [top + name, text]);
      assert.deepEqual(await read(await pack(Object.fromEntries(entries))), READ, top);
    }
  });

  test(`a ${format} yields the small files and the folders that the code names`, async () => {
    const code = 'package raft\n//go:embed words.txt\nvar a = []string{"conf/a.json", "big", ".env", "logs"}';
    const named = { 'raft/raft.go': code, 'raft/conf/a.json': '{}', 'raft/words.txt': '\uFFFD' };
    const others = {
      'raft/big': 'x'.repeat(2 << 20),
      'raft/.env': 'x',
      'raft/logs/.x': 'x',
    };
    assert.deepEqual(await read(await pack({ ...named, ...others })), {
      ...named,
      'raft/big': '',
      'raft/logs/.keep': '',
    });
  });

  test(`a truncated ${format} never yields a part of the code`, async () => {
    const whole = await pack({ ...CLUTTER, ...CODE });
    for (let length = 64; length < whole.length; length += 64) {
      await read(whole.subarray(0, length)).then(
        (files) => assert.deepEqual(files, READ, `${length} bytes`),
        (e) => assert.ok(e instanceof ArchiveError, `${length} bytes`),
      );
    }
  });

  test(`a ${format} with a path that leaves it is rejected`, async () => {
    await assert.rejects(read(await pack({ '../a.go': '' })), { code: 'outside' });
  });
}

test('a folder with too many Go files is rejected', async () => {
  const file = Object.assign(new File([], 'a.go'), { webkitRelativePath: 'labs/a.go' });
  const files = new Array<File>(MAX_SOURCE_FILES + 1).fill(file);
  await assert.rejects(readCheckout({ kind: 'list', name: 'labs', files }), { code: 'too-many' });
});

test('.git is not listed, and files that the code doesn’t name are not opened', async () => {
  const children = {
    '.git': { kind: 'directory', entries: () => assert.fail('listed .git') },
    'run.log': { kind: 'file', getFile: () => assert.fail('opened the log') },
    'raft.go': { kind: 'file', getFile: async () => new File(['package raft'], 'raft.go') },
  };
  const folder = { entries: () => Object.entries(children) } as unknown as FileSystemDirectoryHandle;
  assert.deepEqual(await readCheckout({ kind: 'handle', name: 'labs', folder }), {
    'raft.go': 'package raft',
    'run.log': '',
  });
});

test('a report’s lines and commands become links, in any order and with the text unchanged', () => {
  const files = ['raft.go', '我的 lab/raft.go'];
  const samples: [string, object?][] = [
    ['我的 lab/raft.go:41', { kind: 'line', file: '我的 lab/raft.go', line: 41 }],
    ['grade a/b --seed 7 --lab kv --raft reference', { kind: 'test', test: 'a/b', seed: 7 }],
    ['grade debug --do "paths" a/b --seed 7', { kind: 'replay', test: 'a/b', seed: 7 }],
    ['grade a/b --lab kv', { kind: 'test', test: 'a/b', seed: 1 }],
    ['grade debug --do "paths" a/b', { kind: 'replay', test: 'a/b', seed: 1 }],
    ['grade a/b --seed 7 --lab kv --prints', { kind: 'prints', test: 'a/b' }],
    ['grade a/b --prints', { kind: 'prints', test: 'a/b' }],
    ['--prints', { kind: 'prints' }],
    ['grade race a/b --seed 2', { kind: 'races' }],
    ['grade race a/b', { kind: 'races' }],
    ['grade\n  election', { kind: 'part', part: 'election' }],
    ['--hints 2', { kind: 'hints', hints: 2 }],
    ['--all', { kind: 'rest' }],
    ['--raft reference', { kind: 'reference' }],
    ['--seeds 100', { kind: 'seeds', seeds: 100 }],
    ['-v', { kind: 'verbose' }],
    ['--seeds 1'],
    ['pre-vote'],
    ['sync/mutex.go:12'],
    ['grade paused <b>it</b>'],
  ];
  for (let seed = 1; seed <= 100; seed++) {
    let state = seed;
    const chosen = samples.map(() => {
      state = (state * 48271) % 2147483647;
      return samples[state % samples.length]!;
    });
    const text = chosen.map(([sample]) => sample).join(seed % 2 ? '\n' : '，见');
    const pieces = splitAtLinks(text, files, ['election']);
    assert.equal(pieces.map((p) => p.text).join(''), text, `seed ${seed}`);
    assert.deepEqual(
      pieces.filter((p) => p.link).map((p) => [p.text, p.link]),
      chosen.filter(([, link]) => link),
      `seed ${seed}`,
    );
  }
});
