// Tests how the player describes and lays out the Raft groups of a sharded service.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ShardStep } from '../../src/base/go.d.ts';
import { DecodedRun } from '../../src/player/decodedRun.ts';
import { describeShardMoves, groupNumber, groupText, shardsOf } from '../../src/player/groups.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model } from '../../src/player/model.ts';
import { computeStageLayout } from '../../src/player/stageLayout.ts';
import { Kind, type TraceRecord } from '../../src/player/trace.ts';

const en = playerMessages('en');
const zh = playerMessages('zh');

/**
 * The state of four shards. For each shard, `groups` lists the assigned group, and `serving` the groups that serve it.
 * Shard 1 is not served at all, and shard 2 is about to move from group 100 to group 101.
 */
const shardState: ShardStep = {
  at: 7,
  config: 2,
  groups: [100, 100, 101, 101],
  serving: [[100], [], [100], [101]],
};

test('a group shows what it serves, what it should serve, and what belongs to another one', () => {
  assert.deepEqual(shardsOf(shardState, 100), [
    { shard: 0, part: 'serves' },
    { shard: 1, part: 'waits' },
    { shard: 2, part: 'extra' },
  ]);
  assert.deepEqual(shardsOf(shardState, 101), [
    { shard: 2, part: 'waits' },
    { shard: 3, part: 'serves' },
  ]);
  assert.equal(
    groupText(en, 100, shardState),
    'group 100, serves shard 0, should serve shard 1, serves shard 2 of another group',
  );
  assert.equal(groupText(zh, 101, shardState), '组 101, 正在服务分片 3, 应当服务但没有服务分片 2');
  assert.equal(groupText(en, 0, shardState), 'controller, configuration 2');
  assert.equal(groupText(en, 102, undefined), 'group 102');
});

test('a configuration says which shards it moves', () => {
  const before: ShardStep = { ...shardState, config: 1, groups: [100, 100, 100, 0] };
  assert.equal(describeShardMoves(en, shardState, before), 'shards 2 3 → group 101');
  assert.equal(
    describeShardMoves(en, shardState, undefined),
    'shards 0 1 → group 100; shards 2 3 → group 101',
  );
  assert.equal(describeShardMoves(zh, { ...shardState, groups: [0, 100, 100, 0] }, before), '分片 0 → 无');
  assert.equal(describeShardMoves(en, shardState, shardState), '');
});

test('each new configuration is an event on the timeline', () => {
  const record = (t: number): TraceRecord => ({
    t,
    kind: Kind.Send,
    flag: false,
    node: 0,
    peer: 4,
    id: t,
    call: 0,
    index: 0,
    term: 3,
    name: 'ShardCtrler.Query',
    data: new Uint8Array(),
    more: new Uint8Array(),
    status: null,
    entries: null,
  });

  const records = [1, 2, 3, 4, 5].map(record);
  const shards = [
    { ...shardState, at: 0, config: 0 },
    { ...shardState, at: 1, config: 1 },
    { ...shardState, at: 2, config: 1, serving: [[100], [100], [], []] },
    { ...shardState, at: 4, config: 2 },
  ];

  const run = new DecodedRun({ values: [], at: {}, shards }, records);
  const model = Model.fromTrace({ servers: 6, clients: 1, groupSize: 3 }, records, run, true);
  assert.equal(model.groupSize, 3);
  for (const groupSize of [0, -3, 4, 1.5])
    assert.equal(Model.fromTrace({ servers: 6, clients: 1, groupSize }, [], run, true).groupSize, 0);
  assert.deepEqual(
    model.marks.map((k) => [k.kind, k.at]),
    [
      ['configuration', 1],
      ['configuration', 4],
    ],
  );

  // Each entry of `shards` takes effect only after its record, so the entry with `at: 0` is first seen before record
  // 1.
  assert.deepEqual(
    [0, 1, 2, 3, 4, 5].map((at) => run.shardsBefore(at)?.at),
    [undefined, 0, 1, 2, 2, 4],
  );
});

/**
 * Sizes of the cluster view in px: the width, the height, and the space reserved for the toolbar. The rows are for the
 * HTML replay, a coding page, a phone, a short window, and a short phone.
 */
const VIEW_SIZES = [
  [836, 528, 30],
  [664, 416, 30],
  [358, 523, 54],
  [836, 416, 30],
  [358, 464, 54],
] as const;

test('servers of groups stand inside their areas, below the shards, and touch nothing', () => {
  for (const [width, height, inset] of VIEW_SIZES)
    for (const groups of [2, 3, 4])
      for (const clients of [1, 4, 6, 10]) {
        const servers = groups * 3;
        const nodes = servers + clients;
        const l = computeStageLayout(
          servers,
          clients,
          new Uint8Array(nodes * nodes),
          { width, height, inset },
          true,
          3,
        );
        const where = `${width}x${height}, ${groups} groups, ${clients} clients`;
        assert.equal(l.groupAreas.length, groups);
        for (const [i, p] of l.positions.entries()) {
          if (i < servers) {
            const area = l.groupAreas[Math.floor(i / 3)]!;
            assert.ok(p.y - l.radius >= area.y + 44, `${where}: S${i} covers the shards`);
            assert.ok(p.y + l.radius <= area.y + area.height, `${where}: S${i} is too low`);
            assert.ok(p.x - l.radius >= area.x, `${where}: S${i} is too far left`);
            assert.ok(p.x + l.radius <= area.x + area.width, `${where}: S${i} is too far right`);
          } else {
            const lowest = Math.max(...l.groupAreas.map((a) => a.y + a.height));
            assert.ok(p.y - 17 >= lowest, `${where}: C${i - servers} stands in a group`);
            assert.ok(p.x - 23 >= l.bounds.x && p.x + 23 <= l.bounds.x + l.bounds.width, where);
          }
          for (const q of l.positions.slice(0, i))
            assert.ok(Math.hypot(p.x - q.x, p.y - q.y) >= 42, `${where}: node ${i} touches another one`);
        }
      }
});

test('a run without groups has no areas', () => {
  assert.deepEqual(
    computeStageLayout(5, 1, new Uint8Array(36), { width: 836, height: 528, inset: 30 }, true).groupAreas,
    [],
  );
});

test("groups have the IDs that the student's code sees", () => {
  assert.equal(groupNumber(2, [shardState]), 101);
  assert.equal(groupNumber(2, [{ ...shardState, groups: [1, 1, 1, 1] }]), 2);
  const unassigned = { ...shardState, groups: [0, 0, 0, 0] };
  assert.equal(groupNumber(2, [unassigned, { ...shardState, groups: [1, 1, 1, 1] }]), 2);
  assert.equal(groupNumber(0, [shardState]), 0);
});
