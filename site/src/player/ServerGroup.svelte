<script lang="ts">
  // Draws the background of one Raft group in the cluster view of a sharded run, with the group's name and shards.
  import type { ShardStep } from '../base/go.d.ts';
  import type { Box } from './geometry.ts';
  import { groupName, groupText, shardsOf } from './groups.ts';
  import type { PlayerMessages } from './messages.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    area: Box;
    /** The group's ID. The controller has 0. */
    number: number;
    /** The current placement of the shards, if known. */
    shardState: ShardStep | undefined;
  }
  let { m, area, number, shardState }: Props = $props();

  /** The maximum width of a shard's box, in px. */
  const MAX_SHARD_WIDTH = 21;
  /** Returns the relative width of a shard's box. A two-digit number needs a wider box. */
  const relativeWidth = (shard: number): number => (shard > 9 ? 1.5 : 1);
  const shards = $derived.by(() => {
    if (!shardState || number === 0) return [];
    // Size the boxes so that they would fit even if this group had all shards.
    const totalUnits = shardState.groups.reduce((sum, _, shard) => sum + relativeWidth(shard), 0);
    const unit = (area.width - 20) / totalUnits;
    let x = 0;
    return shardsOf(shardState, number).map((s) => {
      const width = Math.min(MAX_SHARD_WIDTH, unit * relativeWidth(s.shard));
      x += width;
      return { ...s, width, x: x - width };
    });
  });
</script>

<g role="img" aria-label={groupText(m, number, shardState)} data-group={number}>
  <rect class="area" x={area.x} y={area.y} width={area.width} height={area.height} rx="14" />
  <g transform="translate({area.x + 10} {area.y})" aria-hidden="true">
    <text class="name" y="18">{groupName(m, number)}</text>
    {#if number === 0 && shardState}
      <text y="36">{m.configuration(shardState.config)}</text>
    {/if}
    {#each shards as { shard, part, x, width } (shard)}
      <g class="shard {part}" data-shard={shard} transform="translate({x} 25)">
        <rect x="0.75" width={width - 2.5} height="17" rx="3" />
        <text x={width / 2 - 0.5} y="13" style:font-size="{width < MAX_SHARD_WIDTH ? 10.5 : 12}px">
          {shard}
        </text>
      </g>
    {/each}
  </g>
</g>

<style>
  .area {
    fill: var(--sunk);
    stroke: var(--line);
  }
  text {
    fill: var(--ink);
    font-size: 13px;
  }
  .name {
    font-weight: 750;
  }
  .shard text {
    text-anchor: middle;
    font-weight: 650;
  }
  .shard rect {
    fill: var(--plate);
    stroke: var(--edge);
    stroke-width: 1.5;
  }
  .serves rect {
    fill: var(--ink);
    stroke: var(--ink);
  }
  .serves text {
    fill: var(--on-ink);
  }
  .waits rect {
    stroke-dasharray: 3 2;
  }
  .extra rect {
    fill: var(--now);
    stroke: var(--ink);
  }
  .extra text {
    fill: var(--on-now);
  }
</style>
