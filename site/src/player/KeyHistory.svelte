<script lang="ts">
  // The part of FailureEvidence that shows what happened to a service's failing key and to its shard.
  import type { Lang } from '../base/lang.ts';
  import CodeQuote from './CodeQuote.svelte';
  import type { Moment } from './cause.ts';
  import type { Failure } from './decodedRun.ts';
  import { indented } from './indentation.ts';
  import { reportMessages } from './reportMessages.ts';

  interface Props {
    lang: Lang;
    history: NonNullable<Failure['keyHistory']>;
    /** The code to quote for each row. A row without a quote may still name the line of its change. */
    code: Failure['historyCode'];
    /** Moves the player to the step of a row. */
    onmoment?: ((row: Moment) => void) | undefined;
    /** Opens a line of the student's code. */
    ongo: ((file: string, line: number) => void) | undefined;
  }
  let { lang, history, code, onmoment, ongo }: Props = $props();
  const texts = $derived(reportMessages(lang));
  let showsAll = $state(false);
  const hasMore = $derived(history.rows.some((row) => row.minor));
  const isWhole = $derived(showsAll || !hasMore);
</script>

<section class="key-history" aria-label={history.title[lang]}>
  <h3>{history.title[lang]}</h3>
  <ol>
    {#each history.rows as row, i (row)}
      {const time = $derived(`${(row.time / 1e9).toFixed(3)} s`)}
      {#if row.omitted && isWhole}
        <li class="quiet">{texts.omittedRows(row.omitted)}</li>
      {/if}
      <li class={['row', { marked: row.mark }]} hidden={row.minor && !showsAll}>
        {#if onmoment}
          <button type="button" class="mono-link" title={texts.showMoment} onclick={() => onmoment(row)}>
            {time}
          </button>
        {:else}
          <code>{time}</code>
        {/if}
        <div>
          <p>
            {#if row.mark}
              <strong>✗</strong>
            {/if} <b>{row.who[lang]}</b> {row.what[lang]}
          </p>
          {#each row.details ?? [] as detail (detail)}
            <p>{detail[lang]}</p>
          {/each}
        </div>
        {#if code?.[i]?.lines}
          <div class="code"><CodeQuote {lang} quote={code[i]} {ongo} /></div>
        {:else if row.lines}
          {const lines = $derived(row.lines.map((l) => ({ ...l, ...(l.values && { note: l.values }) })))}
          <div class="code"><CodeQuote {lang} quote={{ lines: indented(lines) }} {ongo} /></div>
        {/if}
      </li>
    {/each}
  </ol>
  {#if hasMore}
    <button
      type="button"
      class="more mono-link"
      aria-expanded={showsAll}
      onclick={() => (showsAll = !showsAll)}
    >
      {texts.moreRows}
    </button>
  {/if}
  {#each history.notes ?? [] as note (note)}
    <p class="quiet" hidden={!isWhole}>{note[lang]}</p>
  {/each}
</section>

<style>
  .key-history {
    margin: 0.4rem 0;
    font-size: var(--s1);
    overflow-wrap: anywhere;
  }
  h3 {
    margin: 0 0 0.2rem;
    font-size: inherit;
  }
  ol,
  p {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    padding: 0.1rem 0.4rem;
    border-inline-start: 3px solid transparent;
  }
  .row:not([hidden]) {
    display: grid;
    grid-template-columns: 9ch minmax(0, 1fr);
    gap: 0 0.6rem;
    align-items: baseline;
  }
  .code {
    grid-column: 1 / -1;
  }
  .marked {
    border-color: var(--broken);
  }
  strong {
    color: var(--broken);
  }
  button {
    font-size: inherit;
    text-align: start;
    white-space: nowrap;
  }
  .more {
    padding-block: 0.3rem;
    font-family: inherit;
  }
  .quiet {
    color: var(--quiet);
  }
</style>
