<!-- The styles load with the script, because they are not part of the page's CSS. -->
<svelte:options css="injected" />

<script lang="ts">
  // Shows a checkout's year and parts, runs the selected part, and shows the progress and the report.
  import { tick, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import { checkoutMessages } from './messages.ts';
  import { CheckoutSession } from './session.svelte.ts';
  import type { Source } from './source.ts';
  import TextReport from './TextReport.svelte';

  let { lang, source }: { lang: Lang; source: Source } = $props();
  const m = $derived(checkoutMessages(lang));

  // svelte-ignore state_referenced_locally
  const session = new CheckoutSession(lang);
  const { contents, choice, progress, error, report } = $derived(session);
  const failures = $derived(Object.entries(session.failures));
  let results: HTMLElement;
  let runButton = $state<HTMLElement>();
  let hasRun = $state(false);

  $effect(() => {
    const chosen = source;
    untrack(() => void session.open(chosen));
  });

  async function run(): Promise<void> {
    void session.run();
    hasRun = true;
    await tick();
    results.scrollIntoView();
  }

  function cancel(): void {
    // The pressed button is about to disappear.
    runButton?.focus();
    session.cancel();
  }
</script>

{#snippet option(lab: string, part: string, title: string)}
  <label class="part">
    <input
      type="radio"
      name="checkout-part"
      checked={choice.lab === lab && choice.part === part}
      onchange={() => (session.choice = { lab, part })}
    >
    <span><b>{part}</b> {title}</span>
  </label>
{/snippet}

<div class="about">
  <p class="name">{source.name}</p>
  {#if contents}
    <details>
      <summary>{contents.year ? m.year : m.ownLayout} <b class="year">{contents.year}</b></summary>
      <p class="note">{contents.why[lang]}</p>
    </details>
  {/if}
</div>

{#if contents}
  <div class="labs">
    {#each contents.labs as lab (lab.name)}
      <fieldset>
        <legend>{lab.name}</legend>
        {#if lab.title.en.toLowerCase() !== lab.name}
          <p class="note">{lab.title[lang]}</p>
        {/if}
        {#each lab.parts as part (part.name)}
          {@render option(lab.name, part.name, part.titles.map((title) => title[lang]).join(' + '))}
        {/each}
        {@render option(lab.name, '', m.wholeLab)}
      </fieldset>
    {/each}
  </div>
{/if}

<div class="results" class:tall={hasRun} data-busy={session.busy} bind:this={results}>
  {#if contents}
    <div class="row">
      <button type="button" class="btn main" onclick={run} bind:this={runButton}>
        {m.run(choice.part || choice.lab)}
      </button>
      {#if session.lab?.onRaft}
        <label><input type="checkbox" bind:checked={session.onReference}> {m.onReference}</label>
      {/if}
      <p class="note">{source.kind === 'handle' ? m.live : m.snapshot}</p>
    </div>
  {/if}

  <div class="row">
    <p role="status" class:sr-only={report && !session.busy}>{session.status}{session.busy ? '…' : ''}</p>
    {#if session.busy}
      {#if progress}
        <progress aria-label={session.status} value={progress.done} max={progress.total}></progress>
        <span class="note">{progress.text}</span>
      {/if}
      {#if contents && !report}
        <button type="button" class="btn" onclick={cancel}>
          {codeMessages(lang).cancel}
        </button>
      {/if}
    {/if}
  </div>

  {#if error}
    <div class="error" role="alert">
      <p>{error.text}</p>
      {#each error.details ?? [] as detail}
        <p class="note">{detail}</p>
      {/each}
      {#if error.canRetry}
        <button type="button" class="btn" onclick={() => session.retry()}>{codeMessages(lang).retry}</button>
      {/if}
    </div>
  {/if}

  {#if !report && failures.length > 0}
    <p>{m.failedSoFar}</p>
    <ul class="note">
      {#each failures as [test, message] (test)}
        <li><b>{test}</b> {message}</li>
      {/each}
    </ul>
  {/if}
  <TextReport {lang} write={report} onerror={(e) => session.showError(e)} />
</div>

<style>
  .about,
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 1rem;
    align-items: center;
    overflow-wrap: anywhere;
  }
  .about {
    align-items: baseline;
  }
  .name {
    font-size: var(--s4);
    font-weight: 750;
  }
  .note {
    color: var(--quiet);
    font-size: var(--s2);
  }
  .labs {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr));
    gap: 0.75rem;
  }
  fieldset {
    min-inline-size: 0;
    padding: 0 0.5rem 0.5rem;
    border: 1px solid var(--line);
    border-radius: 12px;
  }
  legend,
  fieldset > p {
    padding-inline: 0.5rem;
  }
  legend {
    font-weight: 700;
  }
  .part {
    display: flex;
    gap: 0.5rem;
    align-items: baseline;
    padding: 0.4rem 0.5rem;
    border-radius: 8px;
    font-size: var(--s2);
    line-height: 1.3;
    &:has(:checked) {
      background: var(--now-soft);
    }
  }
  label,
  summary {
    cursor: pointer;
  }
  input,
  progress {
    flex: none;
    accent-color: var(--ink);
  }
  .results {
    display: flex;
    flex-direction: column;
    gap: 0.5rem;
  }
  /* The page keeps its scroll position while a run replaces the report. */
  .tall {
    min-block-size: 80svh;
  }
  .error {
    padding: 0.75rem 1rem;
    background: var(--broken-soft);
    border-radius: 12px;
    overflow-wrap: anywhere;
  }
</style>
