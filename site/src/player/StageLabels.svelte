<script lang="ts">
  // Draws the cards and labels of the stage, at the places that stageLabels.ts has chosen.
  import type { CardLine } from './model.ts';
  import NodeCard from './NodeCard.svelte';
  import { LABEL, lineSize, type Placement } from './stageLabels.ts';

  interface Props {
    placement: Placement;
    /** The lines of each node's card. */
    cards: CardLine[][];
  }
  let { placement, cards }: Props = $props();

  const scale = $derived(placement.scale);
</script>

{#each placement.tethers as [a, b], i (i)}
  <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
{/each}
{#each placement.cards as { node, box } (node)}
  <NodeCard lines={cards[node]!} {box} {scale} />
{/each}
{#each placement.labels as { kind, lines, box }, i (i)}
  <g class="label about-{kind}" transform="translate({box.x} {box.y}) scale({scale})" aria-hidden="true">
    <rect width={box.width / scale} height={box.height / scale} rx="9" />
    {#each lines as line, k (k)}
      <text
        x={box.width / scale / 2}
        y={LABEL.padding + (k + 0.78) * LABEL.lineHeight}
        font-size={lineSize(kind, k)}
      >
        {line}
      </text>
    {/each}
  </g>
{/each}

<style>
  .label {
    pointer-events: none;
  }
  line {
    stroke: var(--edge);
    stroke-width: 1.2;
    pointer-events: none;
  }
  rect {
    fill: var(--ink);
  }
  text {
    fill: var(--on-ink);
    font-weight: 700;
    text-anchor: middle;
  }
  .about-message text + text {
    font-weight: 500;
  }
  .about-event rect {
    fill: var(--now);
  }
  .about-event text {
    fill: var(--on-now);
  }
</style>
