<script lang="ts">
  // Lists the events that led to a failure, in the HTML replay and on the coding pages. The event at the playback
  // position is highlighted.
  import type { Lang } from '../base/lang.ts';
  import type { TimelineRow } from './cause.ts';
  import TimelineEventText from './TimelineEventText.svelte';

  interface Props {
    lang: Lang;
    /** The events, in chronological order. */
    steps: TimelineRow[];
    /** The playback position in virtual ns. */
    time: number;
    /** Moves the player to the event that the user clicked. */
    ongo: (step: TimelineRow) => void;
  }
  let { lang, steps, time, ongo }: Props = $props();
  let clicked = $state.raw<TimelineRow>();
  /** Several events can have the same time, so the time alone doesn't tell which one the player shows. */
  const current = $derived(
    steps.find((s) => s.time === time && s === clicked) ??
      steps.find((s) => s.time === time && s.isCause) ??
      steps.findLast((s) => s.time <= time),
  );

  function go(step: TimelineRow): void {
    clicked = step;
    ongo(step);
  }
</script>

<ol class="chain">
  {#each steps as s, i (i)}
    <li class={{ 'is-cause': s.isCause }}>
      <button type="button" aria-current={s === current ? 'step' : undefined} onclick={() => go(s)}>
        <small>{(s.time / 1e9).toFixed(3)} s</small>
        <TimelineEventText {lang} step={s} />
      </button>
    </li>
  {/each}
</ol>

<style>
  .chain {
    margin: 0.4rem 0;
    padding: 0;
    list-style: none;
  }
  .chain button {
    display: flex;
    gap: 0.8rem;
    align-items: baseline;
    inline-size: 100%;
    padding: 0.25rem 0.6rem;
    color: inherit;
    background: none;
    border: 0;
    border-radius: 8px;
    font: inherit;
    font-size: var(--s2);
    text-align: start;
    cursor: pointer;
  }
  .chain button:hover {
    background: var(--sunk);
  }
  .chain [aria-current] {
    color: var(--on-now);
    background: var(--now);
  }
  .is-cause {
    font-weight: 700;
  }
  .chain small {
    flex: none;
    font-variant-numeric: tabular-nums;
  }
</style>
