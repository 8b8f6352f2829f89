<script lang="ts">
  // The section of a lab's full report that compares the latest test results with earlier results. It lists the causes
  // of failures that the learner's edits removed or introduced. The text comes from the grader.
  import type { ChangeSummary } from '../grader/api.ts';
  import LinkedText from '../player/LinkedText.svelte';

  interface Props {
    /** The comparison. Nothing is shown if it is null or undefined. */
    change: ChangeSummary | null | undefined;
    /** Whether the comparison is still being computed. */
    busy: boolean;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
  }
  let { change, busy, ongo }: Props = $props();
</script>

<div class="change" aria-live="polite" aria-busy={busy}>
  {#if change}
    <strong>{change.head}</strong>
    {#each change.rows as row (row)}
      <p class="row" class:gone={row.gone}>
        <b>{row.label}</b>
        {#if row.place}
          <code><LinkedText text={row.place} {ongo} /></code>
        {/if}
        {row.text}
      </p>
    {/each}
    {#if change.note}
      <p>{change.note}</p>
    {/if}
  {/if}
</div>

<style>
  .change,
  p {
    font-size: var(--s1);
  }
  .change:has(strong) {
    margin-block: 0.4rem;
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--line);
  }
  .row:not(.gone) b {
    color: var(--broken);
  }
</style>
