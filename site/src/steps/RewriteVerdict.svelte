<script lang="ts">
  // The card that the exercise page shows after an exam's rewrite has failed. The design is the learner's own, so the
  // card blames no exercise. It describes the failure of the lab's test, and links to the lines of its cause.
  import type { Lang } from '../base/lang.ts';
  import type { Opening } from '../grader/api.ts';
  import FailureView from '../player/FailureView.svelte';
  import { bareFailure } from '../workbench/bareFailure.ts';
  import { canReplay, type RewriteFailure } from './examState.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    failed: RewriteFailure;
    /** Whether the code was edited after the check. */
    stale: boolean;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Highlights the code that the failure quotes. */
    oncause: (opening: Opening) => void;
    /** Shows the failed run in the cluster pane. */
    onwatch: () => void;
  }
  let { lang, failed, stale, ongo, oncause, onwatch }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { failure, unwritten, searching, test, headline } = $derived(failed);
</script>

<div class="card failed" class:wrong={unwritten.length === 0 && !stale} aria-busy={searching}>
  <h2>{unwritten.length > 0 ? t.stillEmpty(unwritten) : (headline?.[lang] ?? t.testFails(test))}</h2>
  {#if canReplay(failed)}
    <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
  {/if}
  <FailureView
    {lang}
    failure={unwritten.length > 0 ? bareFailure(failure) : failure}
    {searching}
    {ongo}
    {oncause}
  />
</div>

<style>
  /* The heading and the link share a row, which leaves more lines for the code. */
  h2 {
    display: inline;
    padding-inline-end: 0.7rem;
  }
  button {
    min-block-size: 24px;
  }
</style>
