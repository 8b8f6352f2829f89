<script lang="ts">
  // Draws the way of a message that a lesson's sentence is about. A lost message ends halfway, at a cross.
  import { termColourIndex } from './format.ts';
  import { LOST_AT, type MessagePath, pathPoints } from './layout.ts';

  let { path, term, lost }: { path: MessagePath; term: number; lost: boolean } = $props();

  const end = $derived(path(lost ? LOST_AT : 1));
  const degrees = $derived((Math.atan2(end.y - path(0.9).y, end.x - path(0.9).x) * 180) / Math.PI);
</script>

<g class={[`way t${termColourIndex(term)}`, { lost }]} aria-hidden="true">
  <polyline points={pathPoints(path, 0, lost ? LOST_AT : 0.98)} />
  {#if lost}
    <path class="stop" d="M{end.x - 6} {end.y - 6}l12 12m0 -12l-12 12" />
  {:else}
    <path class="head" d="M3 0l-13 -7v14z" transform="translate({end.x} {end.y}) rotate({degrees})" />
  {/if}
</g>

<style>
  .way {
    pointer-events: none;
    stroke-linecap: round;
  }
  polyline {
    fill: none;
    stroke: var(--t);
    stroke-width: 3;
  }
  .head {
    fill: var(--t);
  }
  .lost polyline {
    stroke-width: 2.2;
    stroke-dasharray: 1 6;
  }
  .stop {
    stroke: var(--ink);
    stroke-width: 3;
  }
</style>
