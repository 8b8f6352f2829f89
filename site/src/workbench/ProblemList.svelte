<script lang="ts">
  // Lists a grading's failures and warnings. Package grader/explain/view makes the rows, as it does for the terminal.
  // Advice and data races unfold in their row. The page explains one failure, next to its replay.
  import type { Lang } from '../base/lang.ts';
  import type { ReportProblem } from '../grader/api.ts';
  import CodeQuote from '../player/CodeQuote.svelte';
  import LinkedText from '../player/LinkedText.svelte';
  import { codeMessages } from './messages.ts';
  import RaceView from './RaceView.svelte';
  import { isFailure } from './testRows.ts';

  interface Props {
    lang: Lang;
    problems: ReportProblem[];
    /** The test that the page explains, as "part/test". If a row is named after it, that row is left out. */
    shownTest?: string | undefined;
    /** Whether more problems may still arrive. */
    busy: boolean;
    /** False in the exercises, which show neither points nor the names of tests. */
    showsEffects?: boolean;
    /** Opens a line of the student's code. */
    ongo: (file: string, line: number) => void;
    /** Explains the failure of a test. */
    onshow?: (test: string) => void;
    /** Reruns the test that exposed a race. */
    onrun?: (test: string, seed: number) => void;
  }
  let { lang, problems, shownTest, busy, showsEffects = true, ongo, onshow, onrun }: Props = $props();
  const m = $derived(codeMessages(lang));

  /** The rows that the student has folded or unfolded. */
  let choices = $state.raw(new Map<ReportProblem, boolean>());
  const isOpen = (p: ReportProblem): boolean => !isFailure(p) && (choices.get(p) ?? p === problems[0]);

  function choose(p: ReportProblem): void {
    if (isFailure(p)) onshow?.(p.tests[0]!);
    else choices = new Map(choices).set(p, !isOpen(p));
  }
</script>

<div class="problem-list" aria-busy={busy}>
  {#each problems as p (p)}
    {#if !isFailure(p) || p.tests[0] !== shownTest}
      {const label = $derived(p.name ? m.failureLabel(p.name) : m.warningLabel)}
      <div class={['listed', { fails: isFailure(p) }]} data-kind={p.kind}>
        <p>
          {#if p.advice && !p.advice.detail && !p.advice.code}
            <b>{label}</b>
          {:else}
            <button
              type="button"
              class="link choose"
              aria-expanded={isFailure(p) ? undefined : isOpen(p)}
              onclick={() => choose(p)}
            >
              {label}
            </button>
          {/if}{m.problemTitle(p.title[lang])}
          {#if showsEffects && p.effect}
            <span class="effect">{m.problemEffect(p.effect[lang])}</span>
          {/if}
        </p>
        {#if !isOpen(p)}
          {@render sentence(p.note?.[lang])}
          {@render sentence(p.where?.[lang])}
        {:else if p.race}
          <RaceView {lang} race={p.race} {ongo} {onrun} />
        {:else}
          {@render sentence(p.advice?.detail?.[lang])}
          {#each p.advice?.code ?? [] as quote (quote)}
            <CodeQuote {lang} {quote} {ongo} />
          {:else}
            {@render sentence(p.where?.[lang])}
          {/each}
        {/if}
      </div>
    {/if}
  {/each}
</div>

{#snippet sentence(text: string | undefined)}
  {#if text}
    <p><LinkedText {text} {ongo} /></p>
  {/if}
{/snippet}

<style>
  .listed {
    margin-block: 0.4rem;
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--now);
    font-size: var(--s1);
    overflow-wrap: anywhere;
  }
  .fails {
    border-color: var(--broken);
  }
  .listed :global(button) {
    min-block-size: 24px;
  }
  .listed :global(:is(.choose, .again)) {
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font-weight: 700;
    text-decoration: underline;
    cursor: pointer;
  }
  .effect {
    color: var(--quiet);
  }
</style>
