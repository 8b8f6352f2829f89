<script lang="ts">
  // Draws a server's log and its line of text on the stage. An entry shows its command and its term, and has
  // the term's colour. It is filled once the server knows that it is committed.
  import { termColourIndex } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import { LARGE, logOffsets, ROW, stageSizes } from './stageLayout.ts';
  import { CELL_FONT_SIZE, isLit, type LogRow } from './stageLog.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    row: LogRow;
    commit: number;
    radius: number;
    /** Whether the log is above the server instead of below it. */
    above?: boolean;
    /** Whether the log is to the right of the server. The stage then numbers the columns of all logs at once. */
    aligned?: boolean;
    /** The indexes to highlight. */
    lit?: number[];
    /** The index of an entry that an alarm is about. It gets a red frame instead of the highlight. */
    wrongIndex?: number | undefined;
    /** The leader's nextIndex for this server, if the lesson shows it. */
    nextIndex?: number | undefined;
    /** The server's line of text, such as "x = 3". May be empty. */
    note?: string;
  }
  let {
    m,
    row,
    commit,
    radius,
    above = false,
    aligned = false,
    lit = [],
    wrongIndex,
    nextIndex,
    note = '',
  }: Props = $props();

  const sizes = $derived(aligned ? { ...LARGE, indexHeight: 0 } : stageSizes(radius));
  const small = $derived(sizes.radius < LARGE.radius);
  const height = $derived(sizes.cellHeight);
  const y = $derived(
    aligned ? { log: -height / 2, note: height } : logOffsets(sizes, above, row.cells.length === 0),
  );
  const textX = $derived(aligned ? ROW.logStart + row.width / 2 : 0);
  const next = $derived(row.cells.find((c) => c.index === nextIndex));
  const wrong = $derived(row.cells.find((c) => c.kind === 'entry' && c.index === wrongIndex));

  /** The index of a small cell takes the place of the line of text. If that is in use, it moves to a corner. */
  function badgePosition(cellWidth: number): string {
    if (note || nextIndex !== undefined) return `${-cellWidth / 2} ${above ? height : 0}`;
    return `0 ${above ? -7 : height + 7}`;
  }
</script>

<!-- A press between the server and its log counts as a press on the server. -->
{#if aligned}
  <rect class="reach" y={-radius} width={ROW.logStart + row.width} height={2 * radius} />
{:else}
  <rect class="reach" x={-radius} y={Math.min(0, y.log)} width={2 * radius} height={Math.abs(y.log)} />
{/if}
<g
  class={['tail', { small }]}
  transform="translate(0 {y.log}) scale({row.scale})"
  style:font-size="{CELL_FONT_SIZE[small ? 'small' : 'large']}px"
  aria-hidden="true"
>
  {#each row.cells.filter((c) => c === wrong || isLit(c, lit)) as c (c.index)}
    {const glow = $derived(small ? 4 : 5.5)}
    <rect
      class={['light', { wrong: c === wrong }]}
      x={c.x - glow}
      y={-glow - 1.5}
      width={c.width + 2 * glow}
      height={height + 2 * glow + 3 + sizes.indexHeight}
      rx="9"
    />
  {/each}
  {#each row.cells as c (`${c.kind} ${c.index}`)}
    <g
      class={[`${c.kind} t${termColourIndex(c.term)}`, { open: c.kind === 'entry' && c.index > commit }]}
      data-term={c.term || undefined}
      transform="translate({c.x + c.width / 2} 0)"
    >
      {#if c.kind !== 'gap'}
        <rect class="box" x={-c.width / 2} width={c.width} {height} rx="5" />
      {/if}
      <!-- A cell's width is an estimate. In a wide font, a long command would run into the next cell. -->
      <text
        y={height * (c.kind === 'earlier' ? 0.65 : small ? 0.45 : 0.5)}
        textLength={c.text.length > 8 ? c.width - (small ? 6 : 10) : undefined}
        lengthAdjust="spacingAndGlyphs"
      >
        {c.text}
      </text>
      {#if c.term > 0 || c.kind === 'snapshot'}
        <text class="detail" y={height * 0.9}>
          {c.kind === 'entry' ? m.termShort(c.term) : `1–${c.index}`}
        </text>
      {/if}
      {#if sizes.indexHeight > 0 && (c.kind === 'entry' || c.kind === 'missing')}
        <text class={['index', { lit: c !== wrong && isLit(c, lit) }]} y={height + 15}>{c.index}</text>
      {:else if small && (c.kind === 'entry' || c.kind === 'missing') && lit.includes(c.index)}
        <!-- A phone has no row for the indexes, so a highlighted cell carries its own. -->
        <g class="badge" transform="translate({badgePosition(c.width)})">
          <circle r={4 + 2.5 * String(c.index).length} />
          <text y="4">{c.index}</text>
        </g>
      {/if}
    </g>
  {/each}
</g>
{#if nextIndex !== undefined}
  <g
    class={['next-index', { small }]}
    transform="translate({next ? (next.x + next.width / 2) * row.scale : textX} {y.note})"
  >
    {#if next}
      <path d={above ? 'M-5 -8h10l-5 8z' : 'M-5 -1h10l-5 -8z'} />
    {/if}
    <text x={next ? -8 : 30}>nextIndex</text>
    <text class="value" x={next ? 8 : 34}>{nextIndex}</text>
  </g>
{:else if note}
  <text class={['say', { small }]} x={textX} y={y.note}>{note}</text>
{/if}

<style>
  text {
    text-anchor: middle;
    fill: var(--ink);
    font-weight: 700;
  }
  .reach {
    fill: transparent;
  }
  .box {
    fill: var(--t);
    stroke: var(--t);
    stroke-width: 2;
  }
  :is(.entry, .snapshot) text {
    fill: var(--on);
  }
  .open .box {
    fill: color-mix(in srgb, var(--t) 20%, var(--plate));
  }
  .open text {
    fill: var(--ink);
  }
  :is(.missing, .earlier) .box {
    fill: var(--plate);
    stroke: var(--edge);
    stroke-width: 1.5;
  }
  .missing .box {
    stroke-dasharray: 4 3;
  }
  .light {
    fill: var(--now);
  }
  .wrong {
    fill: var(--broken-soft);
    stroke: var(--broken);
    stroke-width: 3;
  }
  .badge circle {
    fill: var(--ink);
  }
  .tail .badge text {
    fill: var(--on-ink);
    font-size: 11px;
  }
  .detail {
    font-size: 11px;
    font-weight: 550;
  }
  .tail text.index {
    fill: var(--quiet);
    font-size: 11px;
    font-weight: 500;
  }
  .tail text.index.lit {
    fill: var(--on-now);
    font-weight: 750;
  }
  /* The outline keeps the text readable where a client's arrow passes behind it. */
  .say {
    paint-order: stroke;
    stroke: var(--plate);
    stroke-width: 4;
    stroke-linejoin: round;
    font-size: 15px;
  }
  .next-index {
    fill: var(--ink);
    font-size: 12px;
  }
  .next-index text {
    text-anchor: end;
  }
  .next-index .value {
    text-anchor: start;
  }
  .say.small {
    font-size: 12.5px;
  }
  .next-index.small {
    font-size: 11px;
  }
</style>
