<script lang="ts">
  // How much of the lesson is done.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { page } from './state.svelte.ts';

  interface Props {
    lang: Lang;
    lesson: string;
    /** All tasks and questions of the lesson. */
    ids: string[];
  }
  let { lang, lesson, ids }: Props = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
    return page.recall();
  });
  const done = $derived(ready ? ids.filter((id) => page.isDone(lesson, id)).length : 0);
</script>

<div class="lesson-progress not-content" data-done={ready ? done : undefined}>
  <progress max={ids.length} value={done} aria-label={m.lessonProgress}></progress>
  {#if done === ids.length}
    <b class="finished">✓ {m.finished}</b>
  {:else}
    <span>{m.progressOf(done, ids.length)}</span>
  {/if}
</div>
