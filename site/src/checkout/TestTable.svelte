<script lang="ts">
  // Lists the tests of the chosen part under MIT's names, with their results. Each test can run alone.
  import type { Lang } from '../base/lang.ts';
  import { hasOutcome, statusLabel } from '../workbench/testRows.ts';
  import { checkoutMessages } from './messages.ts';
  import type { CheckoutSession } from './session.svelte.ts';

  interface Props {
    lang: Lang;
    session: CheckoutSession;
    onshow(test: string): void;
    onrun(test: string): void;
  }
  let { lang, session, onshow, onrun }: Props = $props();
  const m = $derived(checkoutMessages(lang));
</script>

<ul>
  {#each session.tests as { name, mitName, extra, title } (name)}
    {const row = $derived(session.rowOf(name))}
    {const earlier = $derived(session.earlierRowOf(name))}
    {const failure = $derived(row && session.grading.outcomes[row.failedRun]?.failure)}
    <li data-test={name} data-status={row?.status}>
      <span class="mark">
        {#if row}
          <b>{statusLabel(m, row)}</b>
        {:else if earlier}
          {m.earlier(statusLabel(m, earlier))}
        {/if}
      </span>
      <span class="names">
        <b>{row?.result?.mitName || mitName || name}</b>
        <small>{mitName ? name : ''}{extra ? m.extra : ''}</small>
      </span>
      <span class="summary">{(failure?.message ?? title)[lang]}</span>
      <span class="buttons">
        {#if row && hasOutcome(row) && (session.busy || session.grading.verdict)}
          <button type="button" class="btn" aria-label="{m.show}: {name}" onclick={() => onshow(name)}>
            {m.show}
          </button>
        {/if}
        <button type="button" class="btn" aria-label="{m.runAlone}: {name}" onclick={() => onrun(name)}>
          {m.runAlone}
        </button>
      </span>
    </li>
  {/each}
</ul>

<style>
  ul {
    padding: 0;
    list-style: none;
    font-size: var(--s1);
    line-height: 1.3;
  }
  li {
    display: grid;
    grid-template-columns: 4.5rem minmax(0, 3fr) minmax(0, 4fr) 11rem;
    gap: 0.2rem 0.75rem;
    align-items: center;
    padding-block: 0.2rem;
    border-block-end: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .mark,
  small {
    color: var(--quiet);
    font-size: inherit;
  }
  [data-status="failed"] .mark {
    color: var(--broken);
  }
  .buttons {
    --control: 28px;
    display: flex;
    gap: 0.4rem;
    justify-content: end;
  }
  @media (width <= 45rem) {
    li {
      grid-template-columns: 2.5rem minmax(0, 1fr);
      padding-block: 0.5rem;
    }
    .summary,
    .buttons {
      --control: 36px;
      grid-column: 2;
      justify-content: start;
    }
  }
</style>
