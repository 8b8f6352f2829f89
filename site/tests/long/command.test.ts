// Runs the website's compiler and grader in Node.js, and checks that they produce the same modules, verdicts and
// hashes as the grade command. The tests print the hashes.
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ErrorResponse, Result } from '../../src/grader/api.ts';
import { readFolder, readTxtar, withPlantedBug } from '../browser/coding.ts';
import { cases } from '../cases.ts';
import { root } from '../unit/engine.ts';
import { Cli, comparableResult, NodeGrader } from '../unit/graders.ts';

const correct = readFolder(`${root}grader/testdata/correct`);

/** The correct server, with its paths and imports changed to fit the src folder of MIT's 2025 lab repository. */
const mit2025 = {
  ...Object.fromEntries(
    Object.entries(correct).map(([name, text]) => [
      name.replace('raft/', 'raft1/'),
      text
        .replaceAll('"raftlab.example/lab/tester"', 'tester "6.5840/tester1"')
        .replaceAll('"raftlab.example/lab/', '"6.5840/'),
    ]),
  ),
  'go.mod': 'module 6.5840\n\ngo 1.22\n',
};

/** Asserts that two results are equal, and prints their status, points and hash. */
function assertSameResult(what: string, page: Result, command: Result): void {
  assert.deepEqual(comparableResult(page), comparableResult(command));
  console.log(`${what}: both ${page.status}, ${page.points}/${page.max}, hash ${page.hash.slice(0, 16)}`);
}

describe('the website agrees with the grade command', () => {
  let grader: NodeGrader;
  let cli: Cli;
  before(async () => {
    cli = new Cli();
    grader = await NodeGrader.load();
  });
  after(() => cli.close());

  const lang = 'en';
  for (const [name, files] of [
    ['the correct server', correct],
    ['a checkout of the course', mit2025],
  ] as const) {
    it(`${name}: the module is the same to the byte`, () => {
      const fromWebsite = grader.compile(files);
      const fromCli = cli.build(cli.folder(files));
      assert.ok(
        Buffer.compare(fromWebsite, fromCli) === 0,
        `the page's module has ${fromWebsite.length} bytes, the command's ${fromCli.length}`,
      );
    });
  }

  it('a rare import needs the pack "more", and gives the same module', () => {
    const files = {
      ...correct,
      'raft/more.go':
        'package raft\n\nimport "encoding/json"\n\nfunc text(v any) string {\n\tb, _ := json.Marshal(v)\n\treturn string(b)\n}\n\nvar _ = text\n',
    };
    const plan = grader.api.plan(JSON.stringify(files));
    assert.ok(typeof plan !== 'string');
    assert.ok(grader.toolchain.needs(plan.commands).has('more'));
    assert.ok(Buffer.compare(grader.compile(files), cli.build(cli.folder(files))) === 0);
  });

  it('the correct server: the same verdict, points and hashes', () => {
    const wasm = grader.compile(correct);
    for (const run of cases(['^election/initial$'], ['^election/'])) {
      const options = { go: grader.manifest.go, files: correct, lang, run };
      assertSameResult(run, grader.grade(wasm, options), cli.json(cli.folder(correct), '--run', run));
    }
  });

  // bugs.test.ts compares the verdicts for failures other than panics, and for services on the learner's own Raft.
  it('a panic: the same verdict and messages', () => {
    const { files, part } = withPlantedBug(correct, 'short-log-panics');
    const fromWebsite = grader.grade(grader.compile(files), {
      go: grader.manifest.go,
      files,
      lang,
      seeds: 2,
      parts: [part],
    });
    assert.equal(fromWebsite.status, 'failed');
    assertSameResult('a panic', fromWebsite, cli.json(cli.folder(files), '--seeds', '2', part));
  });

  // MIT's 2025 lab repository, with a correct Raft and a correct key/value service.
  const course = {
    ...mit2025,
    ...Object.fromEntries(
      Object.entries(readTxtar(`${root}grader/testdata/kvraft/2025.txtar`)).map(([n, text]) => [
        n.replace(/^src\//, ''),
        text,
      ]),
    ),
  };
  it("the course's service of 2025: the same verdict", () => {
    const [lab, run] = ['kvraft', '^(rsm/basic|service/old_leader)$'];
    const fromWebsite = grader.grade(grader.compile(course, lab), {
      go: grader.manifest.go,
      lab,
      files: course,
      lang,
      seeds: 1,
      run,
    });
    assert.equal(fromWebsite.status, 'passed');
    assert.ok(fromWebsite.parts.some((p) => p.tests.length > 0));
    assertSameResult(
      lab,
      fromWebsite,
      cli.json(cli.folder(course), '--lab', lab, '--seeds', '1', '--run', run),
    );
  });

  // This folder contains no Raft, so the service runs on the grader's reference Raft.
  const withoutRaft = readFolder(`${root}grader/testdata/correct-kv`);
  for (const [lab, name, files, run, status] of [
    [
      'kv',
      'the correct service',
      withoutRaft,
      `^(${cases(['faults/old_leader'], ['service/concurrent', 'snapshots/sweep']).join('|')})$`,
      'passed',
    ],
    [
      'kv',
      'a service that answers reads on its own',
      withPlantedBug(withoutRaft, 'read-from-leaders-map', 'bugs-kv').files,
      '^faults/',
      'failed',
    ],
    ['lock', 'the correct lock', withoutRaft, '^lock/one$', 'passed'],
  ] as const) {
    it(`${lab} on the reference Raft: ${name}: the same verdict and messages`, () => {
      assert.deepEqual(JSON.parse(grader.api.check(JSON.stringify(files), lab, 'reference')), {});
      const fromWebsite = grader.grade(grader.compile(files, lab, 'reference'), {
        go: grader.manifest.go,
        lab,
        raft: 'reference',
        files,
        lang,
        seeds: 1,
        run,
      });
      const fromCli = cli.json(
        cli.folder(files),
        '--raft',
        'reference',
        '--lab',
        lab,
        '--seeds',
        '1',
        '--run',
        run,
      );
      assert.equal(fromWebsite.status, status);
      assert.equal(fromWebsite.raft, 'reference');
      assert.ok(fromWebsite.parts.some((p) => p.tests.length > 0));
      assertSameResult(`${lab} on the grader's own Raft: ${name}`, fromWebsite, fromCli);
    });
  }

  it('the compiler and the type checker report the same errors', () => {
    const files = { ...correct, 'raft/x.go': 'package raft\n\nfunc f() int {\n\treturn "three"\n}\n' };
    const plan = grader.api.plan(JSON.stringify(files));
    assert.ok(typeof plan !== 'string');
    const problems = (text: string): ErrorResponse['problems'] =>
      (JSON.parse(text) as ErrorResponse).problems;

    let output = '';
    try {
      grader.toolchain.build(plan.commands);
    } catch (e) {
      output = (e as { output?: string }).output ?? String(e);
    }
    assert.deepEqual(problems(grader.api.explain(output)), problems(grader.api.check(JSON.stringify(files))));
  });
});
