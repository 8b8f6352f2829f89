// Checks that generated Go programs print the same output on the website (with its compiler and grader) as in native
// Go. Package grader/internal/acceptance/compare checks many more programs on the website's WebAssembly engine, but it
// doesn't use the website's compiler.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { decodeTrace, Kind } from '../../src/player/trace.ts';
import { readFolder, root } from '../browser/coding.ts';
import { COMMAND_TIMEOUT_MS } from '../tools.ts';
import { Cli, NodeGrader } from '../unit/graders.ts';

test('the page computes what native Go computes', async (t) => {
  const cli = new Cli();
  t.after(() => cli.close());
  const dir = cli.folder({});
  const written = execFileSync('go', ['run', './grader/internal/acceptance/compare/write', dir], {
    cwd: root,
    encoding: 'utf8',
    timeout: COMMAND_TIMEOUT_MS,
  });
  const native = JSON.parse(written) as string[];
  const files = readFolder(dir);

  const grader = await NodeGrader.load();
  const options = { go: grader.manifest.go, files, run: '^election/initial$', seeds: 1 };
  const opened = grader.api.open(JSON.stringify(options), grader.compile(files));
  // Each server runs one generated program instead of Raft, so the election test fails. That is intended: a failed run
  // returns its trace, which contains the programs' output.
  const run = grader.api.run(0);
  assert.ok(typeof run !== 'string' && run.trace, opened);
  const prints = decodeTrace(run.trace).records.filter((r) => r.kind === Kind.Print);

  const cases = (output: string): string[] => output.split('\n').filter((line) => line.startsWith('case '));
  assert.equal(native.length, 3);
  for (const [node, want] of native.entries()) {
    const got = Buffer.concat(prints.filter((r) => r.node === node).map((r) => r.data)).toString();
    assert.ok(cases(want).length >= 100);
    assert.deepEqual(cases(got), cases(want));
  }
  console.log(`${native.flatMap(cases).length} cases in ${native.length} programs equal native Go`);
});
