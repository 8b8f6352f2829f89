// Tests the HTML replay of a sharded key/value service with a planted bug. The servers print their shards, and the
// test compares that output with the shards that the player draws in each group.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { findAxeViolations } from './accessibility.ts';
import { PHONE } from './pages.ts';
import { Views } from './views.ts';

/** The planted bug: a group starts to serve a newly assigned shard before the shard's data arrives. */
const BUG = 'served-before-the-data-came';
const SERVER = 'src/shardkv/server.go';

/** An extra Go file that makes each server print its shards whenever they change. */
const PRINT_SHARDS = `package shardkv

import (
	"fmt"
	"sort"
)

var told string

func (kv *ShardKV) tell() {
	var all []int
	for shard := range kv.Shards {
		all = append(all, shard)
	}
	sort.Ints(all)
	if now := fmt.Sprint("has ", all); now != told {
		told = now
		fmt.Println(now)
	}
}
`;

let views: Views;
before(async () => {
  views = await Views.create();
  views.writeShards(BUG, 'shards/join_leave', (files) => {
    const server = files[SERVER]!.replace(/^(\t+)kv\.apply\(.*\n/m, '$&$1kv.tell()\n');
    assert.notEqual(server, files[SERVER]);
    return { ...files, [SERVER]: server, 'src/shardkv/tell.go': PRINT_SHARDS };
  });
});
after(async () => {
  await views?.close();
});

/**
 * Returns the shards that the player draws in a group, as three strings such as "0 1 2":
 * 1. all shards that the group serves
 * 2. the shards that are assigned to the group, but that it doesn't serve yet
 * 3. the shards that the group serves although they are assigned to another group
 */
async function shards(page: Page, group: number): Promise<[string, string, string]> {
  const all = await page
    .locator(`.stage [data-group="${group}"] .shard`)
    .evaluateAll((l) => l.map((s) => [s.classList.value, (s as SVGElement).dataset['shard']!] as const));
  const of = (kinds: RegExp): string => all.flatMap(([k, shard]) => (kinds.test(k) ? [shard] : [])).join(' ');
  return [of(/serves|extra/), of(/waits/), of(/extra/)];
}

test('the picture and the table show where each shard is, also while it moves', async () => {
  const { page, errors } = await views.open(BUG);
  await page.focus('.raftlab-player');
  await page.keyboard.press('Home');
  await page.click('details.more summary');

  /** Jumps through the events of this kind until a caption matches `text`. Returns the first captured substring. */
  const jumpTo = async (kind: string, text: RegExp): Promise<string> => {
    for (let said = (await page.locator('.caption').textContent())!.trim(); ;) {
      await page.selectOption('select.jump', kind);
      await page.waitForFunction(
        (last) => document.querySelector('.caption')!.textContent!.trim() !== last,
        said,
      );
      said = (await page.locator('.caption').textContent())!.trim();
      const found = text.exec(said);
      if (found) return found[1] ?? '';
    }
  };

  await jumpTo('configuration', /^Configuration 1: shards 0 1 2 3 4 5 6 7 8 9 → group 100/);
  assert.deepEqual(await shards(page, 100), ['', '0 1 2 3 4 5 6 7 8 9', '']);
  const first = await jumpTo('note', /^S[345] prints: has \[([\d ]+)\]/);

  const moved = await jumpTo('configuration', /^Configuration 2: shards ([\d ]+) → group 101/);
  assert.deepEqual(await shards(page, 100), [first, '', moved]);
  assert.deepEqual(await shards(page, 101), ['', moved, '']);
  await page.click('[data-view=shards]');
  const table = await page.locator('[role=tabpanel] tbody tr').allInnerTexts();
  assert.equal(table[0], '0\tgroup 100\tgroup 100');
  assert.equal(table[9], '9\tgroup 101\tgroup 100');

  const kept = await jumpTo('note', /^S[345] prints: has \[([\d ]+)\]/);
  assert.equal(`${kept} ${moved}`, first);
  assert.deepEqual(await shards(page, 100), [kept, '', '']);
  assert.deepEqual(await shards(page, 101), ['', moved, '']);

  // Because of the bug, group 101 prints that it has the shards before their data arrives. The player must still draw
  // them as not yet served.
  assert.equal(await jumpTo('note', /^S[678] prints: has \[([\d ]+)\]/), moved);
  assert.deepEqual(await shards(page, 101), ['', moved, '']);
  assert.deepEqual(errors, []);
  await page.close();
});

test('on a phone and in Chinese, nothing overflows, and the report is accessible', async () => {
  const { page, errors } = await views.open(BUG);
  await page.click('text=中文');
  await page.setViewportSize(PHONE);
  await page.locator('.stage [aria-label^="组 100"]').waitFor();
  for (const view of ['shards', 'events']) {
    await page.click(`[data-view=${view}]`);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0, view);
    assert.equal(await page.locator('.tabs').evaluate((e) => e.scrollWidth - e.clientWidth), 0, view);
  }

  const outside = await page.locator('[data-group]').evaluateAll((groups) =>
    groups.flatMap((g) => {
      const area = g.querySelector('.area')!.getBoundingClientRect();
      const over = (e: Element): boolean => {
        const b = e.getBoundingClientRect();
        return b.left < area.left || b.right > area.right || b.top < area.top || b.bottom > area.bottom;
      };
      return [...g.querySelectorAll('text, .shard')].filter(over).map((e) => e.textContent);
    }),
  );
  assert.deepEqual(outside, []);
  assert.deepEqual(await findAxeViolations(page, { where: '.report' }), []);
  assert.deepEqual(errors, []);
  await page.close();
});
