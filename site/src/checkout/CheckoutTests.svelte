<script lang="ts">
  // Shows a checkout's year and parts, lets the student choose tests and seeds, and shows the progress.
  import { tick, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { announce } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import { checkoutMessages } from './messages.ts';
  import Results from './Results.svelte';
  import { CheckoutSession, MAX_SEED, MAX_SEEDS } from './session.svelte.ts';
  import type { Source } from './source.ts';

  let { lang, source }: { lang: Lang; source: Source } = $props();
  const m = $derived(checkoutMessages(lang));

  // svelte-ignore state_referenced_locally
  const session = new CheckoutSession(lang);
  const { contents, choice, grading, error, report } = $derived(session);
  const status = $derived(session.busy && grading.phase === 'run' ? m.testing : session.status);
  const progress = $derived(
    grading.phase === 'run'
      ? { done: grading.done, total: grading.total, text: grading.statusText }
      : session.progress,
  );
  let results: HTMLElement;
  let runButton = $state<HTMLElement>();

  $effect(() => {
    const chosen = source;
    untrack(() => void session.open(chosen));
  });

  // Several buttons start a run, and most of them disappear with the old results.
  $effect(() => {
    if (session.runCount === 0) return;
    void tick().then(() => {
      results.scrollIntoView();
      if (document.activeElement === document.body) runButton?.focus();
    });
  });

  $effect(() => announce(error?.text ?? ''));

  function onsubmit(e: SubmitEvent): void {
    e.preventDefault();
    void session.run();
  }

  function cancel(): void {
    // The pressed button is about to disappear.
    runButton?.focus();
    session.cancel();
  }
</script>

<!-- The student edits the folder in another window. -->
<svelte:window onfocus={() => session.lookForEdits()} />

{#snippet option(lab: string, part: string, title: string)}
  <label class="part">
    <input
      type="radio"
      name="checkout-part"
      checked={choice.lab === lab && choice.part === part}
      onchange={() => session.choose({ lab, part })}
    >
    <span><b>{part}</b> {title}</span>
  </label>
{/snippet}

<div class="about">
  <p class="name">{source.name}</p>
  {#if contents}
    <Announce text={`${source.name}. ${contents.year ? m.year : m.ownLayout} ${contents.year ?? ''}`} />
    <details>
      <summary>{contents.year ? m.year : m.ownLayout} <b class="year">{contents.year}</b></summary>
      <p class="remark">{contents.why[lang]}</p>
    </details>
    <p class="remark">{source.kind === 'handle' ? m.live : m.snapshot}</p>
  {/if}
</div>

{#if contents}
  <div class="labs">
    {#each contents.labs as lab (lab.name)}
      <fieldset>
        <legend>{lab.name}</legend>
        {#if lab.title.en.toLowerCase() !== lab.name}
          <p class="remark">{lab.title[lang]}</p>
        {/if}
        {#each lab.parts as part (part.name)}
          {@render option(lab.name, part.name, part.titles.map((title) => title[lang]).join(' + '))}
        {/each}
        {@render option(lab.name, '', m.wholeLab)}
      </fieldset>
    {/each}
  </div>
{/if}

<div
  class={['results', { tall: contents }]}
  data-busy={session.busy}
  data-reading={session.looksForEdits}
  bind:this={results}
>
  <form class="strip" {onsubmit}>
    {#if contents}
      <button type="submit" class="btn main" bind:this={runButton}>
        {session.test ? m.runTest : m.runPart(choice.part || choice.lab)}
      </button>
      <select
        aria-label={m.what}
        value={session.test}
        onchange={(e) => session.chooseTest(e.currentTarget.value)}
      >
        <option value="">{m.allTests}</option>
        {#each session.tests as { name, mitName } (name)}
          <option value={name}>{mitName ? `${mitName} · ${name}` : name}</option>
        {/each}
      </select>
      <label
        >{m.seed}
        <input type="number" min="1" max={MAX_SEED} placeholder="1" bind:value={session.seed}></label
      >
      <label>
        {m.seeds}
        <input type="number" min="1" max={MAX_SEEDS} placeholder={m.defaultSeeds} bind:value={session.seeds}>
      </label>
      {#if session.lab?.onRaft}
        <label>
          <input
            type="checkbox"
            checked={choice.onReference}
            onchange={(e) => session.choose({ onReference: e.currentTarget.checked })}
          >
          {m.onReference}
        </label>
      {/if}
    {/if}

    <p class={['remark', { 'sr-only': report && !session.busy }]}>
      {status}{session.busy ? '…' : ''}
    </p>
    {#if session.busy}
      {#if progress}
        <!-- Some screen readers announce each change of a progress bar. -->
        <progress value={progress.done} max={progress.total} aria-hidden="true"></progress>
        <span class="remark">{progress.text}</span>
      {/if}
      {#if contents && !report}
        <button type="button" class="btn" onclick={cancel}>{m.cancel}</button>
      {/if}
    {/if}
  </form>

  {#if error}
    <div class="error">
      <p>{error.text}</p>
      {#each error.details ?? [] as detail}
        <p class="remark">{detail}</p>
      {/each}
      {#if error.canRetry}
        <button type="button" class="btn" onclick={() => session.retry()}>{m.retry}</button>
      {/if}
    </div>
  {/if}

  {#if contents}
    <Results {lang} {session} />
  {/if}
</div>

<style>
  .about,
  .results :global(.strip) {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 0.75rem;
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
  .remark,
  .results :global(.remark) {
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
  label {
    cursor: pointer;
  }
  input,
  progress {
    flex: none;
  }
  .results {
    /* The stage gets the screen below the controls, the verdict and the tabs. */
    --stage-height: clamp(24rem, 100svh - var(--sl-nav-height) - 8.75rem, 40rem);
    --stage-top: var(--sl-nav-height);
    display: flex;
    flex-direction: column;
    gap: 0.4rem;
    scroll-margin-block-start: -1rem;
    font-size: var(--s2);
  }
  .results :global(:is(.strip, .buttons) :is(.btn, select, [type="number"], [type="search"])) {
    min-block-size: var(--control, 34px);
    padding: 0 0.6rem;
    font-size: inherit;
  }
  .results :global(.strip :is(select, [type="number"], [type="search"])) {
    max-inline-size: 13rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    text-overflow: ellipsis;
  }
  [type="number"] {
    inline-size: 5.5rem;
  }
  /* The page keeps its scroll position while a run replaces the report. */
  .tall {
    min-block-size: calc(100svh - var(--sl-nav-height));
  }
  .error {
    padding: 0.75rem 1rem;
    background: var(--broken-soft);
    border-radius: 12px;
    overflow-wrap: anywhere;
    white-space: pre-line;
  }
</style>
