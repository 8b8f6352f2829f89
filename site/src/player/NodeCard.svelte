<script lang="ts">
  // An info card next to a node in the cluster view. Lessons use it to show part of the node's state, such as its
  // vote.
  import type { CardLine } from './model.ts';

  interface Props {
    lines: CardLine[];
    /** The node's distances to the left and right edges of the drawing area, in px. */
    edgeDistances: [number, number];
    /** The radius of the node's icon, in px. */
    radius: number;
    /** Whether to scale the card down to match small icons. */
    small: boolean;
  }
  let { lines, edgeDistances, radius, small }: Props = $props();

  const ROW_HEIGHT = 36;
  const PADDING = 7;
  const MARGIN = 4;

  /**
   * Estimates a text's width in ems, counting Chinese characters and symbols as wide. Measuring the text would force a
   * layout in every frame.
   */
  const estimateEms = (text: string): number =>
    [...text].reduce((sum, c) => sum + (c > '\u2100' ? 1 : 0.56), 0);

  const scale = $derived(small ? 0.76 : 1);
  const width = $derived(
    2 * PADDING + Math.max(...lines.flatMap((l) => [13 * estimateEms(l.label), 15 * estimateEms(l.value)])),
  );
  const height = $derived(lines.length * ROW_HEIGHT + 6);
  const { x, y } = $derived.by(() => {
    const w = width * scale;
    const h = height * scale;
    const gap = radius + 9;
    const [left, right] = edgeDistances;
    const onLeft = left < right - 1;

    // Messages cross the middle of the view, so the card goes between the node and the nearer edge. If the card
    // doesn't fit there, it goes above the node.
    if (Math.min(left, right) < gap + w + MARGIN)
      return { x: onLeft ? MARGIN - left : right - MARGIN - w, y: -gap - h };
    // A tall card extends upwards, so that it doesn't cover the log or the operation shown below the node.
    return { x: onLeft ? -gap - w : gap, y: Math.min(-h / 2, radius - 3 - h) };
  });
</script>

<g class="state-card" transform="translate({x} {y}) scale({scale})" aria-hidden="true">
  <rect class="sheet" {width} {height} rx="7" />
  {#each lines as { label, value, bar }, i (i)}
    <g transform="translate({PADDING} {i * ROW_HEIGHT})">
      {#if bar}
        <rect class="bar" y="36" width={bar * (width - 2 * PADDING)} height="3" />
      {/if}
      <text class="label" y="16">{label}</text>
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
    font-size: 13px;
  }
  .value {
    fill: var(--ink);
    font-size: 15px;
    font-weight: 700;
  }
</style>
