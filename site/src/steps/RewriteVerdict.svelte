<script lang="ts">
  // The card that the exercise page shows after an exam's rewrite has failed. The design is the learner's own, so the
  // card blames no exercise. It describes the failure of the lab's test, and links to the lines of its cause.
  import type { Lang } from '../base/lang.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';
  import type { RewriteFailure } from './examState.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    failed: RewriteFailure;
    /** Whether the code was edited after the check. */
    stale: boolean;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Shows the failed run in the cluster pane. */
    onwatch: () => void;
  }
  let { lang, failed, stale, ongo, onwatch }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { failure, unwritten, searching, test } = $derived(failed);
  const lines = $derived(failure.cause?.lines ?? []);
  const hints = $derived(unwritten.length === 0 ? (failure.hints ?? []) : []);
  let shownHintCount = $state(0);
</script>

<div class="card failed" class:wrong={unwritten.length === 0 && !stale} aria-busy={searching}>
  <h2>{unwritten.length > 0 ? t.stillEmpty(unwritten) : t.testFails(test)}</h2>
  <p>
    {simplifyMessage(failure.message[lang])}
    {#if searching}
      {t.searching}
    {:else if failure.cause?.what?.[lang]}
      {simplifyMessage(failure.cause.what[lang])}
    {/if}
  </p>
  {#each stale ? [] : lines as { file, line, role }, i (i)}
    <p class="line">
      <button type="button" class="link" onclick={() => ongo(file, line)}>
        {file.replace('raft/', '')}:{line}
      </button>{role ? t.role(role[lang]) : ''}
    </p>
  {/each}
  {#each hints.slice(0, shownHintCount) as hint, i (i)}
    <p class="hint" {@attach (p) => p.scrollIntoView({ block: 'nearest' })}>{simplifyMessage(hint[lang])}</p>
  {/each}
  <p class="links">
    {#if shownHintCount < hints.length}
      <button type="button" class="link" onclick={() => shownHintCount++}>{t.nextHint}</button>
    {/if}
    <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
  </p>
</div>

<style>
  .hint {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--now);
    scroll-margin: 3rem;
  }
  .line,
  .links {
    font-size: var(--s1);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 1rem;
  }
</style>
