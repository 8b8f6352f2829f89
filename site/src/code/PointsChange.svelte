<script lang="ts">
  // The line of a lab's full report that compares the latest points with earlier ones. The text comes from the grader.
  import type { ChangeSummary } from '../grader/api.ts';

  interface Props {
    /** The comparison. Nothing is shown if it is undefined. */
    change: ChangeSummary | undefined;
    /** Whether the comparison is still being computed. */
    busy: boolean;
  }
  let { change, busy }: Props = $props();
</script>

<div class="change" aria-busy={busy}>
  {#if change}
    <strong>{change.head}</strong>
  {/if}
</div>

<style>
  .change {
    font-size: var(--s1);
  }
  .change:has(strong) {
    margin-block: 0.4rem;
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--line);
  }
</style>
