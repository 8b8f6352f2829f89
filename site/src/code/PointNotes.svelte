<script lang="ts">
  // Explains the points of a result, in the same sentences as the terminal. Most results need no explanation.
  import type { Lang } from '../base/lang.ts';
  import type { Result } from '../grader/api.ts';

  let { lang, result }: { lang: Lang; result: Result } = $props();
</script>

{#each result.pointNotes ?? [] as note (note.en)}
  <p class="point-note">{note[lang]}</p>
{/each}

<style>
  .point-note {
    margin: 0.4rem 0 0;
    font-size: var(--s1);
    overflow-wrap: break-word;
  }
</style>
