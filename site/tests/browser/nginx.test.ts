// Tests docs/instructors/deploy/nginx.conf with a real nginx: response headers, content types, compression, and the
// playground in Chromium. The tests are skipped if nginx is not installed.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { headersOf, parseHeadersFile } from '../../scripts/headers.mjs';
import { publishedPath } from '../../scripts/large-files.ts';
import { openSite } from './browser.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const dist = join(root, 'site/dist');
const nginx = ['/usr/sbin/nginx', '/usr/local/sbin/nginx', '/usr/bin/nginx'].find(existsSync);
const skip = nginx && existsSync('/etc/nginx/mime.types') ? false : 'there is no nginx here: sh .ci/nginx';
const brotliModule = '/usr/lib/nginx/modules/ngx_http_brotli_static_module.so';
const hasBrotli = existsSync(brotliModule);

let folder = '';
let server: ChildProcess | undefined;
let url = '';

/** Returns the documented configuration, with a local port and local folders, and without TLS. */
function localConfig(port: number): string {
  const change = (text: string, from: RegExp, to: string): string => {
    assert.match(text, from);
    return text.replace(from, to);
  };

  let text = readFileSync(join(root, 'docs/instructors/deploy/nginx.conf'), 'utf8');
  text = change(text, /listen 443 ssl;/, `listen 127.0.0.1:${port};`);
  text = change(text, /^ *ssl_certificate.*\n^ *ssl_certificate_key.*\n/m, '');
  text = change(text, /root \/srv\/raftlab;/, `root ${dist};`);
  text = change(
    text,
    /include \/etc\/nginx\/raftlab-headers.conf;/,
    `include ${folder}/raftlab-headers.conf;`,
  );
  return hasBrotli ? text : change(text, /^ *location \/toolchain\/ \{\n *brotli_static on;\n *\}\n/m, '');
}

before(async () => {
  if (skip) return;
  folder = mkdtempSync(`${tmpdir()}/raftlab-nginx-`);
  const headers = spawnSync(process.execPath, ['scripts/headers.mjs', 'nginx', 'dist'], {
    cwd: join(root, 'site'),
    encoding: 'utf8',
  });
  assert.equal(headers.status, 0, headers.stderr);
  writeFileSync(`${folder}/raftlab-headers.conf`, headers.stdout);

  // Find a free port.
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  probe.close();
  url = `http://127.0.0.1:${port}/`;

  writeFileSync(
    `${folder}/main.conf`,
    `${process.getuid?.() === 0 ? 'user root;\n' : ''}daemon off;\nworker_processes 1;\npid ${folder}/pid;\nerror_log stderr;\n` +
      `${hasBrotli ? `load_module ${brotliModule};\n` : ''}events {}\nhttp {\n` +
      ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
        .map((t) => `${t}_temp_path ${folder}/${t};\n`)
        .join('') +
      `access_log off;\ninclude /etc/nginx/mime.types;\ndefault_type application/octet-stream;\n${localConfig(port)}}\n`,
  );

  server = spawn(nginx!, ['-c', `${folder}/main.conf`, '-p', folder], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let errorLog = '';
  server.stderr!.on('data', (d: Buffer) => {
    errorLog += d.toString();
  });

  for (let i = 0; ; i++) {
    if (
      await fetch(url).then(
        () => true,
        () => false,
      )
    )
      break;
    if (i === 100 || server.exitCode !== null) throw new Error(`nginx does not answer: ${errorLog}`);
    await new Promise((go) => setTimeout(go, 100));
  }
});
after(async () => {
  if (!server) return;
  const ended = once(server, 'exit');
  server.kill('SIGTERM');
  await ended;
  rmSync(folder, { recursive: true, force: true });
});

test('nginx sends the headers, the types and the compressed copies', { skip }, async () => {
  const all = parseHeadersFile(readFileSync(join(dist, '_headers'), 'utf8'));
  const asset = `_astro/${readdirSync(join(dist, '_astro')).find((f) => f.endsWith('.js'))!}`;
  for (const [path, status, type] of [
    ['', 200, 'text/html'],
    ['zh/playground/', 200, 'text/html'],
    ['sw.js', 200, 'application/javascript'],
    [asset, 200, 'application/javascript'],
    [publishedPath(dist, 'cluster.wasm'), 200, 'application/wasm'],
    [publishedPath(dist, 'manifest.json'), 200, 'application/json'],
    ['nothing/here', 404, 'text/html'],
    ['_astro/none.js', 404, 'text/html'],
  ] as const) {
    const r = await fetch(url + path);
    assert.equal(r.status, status, path);
    assert.equal(r.headers.get('content-type'), type, path);
    // A missing file must get the headers of the 404 page, so that it isn't cached as an immutable asset.
    const wanted = headersOf(all, status === 404 ? '/404.html' : `/${path}`);
    for (const [name, value] of Object.entries({ 'cache-control': 'no-cache', ...wanted }))
      assert.equal(r.headers.get(name), value, `${path}: ${name}`);
    if (status === 404) assert.match(await r.text(), /<html/);
    else await r.arrayBuffer();
  }

  assert.match((await fetch(url + asset)).headers.get('cache-control')!, /immutable/);
  const moved = await fetch(`${url}playground`, { redirect: 'manual' });
  assert.deepEqual([moved.status, moved.headers.get('location')], [301, '/playground/']);

  for (const [path, encoding] of [
    [publishedPath(dist, 'cluster.wasm'), 'gzip'],
    ...(hasBrotli
      ? [
          [publishedPath(dist, 'compile.wasm'), 'br'],
          [publishedPath(dist, 'objects.pack'), 'br'],
        ]
      : []),
  ]) {
    const r = await fetch(url + path!, { headers: { 'accept-encoding': 'br, gzip' } });
    assert.equal(r.headers.get('content-encoding'), encoding, path);
    await r.arrayBuffer();
  }
});

test('the website works behind nginx, within its content security policy', { skip }, async () => {
  const site = await openSite({ serviceWorkers: 'block' }, url);
  try {
    const { page, errors } = await site.open('playground/');
    await page.waitForSelector('.raftlab-player .node');
    await page.waitForSelector('.node.leader');
    assert.deepEqual(errors, []);
  } finally {
    await site.close();
  }
});
