// Tests the checkout page with code that imports a third-party module.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { after, test } from 'node:test';
import type { Files } from '../../src/grader/api.ts';
import { Cli } from '../unit/graders.ts';
import { drop, runPart } from './checkout.ts';
import { readFolder, readTxtar, root } from './coding.ts';
import { openWarmSite } from './warm.ts';

const cli = new Cli();
after(() => cli.close());

/** Returns a correct checkout that uses google/uuid. As in MIT's repository, package main imports a missing package. */
function checkoutWithUuid(): Files {
  const files: Files = {
    ...readTxtar(`${root}grader/testdata/years/2025.txtar`),
    'src/go.mod': 'module 6.5840\n\ngo 1.22\n\nrequire github.com/google/uuid v1.6.0\n',
    'src/go.sum': readFileSync(`${root}go.sum`, 'utf8'),
    'src/main/retired.go': 'package main\n\nimport _ "6.5840/retired"\n',
    'src/raft1/name.go':
      'package raft\n\nimport "github.com/google/uuid"\n\nvar instance = uuid.NewString()\n',
  };
  for (const [name, text] of Object.entries(readFolder(`${root}grader/testdata/correct`))) {
    if (!name.endsWith('.go')) continue;
    files[`src/raft1/${basename(name)}`] = text
      .replace('"raftlab.example/lab/tester"', 'tester "6.5840/tester1"')
      .replaceAll('"raftlab.example/lab/', '"6.5840/');
  }
  return files;
}

test('a checkout with google/uuid passes, with and without a vendor folder', async (t) => {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  t.after(() => site.close());
  const { page, errors } = await site.open('checkout/');
  const dir = cli.folder(checkoutWithUuid());

  await drop(page, dir);
  assert.match(await runPart(page, '3A'), /PASSED/);

  const env = { ...process.env, GOWORK: 'off', GOPROXY: 'off' };
  execFileSync('go', ['mod', 'vendor', '-e'], { cwd: `${dir}/src`, env, stdio: 'pipe' });
  assert.match(await runPart(page, '3A'), /PASSED/);
  assert.deepEqual(errors, []);
});
