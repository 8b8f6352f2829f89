<script lang="ts">
  // The "Events" tab of the details panel. It describes the records around the playback position, one sentence each. A
  // click on a sentence moves the player to that record.
  import { describeRecord, formatMilliseconds, nodeName, termOf, touchesEntry } from './describe.ts';
  import { VIOLATION_MARKER } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { Model } from './model.ts';
  import { Kind } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** Counts the model's changes. The model is not reactive, so reading this prop is what triggers updates. */
    version: number;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** The term that the user chose to highlight, or 0. */
    followTerm: number;
    /** Moves the player to just after the record with the given number. */
    ongo: (record: number) => void;
  }
  let { m, model, at, version, selected, follow, followTerm, ongo }: Props = $props();

  const MAX_PAST_ROWS = 60;
  const MAX_FUTURE_ROWS = 20;
  /** The maximum number of records to examine in each direction when filling the list. */
  const MAX_SCANNED_RECORDS = 5000;

  /**
   * Selects the records to list:
   * - 'all': every record.
   * - 'named': notable events, such as elections.
   * - 'told': notable events, plus the kinds of records in IO_KINDS.
   * - 'node': the records of the selected node.
   */
  // svelte-ignore state_referenced_locally
  let filter = $state<'all' | 'named' | 'node' | 'told'>(model.run ? 'told' : 'named');
  const IO_KINDS: ReadonlySet<number> = new Set([
    Kind.Send,
    Kind.Drop,
    Kind.CallFailed,
    Kind.Save,
    Kind.Apply,
    Kind.ApplySnapshot,
    Kind.Respond,
    Kind.Print,
    Kind.Note,
  ]);
  let list: HTMLOListElement | undefined = $state();

  function matchesFilter(i: number): boolean {
    const r = model.record(i);
    if (!r) return false;
    if (follow) return touchesEntry(r, follow.index, follow.term);
    if (followTerm > 0) return (model.run?.termOf(i) || termOf(r)) === followTerm;

    // With 'dump', the grader only reads the stacks of a stalled server, which answers at once.
    const request = r.kind === Kind.Respond ? model.record(i - 1) : r;
    if (filter !== 'all' && request?.kind === Kind.Request && request.name === 'dump') return false;

    // A client's Respond record is omitted, because the operation's Return record shows the same result.
    if (filter === 'told')
      return (
        model.markAt(i) !== undefined ||
        (IO_KINDS.has(r.kind) && !(r.kind === Kind.Respond && r.node >= model.servers))
      );
    if (filter === 'named') return model.markAt(i) !== undefined;
    if (filter === 'node') return selected < 0 || r.node === selected || r.peer === selected;
    return true;
  }

  const listedRecords = $derived.by(() => {
    void version;
    const before: number[] = [];
    for (
      let i = at - 1;
      i >= Math.max(model.first, at - MAX_SCANNED_RECORDS) && before.length < MAX_PAST_ROWS;
      i--
    ) {
      if (matchesFilter(i)) before.push(i);
    }
    const after: number[] = [];
    for (
      let i = at;
      i < Math.min(model.count, at + MAX_SCANNED_RECORDS) && after.length < MAX_FUTURE_ROWS;
      i++
    ) {
      if (matchesFilter(i)) after.push(i);
    }
    return before.reverse().concat(after);
  });

  $effect(() => {
    void listedRecords;
    const currentRow = list?.querySelector<HTMLElement>('[aria-current]');
    if (list && currentRow) list.scrollTop = currentRow.offsetTop - list.clientHeight * 0.6;
  });
  const currentRecord = $derived(listedRecords.findLast((i) => i < at));
</script>

<label class="filter">
  {m.filter}
  <select bind:value={filter} disabled={follow !== null || followTerm > 0}>
    {#if model.run}
      <option value="told">{m.filterTold}</option>
    {/if}
    <option value="named">{m.filterNamed}</option>
    <option value="all">{m.filterAll}</option>
    {#if selected >= 0}
      <option value="node">{m.filterNode(nodeName(model, selected))}</option>
    {/if}
  </select>
</label>
{#if listedRecords.length === 0}
  <p>{m.noEvents}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol bind:this={list} tabindex="0" aria-label={m.events}>
    {#each listedRecords as i (i)}
      {const r = $derived(model.record(i)!)}
      {const mark = $derived(model.markAt(i))}
      <li class={{ future: i >= at }}>
        <button
          type="button"
          aria-current={i === currentRecord ? 'step' : undefined}
          class={mark?.cause ? '' : mark?.kind}
          onclick={() => ongo(i)}
        >
          <time>{formatMilliseconds(r.t)}</time>
          <span
            >{mark?.kind === 'witness' ? `${VIOLATION_MARKER} ` : ''}{describeRecord(m, model, r, i)}</span
          >
          {#if mark?.cause}
            <span class="is-cause">{mark.cause[m.lang]}</span>
          {/if}
        </button>
      </li>
    {/each}
  </ol>
{/if}

<style>
  .filter {
    display: flex;
    gap: 0.5rem;
    align-items: center;
    font-size: 0.85rem;
    margin-bottom: 0.4rem;
  }
  ol {
    list-style: none;
    margin: 0;
    padding: 0;
    max-height: 24rem;
    overflow-y: auto;
    position: relative;
    font-size: 0.82rem;
  }
  @container (min-width: 50rem) {
    ol {
      flex: 1;
      max-height: none;
    }
  }
  button {
    display: grid;
    grid-template-columns: 5.2rem 1fr;
    gap: 0 0.5rem;
    width: 100%;
    min-block-size: 24px;
    padding: 0.15rem 0.3rem;
    border: 0;
    border-inline-start: 4px solid transparent;
    background: none;
    color: var(--ink);
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunk);
  }
  button[aria-current] {
    background: var(--sunk);
    border-inline-start-color: var(--ink);
  }
  time {
    font-variant-numeric: tabular-nums;
    text-align: end;
    color: var(--quiet);
  }
  span {
    overflow-wrap: anywhere;
  }
  .future button {
    color: var(--quiet);
  }
  .elected,
  .steppedDown,
  .replaced,
  .committed,
  .crash,
  .restart,
  .network,
  .fault {
    font-weight: 600;
  }
  .is-cause {
    grid-column: 2;
  }
  .is-cause,
  .broken {
    font-weight: 700;
    color: var(--broken);
  }
  .witness span {
    color: var(--rl-witness);
    font-weight: 700;
  }
</style>
