<script lang="ts">
  // Draws one server, in the cluster view and on the home page. The shape shows the role: a crown for a leader, a
  // diamond for a candidate, and a circle otherwise. The colour shows the term, and an arc shows the remaining
  // election timeout. Below the shape are the progress towards a majority, the end of the log, and a line of text.
  import type { Snippet } from 'svelte';
  import { formatEntry, serverCaption } from './describe.ts';
  import { termColourIndex } from './format.ts';
  import { logCellSize, MAX_LOG_CELLS } from './layout.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { NodeState } from './model.ts';
  import { Role } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    node: NodeState;
    name: string;
    radius: number;
    /** The remaining fraction of the election timeout, from 0 to 1. */
    timer: number;
    /**
     * One tally for each majority that the server is waiting for. The field `yes` counts the servers that agreed, and
     * the field `of` is the total number of servers.
     */
    tallies: { yes: number; of: number }[];
    /** The number of log entries that fit below the server. */
    capacity?: number;
    /** Simplifies the icon for the home page: a candidate shows no timer, and a crash only fades the log. */
    simple?: boolean;
    /** The text below the server, such as its last output or "primary". May be empty. */
    note: string;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** Replaces the log and the line of text. A lesson's stage draws them larger. */
    log?: Snippet | undefined;
  }
  let {
    m,
    node: n,
    name,
    radius: r,
    timer,
    tallies,
    capacity = MAX_LOG_CELLS,
    simple = false,
    note,
    follow,
    log,
  }: Props = $props();

  /** A snapshot is as wide as this many entries. */
  const SNAPSHOT_CELLS = 3;
  /** A timeout of an hour or more counts as disabled, and is not drawn. */
  const HOUR_NS = 3.6e12;
  /** Matches a command of a single letter. A log cell shows the command if it matches, and the term otherwise. */
  const SINGLE_LETTER = /^\p{L}$/u;
  const CROWN =
    'M-36.7 -30.6L-18.3 -13.4L0 -39.1L18.3 -13.4L36.7 -30.6L33 26.9Q31.8 34.2 24.4 34.2L-24.4 34.2Q-31.8 34.2 -33 26.9Z';
  const DIAMOND = 'M0 -40L40 0L0 40L-40 0Z';

  const small = $derived(r < 25);
  const isLeader = $derived(n.up && n.role === Role.Leader);
  const isCandidate = $derived(n.up && (n.role === Role.Candidate || n.role === Role.PreCandidate));
  const showsTimer = $derived(
    n.up && !isLeader && !(isCandidate && simple) && n.deadline - n.armedAt < HOUR_NS,
  );
  /** The commit index to draw. It is 0 for a crashed server, because Raft doesn't persist the commit index. */
  const commit = $derived(n.up || simple ? n.commit : 0);
  const cell = $derived(logCellSize(r));

  const logTail = $derived.by(() => {
    const from = Math.max(0, n.log.length - capacity);
    return n.log.slice(from).map((e, i) => {
      const index = n.base + from + i + 1;
      return {
        index,
        term: e.term,
        name: SINGLE_LETTER.test(formatEntry(e.data)) ? formatEntry(e.data) : e.term || '?',
        uncommitted: index > commit,
        followed: follow !== null && follow.index === index && follow.term === e.term,
      };
    });
  });

  /** The number of cells for the snapshot, or 0 if there is no snapshot or the entries leave no room for it. */
  const snapshotCells = $derived(
    n.base > 0 && SNAPSHOT_CELLS + logTail.length <= capacity ? SNAPSHOT_CELLS : 0,
  );
  const cells = $derived(snapshotCells + logTail.length);
  const caption = $derived(serverCaption(m, n, note));
  const crashed = $derived(!n.up && n.incarnation > 0 && !simple);
  const logY = $derived(r + 10 + (tallies.length > 0 ? 14 : 0));

  /**
   * Returns the width of the first `count` tallies, measured in dots. A tally has one dot per server, followed by a
   * space as wide as a dot.
   */
  const widthInDots = (count: number): number =>
    tallies.slice(0, count).reduce((sum, { of }) => sum + of + 1, 0);

  function timerArc(fraction: number): string {
    const a = 2 * Math.PI * Math.min(fraction, 0.9999);
    const R = r + 7;
    return `M0 ${-R}A${R} ${R} 0 ${fraction > 0.5 ? 1 : 0} 1 ${R * Math.sin(a)} ${-R * Math.cos(a)}`;
  }
</script>

<circle class="halo" r={r + 13} />
{#if showsTimer}
  <circle class="track" r={r + 7} />
  {#if timer > 0}
    <path class="timer" d={timerArc(timer)} />
  {/if}
{/if}
<g class="token t{termColourIndex(n.up ? n.term : 0)}" class:down={!n.up} class:none={n.term === 0}>
  {#if isLeader || isCandidate}
    <path
      class="body"
      class:pre={n.role === Role.PreCandidate}
      d={isLeader ? CROWN : DIAMOND}
      transform="scale({showsTimer ? (r + 3) / 40 : r / 33})"
    />
  {:else}
    <circle class="body" {r} />
  {/if}
  <text
    class="name"
    y={crashed ? (small ? -2 : -1) : n.term > 0 && n.up ? (isLeader ? 8 : 2) : 7}
    style:font-size="{small ? 15 : 20}px"
  >
    {name}
  </text>
  {#if n.term > 0 && n.up}
    <text class="term" y={(isLeader ? 8 : 2) + (small ? 12 : 15)} style:font-size="{small ? 10.5 : 13.5}px">
      {m.termShort(n.term)}
    </text>
  {:else if crashed}
    <text class="crashed" y={small ? 8.5 : 14} style:font-size="{small ? 8.5 : r < 30 ? 11.5 : 13}px">
      {m.crashed}
    </text>
  {/if}
</g>
{#each tallies as tally, k (k)}
  <g
    class="tally t{termColourIndex(n.term)}"
    transform="translate({(widthInDots(k) + 1 - widthInDots(tallies.length) / 2) * 11} {r +
      (showsTimer ? 15 : 13)})"
    aria-hidden="true"
  >
    {#each { length: tally.of } as _, i (i)}
      <circle class={i < tally.yes ? 'yes' : 'open'} cx={i * 11} r="4" />
    {/each}
    <path class="majority" d="M{(Math.floor(tally.of / 2) + 0.5) * 11} -7v14" />
  </g>
{/each}
{#if log}
  {@render log()}
{:else}
  <g class="tail" class:faded={!n.up} aria-hidden="true">
    {#if snapshotCells > 0}
      {@const width = (snapshotCells - 1) * cell.step + cell.w}
      <g class="snapshot" transform="translate({((snapshotCells - cells) / 2) * cell.step} {logY})">
        <title>{m.compacted(n.base)}</title>
        <rect x={-width / 2} {width} height={cell.h} rx="3" />
        <text y={small ? 10.5 : 14.5} class:small>{m.snapshot}</text>
      </g>
    {/if}
    {#each logTail as e, k (e.index)}
      <g
        class="entry t{termColourIndex(e.term)}"
        class:open={e.uncommitted}
        class:followed={e.followed}
        data-term={e.term}
        transform="translate({(snapshotCells + k - (cells - 1) / 2) * cell.step} {logY})"
      >
        <rect x={-cell.w / 2} width={cell.w} height={cell.h} rx="3" />
        <text y={small ? 10.5 : 14.5} class:small>{e.name}</text>
      </g>
    {/each}
  </g>
  {#if caption}
    <text class="say" y={logY + (cells > 0 ? cell.h + 15 : 12)}>{caption}</text>
  {/if}
{/if}
{#if n.fault}
  <text class="say fault" y={-r - 6}>✸ {n.fault}</text>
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
  .down .crashed {
    fill: var(--ink);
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
  .faded {
    opacity: 0.45;
  }
  .entry rect {
    fill: var(--t);
    stroke: var(--t);
    stroke-width: 1.8;
  }
  .entry text {
    fill: var(--on);
    font-size: 11.5px;
    font-weight: 650;
  }
  .entry .small {
    font-size: 9.5px;
  }
  .snapshot rect {
    fill: var(--ink);
    stroke: var(--ink);
    stroke-width: 1.8;
  }
  .snapshot text {
    fill: var(--on-ink);
    font-size: 11.5px;
    font-weight: 650;
  }
  .snapshot .small {
    font-size: 8.5px;
  }
  .entry.open rect {
    fill: var(--plate);
  }
  .entry.open text {
    fill: var(--ink);
  }
  .entry.followed rect {
    outline: 3px solid var(--now);
    outline-offset: 1px;
  }
  .say {
    font-size: 13px;
  }
  .fault {
    fill: var(--broken);
    font-weight: 700;
  }
</style>
