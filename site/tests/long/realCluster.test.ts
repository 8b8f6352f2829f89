// Follows a learner from the finale to a running cluster: download, unpack, and "go run .".
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, test } from 'node:test';
import { solvedFolder } from '../../src/steps/folder.ts';
import { encodeFolderLink } from '../../src/steps/link.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { fromZip } from '../../src/workbench/folder.ts';
import { captureDownload, openSite, type Site } from '../browser/browser.ts';
import { clickMenuItem, stallRequests, TOOLCHAIN, waitForSave } from '../browser/coding.ts';
import { exercisePage } from '../browser/steps.ts';
import { COMMAND_TIMEOUT_MS, GRADE } from '../tools.ts';

const dir = mkdtempSync(join(tmpdir(), 'raftlab-'));
let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
  rmSync(dir, { recursive: true });
});

/** Returns three ports below those that the system gives to outgoing connections, so they stay free. */
async function freeAddresses(): Promise<string> {
  const addresses: string[] = [];
  for (let port = 10_000 + randomInt(20_000); addresses.length < 3; port++) {
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
    } catch {
      continue; // the port is in use
    }
    await once(server.close(), 'close');
    addresses.push(`127.0.0.1:${port}`);
  }
  return addresses.join();
}

/** Types a line into "go run ." until a server applies it, and reports whether that happened. */
async function appliesLine(folder: string): Promise<boolean> {
  const env = { ...process.env, GOPROXY: 'off', GOWORK: 'off', GOTOOLCHAIN: 'local' };
  const args = ['run', '.', '-addrs', await freeAddresses()];
  const go = spawn('go', args, {
    cwd: folder,
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: COMMAND_TIMEOUT_MS,
  });

  let applied = false;
  go.stdin.write('hello\n');
  for await (const line of createInterface(go.stdout)) {
    if (applied) continue;
    applied = /applied \d+: hello$/.test(line);
    if (applied) go.stdin.end();
    else if (line.includes('may or may not')) go.stdin.write('hello\n');
  }
  return applied;
}

test('the finished steps run as a cluster, and grade batch accepts their zip', async () => {
  const exerciseSet = await loadExercises('en', true);
  const link = await encodeFolderLink(
    exerciseSet.skeleton,
    solvedFolder(exerciseSet, exerciseSet.steps.length),
  );
  const { page } = await site.open(`steps/#${link}`);
  const { bytes } = await captureDownload(page, () => exercisePage(page).press('Download it'));

  const folder = join(dir, 'raft');
  for (const [path, text] of Object.entries(fromZip(bytes))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  assert.match(readFileSync(join(folder, 'README.md'), 'utf8'), /^ {4}go run \.$/m);
  assert.ok(await appliesLine(folder));

  mkdirSync(join(dir, 'class'));
  writeFileSync(join(dir, 'class/ada.zip'), bytes);
  writeFileSync(join(dir, 'grade.toml'), 'lab = "raft"\nparts = ["election"]\n[seeds]\ncount = 1\n');
  execFileSync(GRADE, ['batch', 'class', '--course', 'grade.toml', '--out', 'results'], {
    cwd: dir,
    timeout: COMMAND_TIMEOUT_MS,
  });
  assert.match(readFileSync(join(dir, 'results/grades.csv'), 'utf8'), /^"ada",,,"graded",20,20,/m);
});

test('the zip of the key/value lab has the store, and a failed download of the program loses no code', async () => {
  const { page } = await site.open('code/service/');
  await waitForSave(page);
  const save = async () =>
    fromZip((await captureDownload(page, () => clickMenuItem(page, 'Save as zip'))).bytes);
  assert.ok('store.go' in (await save()));

  await page.route(/real-cluster/, (route) => route.abort());
  await page.reload();
  await waitForSave(page);
  const files = await save();
  assert.ok('kv/server.go' in files && !('main.go' in files));
  await page.locator('.told.bad', { hasText: 'grade init' }).waitFor();
});
