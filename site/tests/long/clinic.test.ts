// Solves the cases of the bug clinic. To save time, the repairs are compiled and graded in Node.js.
// In the browser, each case's page would have to start the compiler again.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { extractBuggyFunction, withImports } from '../../src/clinic/serverSource.ts';
import { openSite, type Site } from '../browser/browser.ts';
import { diagnose, readCase, solve } from '../browser/clinic.ts';
import { readTxtar, root, stallRequests, TOOLCHAIN } from '../browser/coding.ts';
import { openWarmSite } from '../browser/warm.ts';
import { cases } from '../cases.ts';
import { NodeGrader } from '../unit/graders.ts';

let site: Site;
let grader: NodeGrader;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
  grader = await NodeGrader.load();
});
after(async () => {
  await site?.close();
});

const correct = readTxtar(`${root}labs/clinic/server/server.txtar`);
const short = readTxtar(`${root}labs/clinic/server/short.txtar`);
const NAMES = { en: 'names.txt', zh: 'names.zh.txt' };
const caseNames = readdirSync(`${root}labs/clinic/cases`)
  .filter((f) => /^\d/.test(f))
  .map((f) => f.replace('.json', ''));

for (const name of cases(['01-no-patience', '20-figure-eight'], caseNames)) {
  test(`${name}: the diagnosis leads to a repair that passes`, async () => {
    const c = readCase(name);
    const repair = (code: string): string =>
      code.replace(`${c.broken}\n`, () => `${c.fixes.find((f) => f.correct)!.code}\n`);

    for (const lang of cases<'en' | 'zh'>(['en'], ['zh'])) {
      const names = readFileSync(`${root}labs/clinic/server/${NAMES[lang]}`, 'utf8');
      const { page, errors } = await diagnose(site, lang, name);
      // Read the code through the clipboard, because the editor renders only the visible lines.
      await page.locator('.repair .cm-content').press('Control+a');
      const shown = await page.locator('.repair .cm-content').evaluate((editor) => {
        const clipboardData = new DataTransfer();
        editor.dispatchEvent(new ClipboardEvent('copy', { clipboardData, bubbles: true, cancelable: true }));
        return clipboardData.getData('text/plain');
      });
      assert.equal(shown, repair(extractBuggyFunction(c, correct, names, short[name]).code));
      assert.deepEqual(errors, []);
      await page.close();
    }

    // This is the long version of the function, which a learner may have stored with an earlier release.
    const { server, code } = extractBuggyFunction(c, correct);
    const files = { ...server, [`raft/${name}.go`]: withImports(server, repair(code)) };
    const options = { go: grader.manifest.go, files, lang: 'en', run: `^${c.test}$` };
    assert.equal(grader.grade(grader.compile(files), options).status, 'passed');
  });
}

test('the page tests a repair, and then shows the Raft rule', async (t) => {
  const siteWithCompiler = await openWarmSite();
  t.after(() => siteWithCompiler.close());
  await solve(siteWithCompiler, 'zh', caseNames[0]!);
});

test('a call that is commented out gets no import', () => {
  const code = 'package raft\n// time.Sleep(1)\nvar s, n = "//", slices.Max(list)\n';
  assert.equal(withImports(correct, code).split('\n')[0], 'package raft; import "slices"');
});

const wrongRepairs = [
  {
    name: '14-longer-is-not-newer',
    change: 'return lastTerm >= rf.entry(rf.lastIndex()).Term',
    report: /another test fails.*agreement\/rejoin/s,
  },
  {
    name: '04-forgotten-vote',
    change: 'rf.votedFor = args.CandidateID\nrf.persist()\nreply.VoteGranted = true',
    report: /breaks a rule of Raft.*election\/reelection.*election.go:21/s,
  },
];

for (const { name, change, report } of cases([wrongRepairs[1]!], wrongRepairs)) {
  test(`${name}: a repair that only satisfies the case's test neither earns nor loses the tick`, async (t) => {
    const siteWithCompiler = await openWarmSite();
    t.after(() => siteWithCompiler.close());
    const { page, errors } = await diagnose(siteWithCompiler, 'en', name);
    const c = readCase(name);
    const { code } = extractBuggyFunction(c, correct);
    const rule = page.locator('[data-rule]');
    const startCheck = async (lines: string): Promise<void> => {
      await page.locator('.repair .cm-content').press('Control+a');
      await page.keyboard.insertText(code.replace(c.broken, () => lines));
      await page.getByRole('button', { name: 'Test the code' }).click();
      await page.waitForSelector('[data-verdict=pending]');
    };

    // The edit stops the check of the correct repair.
    const fix = c.fixes.find((f) => f.correct)!.code;
    await startCheck(fix);
    await startCheck(change);
    assert.match(await page.locator('[data-verdict=failed]').innerText(), report);
    await page.getByText('With your change').waitFor();
    assert.notEqual(await page.locator('[data-test]').getAttribute('data-test'), c.test);
    assert.equal(await rule.count(), 0);

    await startCheck(fix);
    await rule.waitFor();

    await startCheck(change);
    assert.equal(await page.getByText('With your fix').count(), 0);
    await page.waitForSelector('[data-verdict=failed]');

    // Only the finished check of the correct repair counts as a pass.
    await page.getByRole('button', { name: 'Versions' }).click();
    const results = page.locator('dialog label span');
    await results.first().waitFor();
    assert.match((await results.allInnerTexts()).join('\n'), /^✗.*\n✓.*\n✗.*\nNot finished.*$/);
    await page.reload();
    await rule.waitFor();
    assert.deepEqual(errors, []);
  });
}

test('a failed repair is explained with its line, its prints and its own run', async (t) => {
  const siteWithCompiler = await openWarmSite();
  t.after(() => siteWithCompiler.close());
  const name = '04-forgotten-vote';
  const c = readCase(name);
  const { page, errors } = await diagnose(siteWithCompiler, 'en', name);
  const { code } = extractBuggyFunction(c, correct);
  const write = async (lines: string): Promise<void> => {
    await page.locator('.repair .cm-content').press('Control+a');
    await page.keyboard.insertText(code.replace(c.broken, () => `${lines}\n${c.broken}`));
  };

  await write('_ = rf.entri(5)');
  await page.locator('.result .list', { hasText: `${c.file}:19` }).waitFor();

  const mistake = 'fmt.Println("asked by", args.CandidateID)\n_ = rf.entry(5).Term';
  await write(mistake);
  await page.getByRole('button', { name: 'Test the code' }).click();
  const report = await page.locator('[data-verdict=failed]').innerText();
  assert.match(report, /still fails.*election\.go:20.*panics.*asked by \d/s);
  assert.doesNotMatch(report, /rf\.log\[index/, 'the hidden code stays hidden');
  await page.locator('.program-stage .node').first().waitFor();
  await page.getByText('With your change').waitFor();

  // An edit leaves the explanation without a verdict, and undoing it brings the verdict back.
  await write(`// ${mistake}`);
  await page.locator('[data-verdict=edited]', { hasText: 'asked by' }).waitFor();
  await page.getByText('Before your last edit').waitFor();
  await write(mistake);
  await page.locator('[data-verdict=failed]').waitFor();
  assert.deepEqual(errors, []);
});
