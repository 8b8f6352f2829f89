// A static host for tests of downloads. Unlike scripts/serve.mjs, it records its responses, and a test can break them.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { BrowserContextOptions } from 'playwright-core';
import { TYPES } from '../../scripts/serve.mjs';
import { dist, openSite, type Site } from './browser.ts';

/**
 * - cut: the connection breaks halfway through the file.
 * - half: the download stalls halfway.
 * - silent: the host never responds.
 * - portal: the login page of a Wi-Fi network arrives instead, with status 200.
 */
export type Fault = 'cut' | 'half' | 'silent' | 'portal';

export interface Host {
  /** Returns the contents of a file, or undefined if it doesn't exist. */
  read(path: string): Buffer | undefined;
  /** The first entry that matches a request's path applies. */
  faults: [RegExp, Fault][];
  gzip: boolean;
  requests: { path: string; bytes: number }[];
}

export function readFrom(folder: string): Host['read'] {
  return (path) => (existsSync(join(folder, path)) ? readFileSync(join(folder, path)) : undefined);
}

/** Serves the built website, and opens a fresh browser profile for it. Both end with the test. */
export async function openHost(
  t: TestContext,
  options: BrowserContextOptions,
): Promise<{ host: Host; site: Site }> {
  const host: Host = { read: readFrom(dist), faults: [], gzip: false, requests: [] };
  const server = createServer((request, response) => {
    const path = request.url!.split('?')[0]!.replace(/\/$/, '/index.html');
    const fault = host.faults.find(([pattern]) => pattern.test(path))?.[1];
    if (fault === 'silent') return;

    const file = fault === 'portal' ? Buffer.from('<h1>Log in</h1>') : host.read(path);
    const body = file && host.gzip ? gzipSync(file) : file;
    host.requests.push({ path, bytes: body?.length ?? 0 });
    if (!body) return void response.writeHead(404).end();

    response.writeHead(200, {
      'content-type': (TYPES as Record<string, string>)[extname(path)] ?? 'application/octet-stream',
      'content-length': body.length,
      'cache-control': 'no-cache',
      ...(host.gzip && { 'content-encoding': 'gzip' }),
    });
    if (fault !== 'cut' && fault !== 'half') return void response.end(body);
    response.write(body.subarray(0, body.length / 2), () => fault === 'cut' && request.socket.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const site = await openSite(options, `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  t.after(async () => {
    await site.close();
    server.close().closeAllConnections();
  });
  return { host, site };
}
