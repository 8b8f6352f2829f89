// Uploads a trace to a local Cloudflare Worker, and opens its short link in the browser.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { startEdge } from '../../scripts/edge.mjs';
import { openSite } from '../browser/browser.ts';
import { type Edge, sampleRun, send, TRACE_TYPE } from '../edge/worker.ts';

let edge: Edge;
before(async () => {
  edge = await startEdge();
});
after(async () => {
  await edge?.close();
});

test('the player opens a trace from a short link and from a file', async () => {
  const { trace } = sampleRun();
  const { link } = (await (await send(edge.url, trace, { type: TRACE_TYPE })).json()) as { link: string };
  const site = await openSite({ locale: 'en' }, edge.url);
  after(() => site.close());

  const { page, errors } = await site.open(link.slice(1));
  await page.waitForSelector('.raftlab-player');
  assert.ok(page.url().includes('/run/#s1.t'), page.url());
  await page.waitForSelector('.run-place:has-text("seed 7")');

  await page.setInputFiles('input[type=file]', {
    name: 'x.trace',
    mimeType: 'application/octet-stream',
    buffer: Buffer.from('no trace'),
  });
  await page.waitForSelector('p.notice:has-text("not a raftlab trace")');

  await page.setInputFiles('input[type=file]', {
    name: 'x.trace',
    mimeType: 'application/octet-stream',
    buffer: Buffer.from(trace),
  });
  await page.waitForSelector('.raftlab-player');
  assert.deepEqual(errors, []);
});
