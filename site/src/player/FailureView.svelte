<script lang="ts">
  // A failure as every page shows it: its opening, and hints on request. Go chooses the opening
  // (grader/explain/view), and this component draws all of it. A page may add FailureEvidence as a child.
  import { type Snippet, untrack } from 'svelte';
  import type { Cause, Opening, Text } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import CodeQuote from './CodeQuote.svelte';
  import { causeCode } from './cause.ts';
  import type { BriefFailure } from './decodedRun.ts';
  import EncodingTable from './EncodingTable.svelte';
  import { asSentence, formatSeconds } from './format.ts';
  import LinkedText from './LinkedText.svelte';
  import { reportMessages } from './reportMessages.ts';
  import SourcePlace from './SourcePlace.svelte';

  type Finding = Pick<Opening, 'missing' | 'code' | 'line'> & { cause?: Cause | undefined };

  interface Props {
    lang: Lang;
    failure: BriefFailure;
    /** Whether the search for the cause is still running. */
    searching?: boolean;
    /** Whether the flag --hints would add hints to this failure. */
    omitsHints?: boolean;
    /** Opens a line of the student's code. */
    ongo?: ((file: string, line: number) => void) | undefined;
    /** Called once the code to look at is known, and whenever it changes. */
    oncause?: (opening: Opening) => void;
    /** Moves the player to the cause, or to one of several mistakes. */
    onmoment?: ((cause: Cause) => void) | undefined;
    children?: Snippet;
  }
  let {
    lang,
    failure,
    searching = false,
    omitsHints = false,
    ongo,
    oncause,
    onmoment,
    children,
  }: Props = $props();

  const texts = $derived(reportMessages(lang));
  const { opening, hints = [] } = $derived(failure);
  /** A cause without source lines waits for the end of the search, which may find a better one. */
  const cause = $derived(searching && !opening.cause?.lines ? undefined : opening.cause);
  const code = $derived(searching && !cause ? [] : (opening.code ?? []));

  const also = $derived(opening.also ?? []);

  const editorCode = $derived(searching && !cause ? [] : (causeCode(failure).code ?? []));
  // This is a string, so the editor doesn't move again if a later opening has the same code.
  const codeKey = $derived(
    opening.line || editorCode.length > 0 ? JSON.stringify([opening.line, editorCode]) : '',
  );
  $effect(() => {
    if (codeKey) untrack(() => oncause?.({ ...opening, code: editorCode }));
  });

  /**
   * The number of visible hints. If the run failed because code is still missing, the first hint is visible from the
   * start. That hint only names the code to write next, so it gives nothing away.
   */
  // svelte-ignore state_referenced_locally
  let revealedHints = $state(failure.unfinished ? 1 : 0);
  let view: HTMLElement;

  /** The result pane is low, so the new hint may appear below its edge. */
  function revealHint(): void {
    revealedHints++;
    void showAnswer(() => [[...view.querySelectorAll('.hint')].at(-1)]);
  }
</script>

<div class="failure" aria-busy={searching || failure.compared !== undefined} bind:this={view}>
  <h2>{asSentence(opening.message[lang])}</h2>
  {#each opening.notes ?? [] as note, i (i)}
    {@render sentence(note)}
  {/each}
  {#if failure.compared}
    <p class="sentence quiet">{texts.comparing}</p>
  {/if}
  {@render sentence(opening.conclusion)}
  {@render finding({ ...opening, cause, code }, 1)}
  {#each also as further, i (i)}
    {@render finding(further, i + 2)}
  {/each}
  {#if !searching}
    {@render sentence(opening.expected, texts.expected)}
    {@render sentence(opening.found, texts.found)}
    {@render sentence(opening.observation, texts.evidence)}
  {/if}
  {#each hints.slice(0, revealedHints) as hint, i (i)}
    <p class="hint">
      <strong>{texts.hint(i + 1)}.</strong>
      <LinkedText text={hint[lang]} {ongo} />
      {#if omitsHints && i === hints.length - 1}
        <span class="quiet">{texts.moreHints(i + 2)}</span>
      {/if}
    </p>
  {/each}
  {#if opening.property}
    <p class="property quiet">{texts.failedCheck}{opening.property[lang]}</p>
  {/if}
  <p class="actions">
    {#if revealedHints < hints.length}
      <button type="button" onclick={() => void revealHint()}>{texts.nextHint}</button>
    {/if}
    {#if searching}
      <small class="quiet">{texts.searching}</small>
    {/if}
  </p>
  {@render children?.()}
</div>

<!-- The cause, or one of several mistakes. These all look alike, because the run doesn't show which is the cause. -->
{#snippet finding({ cause, missing, code = [], line }: Finding, number: number)}
  {#if cause?.what || cause?.omission || code.length > 0}
    <div class={['cause', { proven: opening.proven, further: number > 1 }]}>
      {#if cause?.what}
        <p class="finding">
          {#if also.length > 0}
            <strong class="number">{number}.</strong>
          {/if}
          {#if onmoment && !failure.unfinished}
            <button
              type="button"
              class="link mono-link"
              title={texts.showMoment}
              onclick={() => onmoment(cause)}
            >
              {formatSeconds(cause.time)} s
            </button>
          {/if}
          {cause.what[lang]}
        </p>
      {/if}
      {#if cause && missing}
        <p class="line">{missing[lang]}</p>
      {/if}
      {#each code as quote, i (i)}
        <CodeQuote {lang} {quote} {ongo} />
      {/each}
      {#if cause?.encoding}
        <EncodingTable {lang} encoding={cause.encoding} />
      {/if}
      {#each cause?.others ?? [] as other (other)}
        {const near = $derived(other.omission ?? other.lines?.[0])}
        {#if other.place || near}
          <p class="line" title={other.what?.[lang]}>
            {texts.sameStep}
            {#if other.place}
              <SourcePlace file={other.place.file} line={other.place.line} {ongo} />
            {:else}
              <code>{near?.function ?? near?.file}</code>
            {/if}
          </p>
        {/if}
      {/each}
    </div>
  {/if}
  {#if line && !code.some((quote) => quote.lines.some((l) => l.isPlace))}
    <p class="line">
      {texts.code}
      <SourcePlace file={line.file} line={line.line} {ongo} />
      {line.note?.[lang]}
    </p>
  {/if}
{/snippet}

{#snippet sentence(text: Text | undefined, label = '')}
  {#if text}
    <p class="sentence">
      <strong>{label}</strong>
      <span><LinkedText text={text[lang]} {ongo} /></span>
    </p>
  {/if}
{/snippet}

<style>
  h2 {
    margin: 0 0 0.3rem;
    color: var(--broken);
    font-size: var(--s3);
    line-height: 1.3;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  p {
    margin: 0.35rem 0;
    overflow-wrap: anywhere;
  }
  .sentence > span {
    white-space: pre-wrap;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.8rem;
    align-items: center;
  }
  /* Only a broken rule is red. The code that ran may be correct. */
  .finding {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px dotted var(--edge);
  }
  .proven .finding {
    border-inline-start: 3px solid var(--broken);
  }
  .number {
    margin-inline-end: 0.2rem;
  }
  .further {
    margin-block-start: 0.6rem;
  }
  .cause p {
    margin: 0.1rem 0;
  }
  .line,
  .property {
    font-size: var(--s1);
  }
  .link,
  .sentence strong:not(:empty) {
    margin-inline-end: 0.4rem;
  }
  .quiet {
    color: var(--quiet);
  }
  .hint {
    padding: 0.35rem 0.6rem;
    background: var(--now-soft);
  }
</style>
