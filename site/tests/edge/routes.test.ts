// Tests the routes, limits and input validation of the Cloudflare Worker (wasm/edge), which stores shared runs behind
// short links. The tests start the Worker locally in workerd, Cloudflare's runtime.
//
// A run is uploaded as a text script or as a binary trace. The ID of a stored script starts with "r", and the ID of a
// trace with "t". A trace consists of the 7 bytes "RAFTLAB", a version byte, a JSON header, the records (simulator
// events), and a 32-byte hash.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { outDir, readManifest, startEdge } from '../../scripts/edge.mjs';
import { headersOf, parseHeadersFile } from '../../scripts/headers.mjs';
import { publishedPath } from '../../scripts/large-files.ts';
import { ENGINE_VERSION } from '../../src/cluster/share.ts';
import {
  type Edge,
  openStore,
  SCRIPT,
  SCRIPT_TYPE,
  type Sent,
  sampleRun,
  send,
  TRACE_TYPE,
  withoutGo,
} from './worker.ts';

const highLimits = {
  WRITES: { namespace_id: '1', simple: { limit: 10_000, period: 60 as const } },
  READS: { namespace_id: '2', simple: { limit: 10_000, period: 60 as const } },
};
let edge: Edge;
const good = sampleRun();
before(async () => {
  edge = await startEdge({ limits: highLimits });
});
after(async () => {
  await edge?.close();
});

const keys = async (e: Edge = edge): Promise<{ name: string; expiration?: number }[]> =>
  (await (await openStore(e)).list()).keys;
const get = (path: string, init: RequestInit = {}): Promise<Response> =>
  fetch(edge.url + path, { redirect: 'manual', ...init });

/**
 * Asserts the headers that keep a browser from executing a response, sniffing its type, or sharing it across origins.
 */
function assertSecurityHeaders(r: Response): void {
  assert.match(r.headers.get('content-security-policy')!, /default-src 'none'.*sandbox/);
  assert.equal(r.headers.get('x-content-type-options'), 'nosniff');
  assert.equal(r.headers.get('cross-origin-resource-policy'), 'same-origin');
  assert.equal(r.headers.get('access-control-allow-origin'), null);
}

async function assertRefused(r: Response, status: number, code: string, says: RegExp): Promise<void> {
  const text = await r.text();
  assert.equal(r.status, status, text);
  assert.equal(r.headers.get('content-type'), 'application/json');
  assert.equal(r.headers.get('cache-control'), 'no-store');
  assertSecurityHeaders(r);
  const body = JSON.parse(text) as { code: string; error: string };
  assert.equal(body.code, code);
  assert.match(body.error, says);
}

test('a run is stored under its content hash with an expiry date, and returned unchanged', async () => {
  for (const [type, body, kind, back] of [
    [SCRIPT_TYPE, good.run, 'r', Buffer.from(good.run)],
    [TRACE_TYPE, good.trace, 't', Buffer.from(good.trace)],
  ] as const) {
    const first = await send(edge.url, body, { type });
    assert.equal(first.status, 201);
    assertSecurityHeaders(first);
    const created = (await first.json()) as { id: string; link: string; until: string };
    assert.match(created.id, new RegExp(`^${kind}[\\w-]{20}$`));
    assert.equal(created.link, `/s/${created.id}`);

    const again = await send(edge.url, body, { type });
    assert.equal(again.status, 201);
    assert.equal(
      ((await again.json()) as typeof created).link,
      created.link,
      'the same run has the same link',
    );

    const key = (await keys()).find((k) => k.name === created.id)!;
    const days = (key.expiration! - Date.now() / 1000) / 86_400;
    assert.ok(Math.abs(days - edge.days) < 0.1, `${days} days`);
    assert.ok(
      Math.abs(Date.parse(created.until) / 1000 - key.expiration!) < 60,
      'the page is told the truth',
    );

    const r = await get(`api/runs/${created.id}`);
    assert.equal(r.status, 200);
    assertSecurityHeaders(r);
    assert.equal(r.headers.get('content-type'), type);
    assert.match(
      r.headers.get('content-disposition')!,
      /^attachment; filename="[rt][\w-]{20}\.(run|trace)"$/,
    );
    assert.match(r.headers.get('cache-control')!, /immutable/);
    assert.deepEqual(Buffer.from(await r.arrayBuffer()), back);

    const head = await get(`api/runs/${created.id}`, { method: 'HEAD' });
    assert.equal(head.status, 200);
    assert.equal((await head.arrayBuffer()).byteLength, 0);

    const page = kind === 'r' ? 'playground' : 'run';
    for (const [language, folder] of [
      ['en', ''],
      ['zh-CN,zh;q=0.9', 'zh/'],
      ['de,zh', ''],
    ] as const) {
      const s = await get(`s/${created.id}`, { headers: { 'accept-language': language } });
      assert.equal(s.status, 302);
      assert.equal(s.headers.get('location'), `/${folder}${page}/#s1.${created.id}`);
      assertSecurityHeaders(s);
    }
  }
});

test('equivalent scripts get the same link', async () => {
  const { id } = (await (await send(edge.url, good.run)).json()) as { id: string };
  const script = SCRIPT.replace('kind raft\nservers 3\n', 'servers 3\nkind raft\n') + '\n\n';
  const other = await send(edge.url, good.run.replace(SCRIPT, script), {
    type: `${SCRIPT_TYPE}; charset=utf-8`,
  });
  assert.equal(((await other.json()) as { id: string }).id, id);
});

test('sharing a run again renews its expiry date', async () => {
  const run = sampleRun(SCRIPT.replace('seed 7', 'seed 8')).run;
  const { id } = (await (await send(edge.url, run)).json()) as { id: string };
  const kv = await openStore(edge);
  await kv.put(id, (await kv.get(id))!, { expirationTtl: 3600 });
  assert.equal((await send(edge.url, run)).status, 201);
  const key = (await keys()).find((k) => k.name === id)!;
  assert.ok(key.expiration! - Date.now() / 1000 > (edge.days - 1) * 86_400);
});

test('unknown runs, malformed IDs and unknown routes get 404', async () => {
  const none = `r${'A'.repeat(20)}`;
  for (const path of [`api/runs/${none}`, `s/${none}`])
    await assertRefused(await get(path), 404, 'gone', /180 days/);

  for (const path of [`api/runs/r${'A'.repeat(19)}%`, 's/%ff', 's/%']) {
    const r = await get(path);
    assert.equal(r.status, 404);
    assert.equal(((await r.json()) as { code: string }).code, 'id');
  }

  for (const id of [
    '',
    'x',
    `${none}A`,
    `q${'A'.repeat(20)}`,
    `${none}/x`,
    '%00',
    '..%2f..%2fx',
    'r%2e'.padEnd(30, 'A'),
  ]) {
    await assertRefused(await get(`api/runs/${id}`), 404, 'id', /r or t, followed by 20/);
    if (id) await assertRefused(await get(`s/${id}`), 404, 'id', /r or t, followed by 20/);
  }

  for (const path of ['api/', 'api/x', 'api/Runs', 'api//runs'])
    await assertRefused(await get(path), 404, 'no-route', /POST \/api\/runs/);
});

test('unsupported methods get 405', async () => {
  for (const [path, method, allow] of [
    ['api/runs', 'GET', 'POST'],
    ['api/runs', 'PUT', 'POST'],
    ['api/runs', 'OPTIONS', 'POST'],
    ['api/runs/x', 'POST', 'GET, HEAD'],
    ['api/runs/x', 'DELETE', 'GET, HEAD'],
    ['s/x', 'POST', 'GET, HEAD'],
    ['s/x', 'PATCH', 'GET, HEAD'],
  ] as const) {
    const r = await get(path, { method });
    assert.equal(r.headers.get('allow'), allow);
    await assertRefused(r, 405, 'method', /expected/);
  }
});

const bytes = (...parts: (string | Uint8Array)[]): Uint8Array =>
  Buffer.concat(parts.map((p) => Buffer.from(p as Uint8Array)));

/** Returns a copy with one byte changed. A negative position counts from the end. */
const withByte = (b: Uint8Array, at: number, to: number): Uint8Array => {
  const c = Uint8Array.from(b);
  c[at < 0 ? c.length + at : at] = to;
  return c;
};

test('each kind of invalid input gets a specific error, and is not stored', async () => {
  const before = await keys();
  const hash = 'a'.repeat(64);
  const text = (script: string, head = `raftlab-run 1\nengine ${ENGINE_VERSION}\nhash ${hash}\n`): string =>
    head + script;
  const T: Sent = { type: TRACE_TYPE };

  // Each case has a name, a body and request options, and then the expected status, error code and message.
  const cases: [string, string | Uint8Array, Sent, number, string, RegExp][] = [
    ['no type', good.run, { type: null }, 415, 'type', /expected Content-Type/],
    ['text', good.run, { type: 'text/plain' }, 415, 'type', /text\/plain/],
    ['html', good.run, { type: 'text/html' }, 415, 'type', /text\/html/],
    ['a form', good.run, { type: 'application/x-www-form-urlencoded' }, 415, 'type', /form/],
    ['a broken type', good.run, { type: `${SCRIPT_TYPE}; ;=` }, 415, 'type', /expected/],
    [
      'packed',
      gzipSync(good.run),
      { headers: { 'content-encoding': 'gzip' } },
      415,
      'encoding',
      /no Content-Encoding/,
    ],
    [
      'another site',
      good.run,
      { headers: { origin: 'https://evil.example' } },
      403,
      'origin',
      /evil\.example/,
    ],
    ['no site', good.run, { headers: { origin: 'null' } }, 403, 'origin', /null/],
    ['nothing', '', {}, 422, 'content', /line 1: expected "raftlab-run 1"/],
    ['html as a run', '<script>alert(1)</script>', {}, 422, 'content', /line 1/],
    ['another version', good.run.replace('raftlab-run 1', 'raftlab-run 2'), {}, 422, 'content', /line 1/],
    [
      'another engine',
      good.run.replace(`engine ${ENGINE_VERSION}`, 'engine 0'),
      {},
      422,
      'content',
      /line 2/,
    ],
    ['no hash', good.run.replace(/hash .*\n/, ''), {}, 422, 'content', /line 3/],
    ['a short hash', good.run.replace(/hash .*\n/, 'hash abc\n'), {}, 422, 'content', /line 3/],
    ['no script', text(''), {}, 422, 'content', /expected raftlab-cluster 1/],
    ['a newer script', text('raftlab-cluster 2\n'), {}, 422, 'content', /version/],
    ['an unknown word', text('raftlab-cluster 1\nfly\n'), {}, 422, 'content', /line 2: unknown word "fly"/],
    [
      'an unknown action',
      text('raftlab-cluster 1\nat 1 <img src=x onerror=alert(1)>\n'),
      {},
      422,
      'content',
      /unknown action/,
    ],
    [
      'an unknown server',
      text('raftlab-cluster 1\nservers 3\nat 1 crash S4\n'),
      {},
      422,
      'content',
      /unknown name "S4"/,
    ],
    ['an unknown setting', text('raftlab-cluster 1\nset speed 3\n'), {}, 422, 'content', /unknown setting/],
    ['a setting out of range', text('raftlab-cluster 1\nset loss NaN\n'), {}, 422, 'content', /loss/],
    ['ten servers', text('raftlab-cluster 1\nservers 10\n'), {}, 422, 'content', /1 to 9/],
    ['a year', text('raftlab-cluster 1\nuntil 31536000000000000\n'), {}, 422, 'content', /a day at most/],
    [
      'going back',
      text('raftlab-cluster 1\nat 5 wait\nat 4 wait\n'),
      {},
      422,
      'content',
      /chronological order/,
    ],
    [
      'no UTF-8',
      bytes(text('raftlab-cluster 1\nat 1 propose S1 1 '), [0xff, 0xfe] as unknown as Uint8Array, '\n'),
      {},
      422,
      'content',
      /UTF-8/,
    ],
    [
      'control characters',
      text('raftlab-cluster 1\nat 1 propose S1 1 \u0007\n'),
      {},
      422,
      'content',
      /control character/,
    ],
    [
      'a long line',
      text(`raftlab-cluster 1\nat 1 propose S1 1 ${'x'.repeat(5000)}\n`),
      {},
      422,
      'content',
      /at most 4096/,
    ],
    ['a trace as a run', good.trace, {}, 422, 'content', /line 1/],
    ['a run as a trace', good.run, T, 422, 'content', /does not start with RAFTLAB/],
    ['half a trace', good.trace.subarray(0, good.trace.length >> 1), T, 422, 'content', /record|byte/],
    ['a changed record', withByte(good.trace, good.trace.length >> 1, 0x7f), T, 422, 'content', /trace/],
    ['a changed hash', withByte(good.trace, -1, good.trace.at(-1)! ^ 1), T, 422, 'content', /damaged/],
    ['bytes after the end', bytes(good.trace, 'more'), T, 422, 'content', /32-byte hash/],
    ['a trace of another version', withByte(good.trace, 7, 9), T, 422, 'content', /version 9/],
    ['a header that is no JSON', withByte(good.trace, 10, 0), T, 422, 'content', /header/],
    [
      'a huge number of servers',
      bytes(good.trace.subarray(0, 8), ...header('{"servers":1000000,"seed":1}'), records()),
      T,
      422,
      'content',
      /1 to 64 nodes/,
    ],
    [
      'no servers',
      bytes(good.trace.subarray(0, 8), ...header('{"seed":1}'), records()),
      T,
      422,
      'content',
      /1 to 64 nodes/,
    ],
    [
      'records of nodes that are none',
      bytes(good.trace.subarray(0, 8), ...header('{"servers":1}'), records()),
      T,
      422,
      'content',
      /header declares 1 nodes/,
    ],
    [
      'a fat header',
      bytes(
        good.trace.subarray(0, 8),
        ...header(`{"servers":3,"clients":1,"lab":"${'x'.repeat(70_000)}"}`),
        records(),
      ),
      T,
      422,
      'content',
      /at most 65536/,
    ],
  ];

  for (const [name, body, sent, status, code, says] of cases) {
    await assertRefused(await send(edge.url, body, sent), status, code, says).catch((e: unknown) => {
      throw new Error(`${name}: ${String(e)}`);
    });
  }
  assert.deepEqual(await keys(), before);
});

/** Encodes a trace's header: the length of the JSON as a varint, followed by the JSON itself. */
function header(json: string): Uint8Array[] {
  const n: number[] = [];
  let left = Buffer.byteLength(json);
  for (; left > 127; left >>= 7) n.push((left & 127) | 128);
  return [Uint8Array.from([...n, left]), Buffer.from(json)];
}

/** Returns the bytes of the sample trace after its header: the records and the hash. */
function records(): Uint8Array {
  let n = 0,
    at = 8;
  for (let shift = 0; ; shift += 7) {
    const b = good.trace[at++]!;
    n |= (b & 127) << shift;
    if (b < 128) break;
  }
  return good.trace.subarray(at + n);
}

test('unknown fields of a trace’s header are dropped', async () => {
  const own = bytes(
    good.trace.subarray(0, 8),
    ...header('{"servers":3,"clients":1,"seed":7,"payload":"<script>alert(1)</script>"}'),
    records(),
  );
  const r = await send(edge.url, own, { type: TRACE_TYPE });
  assert.equal(r.status, 201);
  const { id } = (await r.json()) as { id: string };
  const back = Buffer.from(await (await get(`api/runs/${id}`)).arrayBuffer());
  assert.ok(!back.includes('alert'));
  assert.deepEqual(back.subarray(-32), Buffer.from(good.trace.subarray(-32)));
});

test('size limits apply with and without Content-Length', async () => {
  const before = await keys();
  const big = `raftlab-run 1\nengine ${ENGINE_VERSION}\nhash ${'a'.repeat(64)}\nraftlab-cluster 1\n${'set loss 0.1\n'.repeat(22_000)}`;
  await assertRefused(await send(edge.url, big), 413, 'size', /262144/);
  await assertRefused(
    await send(edge.url, Buffer.alloc((1 << 20) + 1), { type: TRACE_TYPE }),
    413,
    'size',
    /1048576/,
  );

  // A streamed body has no Content-Length.
  const stream = new ReadableStream({
    pull(c) {
      c.enqueue(Buffer.alloc(65_536));
      if (++sent === 64) c.close();
    },
  });
  let sent = 0;
  await assertRefused(
    await fetch(`${edge.url}api/runs`, {
      method: 'POST',
      headers: { 'content-type': TRACE_TYPE },
      body: stream,
      duplex: 'half',
    } as RequestInit),
    413,
    'size',
    /1048576/,
  );

  // A trace with very many tiny records (3 bytes each) must not exhaust the Worker's memory.
  const tiny = bytes(
    good.trace.subarray(0, 8),
    ...header('{"servers":1}'),
    Buffer.alloc(1_000_000, Buffer.from([48, 0, 0])),
  );
  await assertRefused(await send(edge.url, tiny, { type: TRACE_TYPE }), 422, 'content', /trace/);
  assert.deepEqual(await keys(), before);
});

test('a trace of nearly 1 MB is stored', async () => {
  const long = sampleRun(
    SCRIPT.replace('until 2000000000', 'until 60000000000').replace('servers 3', 'servers 5'),
  );
  assert.ok(long.trace.length > 500_000 && long.trace.length < 1 << 20, `${long.trace.length} bytes`);
  assert.equal((await send(edge.url, long.trace, { type: TRACE_TYPE })).status, 201);
});

test('a client that sends too many requests in a minute is told to wait', async () => {
  // Lower the limit to two requests per minute, so that the test exceeds it even on a slow machine.
  const two = { simple: { limit: 2, period: 60 as const } };
  const strict = await startEdge({
    limits: { WRITES: { namespace_id: '1', ...two }, READS: { namespace_id: '2', ...two } },
  });
  try {
    assert.deepEqual(Object.keys(strict.limits), ['WRITES', 'READS'], 'as deployed');
    for (const [ask, status] of [
      [() => send(strict.url, 'rubbish', { headers: { 'cf-connecting-ip': '192.0.2.1' } }), 422],
      [() => fetch(`${strict.url}api/runs/r${'A'.repeat(20)}`), 404],
    ] as const) {
      let passed = 0;
      let r = await ask();
      for (; r.status !== 429; r = await ask()) {
        assert.equal(r.status, status);
        await r.arrayBuffer();
        passed++;
      }
      assert.ok(passed >= 2, `${passed} requests`);
      assert.equal(r.headers.get('retry-after'), '60');
      await assertRefused(r, 429, 'rate', /a minute/);
    }
    assert.deepEqual(await keys(strict), []);
  } finally {
    await strict.close();
  }
});

test('static files are served with the headers in _headers', async () => {
  const all = parseHeadersFile(readFileSync(`${outDir}/site/_headers`, 'utf8'));
  const asset = `_astro/${readdirSync(`${outDir}/site/_astro`).find((f) => f.endsWith('.js'))!}`;
  for (const path of [
    '',
    'playground/',
    'zh/playground/',
    'sw.js',
    'share.json',
    publishedPath(`${outDir}/site`, 'cluster.wasm'),
    asset,
  ]) {
    const r = await get(path, { headers: { 'accept-encoding': 'br' } });
    assert.equal(r.status, 200, path);
    assert.ok(r.headers.get('etag'), 'the platform’s own');
    for (const [name, value] of Object.entries(headersOf(all, `/${path}`)))
      assert.equal(r.headers.get(name), value, `${path}: ${name}`);
    await r.arrayBuffer();
  }

  assert.match((await get(asset)).headers.get('cache-control')!, /max-age=31536000, immutable/);
  assert.match((await get('')).headers.get('cache-control')!, /max-age=0/);
  const policy = (await get('')).headers.get('content-security-policy')!;
  assert.ok(
    !/script-src[^;]*unsafe-inline/.test(policy) &&
      policy.includes("'wasm-unsafe-eval'") &&
      policy.includes("'sha256-"),
  );

  for (const path of ['_headers', 'nothing', 'wp-login.php', 'api', 's']) {
    const r = await get(path);
    assert.equal(r.status, 404);
    assert.match(await r.text(), /<html/, `${path}: the site’s own page`);
  }

  const packed = await get(publishedPath(`${outDir}/site`, 'cluster.wasm'), {
    headers: { 'accept-encoding': 'br' },
  });
  assert.equal(packed.headers.get('content-type'), 'application/wasm');
  assert.equal(packed.headers.get('content-encoding'), 'br');
});

test('only dynamic routes reach the Go program', async () => {
  // A stub replaces the Go program, and answers 418 to every request that reaches it.
  const { ask, close } = await withoutGo();
  try {
    for (const path of ['api/runs', 'api/x', 's/x']) assert.equal(await ask(path), 418, path);
    for (const path of [
      '',
      'nothing',
      'wp-login.php',
      'api',
      's',
      'apis/x',
      'S/x',
      'playground/x?api=/api/runs',
      'playground/',
      'sw.js',
      'share.json',
      publishedPath(`${outDir}/site`, 'cluster.wasm'),
    ])
      assert.notEqual(await ask(path), 418, path);
  } finally {
    await close();
  }
});

test('if the Go program cannot start or crashes, routes answer 503 "busy" and static files still work', async () => {
  // These helpers assemble tiny WebAssembly modules, which replace the Go program.
  const string = (s: string): number[] => [s.length, ...Buffer.from(s)];
  const section = (id: number, ...content: number[]): number[] => [id, content.length, ...content];
  const wasm = (...sections: number[][]): Uint8Array =>
    Uint8Array.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...sections.flat()]);

  for (const [what, module] of [
    // This module has an unknown import, so instantiating it fails. That imitates running out of memory at startup.
    [
      'no instance',
      wasm(section(1, 1, 0x60, 0, 0), section(2, 1, ...string('nobody'), ...string('there'), 0, 0)),
    ],
    // This module exports the memory and the function `run` that Go's loader needs, but `run` traps.
    [
      'a trap',
      wasm(
        section(1, 1, 0x60, 2, 0x7f, 0x7f, 0),
        section(3, 1, 0),
        section(5, 1, 0, 1),
        section(7, 2, ...string('mem'), 2, 0, ...string('run'), 0, 0),
        section(10, 1, 3, 0, 0, 0x0b),
      ),
    ],
  ] as const) {
    const manifest = readManifest();
    manifest.modules['app.wasm'] = { type: 'wasm', contents: Buffer.from(module) };
    let output = '';
    const broken = await startEdge({
      manifest,
      onLog: (message: string) => {
        output += message;
      },
    });

    try {
      for (const [path, init] of [
        ['api/runs', { method: 'POST', body: good.run, headers: { 'content-type': SCRIPT_TYPE } }],
        [`api/runs/r${'A'.repeat(20)}`, {}],
        [`s/r${'A'.repeat(20)}`, { redirect: 'manual' }],
      ] as const) {
        const r = await fetch(broken.url + path, { ...init });
        assert.equal(r.status, 503, `${what}: ${path}`);
        assert.equal(r.headers.get('cache-control'), 'no-store');
        assert.equal(r.headers.get('x-content-type-options'), 'nosniff');
        const { code, error } = (await r.json()) as { code: string; error: string };
        assert.equal(code, 'busy', what);
        assert.match(error, /try again, or use the long link/);
      }
      assert.equal((await fetch(broken.url)).status, 200, `${what}: the page`);
      assert.match(output, /edge: Go does not answer/, what);
      assert.deepEqual(await keys(broken), []);
    } finally {
      await broken.close();
    }
  }
});
