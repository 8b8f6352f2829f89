<script lang="ts">
  // The table in ServerDetails that shows the student's variables at the playback position, with one column per
  // server. A click on a value moves the player to the event that set it.
  import type { Lang } from '../base/lang.ts';
  import { nodeName } from './describe.ts';
  import type { Model } from './model.ts';
  import { reportMessages } from './reportMessages.ts';
  import { Kind, type TraceRecord } from './trace.ts';
  import type { Variables } from './variables.ts';

  interface Props {
    model: Model;
    variables: Variables;
    lang: Lang;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** Moves the player to just after the record that set the variable `field`. */
    ongo: (record: number, field?: string) => void;
  }
  let { model, variables, lang, at, ongo }: Props = $props();

  const texts = $derived(reportMessages(lang));
  const now = $derived(model.record(at - 1)?.t);

  /**
   * The point of the run, as a number of records, at which memory and disk are compared to find unsaved values.
   *
   * In the trace, a server's step changes the variables first, and the Save record follows later. Comparing in between
   * would wrongly flag the new values, because a server only has to save before it sends a message. The comparison
   * therefore happens at the end of the current step, or just before the step's next Send record.
   */
  const diskCheckAt = $derived.by(() => {
    const isLocalEffect = (r: TraceRecord | undefined): boolean =>
      r !== undefined && r.t === now && r.kind > Kind.Send && r.kind < Kind.Fault;
    let end = at;
    if (model.record(at - 1)?.kind !== Kind.Send) while (isLocalEffect(model.record(end))) end++;
    return end;
  });

  const { orderedFields, raftFields } = $derived.by(() => {
    // Depend on the playback position, because a running cluster can add fields.
    void at;
    return { orderedFields: variables.orderedFields, raftFields: variables.raftFields };
  });
  /**
   * Whether the table initially hides the variables that are not Raft's state. If the run has clients, it tests a
   * service on top of Raft. The service's variables matter too, so nothing is hidden.
   */
  const collapsible = $derived(
    model.clients === 0 && raftFields.length > 0 && raftFields.length < orderedFields.length,
  );
  let showAll = $state(false);
  const servers = $derived(Array.from({ length: model.servers }, (_, i) => i));
</script>

<div class="frame">
  <table aria-label={texts.variables}>
    <thead>
      <tr>
        <td></td>
        {#each servers as s (s)}
          <th scope="col">{nodeName(model, s)}</th>
        {/each}
      </tr>
    </thead>
    <tbody>
      {#each collapsible && !showAll ? raftFields : orderedFields as field (field)}
        <tr>
          <th scope="row">{variables.fields[field]}</th>
          {#each servers as s (s)}
            {const cell = $derived(variables.cell(s, field, at))}
            {const changed = $derived(cell.record >= 0 && model.record(cell.record)?.t === now)}
            <td class={{ changed }}>
              {#if cell.value}
                {#if changed && cell.old}
                  <s>{cell.old}</s>
                {/if}
                <button
                  type="button"
                  title={texts.whoSet}
                  onclick={() => ongo(cell.record, variables.fields[field])}
                >
                  {cell.value}
                </button>
              {:else if !cell.disk}
                –
              {/if}
              {#if cell.disk && variables.cell(s, field, diskCheckAt).disk}
                <em class={{ unsaved: cell.value }}>{texts.onDisk(cell.disk)}</em>
              {/if}
            </td>
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
  {#if collapsible}
    <label><input type="checkbox" bind:checked={showAll}> {texts.allVariables(orderedFields.length)}</label>
  {/if}
</div>

<style>
  .frame {
    overflow-x: auto;
    margin-block-end: 0.5rem;
  }
  table {
    inline-size: 100%;
    border-collapse: collapse;
    font-size: 0.75rem;
  }
  label {
    display: block;
    padding-block: 0.4rem;
  }
  th,
  td {
    padding: 0.2rem 0.25rem;
    border-block-end: 1px solid var(--line);
    text-align: start;
    vertical-align: baseline;
  }
  tbody th {
    font-family: var(--mono);
    font-weight: 400;
  }
  /* Wrap the values, so that the columns of five servers fit next to each other. */
  td > * {
    display: block;
    max-inline-size: 14rem;
    overflow-wrap: break-word;
  }
  button {
    min-inline-size: 24px;
    min-block-size: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    font: inherit;
    font-family: var(--mono);
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
  .changed {
    background: var(--now-soft);
  }
  .changed button {
    font-weight: 700;
  }
  s {
    color: var(--quiet);
  }
  em {
    font-style: normal;
  }
  .unsaved {
    color: var(--broken);
  }
  @media (forced-colors: active) {
    .changed {
      outline: 2px solid Highlight;
      outline-offset: -2px;
    }
  }
</style>
