<script lang="ts">
  // Lists the smallest set of client operations that demonstrates a violation, such as a write and a later read that
  // misses it. A bar spans each operation from call to return. The list appears with a failure, in the HTML replay and
  // on the coding pages.
  import type { ClientOperation } from './decodedRun.ts';
  import { formatMilliseconds } from './describe.ts';
  import { VIOLATION_MARKER } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { Model } from './model.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    /** The operations to list. `call` and `return` are times in ns. `return` is negative if there was no answer. */
    history: readonly ClientOperation[];
    /** The run's model. If both `model` and `ongo` are given, the times become buttons that move the player. */
    model?: Model | undefined;
    /** Moves the player to just after the record with the given number. */
    ongo?: ((record: number) => void) | undefined;
  }
  let { m, history, model, ongo }: Props = $props();

  const start = $derived(Math.min(...history.map((o) => o.call)));
  const end = $derived(Math.max(start + 1, ...history.map((o) => Math.max(o.call, o.return))));
  /** The ID of the operation that returned last. Its result reveals the violation. */
  const lastReturnedId = $derived(history.reduce((a, b) => (b.return > a.return ? b : a)).id);
  const percent = (t: number): number => (100 * (t - start)) / (end - start);
  const operationsById = $derived(new Map(model?.history.map((o) => [o.id, o])));
</script>

{#snippet timeLink(t: number, record: number, label: string)}
  {#if ongo && record >= 0}
    <button type="button" aria-label={label} title={label} onclick={() => ongo(record)}>
      {formatMilliseconds(t)}
    </button>
  {:else}
    {formatMilliseconds(t)}
  {/if}
{/snippet}

<section class="witness" aria-label={m.witnessTitle}>
  <p><b>{m.witnessTitle}</b></p>
  <ol>
    {#each history as o (o.id)}
      {const r = $derived(operationsById.get(o.id))}
      <li class={{ last: o.id === lastReturnedId }} data-operation={o.id}>
        <span class="who"><span class="sign" aria-hidden="true">{VIOLATION_MARKER}</span> {o.client}</span>
        <span class="what"
          >{o.operation}
          {#if o.return < 0}
            <i>… {m.noAnswer}</i>
          {:else}
            <b>→ {o.result}</b>
          {/if}{#if o.id === lastReturnedId}
            {' '}<span class="fail" role="img" aria-label={m.witnessLast} title={m.witnessLast}>✸</span>
          {/if}</span
        >
        <span class="time"
          >{@render timeLink(
            o.call,
            r?.from ?? -1,
            m.toCall(o.client, formatMilliseconds(o.call)),
          )}–{#if o.return >= 0}
            {@render timeLink(
              o.return,
              r && r.to < Infinity ? r.to : -1,
              m.toReturn(o.client, formatMilliseconds(o.return)),
            )}
          {/if} {m.ms}</span
        >
        <span class="bar" aria-hidden="true"
          ><i
            class={{ open: o.return < 0 }}
            style:inset-inline-start="{percent(o.call)}%"
            style:width="max(3px, {percent(o.return < 0 ? end : o.return) - percent(o.call)}%)"
          ></i></span
        >
      </li>
    {/each}
  </ol>
</section>

<style>
  .witness {
    --mark: #7a2fd0;
    --fail: #b3261e;
    --soft: #55616f;
    --ground: #eef1f5;
    --rule: #d5dbe2;
    margin: 0.5rem 0;
    font-size: 0.9rem;
  }
  :global(:root[data-theme="dark"]) .witness {
    --mark: #c9a6ff;
    --fail: #ff8a80;
    --soft: #a9b5c3;
    --ground: #222b36;
    --rule: #384452;
  }
  p {
    margin: 0 0 0.2rem;
  }
  ol {
    list-style: none;
    margin: 0;
    padding: 0;
    max-height: 24rem;
    overflow-y: auto;
  }
  li {
    display: grid;
    grid-template: "who what time" "who bar bar" / max-content minmax(0, 1fr) max-content;
    gap: 0.1rem 0.6rem;
    align-items: baseline;
    padding: 0.2rem 0;
    border-bottom: 1px solid var(--rule);
  }
  .who {
    grid-area: who;
    font-weight: 700;
    white-space: nowrap;
  }
  .sign {
    color: var(--mark);
  }
  .what {
    grid-area: what;
    overflow-wrap: anywhere;
  }
  .time {
    grid-area: time;
    color: var(--soft);
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  i {
    font-style: normal;
    color: var(--soft);
  }
  button {
    font: inherit;
    color: inherit;
    background: var(--ground);
    border: 1px solid var(--rule);
    border-radius: 5px;
    padding: 0 0.3rem;
    cursor: pointer;
  }
  .bar {
    grid-area: bar;
    position: relative;
    height: 7px;
    background: var(--ground);
    border-radius: 3px;
    overflow: hidden;
  }
  .bar i {
    position: absolute;
    top: 0;
    bottom: 0;
    background: var(--mark);
    border-radius: 3px;
  }
  .bar i.open {
    background: repeating-linear-gradient(90deg, var(--mark) 0 5px, transparent 5px 8px);
  }
  .last :is(b, .fail) {
    color: var(--fail);
  }
  .last .bar i {
    background: var(--fail);
  }
  @media (max-width: 40rem) {
    li {
      grid-template: "who time" "what what" "bar bar" / max-content minmax(0, 1fr);
    }
    .time {
      text-align: end;
    }
  }
</style>
