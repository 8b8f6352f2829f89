<script lang="ts">
  // Draws a line from each message's label to its arrow. The lines lie below the messages, so that a line's end doesn't
  // hide the symbol of a message.
  import type { Placement } from './stageLabels.ts';

  interface Props {
    pointers: Placement['pointers'];
  }
  let { pointers }: Props = $props();
</script>

{#each pointers as [a, b], i (i)}
  <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
  <circle cx={b.x} cy={b.y} r="2.5" />
{/each}

<style>
  line {
    stroke: var(--ink);
    stroke-width: 1.5;
    pointer-events: none;
  }
  circle {
    fill: var(--ink);
    pointer-events: none;
  }
</style>
