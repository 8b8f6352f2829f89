<script lang="ts">
  // Draws a server's log before an event, the expected log after it, and the log that the learner's code produced.
  // The cells have the colours of the cluster view. The drawing is a table, so that screen readers can read it.
  import type { Lang } from '../base/lang.ts';
  import type { LogComparison } from '../grader/api.ts';
  import { termColour, termTextColour } from '../player/format.ts';
  import { checkMessages } from './checkMessages.ts';
  import { type LogCell, layOutLogs } from './logRows.ts';

  let { lang, logs }: { lang: Lang; logs: LogComparison } = $props();

  const m = $derived(checkMessages(lang));
  const { indexes, rows } = $derived(layOutLogs(logs));
  const omitsEntries = $derived(rows.some((row) => row.omitted > 0));

  function describe(value: LogCell): string {
    if (value === 'none') return m.noEntry;
    return value === 'discarded' ? m.discarded : m.term(value);
  }
</script>

<figure class="log-rows">
  <table>
    <thead>
      <tr>
        <th scope="row">{m.index}</th>
        {#each indexes as index (index)}
          <th scope="col">{index}</th>
        {/each}
        {#if omitsEntries}
          <td></td>
        {/if}
      </tr>
    </thead>
    <tbody>
      {#each rows as { name, cells, omitted } (name)}
        <tr>
          <th scope="row">{m.rows[name]}</th>
          {#each cells as { value, wrong }, i (i)}
            <td>
              {#if typeof value === 'number'}
                <span
                  class={['cell entry', { wrong }]}
                  style:--term={termColour(value)}
                  style:color={termTextColour(value)}
                  aria-hidden="true"
                  >{value}</span
                >
              {:else if value === 'discarded'}
                <span class="cell" title={m.discarded} aria-hidden="true">≡</span>
              {:else if wrong}
                <span class="cell wrong missing" aria-hidden="true"></span>
              {/if}
              <span class="sr-only">{describe(value)}{wrong ? m.wrong : ''}</span>
            </td>
          {/each}
          {#if omitsEntries}
            <td>{omitted > 0 ? m.moreEntries(omitted) : ''}</td>
          {/if}
        </tr>
      {/each}
    </tbody>
  </table>
  <figcaption>{m.logCaption}</figcaption>
</figure>

<style>
  figure {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 1rem;
    align-items: end;
    margin: 0.4rem 0 0;
    padding: 0.2rem 0.5rem 0.4rem;
    background: var(--plate);
    border-radius: 8px;
    font-size: var(--s1);
  }
  figcaption {
    flex: 1 1 9rem;
    color: var(--quiet);
  }
  table {
    border-collapse: collapse;
  }
  th,
  td {
    position: relative;
    padding: 3px;
    line-height: 1.2;
    text-align: center;
  }
  th {
    white-space: nowrap;
  }
  th[scope="row"] {
    padding-inline-end: 0.5rem;
    font-weight: 650;
    text-align: start;
  }
  thead tr th {
    padding-block-end: 0;
    color: var(--quiet);
    font-weight: 400;
  }
  .cell {
    display: grid;
    place-items: center;
    min-inline-size: 20px;
    block-size: 23px;
    border-radius: 3px;
    font-weight: 650;
  }
  .entry {
    background: var(--term);
  }
  .wrong {
    outline: 2px solid var(--broken);
    outline-offset: 1px;
  }
  .missing {
    outline-style: dashed;
    outline-offset: -1px;
  }
</style>
