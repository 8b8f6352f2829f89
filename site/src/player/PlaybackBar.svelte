<script lang="ts">
  // The player's bar below the cluster view: a caption, the playback buttons, a timeline and the speed menu. The
  // timeline shows the run's key events, such as elections and crashes. The events are evenly spaced, regardless of
  // the time between them.
  import type { Snippet } from 'svelte';
  import DeferredRender from './DeferredRender.svelte';
  import { formatMilliseconds, nodeName } from './describe.ts';
  import { termColourIndex } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { Mark, MarkKind, Model } from './model.ts';
  import { eventCaption } from './playback.ts';
  import { missingStop } from './spoken.ts';
  import { Kind } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    keyEvents: readonly Mark[];
    /** The number of key events up to the playback position. */
    pastEventCount: number;
    /** The playback position in virtual ns. */
    time: number;
    playing: boolean;
    /** The playback speed, one of PACES. */
    pace: string;
    /** If not empty, this text replaces the caption of the latest key event. */
    statusText: string;
    /** Replaces both the caption and statusText. */
    customCaption?: Snippet | undefined;
    /** The kinds of events that the "Jump to the next…" menu offers. */
    jumpKinds: readonly MarkKind[];
    onplay: () => void;
    /** Goes to the next (1) or previous (-1) key event. */
    onstep: (by: 1 | -1) => void;
    /** Goes to the key event with the given index, or to the start of the run for -1. */
    ongo: (keyEvent: number) => void;
    onjump: (kind: MarkKind) => void;
    onpace: (pace: string) => void;
  }
  let {
    m,
    model,
    keyEvents,
    pastEventCount,
    time,
    playing,
    pace,
    statusText,
    customCaption,
    jumpKinds,
    onplay,
    onstep,
    ongo,
    onjump,
    onpace,
  }: Props = $props();

  const uid = $props.id();
  let timelineRect = $state<DOMRectReadOnly>();
  const width = $derived(Math.round(timelineRect?.width ?? 0));
  let helpOpen = $state(false);
  let menuOpen = $state(false);

  const currentEvent = $derived(keyEvents[pastEventCount - 1]);
  const caption = $derived(currentEvent ? eventCaption(m, model, currentEvent) : { what: m.begin, why: '' });

  /**
   * The playback speeds. 'slow', 'normal' and 'fast' pause at each key event. A number selects a constant speed, in
   * virtual seconds per real second.
   */
  const PACES = ['slow', 'normal', 'fast', '0.1', '1', '10'];
  const MARGIN = 10;
  const eventSpacing = $derived(
    Math.max(0, Math.min(110, (width - 2 * MARGIN) / Math.max(1, keyEvents.length))),
  );
  const eventX = (i: number): number => MARGIN + eventSpacing * (i + 0.5);

  /** Returns the x coordinate of event i's label. Near an end of the timeline, the label moves inwards to fit. */
  const labelX = (i: number): number => Math.max(40, Math.min(width - 40, eventX(i)));

  /**
   * The kinds of events that get a label on the timeline whenever there is room. An event of another kind gets a label
   * only while it is the current event.
   */
  const LABELLED_KINDS: MarkKind[] = [
    'elected',
    'steppedDown',
    'replaced',
    'crash',
    'restart',
    'freeze',
    'network',
    'broken',
    'fault',
    'witness',
    'difference',
  ];

  /**
   * The indexes of the events whose labels are drawn. If labels overlap, the one nearer to the current event wins.
   */
  const labelledEvents = $derived.by(() => {
    const labelWidth = 92;
    const shown: number[] = [];
    const order = keyEvents
      .flatMap((k, i) => (i === pastEventCount - 1 || k.cause || LABELLED_KINDS.includes(k.kind) ? [i] : []))
      .filter((i) => Math.abs(i - pastEventCount + 1) * eventSpacing < width);
    order.sort((a, b) => Math.abs(a - pastEventCount + 1) - Math.abs(b - pastEventCount + 1));
    for (const i of order.slice(0, 60)) {
      if (shown.every((j) => Math.abs(labelX(i) - labelX(j)) >= labelWidth)) shown.push(i);
    }
    return shown;
  });

  function eventLabel(k: Mark): string {
    if (k.cause) return m.marks.cause;
    const r = model.record(k.at);
    const node = k.node >= 0 ? k.node : (r?.peer ?? -1);
    let kind: string = k.kind;
    if (kind === 'client' && r?.kind === Kind.Return) kind = 'answer';
    if (kind === 'elected' && model.graded) kind = 'leads';
    if (kind === 'phase' && r?.name.startsWith('set ')) kind = 'setting';
    return m.short[kind]?.(node >= 0 ? nodeName(model, node) : '') ?? m.marks[k.kind];
  }

  /**
   * The coloured bands above the timeline. A band starts when a leader is elected. It ends when that server stops
   * leading or the next leader is elected.
   *
   * A run with several Raft groups has several leaders at the same time, so the bands show the shard configurations
   * instead. The fields `from` and `to` are indexes of key events. `to` is -1 if the band has not ended.
   */
  const bands = $derived.by(() => {
    const list: { from: number; to: number; term: number; name: string }[] = [];
    for (const [i, k] of keyEvents.entries()) {
      if (model.groupSize > 0) {
        if (k.kind !== 'configuration') continue;
        const previous = list.at(-1);
        if (previous) previous.to = i;
        list.push({
          from: i,
          to: -1,
          term: 0,
          name: m.configuration(model.run!.configurationAt(k.at)!.config),
        });
        continue;
      }

      const lastBand = list.at(-1);
      if (lastBand && lastBand.to < 0) {
        const leadershipEnd = model.leadershipEnds.get(keyEvents[lastBand.from]!.at) ?? Infinity;
        if (k.kind === 'elected' || leadershipEnd <= k.at) lastBand.to = i;
      }

      const r = k.kind === 'elected' ? model.record(k.at) : undefined;
      if (r) list.push({ from: i, to: -1, term: r.status?.term ?? 0, name: nodeName(model, r.node) });
    }
    return list;
  });
  const bandText = ({ name, term }: { name: string; term: number }): string =>
    term > 0 ? m.leads(name, term) : name;

  /** The number of bands that the timeline's description lists for screen readers. */
  const MAX_DESCRIBED_BANDS = 6;
  const pastBands = $derived(bands.filter((band) => band.from < pastEventCount));
  const bandsDescription = $derived(
    pastBands
      .slice(-MAX_DESCRIBED_BANDS)
      .map((band) => bandText(band) + m.stop)
      .join(' '),
  );
  /** A screen reader speaks each new value of the focused timeline, so the value doesn't follow a running clock. */
  const valueText = $derived.by(() => {
    const position = m.timeValue(formatMilliseconds(playing ? (currentEvent?.t ?? 0) : time));
    const band = pastBands.at(-1);
    return band && (band.to < 0 || band.to >= pastEventCount) ? `${position}, ${bandText(band)}` : position;
  });
</script>

<div class={['dock', { 'with-news': customCaption, playing }]}>
  {#if customCaption}
    {@render customCaption()}
  {:else}
    <p class="caption">
      {#if statusText}
        {statusText}
      {:else if currentEvent?.kind === 'broken'}
        <span class="violation"><b>{caption.what}{m.stop}</b> {caption.why}</span>
      {:else if currentEvent?.cause}
        <span class="violation is-cause">{caption.what}</span>
      {:else}
        <b>{caption.what}{missingStop(m, caption.what)}</b> {caption.why}
      {/if}
    </p>
  {/if}
  <div class="transport">
    <button type="button" title="{m.stepBack} (←)" aria-label={m.stepBack} onclick={() => onstep(-1)}>
      <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M15 5v10l-7-5zM5 5v10" /></svg>
    </button>
    <button
      type="button"
      class="play"
      title={playing ? m.pause : m.play}
      aria-label={playing ? m.pause : m.play}
      onclick={onplay}
    >
      <svg viewBox="0 0 20 20" aria-hidden="true">
        <path d={playing ? 'M7 5v10M13 5v10' : 'M6.5 4.5v11l9-5.5z'} />
      </svg>
    </button>
    <button type="button" title="{m.stepForward} (→)" aria-label={m.stepForward} onclick={() => onstep(1)}>
      <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M5 5v10l7-5zM15 5v10" /></svg>
    </button>
  </div>
  <div class="time" bind:contentRect={timelineRect}>
    {#if width > 0}
      <DeferredRender>
        <svg {width} height="62" aria-hidden="true">
          {#if pastEventCount > 0}
            <rect
              class="now"
              x={eventX(pastEventCount - 1) - Math.min(40, eventSpacing / 2)}
              width={Math.min(80, eventSpacing)}
              height="62"
              rx="5"
            />
          {/if}
          {#each bands as r (r.from)}
            {const end = $derived(eventX(r.to < 0 ? keyEvents.length - 0.5 : r.to))}
            {const until = $derived(Math.min(end, eventX(pastEventCount - 1)))}
            <g class="reign t{termColourIndex(r.term)}">
              <rect
                class="later"
                x={eventX(r.from)}
                y="4"
                width={Math.max(0, end - eventX(r.from))}
                height="18"
                rx="4"
              />
              {#if until > eventX(r.from)}
                <rect x={eventX(r.from)} y="4" width={until - eventX(r.from)} height="18" rx="4" />
              {/if}
              {#if until - eventX(r.from) > 90}
                <text x={eventX(r.from) + 8} y="17.5">{bandText(r)}</text>
              {/if}
            </g>
          {/each}
          <path class="axis" d="M{MARGIN} 34H{width - MARGIN}" />
          {#each keyEvents as k, i (k.at)}
            {#if eventSpacing >= 3 || i % Math.ceil(3 / eventSpacing) === 0}
              <circle
                class={[
                  `mark ${k.cause ? 'is-cause' : k.kind}`,
                  { ahead: i >= pastEventCount, differs: k.differs },
                ]}
                cx={eventX(i)}
                cy="34"
                r={eventSpacing > 12 ? 4.5 : 2.5}
              />
            {/if}
          {/each}
          {#each labelledEvents as i (i)}
            <text
              class={['what', { on: i === pastEventCount - 1, ahead: i >= pastEventCount }]}
              x={labelX(i)}
              y="54"
            >
              {eventLabel(keyEvents[i]!)}
            </text>
          {/each}
        </svg>
      </DeferredRender>
    {/if}
    <input
      type="range"
      aria-label={m.time}
      aria-valuetext={valueText}
      aria-describedby="{uid}-bands"
      min="0"
      max={keyEvents.length}
      value={pastEventCount}
      style:left="{MARGIN - 8 - eventSpacing / 2}px"
      style:width="{eventSpacing * keyEvents.length + 16}px"
      oninput={(e) => ongo(Number(e.currentTarget.value) - 1)}
    >
    <span id="{uid}-bands" hidden>{bandsDescription}</span>
  </div>
  <details class="more" bind:open={menuOpen}>
    <summary title={m.more}>
      <span class="clock" aria-hidden={playing}>{formatMilliseconds(time)} ms</span>
      <span aria-hidden="true">⋯</span><span class="sr-only">{m.more}</span>
    </summary>
    {#if menuOpen}
      <div class="menu floating">
        <label>
          {m.speed}
          <select class="pace" value={pace} onchange={(e) => onpace(e.currentTarget.value)}>
            {#each PACES as p (p)}
              <option value={p}>{m.paces[p] ?? m.toScale(p)}</option>
            {/each}
          </select>
        </label>
        <select
          class="jump"
          aria-label={m.jumpTo}
          value=""
          onchange={(e) => {
            const kind = e.currentTarget.value as MarkKind;
            e.currentTarget.value = '';
            onjump(kind);
          }}
        >
          <option value="" disabled>{m.jumpTo}</option>
          {#each jumpKinds as kind (kind)}
            <option value={kind}>{m.marks[kind]}</option>
          {/each}
        </select>
        <button type="button" aria-expanded={helpOpen} onclick={() => (helpOpen = !helpOpen)}>
          {m.keys}
        </button>
        {#if helpOpen}
          <dl class="help">
            {#each m.keysHelp as [k, what] (k)}
              <div>
                <dt><kbd>{k}</kbd></dt>
                <dd>{what}</dd>
              </div>
            {/each}
          </dl>
        {/if}
      </div>
    {/if}
  </details>
</div>

<style>
  .dock {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    align-items: center;
    gap: 0.35rem 1rem;
    padding: 0.6rem 1rem 0.5rem 1.25rem;
    background: var(--page);
    border-block-start: 1px solid var(--line);
  }
  .caption {
    grid-column: 1 / -1;
    margin: 0;
    min-block-size: 1.4em;
    font-size: var(--s3);
    line-height: 1.4;
  }
  /* A page may truncate other captions to one line, but the explanation of a failure always wraps. */
  .violation {
    display: block;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .caption .is-cause {
    font-size: var(--s2);
    font-weight: 650;
  }
  .violation b {
    color: var(--broken);
  }
  .transport {
    display: flex;
    gap: 4px;
  }
  .transport button {
    inline-size: 42px;
    min-block-size: 42px;
    padding: 0;
    display: grid;
    place-items: center;
  }
  .transport svg {
    inline-size: 20px;
    fill: currentcolor;
    stroke: currentcolor;
    stroke-width: 1.8;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .transport .play {
    inline-size: 50px;
    background: var(--ink);
    color: var(--on-ink);
    border-color: var(--ink);
  }
  .time {
    position: relative;
    overflow: hidden;
    block-size: 62px;
  }
  .time svg {
    position: absolute;
    inset: 0;
    font-family: var(--sans);
  }
  .time input {
    position: absolute;
    inset-block: 0;
    block-size: 100%;
    margin: 0;
    opacity: 0;
    cursor: pointer;
  }
  .time:focus-within {
    outline: 3px solid var(--ink);
    border-radius: 3px;
  }
  .now {
    fill: var(--now);
    opacity: 0.55;
  }
  :global(:root[data-theme="dark"]) .now {
    opacity: 0.32;
  }
  .axis {
    stroke: var(--line);
    stroke-width: 2;
  }
  .mark {
    fill: var(--ink);
    stroke: var(--page);
    stroke-width: 2;
  }
  .mark.ahead {
    fill: var(--page);
    stroke: var(--edge);
  }
  .mark.differs {
    fill: var(--now);
    stroke: var(--ink);
    r: 7px;
  }
  .mark.is-cause,
  .mark.broken {
    fill: var(--broken);
  }
  text {
    font-size: 12.5px;
    text-anchor: middle;
    fill: var(--ink);
  }
  .what.on {
    font-weight: 700;
  }
  .what.ahead {
    fill: var(--quiet);
  }
  .reign rect {
    fill: var(--t);
  }
  .reign .later {
    opacity: 0.25;
  }
  .reign text {
    fill: var(--on);
    text-anchor: start;
    font-weight: 650;
  }
  .more {
    position: relative;
  }
  summary {
    list-style: none;
    cursor: pointer;
    color: var(--quiet);
    font-size: var(--s1);
    font-variant-numeric: tabular-nums;
    padding: 0.6rem 0.3rem;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  .menu {
    z-index: 3;
    inset-block-end: 100%;
    inset-inline-end: 0;
    inline-size: max-content;
    max-inline-size: 88vw;
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    align-items: center;
    padding: 0.7rem;
  }
  .help {
    flex-basis: 100%;
    margin: 0;
    font-size: var(--s1);
  }
  .help div {
    display: flex;
    gap: 0.6rem;
  }
  .help dt {
    min-inline-size: 5rem;
  }
  .help dd {
    margin: 0;
  }
  @container (max-width: 36rem) {
    .dock {
      grid-template-columns: auto minmax(0, 1fr);
      padding-inline: 1rem;
    }
    .more,
    .with-news > .time,
    .with-news:where(:not(.playing)) > .transport:where(:not(:focus-within)) {
      display: none;
    }
    .caption {
      /* Reserve two lines, so that a longer caption doesn't resize the cluster view. */
      min-block-size: 2.8em;
      font-size: var(--s2);
    }
    .transport button {
      min-block-size: 44px;
      inline-size: 44px;
    }
  }
</style>
