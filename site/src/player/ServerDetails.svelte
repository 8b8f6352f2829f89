<script lang="ts">
  // The "Servers" tab of the details panel for a run of a student's code. It shows the selected message or the
  // servers' variables, followed by each node's saved state and recent output at the playback position.
  import type { Lang } from '../base/lang.ts';
  import { formatBytes, formatMilliseconds, nodeName } from './describe.ts';
  import type { ClusterState, Model } from './model.ts';
  import { reportMessages } from './reportMessages.ts';
  import { isReply, Kind, Role } from './trace.ts';
  import ValueTree from './ValueTree.svelte';
  import VariablesTable from './VariablesTable.svelte';
  import type { Variables } from './variables.ts';

  interface Props {
    /** A model whose payloads are decoded, so that it has a `run`. */
    model: Model;
    lang: Lang;
    state: ClusterState;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** The ID of the selected message, or 0 if none is selected. */
    selectedMessage: number;
    variables: Variables | undefined;
    /** Moves the player to just after a record. `field` is the variable's name if the user clicked a variable. */
    ongo: (record: number, field?: string) => void;
  }
  let { model, lang, state, at, selected, selectedMessage, variables, ongo }: Props = $props();
  const run = $derived(model.run!);
  const texts = $derived(reportMessages(lang));

  /** Returns the number of the Send record of message `id`, or -1 if the playback has not reached that record. */
  function findSendRecord(id: number): number {
    for (let i = at - 1; i >= model.first; i--) {
      const r = model.record(i)!;
      if (r.kind === Kind.Send && r.id === id) return i;
    }
    return -1;
  }
  const sendRecord = $derived(selectedMessage > 0 ? findSendRecord(selectedMessage) : -1);
</script>

<div class="servers">
  {#if sendRecord >= 0}
    {const r = $derived(model.record(sendRecord)!)}
    <section class="card">
      <h3>
        {texts.message(nodeName(model, r.node), nodeName(model, r.peer), r.name)}{isReply(r)
          ? ` (${texts.reply})`
          : ''}
      </h3>
      {#each run.values(sendRecord) as v, i (i)}
        <ValueTree value={v} />
      {:else}
        {texts.raw(r.data.length)}
      {/each}
    </section>
  {:else if variables}
    <VariablesTable {model} {variables} {lang} {at} {ongo} />
  {:else if selected < 0}
    <p class="pick">{texts.pick}</p>
  {/if}
  {#each state.nodes as node, i (i)}
    {const client = $derived(i >= model.servers)}
    {const printed = $derived(run.lastPrintsBefore(i, at, selected === i ? 40 : 4))}
    {const servesSelected = $derived(!client && selected >= model.servers)}
    {const wanted = $derived(selected < 0 || selected === i || servesSelected)}
    {const silentClient = $derived(client && printed.length === 0)}
    {#if wanted && !silentClient}
      {const save = $derived(run.lastSaveBefore(i, at))}
      <section class="card">
        <h3>
          {nodeName(model, i)}
          <small
            >{node.up ? texts.up : texts.down}{node.observed
              ? `, ${node.role === Role.Leader ? texts.leader : texts.term} ${node.term}`
              : ''}{model.history.length === 0 || node.applied > 0
              ? `, ${texts.applied} ${node.applied}`
              : ''}</small
          >
        </h3>
        {#if !client}
          <h4>
            {texts.disk}{#if save >= 0}
              {' '}<small>{texts.diskAt(formatMilliseconds(model.record(save)!.t))}</small>
            {/if}
          </h4>
          {#if save < 0}
            <p>{texts.noDisk}</p>
          {:else}
            {const r = $derived(model.record(save)!)}
            {const values = $derived(run.values(save))}
            {#each values as v, k (k)}
              <ValueTree value={v} name={values.length > 1 ? `#${k + 1}` : ''} />
            {:else}
              <p>{texts.raw(r.data.length)}</p>
            {/each}
            {#if r.more.length > 0}
              <p>{texts.snapshot(r.more.length)}</p>
            {/if}
          {/if}
        {/if}
        <h4>{texts.output}</h4>
        {#if printed.length === 0}
          <p>{texts.noOutput}</p>
        {:else}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <pre
            tabindex="0"
            role="group"
            aria-label={texts.output}
          >{#each printed as p (p)}{const r = $derived(model.record(p)!)}<span class={{ old: at - p > 2000 }}>{formatMilliseconds(r.t)}  {r.kind === Kind.Note ? `${r.name} ${formatBytes(r.data)}` : new TextDecoder().decode(r.data).trimEnd()}
</span>{/each}</pre>
        {/if}
      </section>
    {/if}
  {/each}
</div>

<style>
  .servers {
    font-size: 0.85rem;
    line-height: 1.45;
    max-height: 34rem;
    overflow-y: auto;
  }
  .servers p {
    margin: 0.1rem 0;
    color: var(--quiet);
  }
  .card {
    border-top: 1px solid var(--line);
    padding: 0.3rem 0;
  }
  h3 {
    font-size: 0.95rem;
    margin: 0.2rem 0;
  }
  h3 small,
  h4 small {
    font-weight: 400;
    color: var(--quiet);
  }
  h4 {
    font-size: 0.85rem;
    margin: 0.3rem 0 0.1rem;
  }
  pre {
    background: var(--sunk);
    border-radius: 6px;
    padding: 0.5rem;
    overflow-x: auto;
    font-size: 0.8rem;
    margin: 0.2rem 0;
  }
  .old {
    opacity: 0.6;
  }
</style>
