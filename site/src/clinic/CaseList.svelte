<script lang="ts">
  // All cases, with a tick at those that are solved.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { page } from '../lesson/state.svelte.ts';
  import { clinicMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    cases: { name: string; href: string; title: string; story: string }[];
  }
  let { lang, cases }: Props = $props();

  const m = $derived(clinicMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
    return page.recall();
  });
</script>

<ol class="lesson-list" data-ready={ready || undefined}>
  {#each cases as c, i (c.name)}
    <li>
      <strong><a href={c.href}>{i + 1}. {c.title}</a></strong>
      {#if ready && page.isDone('clinic', c.name)}
        <span>✓ {m.solved}</span>
      {/if}
      <p>{c.story}</p>
    </li>
  {/each}
</ol>
