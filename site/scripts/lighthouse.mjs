// Prints the Lighthouse scores of a few pages, for a desktop and for a phone. Run it with `npm run lighthouse`, after
// `make site`. Only this script needs Lighthouse, so npx downloads it on demand. The browser is $CHROMIUM, or else the
// Chromium that .ci/chromium installs.
//
// Lighthouse rates the machine's CPU with a "benchmark index", which is printed in the column "speed". To emulate a
// phone, Lighthouse slows the CPU down by a factor of 4. That factor assumes an index of at least 1500, so this script
// reduces the factor on a slower machine.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';

const VERSION = '13.9.1';
const PAGES = ['', 'playground/', 'lessons/03-majority/', 'zh/lessons/10-divergence/'];
const FLAGS =
  '--headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync';

const site = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(`${tmpdir()}/raftlab-lighthouse-`);
// The web server runs in a separate process, because spawnSync below blocks this process's event loop.
const server = spawn(process.execPath, [`${site}scripts/serve.mjs`, `${site}dist`], {
  env: { ...process.env, PORT: '0' },
  stdio: ['ignore', 'pipe', 'inherit'],
});
const url = await new Promise((done) =>
  server.stdout.on('data', (d) => {
    const m = /http:\S+/.exec(String(d));
    if (m) done(m[0]);
  }),
);

try {
  // Fill the server's cache of compressed files first, so that the time for compression is not measured.
  const files = readdirSync(`${site}dist`, { recursive: true }).filter((f) => /^(_astro|wasm)\//.test(f));
  for (const file of [...files, ...PAGES])
    await (await fetch(url + file, { headers: { 'accept-encoding': 'br' } })).arrayBuffer();

  console.log(
    'page                              as        performance accessibility best-practices  seo      FCP      LCP      TBT     CLS speed',
  );
  let speed = 1500;
  for (const path of PAGES) {
    for (const device of ['desktop', 'phone']) {
      const out = `${folder}/report.json`;
      const args = [
        '--yes',
        `lighthouse@${VERSION}`,
        url + path,
        '--quiet',
        '--output=json',
        `--output-path=${out}`,
        `--chrome-flags=${FLAGS} --user-data-dir=${folder}/profile`,
      ];
      if (device === 'desktop') args.push('--preset=desktop');
      else args.push(`--throttling.cpuSlowdownMultiplier=${Math.max(1, (4 * Math.min(speed, 1500)) / 1500)}`);

      const r = spawnSync('npx', args, {
        encoding: 'utf8',
        env: {
          ...process.env,
          CHROME_PATH:
            process.env.CHROMIUM ||
            ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'].find(existsSync),
        },
      });
      if (r.status !== 0) throw new Error(`lighthouse ended with ${r.status}:\n${r.stderr}`);

      const report = JSON.parse(readFileSync(out, 'utf8'));
      speed = report.environment.benchmarkIndex;
      const score = (c) => String(Math.round((report.categories[c]?.score ?? 0) * 100));
      const value = (a) => report.audits[a].displayValue.replaceAll(' ', ' ');
      console.log(
        `/${path}`.padEnd(33),
        device.padEnd(9),
        score('performance').padStart(11),
        score('accessibility').padStart(13),
        score('best-practices').padStart(14),
        score('seo').padStart(4),
        value('first-contentful-paint').padStart(8),
        value('largest-contentful-paint').padStart(8),
        value('total-blocking-time').padStart(8),
        value('cumulative-layout-shift').padStart(7),
        String(Math.round(speed)).padStart(5),
      );

      // List the failed audits that lower the score for accessibility, best practices or SEO.
      for (const a of Object.values(report.audits)) {
        const auditRefs = report.categories.accessibility.auditRefs.concat(
          report.categories['best-practices'].auditRefs,
          report.categories.seo.auditRefs,
        );
        if (a.score !== null && a.score < 1 && auditRefs.some((c) => c.id === a.id && c.weight > 0))
          console.log(`    ${a.id}: ${a.title}`);
      }
    }
  }
} finally {
  server.kill();
  rmSync(folder, { recursive: true, force: true });
}
