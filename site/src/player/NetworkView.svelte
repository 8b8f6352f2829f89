<script lang="ts">
  // Draws the ground of the cluster view and the state of the network: the borders between partitions, and the links
  // that are cut. layout.ts computes the geometry.
  //
  // The picture looks like an island in water, which explains the CSS names. The nodes are on a "plate" with a darker
  // "lip" as its edge, and "channels" of water separate the network partitions.
  import type { Snippet } from 'svelte';
  import { COMPACT_WIDTH, type Layout, LOST_AT, messagePath, pathPoints } from './layout.ts';

  interface Props {
    layout: Layout;
    servers: number;
    /** Pairs of nodes whose working link is drawn as a thin line. */
    links: [number, number][];
    /** Drawn on the plate, below the network. */
    children: Snippet;
  }
  let { layout, servers, links, children }: Props = $props();

  const uid = $props.id();
  const compact = $derived(layout.width < COMPACT_WIDTH || layout.arrangement === 'rows');

  /**
   * Returns the points of the polyline that shows a link. The line curves around the servers in between, which would
   * otherwise seem to be part of the link.
   */
  function linkPoints(from: number, to: number): string {
    const [a, b] = [layout.positions[from]!, layout.positions[to]!];
    return `${a.x},${a.y} ${pathPoints(messagePath(layout, from, to, servers), 0, 1)} ${b.x},${b.y}`;
  }

  const worksBackwards = (from: number, to: number): boolean =>
    layout.oneWayLinks.some(([i, j]) => i === to && j === from);
</script>

{#key layout.bounds}
  {const { x, y, width: w, height: h } = $derived(layout.bounds)}
  {const r = $derived(
    layout.groupAreas.length > 0 ? 22 : Math.min(compact ? 30 : 44, w / 2, h / 2) / layout.zoom,
  )}
  <clipPath id="{uid}-land"><rect {x} {y} width={w} height={h + 6} rx={r} /></clipPath>
  <rect class="lip" {x} y={y + 6} width={w} height={h} rx={r} />
  <rect class="plate" {x} {y} width={w} height={h} rx={r} />
{/key}
{@render children()}
{#each links as [i, j] (`${i}-${j}`)}
  <polyline class="wire" points={pathPoints(messagePath(layout, i, j, servers), 0, 1)} />
{/each}
{#if layout.partitionBorders.length > 0}
  <g clip-path="url(#{uid}-land)" style:--wide="{layout.arrangement === 'rows' ? 7 : compact ? 12 : 20}px">
    {#each ['shore', 'channel'] as kind (kind)}
      {#each layout.partitionBorders as [a, b], i (i)}
        <line class={kind} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {/each}
    {/each}
    {#each ['pier', 'bridge'] as kind (kind)}
      {#each layout.crossBorderLinks as [i, j] (`${i}-${j}`)}
        <polyline class={kind} points={linkPoints(i, j)} />
      {/each}
    {/each}
  </g>
{/if}
<!--
  A link that is cut in one direction has two lanes. The lane that works is a plain line, because an arrow would look
  like traffic. The other lane leads from the sender to a cross, and ends there.
-->
{#each layout.oneWayLinks as [i, j] (`${i}-${j}`)}
  <polyline class="lane" points={pathPoints(messagePath(layout, i, j, servers), 0, 1)} />
{/each}
{#each layout.cutLinks as [i, j] (`${i}-${j}`)}
  {const path = $derived(messagePath(layout, i, j, servers))}
  {const middle = $derived(path(LOST_AT))}
  {const oneWay = $derived(worksBackwards(i, j))}
  <polyline
    class={['gap', { 'one-way': oneWay }]}
    points={oneWay ? pathPoints(path, 0, LOST_AT) : linkPoints(i, j)}
  />
  <path class="cross" d="M{middle.x - 6} {middle.y - 6}l12 12m0 -12l-12 12" />
{/each}

<style>
  polyline {
    fill: none;
  }
  .lip {
    fill: var(--lip);
  }
  .plate {
    fill: var(--plate);
    stroke: var(--lip);
  }
  .wire {
    stroke: var(--line);
    opacity: 0.7;
  }
  .shore,
  .channel {
    stroke: var(--lip);
    stroke-width: var(--wide);
    stroke-linecap: round;
  }
  /*
   * A partition border consists of two lines, with .channel on top of .shore. Shifting .channel down reveals a strip
   * of .shore, which looks like the lower edge of the plate.
   */
  .channel {
    stroke: var(--water);
    transform: translateY(6px);
  }
  .pier {
    stroke: var(--lip);
    stroke-width: 18px;
  }
  .bridge {
    stroke: var(--plate);
    stroke-width: 14px;
  }
  .cross {
    stroke: var(--ink);
    stroke-width: 2.5;
    stroke-linecap: round;
  }
  .gap {
    stroke: var(--edge);
    stroke-width: 2;
    stroke-dasharray: 3 9;
  }
  .gap.one-way {
    stroke-dasharray: 5 4;
  }
  .lane {
    stroke: var(--edge);
    stroke-width: 1.2;
  }
</style>
