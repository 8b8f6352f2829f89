// Prints what a first visit downloads, counted at a host that has gzip and ETags. Each visit ends when the host has had
// no request for longer than the offline copy waits.
//
//   node tests/bench/traffic.ts dist
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { TYPES } from '../../scripts/serve.mjs';
import { openSite } from '../browser/browser.ts';
import { readFrom } from '../browser/host.ts';
import { exercisePage, STEP_1 } from '../browser/steps.ts';

const QUIET_MS = 20_000;

const read = readFrom(process.argv[2] ?? 'dist');
const zipped = new Map<string, Buffer>();
let traffic = { requests: 0, bytes: 0 };

const server = createServer((request, response) => {
  traffic.requests++;
  const path = request.url!.split('?')[0]!.replace(/\/$/, '/index.html');
  if (request.headers['if-none-match']) return void response.writeHead(304).end();
  const file = read(path);
  if (!file) return void response.writeHead(404).end();

  const body = zipped.getOrInsertComputed(path, () => gzipSync(file));
  traffic.bytes += body.length;
  response.writeHead(200, {
    'content-type': (TYPES as Record<string, string>)[extname(path)] ?? 'application/octet-stream',
    'content-encoding': 'gzip',
    'cache-control': 'no-cache',
    etag: '"unchanged"',
  });
  response.end(body);
});
await once(server.listen(0, '127.0.0.1'), 'listening');

async function measure(name: string, path: string, act?: (page: Page) => Promise<void>): Promise<void> {
  traffic = { requests: 0, bytes: 0 };
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const site = await openSite({ reducedMotion: 'reduce' }, url);
  const { page } = await site.open(path);
  await act?.(page);

  let seen: number;
  do {
    seen = traffic.requests;
    await sleep(QUIET_MS);
  } while (traffic.requests > seen);
  console.log(`${name.padEnd(36)} ${(traffic.bytes / 1e6).toFixed(2)} MB in ${traffic.requests} requests`);
  await site.close();
}

await measure('the home page', '');
await measure('the article, with a figure used', 'lessons/short/', async (page) => {
  await page.locator('#one-vote figure').scrollIntoViewIfNeeded();
  await page.locator('#one-vote').getByRole('switch').click();
});
await measure('a lesson', 'lessons/03-majority/');
await measure('a lesson in Chinese', 'zh/lessons/03-majority/');
await measure('the first step, passed', 'steps/', async (page) => {
  await exercisePage(page).write(STEP_1);
  await exercisePage(page).press('Check');
  await page.locator('.passed').waitFor();
});
server.close();
