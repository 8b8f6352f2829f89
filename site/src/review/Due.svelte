<script lang="ts">
  // Says how many questions are due, if any.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { today } from '../lesson/progress.ts';
  import { page } from '../lesson/state.svelte.ts';
  import { reviewMessages } from './messages.ts';
  import { due } from './schedule.ts';

  let { lang, href, cards }: { lang: Lang; href: string; cards: string[] } = $props();

  const m = $derived(reviewMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
    return page.recall();
  });
  const n = $derived(ready ? due(page.all, cards, today()).length : 0);
</script>

{#if n > 0}
  <a {href} data-due={n}>{m.due(n)} →</a>
{/if}

<style>
  a {
    display: inline-block;
    margin-block-start: 1rem;
    color: var(--ink);
    font-weight: 600;
  }
</style>
