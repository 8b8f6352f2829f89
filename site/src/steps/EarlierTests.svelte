<script lang="ts">
  // Shows that the tests of the earlier exercises are still running, or that one of them failed. Both can concern an
  // exercise that the learner has already left.
  import { untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { announceVerdict } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import { spokenSentences } from '../workbench/spokenVerdict.ts';
  import { logOfFailedRun } from './blame.ts';
  import { checkMessages } from './checkMessages.ts';
  import type { Exercise } from './exercises.ts';
  import FailureMessage from './FailureMessage.svelte';
  import { exerciseMessages } from './messages.ts';
  import type { ExercisePageState } from './pageState.svelte.ts';

  let { lang, pageState }: { lang: Lang; pageState: ExercisePageState } = $props();

  const m = $derived(checkMessages(lang));
  const { background, drafts, item, lastCheck } = $derived(pageState);
  const running = $derived(background.pending.at(-1));
  const late = $derived(background.lateFailureOf(drafts.whole));
  const t = $derived(exerciseMessages(lang));

  /** An earlier check of other code may have earned the exercise its tick, even while this check was running. */
  function headline({ name, number }: Exercise): string {
    const isDone = pageState.items.some((s) => s.name === name && pageState.isDone(s));
    return isDone ? m.brokenLate(number) : m.failedLate(number);
  }

  $effect(() => {
    const failed = late?.exercise;
    if (failed) untrack(() => announceVerdict(spokenSentences(lang, headline(failed), m.earlierTestFails)));
  });
</script>

{#if late}
  {const { exercise, blamed } = $derived(late)}
  {#if item.name === exercise.name && lastCheck?.blamed}
    <p class="told bad late"><b>{headline(exercise)}</b><br>{m.earlierTestFails}</p>
  {:else}
    <div class="card wrong late">
      <h2>{headline(exercise)}</h2>
      <p>{m.earlierTestFails}</p>
      {#if blamed.kind === 'unwritten'}
        <p>{t.unwritten(blamed.exercise!.number)}{t.stop}</p>
      {:else}
        <FailureMessage {lang} {blamed} files={late.files} />
      {/if}
      <div class="links">
        {#if blamed.exercise && blamed.exercise !== exercise}
          {const { name, number, title } = $derived(blamed.exercise)}
          <a href="#{name}">{t.openStep(number, title)}</a>
        {/if}
        {#if item.name !== exercise.name}
          <a href="#{exercise.name}">{m.checkAgain(exercise.number)}</a>
        {/if}
        {#if blamed.kind !== 'unwritten'}
          <LogButton {lang} source={logOfFailedRun(lang, late.verdict, blamed.run)} looksLikeLink />
        {/if}
      </div>
    </div>
  {/if}
{/if}
{#if running}
  <Announce
    text={background.leaving ? `${m.checkingEarlier(running.exercise.number)} ${m.leavingSoon}` : ''}
  />
  <p class="earlier-tests">
    <!-- Some screen readers announce each change of a progress bar. -->
    <progress value={background.progress} aria-hidden="true"></progress>
    <span>{m.checkingEarlier(running.exercise.number)} {background.leaving ? m.leavingSoon : ''}</span>
  </p>
{/if}

<style>
  .earlier-tests,
  .links {
    display: flex;
    gap: 0.3rem 0.8rem;
    align-items: center;
    font-size: var(--s1);
  }
  .links {
    flex-wrap: wrap;
    margin-block: 0.3rem 0.5rem;
  }
  .earlier-tests {
    margin: 0.3rem 0;
  }
  progress {
    flex: none;
    inline-size: 4rem;
  }
</style>
