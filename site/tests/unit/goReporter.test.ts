// Runs Node's test runner with the reporter of `npm run test:json`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import type { GoEvent } from '../goReporter.ts';

const SAMPLE = `
  import { describe, test } from 'node:test';
  test('passes', () => console.log('not JSON'));
  test('skips', { skip: true });
  describe('suite', () => test('fails', () => { throw new Error('two leaders'); }));
`;

test('each result is an event, and a failure’s reason comes before it', (t) => {
  const cwd = mkdtempSync(`${tmpdir()}/raftlab-reporter-`);
  t.after(() => rmSync(cwd, { recursive: true }));
  writeFileSync(`${cwd}/a.test.mjs`, SAMPLE);
  writeFileSync(`${cwd}/b.test.mjs`, 'throw new Error("broken import")');

  const args = ['--test', `--test-reporter=${import.meta.resolve('../goReporter.ts')}`];
  // With this test's environment, Node would refuse to start a second test runner.
  const { status, stdout } = spawnSync(process.execPath, args, { cwd, env: {}, encoding: 'utf8' });
  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as GoEvent);

  assert.equal(status, 1);
  assert.deepEqual(
    events.map(({ Action, Test }) => `${Action} ${Test.replace(/.*raftlab-reporter-\w+\//, '')}`),
    [
      'pass a.test.mjs/passes',
      'skip a.test.mjs/skips',
      'output a.test.mjs/suite/fails',
      'fail a.test.mjs/suite/fails',
      'output a.test.mjs/suite',
      'fail a.test.mjs/suite',
      'output b.test.mjs',
      'fail b.test.mjs',
    ],
  );
  assert.match(events[2]!.Output!, /two leaders/);
  assert.match(events[6]!.Output!, /broken import/);
});
