<script lang="ts">
  // Draws the parts of a lesson's scenery (scenery.ts) that lie below the nodes and the messages.
  import StageActor from './StageActor.svelte';
  import type { Scenery } from './scenery.ts';

  let { scenery, radius }: { scenery: Scenery; radius: number } = $props();
</script>

<g class="scenery">
  {#each scenery.areas ?? [] as { corners, colour }, i (i)}
    <polygon
      class="t{colour}"
      points={corners.map((p) => `${p.x},${p.y}`).join(' ')}
      stroke-width={3.2 * radius}
    />
  {/each}
  {#each scenery.wires ?? [] as { from, to, broken }, i (i)}
    <line class={{ severed: broken }} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
  {/each}
  {#each scenery.rings ?? [] as { x, y }, i (i)}
    <circle cx={x} cy={y} r={1.6 * radius} />
  {/each}
  {#each scenery.culprits ?? [] as box, i (i)}
    <rect class="culprit" {...box} rx={box.width / 5} />
  {/each}
  {#if scenery.bystander}
    {const { at, actor } = $derived(scenery.bystander)}
    <g transform="translate({at.x} {at.y})">
      <StageActor {actor} name="" note="" fontSize={0} t={0} />
    </g>
  {/if}
  {#each scenery.headings ?? [] as { at, text }, i (i)}
    <text class="heading" x={at.x} y={at.y + 4} aria-hidden="true">{text}</text>
  {/each}
  {#each scenery.ghosts ?? [] as { box, text, colour, caption, hasOk }, i (i)}
    <g class="ghost t{colour}" transform="translate({box.x + 17} {box.y + box.height / 2})">
      <g transform="rotate(14)">
        <rect x="-13" y="-14" width="26" height="28" rx="5" />
        <path d="M-16 15L-7 7M7 -7L16 -15M-16 -15L-7 -7M7 7L16 15" />
        <text y="5">{text}</text>
      </g>
      {#if hasOk}
        <g class="ok" transform="translate(14 -19) rotate(-8)">
          <rect x="-13" y="-10" width="26" height="19" rx="3" />
          <text y="4.5">ok</text>
        </g>
      {/if}
      <text class="fate" x="22" y="4">{caption}</text>
    </g>
  {/each}
  {#each scenery.tags ?? [] as { box, lines, fontSize, colour }, i (i)}
    <g class="tag {colour === undefined ? 'alarm' : `t${colour}`}" transform="translate({box.x} {box.y})">
      <rect width={box.width} height={box.height} rx="8" />
      {#each lines as line, k (k)}
        <text x={box.width / 2} y={(1.3 + 1.2 * k) * fontSize} font-size={fontSize}>{line}</text>
      {/each}
    </g>
  {/each}
</g>

<style>
  .scenery {
    pointer-events: none;
    stroke-linecap: round;
    stroke-linejoin: round;
    font-weight: 700;
    text-anchor: middle;
  }
  polygon {
    fill: var(--t);
    stroke: var(--t);
    opacity: 0.22;
  }
  line {
    stroke: var(--line);
    stroke-width: 4;
  }
  .severed {
    stroke: var(--broken);
    stroke-width: 2.5;
    stroke-dasharray: 3 8;
  }
  circle {
    fill: var(--now-soft);
    stroke: var(--ink);
    stroke-width: 2.5;
  }
  .culprit {
    fill: var(--broken-soft);
    stroke: var(--broken);
    stroke-width: 3;
  }
  .heading {
    fill: var(--quiet);
    font-size: 12px;
  }
  .ghost {
    fill: var(--ink);
    font-size: 15px;
  }
  .ghost rect {
    fill: color-mix(in srgb, var(--t) 20%, var(--plate));
    stroke: var(--t);
    stroke-width: 1.5;
  }
  .ghost path {
    stroke: var(--broken);
    stroke-width: 2.5;
  }
  .ghost .ok rect {
    fill: var(--now);
    stroke: var(--on-now);
    stroke-width: 1;
  }
  .ok text {
    fill: var(--on-now);
    font-size: 14px;
  }
  .fate {
    fill: var(--broken);
    font-size: 11px;
    text-anchor: start;
  }
  .alarm {
    --t: var(--broken);
    --on: var(--page);
  }
  .tag rect {
    fill: var(--t);
  }
  .tag text {
    fill: var(--on);
  }
</style>
