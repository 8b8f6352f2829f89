<script lang="ts">
  // Appears on a lesson's last page. It confirms that the lesson is finished, or links to the pages that still have an
  // unsolved task or question.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { lessonMessages } from './messages.ts';
  import type { Page } from './pages.ts';

  let { lesson, pages, lang }: { lesson: string; pages: Page[]; lang: Lang } = $props();

  const m = $derived(lessonMessages(lang));
  /** Whether the component is mounted. Nothing is shown earlier, because only the browser has the progress. */
  let ready = $state(false);
  onMount(() => {
    ready = true;
  });
  const unfinishedPages = $derived(
    pages.filter((p) => p.required.some((id) => !storedProgress.isDone(lesson, id))),
  );
</script>

{#if ready && unfinishedPages.length === 0}
  <p class="outcome finished">✓ {m.finishedLesson}</p>
{:else if ready}
  <p class="outcome">
    {m.stillOpen}
    {#each unfinishedPages as p (p.anchors[0])}
      <a href="#scene-{p.anchors[0]}">{p.title}</a>
    {/each}
  </p>
{/if}
