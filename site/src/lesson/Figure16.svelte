<script lang="ts">
  // Repeats the experiment in Figure 16 of the Raft paper: how long is a cluster without a leader, for several ranges
  // of election timeouts? The trials run in a web worker, and the chart and table grow as results arrive. A lesson
  // embeds this component with the directive ::figure16.
  import { onMount } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { ClusterWorker, NoWasmError } from '../cluster/api.ts';
  import { interactiveMessages } from '../interactive/messages.ts';
  import {
    CHART_MAX_MS,
    canAddRange,
    computeStatistics,
    createSeries,
    cumulativePath,
    insertSorted,
    MAX_SERIES,
    PAPER_RESULTS,
    type Series,
    trialTimeoutMs,
  } from './electionTrials.ts';
  import { lessonMessages } from './messages.ts';

  let { lang }: { lang: Lang } = $props();
  const m = $derived(lessonMessages(lang));

  let series = $state.raw<Series[]>(PAPER_RESULTS.map((p) => createSeries(p.min, p.max, false)));
  let ready = $state(false);
  let running = $state(false);
  /** The message to show if the worker failed, or ''. */
  let failure = $state('');
  /** The reason why the learner's range was not added, or ''. */
  let rangeError = $state('');
  /** The two inputs of the "Add a range" form, in ms. */
  let min = $state(300);
  let max = $state(600);
  /** Whether the learner has started trials. Those that start by themselves end in silence. */
  let wasOperated = $state(false);
  let root: HTMLElement;
  let cluster: ClusterWorker | null = null;

  const COLOURS = [
    '#0072b2',
    '#d55e00',
    '#009e73',
    '#cc79a7',
    '#e69f00',
    '#56b4e9',
    '#7f7f7f',
    '#a65628',
    '#6a3d9a',
    '#1b9e77',
  ];
  const DASHES = ['', '7 4', '2 3', '10 3 2 3', '4 2', '12 5', '1 2', '6 2 1 2', '3 5', '9 2'];
  const WIDTH = 640;
  const HEIGHT = 340;
  /** The edges of the plot area, in SVG coordinates. */
  const BOX = { left: 50, right: 608, top: 14, bottom: 286 };
  const X_RANGE_MS = [50, CHART_MAX_MS] as const;
  const TICKS = [100, 1000, 10_000, 100_000];

  const x = (ms: number): number =>
    BOX.left +
    ((BOX.right - BOX.left) * Math.log(Math.max(ms, X_RANGE_MS[0]) / X_RANGE_MS[0])) /
      Math.log(X_RANGE_MS[1] / X_RANGE_MS[0]);
  const y = (share: number): number => BOX.bottom - (BOX.bottom - BOX.top) * share;
  const nameOf = (s: { min: number; max: number }): string => `${s.min}–${s.max}`;
  /**
   * Formats a time for the table. Trials are abandoned at `limit`, so a time that reaches it appears as "> limit".
   */
  const formatMs = (ms: number | null | undefined, limit = Infinity): string =>
    ms === null || ms === undefined ? '–' : ms >= limit ? `> ${limit}` : String(Math.round(ms));

  const complete = $derived(series.every((s) => s.times.length >= s.targetTrials));

  onMount(() => {
    ready = true;

    // Start when the figure first scrolls into view. The trials continue if it scrolls out again. With reduced
    // motion, they wait for the button.
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some((s) => s.isIntersecting)) return;
      observer.disconnect();
      void runTrials();
    });
    if (!matchMedia('(prefers-reduced-motion: reduce)').matches) observer.observe(root);

    return () => {
      observer.disconnect();
      running = false;
      cluster?.close();
    };
  });

  /** Redraws the results. Svelte doesn't notice in-place changes to Series.times, so this copies each series. */
  function refresh(): void {
    series = series.map((s) => ({ ...s }));
  }

  /** Runs the remaining trials. It alternates between the timeout ranges, so that all curves grow together. */
  async function runTrials(): Promise<void> {
    if (running || complete || failure) return;

    running = true;
    let lastRefresh = performance.now();
    try {
      cluster ??= ClusterWorker.start();
      while (running) {
        const unfinished = series.filter((s) => s.times.length < s.targetTrials);
        if (unfinished.length === 0) break;
        for (const s of unfinished) {
          // Each round runs 1% of the trials for a timeout range. A trial's number serves as its random seed.
          const until = Math.min(s.targetTrials, s.times.length + s.targetTrials / 100);
          while (running && s.times.length < until)
            insertSorted(
              s.times,
              await cluster.election(s.times.length + 1, s.min, s.max, trialTimeoutMs(s)),
            );

          if (performance.now() - lastRefresh > 250) {
            lastRefresh = performance.now();
            refresh();
          }
        }
      }
    } catch (e) {
      failure =
        e instanceof NoWasmError
          ? interactiveMessages(lang).noWasm
          : interactiveMessages(lang).failed(e instanceof Error ? e.message : String(e));
    }

    refresh();
    running = false;
  }

  function addRange(): void {
    const minMs = Math.round(Number(min));
    const maxMs = Math.round(Number(max));
    rangeError =
      series.length >= MAX_SERIES ? m.tooManyRanges : canAddRange(minMs, maxMs, series) ? '' : m.badRange;
    if (rangeError) return;

    series = [...series, createSeries(minMs, maxMs, true)];
    void runTrials();
  }
</script>

<figure
  class="figure16 not-content"
  aria-labelledby="figure16-title"
  bind:this={root}
  data-ready={ready || undefined}
  data-state={complete ? 'done' : running ? 'running' : 'stopped'}
>
  <figcaption id="figure16-title"><strong>{m.figure}</strong><br>{m.figureText}</figcaption>
  {#if failure}
    <p role="alert">{failure}</p>
  {/if}
  <svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label={m.figure}>
    {#each [0, 0.25, 0.5, 0.75, 1] as share (share)}
      <line class="grid" x1={BOX.left} x2={BOX.right} y1={y(share)} y2={y(share)} />
      <text x={BOX.left - 6} y={y(share) + 4} text-anchor="end">{share * 100} %</text>
    {/each}
    {#each TICKS as t (t)}
      <line class="grid" x1={x(t)} x2={x(t)} y1={BOX.top} y2={BOX.bottom} />
      <text x={x(t)} y={BOX.bottom + 18} text-anchor="middle">{t}</text>
    {/each}
    <text x={(BOX.left + BOX.right) / 2} y={HEIGHT - 12} text-anchor="middle">{m.withoutLeader}</text>
    {#each series as s, i (nameOf(s))}
      <path
        d={cumulativePath(s.times, trialTimeoutMs(s), x, y)}
        fill="none"
        stroke={COLOURS[i % COLOURS.length]}
        stroke-width="2.4"
        stroke-dasharray={DASHES[i % DASHES.length]}
      />
    {/each}
  </svg>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" role="region" aria-labelledby="figure16-title" tabindex="0">
    <table>
      <thead>
        <tr>
          <th rowspan="2" scope="col">{m.range}</th>
          <th rowspan="2" scope="col">{m.trials}</th>
          <th colspan="3" scope="colgroup">{m.here}</th>
          <th colspan="3" scope="colgroup">{m.paper}</th>
        </tr>
        <tr>
          {#each [0, 1] as k (k)}
            <th scope="col">{m.median}</th>
            <th scope="col">{m.p99}</th>
            <th scope="col">{m.largest}</th>
          {/each}
        </tr>
      </thead>
      <tbody>
        {#each series as s, i (nameOf(s))}
          {const f = $derived(computeStatistics(s.times))}
          {const p = $derived(PAPER_RESULTS.find((q) => q.min === s.min && q.max === s.max)?.figures)}
          <tr>
            <th scope="row">
              <svg viewBox="0 0 30 8" width="30" height="8" aria-hidden="true">
                <line
                  x1="0"
                  x2="30"
                  y1="4"
                  y2="4"
                  stroke={COLOURS[i % COLOURS.length]}
                  stroke-width="3"
                  stroke-dasharray={DASHES[i % DASHES.length]}
                />
              </svg>
              {nameOf(s)}
              {#if s.isCustom}
                <button
                  type="button"
                  class="small"
                  aria-label={m.remove(nameOf(s))}
                  onclick={() => (series = series.filter((o) => o !== s))}
                >
                  ×
                </button>
              {/if}
            </th>
            <td>{s.times.length}</td>
            {#each [f?.median, f?.p99, f?.largest] as ms, k (k)}
              <td>{formatMs(ms, trialTimeoutMs(s))}</td>
            {/each}
            <td>{formatMs(p?.median)}</td>
            <td>{formatMs(p?.p99)}</td>
            <td>{formatMs(p?.largest)}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
  <form
    class="row"
    novalidate
    onsubmit={(e) => {
      e.preventDefault();
      wasOperated = true;
      addRange();
    }}
  >
    <button
      type="button"
      disabled={!ready || complete}
      onclick={() => {
        wasOperated = true;
        if (running) running = false;
        else void runTrials();
      }}
    >
      {running ? m.stopTrials : m.runTrials}
    </button>
    <span>{complete ? m.trialsDone : running ? m.trialsRun : ready ? m.trialsStand : ''}</span>
    <span class="row">
      {m.addRange}
      <label>{m.least} <input type="number" min="4" max="5000" bind:value={min}></label>
      <label>{m.most} <input type="number" min="4" max="5000" bind:value={max}></label>
      <button disabled={!ready}>{m.add}</button>
    </span>
  </form>
  <p class="range-error">{rangeError}</p>
  <Announce text={rangeError} />
  <Announce text={wasOperated && complete ? m.trialsDone : ''} />
  <p class="quiet">{m.figureNote}</p>
</figure>
