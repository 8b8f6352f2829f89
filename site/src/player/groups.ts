// Runs with several groups of servers, each with its own Raft: a controller, and groups with shards.
import type { ShardStep } from '../base/go.d.ts';
import type { PlayerMessages } from './messages.ts';

/** The number of the first group with shards, as the tests' messages call it. The controller is group 0. */
const FIRST_SHARD_GROUP = 100;

/** The number of the group in place `index`. */
export function groupNumber(index: number): number {
  return index === 0 ? 0 : FIRST_SHARD_GROUP - 1 + index;
}

export function groupName(m: PlayerMessages, group: number): string {
  return group === 0 ? m.controller : m.group(group);
}

/** What a group has to do with a shard: it serves it, should serve it, or serves another group's. */
export type ShardStatus = 'serves' | 'waits' | 'extra';

/** The shards that a group serves or should serve. */
export function shardsOf(shardState: ShardStep, group: number): { shard: number; part: ShardStatus }[] {
  return shardState.groups.flatMap((owner, shard): { shard: number; part: ShardStatus }[] => {
    const serves = shardState.serving[shard]!.includes(group);
    if (owner === group) return [{ shard, part: serves ? 'serves' : 'waits' }];
    return serves ? [{ shard, part: 'extra' }] : [];
  });
}

/** A group and its shards as text. */
export function groupText(m: PlayerMessages, group: number, shardState: ShardStep | undefined): string {
  if (group === 0)
    return [m.controller, ...(shardState ? [m.configuration(shardState.config)] : [])].join(', ');
  const all = shardState ? shardsOf(shardState, group) : [];
  const parts = (['serves', 'waits', 'extra'] as const).flatMap((part) => {
    const shards = all.filter((s) => s.part === part).map((s) => s.shard);
    return shards.length > 0 ? [m.shardParts[part](shards)] : [];
  });
  return [groupName(m, group), ...parts].join(', ');
}

/** What a configuration changes: "shards 3 4 → group 101". */
export function describeShardMoves(
  m: PlayerMessages,
  current: ShardStep,
  previous: ShardStep | undefined,
): string {
  const movedShardsByGroup = new Map<number, number[]>();
  for (const [shard, group] of current.groups.entries())
    if (group !== (previous?.groups[shard] ?? 0))
      movedShardsByGroup.set(group, [...(movedShardsByGroup.get(group) ?? []), shard]);
  const all = [...movedShardsByGroup].sort(([a], [b]) => a - b);
  return all.map(([group, l]) => m.shardsTo(l, group > 0 ? m.group(group) : m.noGroup)).join('; ');
}
