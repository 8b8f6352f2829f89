<script lang="ts">
  // The finale's note on the lab's tests: they are running, have passed, have failed or couldn't run.
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { asSentence } from '../player/format.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import { spokenSentences } from '../workbench/spokenVerdict.ts';
  import type { FinaleText } from './exercises.ts';
  import type { FinaleTests } from './finaleTests.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    words: FinaleText;
    tests: FinaleTests;
    /** Whether the learner passed an exam only with its rewrite. */
    hasUntestedExams: boolean;
    /** Checks the code in the editor, which shows the details of a failure. */
    oncheck: () => void;
  }
  let { lang, words, tests, hasUntestedExams, oncheck }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const warning = $derived(tests.verdict?.status === 'noBuild' ? t.noBuild : words.unproven);
  const reason = $derived(tests.verdict?.reason?.[lang]);
  // A pass that is known when the finale opens is no news.
  // svelte-ignore state_referenced_locally
  const isNews = tests.state !== 'passed';
</script>

<div class="finale-tests" data-state={tests.state}>
  {#if tests.state === 'failed'}
    <Announce text={spokenSentences(lang, warning, reason)} isVerdict />
    <div class="card wrong">
      <p>{warning}</p>
      {#if hasUntestedExams}
        <p>{t.onlyCopyTested}</p>
      {/if}
      {#if reason}
        <p>{tests.verdict?.status === 'noBuild' ? reason : asSentence(reason)}</p>
      {/if}
      <div class="onward">
        <button type="button" class="btn" onclick={oncheck}>{t.findMistake}</button>
        {#if tests.log}
          <LogButton {lang} source={tests.log} looksLikeLink />
        {/if}
      </div>
    </div>
  {:else if tests.state === 'passed'}
    {#if isNews}
      <Announce text={words.passed} isVerdict />
    {/if}
    <p class="note">✓ {words.passed}</p>
  {:else if tests.state === 'error'}
    <Announce text={t.noVerdict} />
    <p class="note">{t.noVerdict}</p>
  {:else}
    <p class="note">
      <!-- Some screen readers announce each change of a progress bar. -->
      <progress value={tests.progress} aria-hidden="true"></progress>
      {words.testing}
    </p>
  {/if}
</div>

<style>
  .onward {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 1rem;
    align-items: center;
    margin-block-start: 0.3rem;
  }
  .note {
    display: flex;
    gap: 0.6rem;
    align-items: center;
    margin: 0.4rem 0 0;
    font-size: var(--s1);
  }
  progress {
    flex: none;
    inline-size: 3rem;
  }
</style>
