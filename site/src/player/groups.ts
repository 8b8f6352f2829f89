// This file names and describes the Raft groups of a sharded run: one shard controller, and several groups that store
// shards.
//
// A ShardStep is the placement of the shards at one point of the run. groups[shard] is the group that owns the shard
// according to the configuration, and serving[shard] lists the groups that actually serve the shard.
import type { ShardStep } from '../base/go.d.ts';
import type { PlayerMessages } from './messages.ts';

/** The ID of the first group that stores shards, until 2024. Since 2025, it is 1. The controller is group 0. */
const FIRST_SHARD_GROUP = 100;

/** Converts a group's index (0, 1, 2, ...) to the ID that the student's code sees in a run with these placements. */
export function groupNumber(index: number, steps: readonly ShardStep[] = []): number {
  const countsFromOne = steps.some((step) => step.groups.some((id) => id > 0 && id < FIRST_SHARD_GROUP));
  return index === 0 || countsFromOne ? index : FIRST_SHARD_GROUP - 1 + index;
}

export function groupName(m: PlayerMessages, group: number): string {
  return group === 0 ? m.controller : m.group(group);
}

/**
 * A group's relation to a shard:
 * - serves: the group owns the shard and serves it.
 * - waits: the group owns the shard, but doesn't serve it.
 * - extra: the group serves a shard that it doesn't own.
 */
export type ShardStatus = 'serves' | 'waits' | 'extra';

/** Returns the shards that a group serves or owns, each with its status. */
export function shardsOf(shardState: ShardStep, group: number): { shard: number; part: ShardStatus }[] {
  return shardState.groups.flatMap((owner, shard): { shard: number; part: ShardStatus }[] => {
    const serves = shardState.serving[shard]!.includes(group);
    if (owner === group) return [{ shard, part: serves ? 'serves' : 'waits' }];
    return serves ? [{ shard, part: 'extra' }] : [];
  });
}

/** Describes a group for screen readers, for example "group 100, serves shards 1 2". */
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

/** Describes the shards that a new configuration reassigns, for example "shards 3 4 → group 101". */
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
