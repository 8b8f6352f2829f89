<script lang="ts">
  // The "Clients" tab of the details panel. It lists the clients' operations up to the playback position. A bar spans
  // each operation from call to return, so that concurrent operations are easy to see. If some operations demonstrate
  // a violation, they are highlighted (CSS class "witness") and the others are dimmed. These operations are always
  // listed with their results, because a replay opens at the cause, which usually precedes them.
  import {
    formatMilliseconds,
    localOperationText,
    MAX_OPERATION_LENGTH,
    nodeName,
    resultText,
  } from './describe.ts';
  import { VIOLATION_MARKER } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { Model, PastOperation } from './model.ts';
  import { Kind } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    /** The playback position in virtual ns. */
    t: number;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** Counts the model's changes. The model is not reactive, so reading this prop is what triggers updates. */
    version: number;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** Whether to show only the client operations that demonstrate the violation. */
    onlyViolating: boolean;
    /** Moves the player to just after the record with the given number. */
    ongo: (record: number) => void;
  }
  let { m, model, t, at, version, selected, onlyViolating, ongo }: Props = $props();

  const MAX_RECENT_OPERATIONS = 40;
  /**
   * The operations to list: the most recent operations, plus all operations that demonstrate the violation.
   * `hidden` is the number of operations omitted just before a row.
   */
  const rows = $derived.by(() => {
    void version;
    const list: { o: PastOperation; hidden: number }[] = [];
    let seen = 0;
    for (let i = model.history.length - 1; i >= 0; i--) {
      const o = model.history[i]!;
      if (selected >= model.servers && o.client !== selected) continue;
      const hasBegun = o.from < at;
      const isRecent = hasBegun && seen < MAX_RECENT_OPERATIONS;
      if (model.violatingOperations.has(o.id) || (!onlyViolating && isRecent)) list.push({ o, hidden: 0 });
      else if (!onlyViolating && list.length > 0) list.at(-1)!.hidden++;
      if (hasBegun) seen++;
    }
    return list.reverse();
  });

  /** Reports whether an operation's row shows a result. Only the operations of the violation show a future one. */
  const showsResult = (o: PastOperation): boolean =>
    o.to < at || (o.to < Infinity && model.violatingOperations.has(o.id));

  const start = $derived(Math.min(t - 1, ...rows.map(({ o }) => o.invoked)));
  const end = $derived(
    Math.max(start + 1, ...rows.map(({ o }) => (showsResult(o) ? o.returned : Math.max(t, o.invoked)))),
  );
  const percent = (time: number): number => (100 * (Math.min(time, end) - start)) / (end - start);

  /** The IDs of the operations whose results triggered a violation. */
  const failedOperationIds = $derived.by(() => {
    void version;
    const ids = new Set<number>();
    for (const k of model.marks) {
      if (k.kind !== 'broken' || k.at >= at) continue;
      const r = model.record(k.at);
      if (r?.kind === Kind.Violation && r.node >= model.servers) {
        const o = model.history.findLast((p) => p.client === r.node && p.to < k.at);
        if (o) ids.add(o.id);
      }
    }
    return ids;
  });

  let list: HTMLOListElement | undefined = $state();
  $effect(() => {
    void rows;
    if (!list) return;
    // At the cause and after a violation, scroll to the first operation involved, which may be old. Otherwise, scroll
    // to the end.
    const firstViolatingRow =
      t === model.causedAt || at > (model.marks.find((k) => k.kind === 'broken')?.at ?? Infinity)
        ? list.querySelector<HTMLElement>('.witness')
        : null;
    list.scrollTop = firstViolatingRow ? firstViolatingRow.offsetTop - 30 : list.scrollHeight;
  });

  /** Returns the text for an operation's result, which says so if the result arrives after the playback position. */
  function describeResult(o: PastOperation): string {
    const result = resultText(m, model, o.name, o.result!, MAX_OPERATION_LENGTH) || m.emptyValue;
    return o.to >= at ? `${m.laterResult} → ${result}` : `→ ${result}`;
  }
</script>

{#if rows.length === 0}
  <p>{m.noOperations}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol bind:this={list} tabindex="0" aria-label={m.history}>
    {#each rows as { o, hidden } (o.id)}
      {const open = $derived(!showsResult(o))}
      {const violating = $derived(model.violatingOperations.has(o.id))}
      {#if hidden > 0 && model.violatingOperations.size > 0}
        <li class="hidden">⋮ {m.hidden(hidden)}</li>
      {/if}
      <li
        class={{
          broken: failedOperationIds.has(o.id),
          witness: violating,
          quiet: model.violatingOperations.size > 0 && !violating,
        }}
        data-operation={o.id}
      >
        <button type="button" onclick={() => ongo(open ? o.from : o.to)}>
          <span class="who"
            >{nodeName(model, o.client)}{#if violating}
              {' '}<span class="sign" role="img" aria-label={m.witnessOf} title={m.witnessOf}
                >{VIOLATION_MARKER}</span
              >
            {/if}</span
          >
          <span class="what"
            >{localOperationText(m, model, o, MAX_OPERATION_LENGTH)}
            <b>{open ? `… ${m.operationOpen}` : describeResult(o)}</b>{failedOperationIds.has(o.id)
              ? ' ✸'
              : ''}</span
          >
          <time
            >{m.timeValue(
              open
                ? `${formatMilliseconds(o.invoked)}–`
                : `${formatMilliseconds(o.invoked)}–${formatMilliseconds(o.returned)}`,
            )}</time
          >
          <span class="bar" aria-hidden="true"
            ><i
              class={{ open: o.to >= at }}
              style:inset-inline-start="{percent(o.invoked)}%"
              style:width="max(3px, {percent(open ? Math.max(t, o.invoked) : o.returned) -
                percent(o.invoked)}%)"
            ></i></span
          >
        </button>
      </li>
    {/each}
  </ol>
{/if}

<style>
  ol {
    list-style: none;
    margin: 0;
    padding: 0;
    max-height: 26rem;
    overflow-y: auto;
    position: relative;
    font-size: 0.82rem;
  }
  li {
    border-bottom: 1px solid var(--line);
  }
  button {
    display: grid;
    grid-template: "who what time" "who bar bar" / 2.8rem 1fr auto;
    gap: 0.1rem 0.5rem;
    align-items: baseline;
    width: 100%;
    padding: 0.25rem 0.3rem;
    border: 0;
    background: none;
    color: var(--ink);
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunk);
  }
  .hidden {
    padding: 0.15rem 0.3rem;
    color: var(--quiet);
  }
  .witness {
    border-inline-start: 4px solid var(--rl-witness);
  }
  .witness .sign {
    color: var(--rl-witness);
  }
  .witness .bar i {
    background: var(--rl-witness);
  }
  .witness .bar i.open {
    background: repeating-linear-gradient(90deg, var(--rl-witness) 0 5px, transparent 5px 8px);
  }
  .quiet button {
    color: var(--quiet);
  }
  .quiet :is(.who, b) {
    font-weight: 400;
  }
  .quiet .bar {
    opacity: 0.45;
  }
  .who {
    grid-area: who;
    font-weight: 700;
  }
  .what {
    grid-area: what;
    overflow-wrap: anywhere;
  }
  time {
    grid-area: time;
    color: var(--quiet);
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  .bar {
    grid-area: bar;
    position: relative;
    height: 7px;
    background: var(--sunk);
    border-radius: 3px;
    overflow: hidden;
  }
  .bar i {
    position: absolute;
    top: 0;
    bottom: 0;
    background: var(--ink);
    border-radius: 3px;
  }
  .bar i.open {
    background: repeating-linear-gradient(90deg, var(--ink) 0 5px, transparent 5px 8px);
  }
  @container (max-width: 30rem) {
    button {
      grid-template: "who time" "what what" "bar bar" / 2.8rem 1fr;
    }
    time {
      text-align: end;
    }
  }
  .broken .what,
  .broken b {
    color: var(--broken);
    font-weight: 700;
  }
  .broken .bar i {
    background: var(--broken);
  }
  @media (forced-colors: active) {
    .bar {
      forced-color-adjust: none;
    }
  }
</style>
