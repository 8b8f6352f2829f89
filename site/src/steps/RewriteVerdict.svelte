<script lang="ts">
  // The card that the exercise page shows after an exam's rewrite has failed. The design is the learner's own, so the
  // card blames no exercise. It shows the rule, one sentence and the learner's function, which Go chooses (Brief in
  // grader/internal/learn/repair). The rest of the failure and its hints are folded.
  import { untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Opening } from '../grader/api.ts';
  import CodeQuote from '../player/CodeQuote.svelte';
  import FailureView from '../player/FailureView.svelte';
  import { asSentence } from '../player/format.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import { placeOf, spokenPlace, spokenSentences } from '../workbench/spokenVerdict.ts';
  import { logOfFailedRun } from './blame.ts';
  import type { RewriteFailure } from './examState.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    failed: RewriteFailure;
    /** The exam's methods. */
    methods: string[];
    /** Whether the code was edited after the check. */
    stale: boolean;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Opens one of the exam's methods in the editor. */
    onmethod: (name: string) => void;
    /** Highlights the code that the failure quotes. */
    oncause: (opening: Opening) => void;
    /** Shows the failed run in the cluster pane. */
    onwatch: () => void;
  }
  let { lang, failed, methods, stale, ongo, onmethod, oncause, onwatch }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { brief, unwritten, searching } = $derived(failed);
  const isWritten = $derived(unwritten.length === 0);

  const spoken = $derived.by(() => {
    if (!isWritten) return t.stillEmpty(unwritten);
    if (searching) return '';

    const place = placeOf({ code: [{ lines: brief.lines ?? [] }] });
    return spokenSentences(
      lang,
      brief.rule[lang],
      asSentence(brief.sentence[lang]),
      spokenPlace(lang, place),
    );
  });

  $effect(() => {
    const { lines } = brief;
    if (!lines || searching || !isWritten) return;

    // The failure's place may be in a function that the learner didn't write.
    const line = lines.find((l) => l.isPlace);
    untrack(() => oncause({ message: brief.sentence, ...(line && { line }), code: [{ lines }] }));
  });
</script>

<Announce text={spoken} isVerdict />
<div class={['card failed', { wrong: isWritten && !stale }]} aria-busy={searching}>
  <h2>{isWritten ? brief.rule[lang] : t.stillEmpty(unwritten)}</h2>
  {#if isWritten}
    <p class="sentence">{asSentence(brief.sentence[lang])}</p>
    {#if searching}
      <p class="small">{t.searching}</p>
    {:else if brief.lines}
      <div class="own"><CodeQuote {lang} quote={{ lines: brief.lines }} {ongo} /></div>
    {:else}
      <p class="own">
        {t.lookAtOwn}
        {#each methods as name (name)}
          <button type="button" class="link" onclick={() => onmethod(name)}><code>{name}</code></button>
        {/each}
      </p>
    {/if}
    <details>
      <summary class="small">{t.details}</summary>
      <FailureView {lang} failure={brief.details} {searching} {ongo} />
    </details>
  {/if}
  <div class="links small">
    {#if brief.canRepeat}
      <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
    {/if}
    <LogButton {lang} source={logOfFailedRun(lang, failed.verdict, failed)} looksLikeLink />
  </div>
</div>

<style>
  .sentence {
    overflow-wrap: anywhere;
    white-space: pre-line; /* a list of mistakes has a line for each */
  }
  .small {
    font-size: var(--s1);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1rem;
  }
  button,
  summary {
    min-block-size: 24px;
  }
  .own button {
    margin-inline-end: 0.7rem;
  }
</style>
