<script lang="ts">
  // Draws one server, in the cluster view and on the home page. The shape shows the role: a crown for a leader, a
  // diamond for a candidate, and a circle otherwise. The colour shows the term, and an arc shows the remaining
  // election timeout. Below the shape is the progress towards a majority. StageLog.svelte draws the log.
  import { termColourIndex } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import { hasElectionTimer, type NodeState } from './model.ts';
  import { textWidth } from './stageLayout.ts';
  import { Role } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    node: NodeState;
    name: string;
    radius: number;
    /** The filled part of the election timer's ring, from 0 to 1. */
    timer: number;
    /**
     * One tally for each majority that the server is waiting for. The field `yes` counts the servers that agreed, and
     * the field `of` is the total number of servers.
     */
    tallies: { yes: number; of: number }[];
    /** If set, the tallies begin this far to the right of the server, instead of below it. */
    talliesX?: number | undefined;
    /** Simplifies the icon for the home page: a candidate shows no timer, and a crashed server has no label. */
    simple?: boolean;
  }
  let { m, node: n, name, radius: r, timer, tallies, talliesX, simple = false }: Props = $props();

  const CROWN =
    'M-36.7 -30.6L-18.3 -13.4L0 -39.1L18.3 -13.4L36.7 -30.6L33 26.9Q31.8 34.2 24.4 34.2L-24.4 34.2Q-31.8 34.2 -33 26.9Z';
  const DIAMOND = 'M0 -40L40 0L0 40L-40 0Z';

  const small = $derived(r < 25);
  const isLeader = $derived(n.up && n.role === Role.Leader);
  const isCandidate = $derived(n.up && (n.role === Role.Candidate || n.role === Role.PreCandidate));
  const showsTimer = $derived(hasElectionTimer(n) && !(isCandidate && simple));
  const crashed = $derived(!n.up && n.incarnation > 0 && !simple);
  /** The baseline of the name, if the term stands below it. The smallest icon needs both a little higher. */
  const nameY = $derived((isLeader ? 8 : 2) - (r < 20 ? 2 : 0));

  /**
   * Returns the width of the first `count` tallies, measured in dots. A tally has one dot per server, followed by a
   * space as wide as a dot.
   */
  const widthInDots = (count: number): number =>
    tallies.slice(0, count).reduce((sum, { of }) => sum + of + 1, 0);

  const tallyLabel = $derived(isLeader ? m.tally.copies : m.tally.votes);
  const dots = $derived(widthInDots(tallies.length));
  /** The distance from one dot to the next. */
  const step = $derived(small && dots > 6 ? 7 : 11);
  /** The centre of the first dot. The dots and their label are centred together. */
  const firstDot = $derived(talliesX ?? step - (dots * step + textWidth(tallyLabel, 11)) / 2);
  const tallyY = $derived(talliesX === undefined ? r + (showsTimer ? 15 : 13) : 0);

  function timerArc(fraction: number): string {
    const a = 2 * Math.PI * Math.min(fraction, 0.9999);
    const R = r + 7;
    return `M0 ${-R}A${R} ${R} 0 ${fraction > 0.5 ? 1 : 0} 1 ${R * Math.sin(a)} ${-R * Math.cos(a)}`;
  }
</script>

<circle class="halo" r={r + 13} />
{#if n.frozen}
  <circle class="frozen" r={r + 9} />
{:else if showsTimer}
  <circle class="track" r={r + 7} />
  {#if timer > 0}
    <path class="timer" d={timerArc(timer)} />
  {/if}
{/if}
<g class={[`token t${termColourIndex(n.up ? n.term : 0)}`, { down: !n.up, none: n.term === 0 }]}>
  {#if isLeader || isCandidate}
    <path
      class={['body', { pre: n.role === Role.PreCandidate }]}
      d={isLeader ? CROWN : DIAMOND}
      transform="scale({showsTimer ? (r + 3) / 40 : r / 33})"
    />
  {:else}
    <circle class="body" {r} />
  {/if}
  <text
    class="name"
    y={crashed ? (small ? -2 : -1) : n.term > 0 && n.up ? nameY : 7}
    style:font-size="{small ? 15 : 20}px"
  >
    {name}
  </text>
  {#if n.term > 0 && n.up}
    <text class="term" y={nameY + (small ? 12 : 15)} style:font-size="{small ? 11 : 13.5}px">
      {m.termShort(n.term)}
    </text>
  {:else if crashed}
    <text class="crashed" y={small ? 10 : 14} style:font-size="{r < 30 ? 11 : 13}px">
      {m.crashed}
    </text>
  {/if}
</g>
{#each tallies as tally, k (k)}
  <g
    class="tally t{termColourIndex(n.term)}"
    transform="translate({firstDot + widthInDots(k) * step} {tallyY})"
    aria-hidden="true"
  >
    {#each { length: tally.of } as _, i (i)}
      <circle class={i < tally.yes ? 'yes' : 'open'} cx={i * step} r={step * 0.36} />
    {/each}
    <path class="majority" d="M{(Math.floor(tally.of / 2) + 0.5) * step} -7v14" />
  </g>
{/each}
{#if tallies.length > 0}
  <text class="counted" x={firstDot + (dots - 1.2) * step} y={tallyY + 3.5} aria-hidden="true">
    {tallyLabel}
  </text>
{/if}
{#if n.fault}
  <text class="say fault" y={-r - 6}>✸ {m.faults[n.fault] ?? n.fault}</text>
{/if}

<style>
  text {
    text-anchor: middle;
    fill: var(--ink);
  }
  .halo {
    fill: none;
    stroke: none;
  }
  .frozen {
    fill: none;
    stroke: var(--ink);
    stroke-width: 3;
    stroke-dasharray: 2 5;
  }
  .track {
    fill: none;
    stroke: var(--line);
    stroke-width: 2;
  }
  .timer {
    fill: none;
    stroke: var(--ink);
    stroke-width: 3;
    stroke-linecap: round;
  }
  .body {
    fill: var(--t);
    stroke: var(--t);
    stroke-width: 2;
    stroke-linejoin: round;
  }
  .token text {
    fill: var(--on);
    font-weight: 650;
  }
  .token .name {
    font-weight: 750;
  }
  /* A server without a term is filled grey, because a hollow shape would look like a crashed server. */
  .none .body {
    fill: var(--line);
    stroke: var(--edge);
  }
  .pre {
    fill: var(--plate);
    stroke: var(--t);
    stroke-width: 3;
  }
  .none text,
  .pre ~ text {
    fill: var(--ink);
  }
  .down .body {
    fill: transparent;
    stroke: var(--edge);
    stroke-width: 2;
  }
  .down text {
    fill: var(--quiet);
  }
  /* The word is wider than a small icon, so its outline interrupts the circle. */
  .down .crashed {
    fill: var(--ink);
    paint-order: stroke;
    stroke: var(--plate);
    stroke-width: 4;
    stroke-linejoin: round;
  }
  .yes {
    fill: var(--t);
  }
  .tally .open {
    fill: none;
    stroke: var(--edge);
    stroke-width: 1.5;
  }
  .majority {
    stroke: var(--ink);
    stroke-width: 2;
    stroke-linecap: round;
  }
  .counted {
    text-anchor: start;
    font-size: 11px;
    font-weight: 600;
  }
  .say {
    font-size: 13px;
  }
  .fault {
    fill: var(--broken);
    font-weight: 700;
  }
</style>
