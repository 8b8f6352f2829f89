// Checks the static files that are deployed to Cloudflare. They must fit the size limits, and serving them must never
// start the Cloudflare Worker's Go program. To detect a start, a stub that answers with status 418 replaces the
// program.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { dist, outDir } from '../../scripts/edge.mjs';
import { readIndex } from '../../scripts/large-files.ts';
import { withoutGo } from '../edge/worker.ts';

test('no static file or unknown path reaches the Go program', async () => {
  const { ask, close } = await withoutGo();
  try {
    for (const path of ['api/runs', 'api/x', 's/x']) assert.equal(await ask(path), 418, path);

    const files = readdirSync(`${outDir}/site`, { recursive: true, withFileTypes: true })
      .filter((f) => f.isFile())
      .map((f) => `${f.parentPath}/${f.name}`.slice(`${outDir}/site/`.length));
    assert.ok(files.length > 150, `${files.length} files`);
    for (const f of files) {
      const status = await ask(f, {
        method: statSync(`${outDir}/site/${f}`).size > 1 << 20 ? 'HEAD' : 'GET',
      });
      // Cloudflare doesn't serve _headers, and redirects a path such as x/index.html to x/.
      assert.ok(
        f === '_headers'
          ? status === 404
          : f.endsWith('.html')
            ? status === 200 || status === 307
            : status === 200,
        `${f}: ${status}`,
      );
      if (f.endsWith('/index.html')) assert.equal(await ask(f.slice(0, -'index.html'.length)), 200, f);
    }

    for (const path of [
      '',
      'nothing',
      'wp-login.php',
      'api',
      's',
      'apis/x',
      'S/x',
      'playground/x?api=/api/runs',
    ])
      assert.notEqual(await ask(path), 418, path);
  } finally {
    await close();
  }
});

test('the files fit Cloudflare’s limits', () => {
  const files = readdirSync(`${outDir}/site`, { recursive: true, withFileTypes: true }).filter((f) =>
    f.isFile(),
  );
  assert.ok(files.length <= 20_000, `${files.length} files`);
  for (const f of files) assert.ok(statSync(`${f.parentPath}/${f.name}`).size <= 25 << 20, f.name);

  // The build splits files that exceed Cloudflare's size limit. Joining the parts must give the original file.
  const split = Object.entries(readIndex(`${outDir}/site`).files).filter(
    ([, file]) => file.parts!.length > 1,
  );
  assert.ok(split.length > 0, 'something is split');
  for (const [name, { parts }] of split) {
    const joined = Buffer.concat(
      parts!.map(({ path }) => gunzipSync(readFileSync(`${outDir}/site/${path}`))),
    );
    assert.ok(joined.equals(readFileSync(`${dist}/${readIndex(dist).files[name]!.parts![0]!.path}`)), name);
  }
});
