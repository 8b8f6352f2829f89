<script lang="ts">
  // The finale's note on the lab's tests: they are running, have passed or have failed.
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { asSentence } from '../player/format.ts';
  import { spokenSentences } from '../workbench/spokenVerdict.ts';
  import type { FinaleText } from './exercises.ts';
  import type { FinaleTests } from './finaleTests.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    words: FinaleText;
    tests: FinaleTests;
    /** Checks the code in the editor, which shows the details of a failure. */
    oncheck: () => void;
  }
  let { lang, words, tests, oncheck }: Props = $props();

  const t = $derived(exerciseMessages(lang));
</script>

<div class="finale-tests" data-state={tests.state}>
  {#if tests.state === 'failed'}
    <Announce
      text={spokenSentences(lang, words.unproven, tests.reason && asSentence(tests.reason[lang]))}
      isVerdict
    />
    <div class="card wrong">
      <p>{words.unproven}</p>
      <p>{t.onlyCopyTested}</p>
      {#if tests.reason}
        <p>{asSentence(tests.reason[lang])}</p>
      {/if}
      <p><button type="button" class="btn" onclick={oncheck}>{t.findMistake}</button></p>
    </div>
  {:else if tests.state === 'passed'}
    <Announce text={words.passed} isVerdict />
    <p class="note">✓ {words.passed}</p>
  {:else if tests.state === 'running'}
    <p class="note">
      <!-- Some screen readers announce each change of a progress bar. -->
      <progress value={tests.progress} aria-hidden="true"></progress>
      {words.testing}
    </p>
  {/if}
</div>

<style>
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
