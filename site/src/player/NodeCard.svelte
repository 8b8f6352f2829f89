<script lang="ts">
  // An info card next to a node in the cluster view. Lessons use it to show part of the node's state, such as its
  // vote.
  import type { Box } from './geometry.ts';
  import type { CardLine } from './model.ts';
  import { CARD, cardLabelSize } from './stageLabels.ts';

  interface Props {
    lines: CardLine[];
    box: Box;
    /** The factor by which the text shrinks to match small icons. */
    scale: number;
  }
  let { lines, box, scale }: Props = $props();

  const width = $derived(box.width / scale);
  const height = $derived(box.height / scale);
</script>

<g class="state-card" transform="translate({box.x} {box.y}) scale({scale})" aria-hidden="true">
  <rect class="sheet" {width} {height} rx="7" />
  {#each lines as { label, value, bar }, i (i)}
    <g transform="translate({CARD.padding} {i * CARD.rowHeight})">
      {#if bar}
        <rect class="bar" y="36" width={bar * (width - 2 * CARD.padding)} height="3" />
      {/if}
      <text class="label" y="16" font-size={cardLabelSize(scale)}>{label}</text>
      <text class="value" y="33">{value}</text>
    </g>
  {/each}
</g>

<style>
  .state-card {
    pointer-events: none;
  }
  .sheet {
    fill: var(--sunk);
    stroke: var(--edge);
  }
  .bar {
    fill: var(--ink);
  }
  .label {
    fill: var(--quiet);
  }
  .value {
    fill: var(--ink);
    font-size: 15px;
    font-weight: 700;
  }
</style>
