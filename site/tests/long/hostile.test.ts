// Sends hostile requests to the Cloudflare Worker in a local workerd (Cloudflare's runtime). The requests are
// generated from a fixed seed. No request may cause a 5xx status or a hang, and no upload may be stored.
//
// workerd rejects malformed HTTP without calling the Worker, sometimes with a 5xx status. To recognize that case, the
// test repeats the malformed request against a control Worker that always answers 200. If the same 5xx status comes
// back, workerd produced it, and the test ignores it.
import assert from 'node:assert/strict';
import { Agent, request } from 'node:http';
import { connect } from 'node:net';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { startEdge, startWorker } from '../../scripts/edge.mjs';
import { TEST_ALL } from '../cases.ts';
import { openStore, SCRIPT_TYPE, sampleRun, send, TRACE_TYPE } from '../edge/worker.ts';

const COUNT = TEST_ALL ? 1000 : 200;
const CONCURRENCY = 4;
/** The timeout of a request. It is so long that only a hang reaches it, even on a busy machine. */
const TIMEOUT_MS = 600_000;
const good = sampleRun();
let edge: Awaited<ReturnType<typeof startEdge>>;
let control: Awaited<ReturnType<typeof startWorker>>;
let controlURL: URL;

// Reuse connections, as browsers do. If the Worker responds before it has read a request's body, the next request on
// that connection can break, and the test must notice that.
//
// The short timeout drops idle connections before workerd does, so that no request uses a connection that is closing.
const agent = new Agent({ keepAlive: true, timeout: 1000 });

/** Discards the output of workerd, which logs each malformed request at length. */
const discardOutput = (): void => {};

before(async () => {
  const highLimit = { simple: { limit: 1_000_000, period: 60 as const } };
  // Raise the rate limits, so that every request reaches the parsers. routes.test.ts tests the limits.
  edge = await startEdge({
    onLog: discardOutput,
    limits: { WRITES: { namespace_id: '1', ...highLimit }, READS: { namespace_id: '2', ...highLimit } },
  });

  const contents = 'export default { fetch: () => new Response("reached") }';
  const manifest = { mainModule: 'control.mjs', modules: { 'control.mjs': { type: 'esm', contents } } };
  control = await startWorker({ manifest }, { onLog: discardOutput });
  controlURL = new URL(control.url);
});
after(async () => {
  agent.destroy();
  await edge?.close();
  await control?.close();
});

let state = 42;
/** Returns a deterministic pseudorandom integer in [0, n), using the mulberry32 generator. */
function random(n: number): number {
  state = (state + 0x6d2b79f5) | 0;
  let t = Math.imul(state ^ (state >>> 15), 1 | state);
  t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
  return ((t ^ (t >>> 14)) >>> 0) % n;
}

const pick = <T>(list: readonly T[]): T => list[random(list.length)]!;
const noise = (n: number): Buffer => Buffer.from(Array.from({ length: n }, () => random(256)));
const bad = [
  '<script>alert(1)</script>',
  '../../etc/passwd',
  "' OR 1=1 --",
  '{{7*7}}',
  '%00',
  '\u202e',
  '💥',
  'A'.repeat(3000),
  '\\',
  '${jndi:ldap://x}',
  '\r\nSet-Cookie: a=b',
  '__proto__',
];
const unknownId = `r${'A'.repeat(20)}`;

interface HostileRequest {
  method?: string;
  path: string;
  headers?: Record<string, string>;
  body?: Buffer;
  /** Whether to use a separate connection. */
  alone?: boolean;
  /** Whether to send the body in chunks, without Content-Length. */
  chunked?: boolean;
  /** Bytes to write directly to the socket. If set, the other fields are ignored. */
  raw?: string;
}

const post = (
  body: string | Uint8Array,
  type: string = SCRIPT_TYPE,
  more: Partial<HostileRequest> = {},
): HostileRequest => ({
  method: 'POST',
  path: '/api/runs',
  ...more,
  headers: { 'content-type': type, ...more.headers },
  body: Buffer.from(body as Uint8Array),
});

/** Returns the sample trace, either truncated or with one byte changed after the header. */
function brokenTrace(): Uint8Array {
  const from = good.trace.length >> 2; // past the header
  if (random(3) === 0) return good.trace.subarray(0, random(good.trace.length));
  const t = Uint8Array.from(good.trace);
  const at = from + random(t.length - from);
  t[at] = t[at]! ^ (1 + random(255));
  return t;
}

/** Returns the sample script with an invalid line at a random position after the header. */
function brokenRun(): string {
  const lines = good.run.split('\n');
  const line = pick([
    'fly',
    `at 1 ${pick(bad)}`,
    'at -1 wait',
    'servers 99',
    'set x 1',
    'load S1 x 1',
    'until 1e9',
    'at 1 crash S99',
    `kind ${pick(bad)}`,
    '\u0000',
    'raftlab-cluster 1',
    `hash ${pick(bad)}`,
    'at 1 work S1 5',
    'at 1 work C1 -1',
    'at 1 work C1 1e3',
    'at 1 client S1 put - k v',
    'at 1 client C1 fly - k',
    'at 1 crash C1',
    'at 1 partition S1,,S2',
    'at 1 set electionMs NaN 1',
    'at 1 propose S1 99999 x',
    'at 1 wait\r',
    '\ufeffwait',
  ]);
  lines.splice(5 + random(lines.length - 6), 0, line);
  return lines.join('\n');
}

interface Kind {
  make: () => HostileRequest;
  /** The acceptable statuses, where 0 means a closed connection. By default, any status below 500 is acceptable. */
  answers?: readonly number[];
  /** Whether the request is malformed HTTP, which workerd may answer without calling the Worker. */
  engine?: boolean;
}

const kinds: Record<string, Kind> = {
  'a broken trace': { make: () => post(brokenTrace(), TRACE_TYPE), answers: [422] },
  'a broken run': { make: () => post(brokenRun()), answers: [422] },
  'noise as a trace': { make: () => post(noise(random(4000)), TRACE_TYPE), answers: [422] },
  'noise after the magic': {
    make: () => post(Buffer.concat([Buffer.from('RAFTLAB\x01'), noise(random(4000))]), TRACE_TYPE),
    answers: [422],
  },
  'noise as a run': {
    make: () =>
      post(
        pick([
          noise(random(4000)),
          Buffer.from(good.run, 'utf16le'),
          Buffer.from(`\ufeff${good.run}`),
          Buffer.from(good.run.replaceAll('\n', '\r\n')),
          gzipSync(good.run),
        ]),
      ),
    answers: [422],
  },
  'a wrong type': {
    make: () =>
      post(
        good.run,
        pick([
          'text/html',
          'image/svg+xml',
          'application/javascript',
          'multipart/form-data; boundary=x',
          'application/json',
          TRACE_TYPE,
          '/',
          ';',
          'a'.repeat(500),
        ]),
      ),
    answers: [415, 422],
  },
  'a wrong encoding': {
    make: () =>
      post(gzipSync(good.run), SCRIPT_TYPE, {
        headers: { 'content-encoding': pick(['gzip', 'br', 'deflate, gzip', 'x']) },
      }),
    answers: [415],
  },
  'another site': {
    make: () =>
      post(good.run, SCRIPT_TYPE, {
        headers: {
          origin: pick([
            'null',
            'https://evil.example',
            'http://127.0.0.1',
            'x',
            'https://127.0.0.1:1@evil.example',
          ]),
        },
      }),
    answers: [403],
  },
  'too large': {
    make: () =>
      post(
        random(2) ? Buffer.alloc((1 << 20) + 1 + random(1 << 20)) : good.run + 'until 5\n'.repeat(150_000),
        pick([TRACE_TYPE, SCRIPT_TYPE]),
        { chunked: random(2) === 0 },
      ),
    answers: [413],
  },
  // The Worker stops reading a body this large, so the connection may close before the response arrives.
  'far too large': {
    make: () => post(Buffer.alloc(24 << 20), TRACE_TYPE, { alone: true, chunked: random(2) === 0 }),
    answers: [413, 0],
  },
  'large at a wrong place': {
    make: () =>
      post(Buffer.alloc(400_000 + random(400_000)), pick(['text/html', SCRIPT_TYPE]), {
        path: pick(['/api/runs/x', '/s/x', '/api/nothing', '/api/%ff']),
        method: pick(['POST', 'PUT', 'PATCH', 'DELETE']),
      }),
    answers: [404, 405],
  },
  // Requests for static files are answered without reading the body, so the connection may close.
  'large to the files': {
    make: () =>
      post(Buffer.alloc(400_000 + random(400_000)), 'text/html', {
        path: pick(['/nothing', '/playground/', '/sw.js']),
        method: pick(['POST', 'PUT', 'DELETE']),
        alone: true,
      }),
    answers: [405, 0],
  },
  'a huge count': {
    make: () =>
      post(
        Buffer.concat([
          Buffer.from('RAFTLAB\x01\x0d{"servers":1}'),
          Buffer.from([pick([1, 16, 23]), 0, 0x80 | random(128), 0x10]),
          Buffer.from([0xff, 0xff, 0xff, 0xff, 0x7f]),
          noise(40),
        ]),
        TRACE_TYPE,
      ),
    answers: [422],
  },
  'a million tiny records': {
    make: () =>
      post(
        Buffer.concat([
          Buffer.from('RAFTLAB\x01\x0d{"servers":1}'),
          Buffer.alloc(600_000 + random(300_000), Buffer.from([48, 0, 0])),
        ]),
        TRACE_TYPE,
      ),
    answers: [422],
  },
  'deep JSON': {
    make: () =>
      post(
        Buffer.concat([
          Buffer.from('RAFTLAB\x01\xa0\x9c\x01', 'latin1'),
          Buffer.alloc(20_000, '{"extra":'),
          noise(99),
        ]),
        TRACE_TYPE,
      ),
    answers: [422],
  },
  'an odd ID': {
    make: () => ({
      path:
        pick(['/s/', '/api/runs/']) +
        pick([
          encodeURIComponent(pick(bad)),
          '%',
          '%ff%fe',
          '%2e%2e%2f',
          `r${'A'.repeat(random(60))}`,
          `r${'%41'.repeat(20)}`,
          unknownId,
        ]),
    }),
    answers: [404],
  },
  'an odd route': {
    make: () => ({
      path:
        pick(['/api/', '/s/', '/api/runs', '/']) +
        pick([
          '../x',
          '//x',
          encodeURIComponent(pick(bad)),
          `?${encodeURIComponent(pick(bad))}`,
          '.env',
          'wp-login.php',
          '%5c..%5c',
        ]),
    }),
    answers: [200, 301, 302, 307, 308, 404, 405],
  },
  'an odd method': {
    make: () => ({
      path: pick(['/api/runs', '/s/x', `/api/runs/${unknownId}`, '/playground/']),
      method: pick(['PUT', 'DELETE', 'PATCH', 'OPTIONS', 'PROPFIND']),
    }),
    answers: [405],
  },
  'odd headers': {
    make: () => ({
      path: `/s/${unknownId}`,
      headers: {
        'accept-language': 'zh,'.repeat(random(500) + 1),
        'x-forwarded-for': 'x'.repeat(random(4000)),
        range: 'bytes=9-1',
        'if-none-match': '*',
        'cf-connecting-ip': pick(['', '::1', 'x'.repeat(2000)]),
      },
    }),
    answers: [404],
  },
  'broken HTTP': {
    engine: true,
    make: () => ({
      path: '',
      raw: pick([
        'GET /s/x',
        'GET /s/\x00 HTTP/1.1\r\nHost: x\r\n\r\n',
        'POST /api/runs HTTP/1.1\r\nHost: x\r\nContent-Length: -5\r\n\r\n',
        `POST /api/runs HTTP/1.1\r\nHost: x\r\nContent-Type: ${SCRIPT_TYPE}\r\nContent-Length: 50\r\n\r\nshort`,
        'POST /api/runs HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nZZ\r\n',
        'X'.repeat(9000),
        'GET /s/x HTTP/1.1\r\nHost: a b\r\n\r\n',
        'GET http://[::1/ HTTP/1.1\r\nHost: x\r\n\r\n',
        'BREW /api/runs HTTP/1.1\r\nHost: x\r\n\r\n',
        `GET /s/${'A'.repeat(70_000)} HTTP/1.1\r\nHost: x\r\n\r\n`,
        `POST /api/runs HTTP/1.1\r\nHost: x\r\nContent-Type: ${SCRIPT_TYPE}\r\nContent-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\nGET /s/x HTTP/1.1\r\nHost: x\r\n\r\n`,
      ]),
    }),
  },
};

/** Sends a request, and returns the status, or 0 if the connection closed without a response. */
function sendHostile(to: URL, h: HostileRequest): Promise<number> {
  return new Promise((done, fail) => {
    const late = setTimeout(() => fail(new Error(`no answer in ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
    const end = (status: number): void => {
      clearTimeout(late);
      done(status);
    };

    if (h.raw !== undefined) {
      let got = '';
      const c = connect(Number(to.port), to.hostname, () => {
        c.write(h.raw!, 'latin1');
        setTimeout(() => c.end(), 50);
      });
      c.on('data', (d) => {
        got += d.toString('latin1');
      });
      c.on('error', () => undefined); // a 'close' event follows
      c.on('close', () => end(Number(/^HTTP\/1\.1 (\d+)/.exec(got)?.[1] ?? 0)));
      return;
    }

    const length = h.body && !h.chunked ? { 'content-length': String(h.body.length) } : {};
    const r = request({
      agent: h.alone ? false : agent,
      host: to.hostname,
      port: to.port,
      path: h.path,
      method: h.method ?? 'GET',
      headers: { ...h.headers, ...length },
    });
    r.on('response', (answer) => {
      answer.on('end', () => end(answer.statusCode!));
      answer.on('error', () => end(0));
      answer.resume();
    });
    r.on('error', () => end(0));
    for (let at = 0; h.chunked && at < h.body!.length; at += 65_536)
      r.write(h.body!.subarray(at, at + 65_536));
    r.end(h.chunked ? undefined : h.body);
  });
}

test(`${COUNT} hostile requests: no 5xx, nothing stored`, async (t) => {
  const names = Object.keys(kinds);
  const seen = new Map(names.map((n) => [n, new Map<string, number>()]));
  const wrong: string[] = [];
  let next = 0;
  const sendLoop = async (): Promise<void> => {
    while (next < COUNT) {
      const i = next++;
      const name = names[i % names.length]!;
      const { make, answers, engine } = kinds[name]!;
      // Generate the request before any await, so that the order of responses can't affect the random numbers.
      const h = make();
      const status = await sendHostile(new URL(edge.url), h);
      let outcome = status === 0 ? 'closed' : String(status);
      if (engine && status >= 500 && (await sendHostile(controlURL, h)) === status)
        outcome += ' by the engine';
      else if (answers ? !answers.includes(status) : status >= 500)
        wrong.push(
          `request ${i}, ${name}: ${outcome}, expected ${answers?.join(' or ') ?? 'below 500'}: ${h.method ?? 'GET'} ${h.path} ${h.raw ?? (h.body ?? '').toString().slice(0, 600)}`,
        );
      const row = seen.get(name)!;
      row.set(outcome, (row.get(outcome) ?? 0) + 1);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, sendLoop));

  for (const [name, row] of seen)
    t.diagnostic(
      `${name.padEnd(24)} ${[...row]
        .sort()
        .map(([s, n]) => `${s}: ${n}`)
        .join(', ')}`,
    );
  assert.deepEqual(wrong, []);
  assert.deepEqual((await (await openStore(edge)).list()).keys, [], 'nothing is kept');

  // A valid upload must still succeed, which shows that the Worker isn't simply refusing everything.
  const alive = await send(edge.url, good.run);
  assert.equal(alive.status, 201);
  const { id } = (await alive.json()) as { id: string };
  assert.equal(await (await fetch(`${edge.url}api/runs/${id}`)).text(), good.run);
});
