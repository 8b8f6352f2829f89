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

  /** The least room between a label's text and each side of its box. */
  const MARGIN = 4;

  /**
   * Narrows a line that is too wide for its box. The box's width is an estimate for the website's font, but an HTML
   * replay uses the system's font, which may be wider. Measuring forces a layout, so it happens only once per line.
   */
  function fitLine(text: SVGTextElement, boxWidth: number): void {
    const room = boxWidth - 2 * MARGIN;
    text.removeAttribute('textLength');
    if (text.getComputedTextLength() <= room) return;
    text.setAttribute('textLength', String(room));
    text.setAttribute('lengthAdjust', 'spacingAndGlyphs');
  }
</script>

{#each placement.tethers as [a, b], i (i)}
  <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
{/each}
{#each placement.cards as { node, box } (node)}
  <NodeCard lines={cards[node]!} {box} {scale} />
{/each}
{#each placement.labels as { kind, lines, box }, i (i)}
  {const width = $derived(box.width / scale)}
  <g class="label about-{kind}" transform="translate({box.x} {box.y}) scale({scale})" aria-hidden="true">
    <rect {width} height={box.height / scale} rx="9" />
    {#each lines as line, k (`${k} ${line}`)}
      <text
        x={width / 2}
        y={LABEL.padding + (k + 0.78) * LABEL.lineHeight}
        font-size={lineSize(kind, k, scale)}
        {@attach (text: SVGTextElement) => fitLine(text, width)}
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
