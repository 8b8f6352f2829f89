// Tests the parts of the coding pages that need no compiler: type checks, formatting, running compiled modules, and
// reading folders and zips. tests/browser and tests/long cover the compiler.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import type { ErrorResponse } from '../../src/grader/api.ts';
import { FolderError, fromZip, isValidPath, toZip, validateFolder } from '../../src/workbench/folder.ts';
import { availableLabs, readPackages } from '../../src/workbench/labs.ts';
import { toUtf16Offset } from '../../src/workbench/offsets.ts';
import { readFolder, withPlantedBug } from '../browser/coding.ts';
import { root } from './engine.ts';
import { Cli, comparableResult, NodeGrader } from './graders.ts';

const correct = readFolder(`${root}grader/testdata/correct`);

describe('the grader in the page', () => {
  let grader: NodeGrader;
  const cli = new Cli();
  before(async () => {
    grader = await NodeGrader.load();
  });
  after(() => cli.close());

  it('using a name that the reference Raft lacks is explained', () => {
    const files = {
      ...readFolder(`${root}grader/testdata/correct-kv`),
      'kv/more.go': 'package kv\n\nimport "raftlab.example/lab/raft"\n\nvar _ = raft.Extra\n',
    };
    const f = parseError(grader.api.check(JSON.stringify(files), 'kv', 'reference'));
    assert.match(f.problems![0]!.advice!.en, /reference Raft/);
    assert.match(
      parseError(grader.api.check(JSON.stringify(files), 'kv', 'nonsense')).error,
      /raft must be one of/,
    );
  });

  const parseError = (text: string): ErrorResponse => JSON.parse(text) as ErrorResponse;
  const check = (more: Record<string, string>): ErrorResponse =>
    parseError(grader.api.check(JSON.stringify({ ...correct, ...more })));

  it('errors are found without compiling, at their places', () => {
    assert.equal(check({}).error, undefined);
    const type = check({ 'raft/x.go': 'package raft\n\nfunc f() int {\n\treturn "three"\n}\n' });
    assert.deepEqual(
      [type.kind, type.problems![0]!.file, type.problems![0]!.line, type.problems![0]!.col],
      ['compile', 'raft/x.go', 4, 9],
    );

    const syntax = check({ 'raft/x.go': 'package raft\n\nfunc f( {\n' });
    assert.deepEqual([syntax.problems![0]!.file, syntax.problems![0]!.line], ['raft/x.go', 3]);

    const net = check({ 'raft/x.go': 'package raft\n\nimport "net"\n' });
    assert.equal(net.kind, 'refused');
    assert.match(net.problems![0]!.reason.en, /import "net" is not allowed/);
  });

  it("the lab's checks warn", () => {
    const found = (files: Record<string, string>) =>
      JSON.parse(grader.api.vet(JSON.stringify(files))) as { check: string; file: string }[];
    assert.deepEqual(found(correct), []);
    const { files } = withPlantedBug(correct, 'lock-held-during-call');
    assert.ok(
      found(files).some((f) => f.check === 'lockacross' && f.file.startsWith('raft/')),
      JSON.stringify(found(files)),
    );
  });

  // A run's hash includes the servers' output. This server prints its environment, so any difference changes the hash.
  it('a server sees the same environment on the website and in the grade command', () => {
    const files = {
      ...correct,
      'raft/x.go': `package raft

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

func init() {
	fmt.Println(os.Environ(), os.Args, runtime.NumCPU(), time.Now())
	err := os.WriteFile("log", make([]byte, 9<<20), 0o666)
	info, _ := os.Stat("log")
	fmt.Println(err, info.Size(), info.ModTime())
	debug.FreeOSMemory()
	fmt.Fprintln(os.Stderr, time.Now())
}
`,
    };

    const dir = cli.folder(files);
    const options = {
      go: grader.manifest.go,
      files,
      lang: 'en',
      run: '^election/initial$',
      seeds: 1,
    } as const;

    const mine = grader.grade(cli.build(dir), options);
    assert.deepEqual(
      comparableResult(mine),
      comparableResult(cli.json(dir, '--run', options.run, '--seeds', '1')),
    );
    assert.equal(mine.status, 'passed');
  });

  it('gofmt formats, and says where it cannot', () => {
    assert.equal(JSON.parse(grader.api.format('package  x\nvar  a=1')), 'package x\n\nvar a = 1\n');
    assert.equal(parseError(grader.api.format('package x\n\nfunc {')).problems![0]!.line, 3);
  });

  it('nonsense is answered with an error, and the grader goes on', () => {
    assert.match(
      parseError(grader.api.open('{"lang":"en"}', new Uint8Array([1, 2, 3]))).error,
      /WebAssembly module/,
    );
    assert.match(parseError(grader.api.open('nonsense', new Uint8Array())).error, /request to open/);
    assert.equal(parseError(grader.api.plan('{}') as string).kind, 'usage');
    assert.match(parseError(grader.api.run(0) as string).error, /no module is open/);
    assert.match(parseError(grader.api.result('[]')).error, /no module is open/);
    assert.equal(check({}).error, undefined);
  });
});

it('the packages in a folder determine the available labs', () => {
  const packages = readPackages((lab) => readFileSync(`${root}labs/${lab}/lab.star`, 'utf8'));
  const offered = (files: Record<string, string>) => availableLabs(files, packages);
  assert.deepEqual(offered({ 'kvsrv1/server.go': '', 'kvsrv1/lock/lock.go': '' }), [
    'raft',
    'kvsrv',
    'kvlock',
  ]);
  assert.deepEqual(offered(correct), ['raft']);
  assert.deepEqual(offered({ ...correct, 'kv/kv_test.go': '', 'lock/lock.go': '' }), ['raft']);
  assert.deepEqual(offered({ ...correct, ...readFolder(`${root}grader/testdata/correct-kv`) }), [
    'raft',
    'kv',
    'lock',
  ]);
  assert.deepEqual(offered({ 'src/raft1/raft.go': '', 'src/kvraft1/server.go': '' }), ['raft', 'kvraft']);
});

describe('folders', () => {
  const errorCodeOf = (f: () => unknown): string => {
    try {
      f();
    } catch (e) {
      if (e instanceof FolderError) return e.code;
      throw e;
    }
    return '';
  };

  it('a zip holds the folder, and the same folder gives the same bytes', () => {
    assert.deepEqual(fromZip(toZip(correct)), correct);
    assert.deepEqual(toZip(correct), toZip({ ...correct }));
  });

  it('a zip’s data files are imported if the code names them', () => {
    const named = { 'raft/raft.go': 'package raft\nvar name = "config.json"\n', 'raft/config.json': '{}' };
    assert.deepEqual(fromZip(toZip({ ...named, 'raft/other.json': '{}' })), named);
  });

  it('a zip’s enclosing folder is removed', () => {
    assert.deepEqual(fromZip(toZip({ 'lab/go.mod': 'module x\n', 'lab/raft/raft.go': 'package raft\n' })), {
      'go.mod': 'module x\n',
      'raft/raft.go': 'package raft\n',
    });
    assert.deepEqual(fromZip(toZip({ 'raft/raft.go': 'package raft\n' })), {
      'raft/raft.go': 'package raft\n',
    });
  });

  it('an invalid folder is refused with its reason', () => {
    assert.throws(() => fromZip(new TextEncoder().encode('no zip')), { code: 'not-a-zip' });
    assert.equal(
      errorCodeOf(() => fromZip(toZip({ 'README.md': 'x' }))),
      'no-go',
    );
    assert.equal(
      errorCodeOf(() => validateFolder({ '../raft.go': 'package raft\n' })),
      'bad-name',
    );
    assert.equal(
      errorCodeOf(() => validateFolder({ 'raft.go': 'x'.repeat(5 << 20) })),
      'too-large',
    );
    assert.equal(
      errorCodeOf(() => fromZip(toZip({ 'raft.go': 'x'.repeat(5 << 20) }))),
      'too-large',
    );
    assert.equal(
      errorCodeOf(() =>
        validateFolder(Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`f${i}.go`, '']))),
      ),
      'too-many',
    );
  });

  it('paths cannot leave the folder', () => {
    for (const p of ['a/../b.go', '/a.go', 'a//b.go', 'a\\b.go', 'a:b.go', './a.go', ''])
      assert.equal(isValidPath(p), false, p);
    assert.equal(isValidPath('raft/log.go'), true);
  });
});

it('columns count bytes, the editor counts UTF-16', () => {
  assert.equal(toUtf16Offset('x := "日本"; y', 6), 6);
  assert.equal(toUtf16Offset('x := "日本"; y', 12), 8);
  assert.equal(toUtf16Offset('"😀" x', 5), 3);
  assert.equal(toUtf16Offset('ab', 9), 2);
});
