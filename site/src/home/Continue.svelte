<script lang="ts">
  // The way on: the first lesson, or the lesson, step or exam at which the learner stopped.
  import { onMount } from 'svelte';
  import { page } from '../lesson/state.svelte.ts';
  import type { Lang } from '../player/messages.ts';
  import { nextOf, type Stop } from './next.ts';

  let { lang, route, end }: { lang: Lang; route: Stop[]; end: string } = $props();

  const text = $derived(
    {
      en: {
        start: 'Crash your first leader',
        go: (label: string) => `Continue: ${label}`,
        left: (n: number, of: number) => `, ${n} of ${of} tasks and questions to go`,
        end: 'Continue with the labs',
      },
      zh: {
        start: '让你的第一个领导者崩溃',
        go: (label: string) => `继续：${label}`,
        left: (n: number, of: number) => `，还有 ${n} / ${of} 个任务和问题`,
        end: '继续做实验',
      },
    }[lang],
  );
  let ready = $state(false);
  onMount(() => {
    ready = true;
    return page.recall();
  });
  const begun = $derived(ready && route.some((s) => s.ids.some((id) => page.done.has(id))));
  const stop = $derived(begun ? nextOf(route, page.done) : route[0]);
</script>

<div class="go">
  {#if !stop}
    <a href={end}>{text.end} →</a>
  {:else if begun}
    <a href={stop.href}>{text.go(stop.label)} →</a>
    <small>
      {stop.title}{stop.kind === 'lesson'
        ? text.left(stop.ids.filter((id) => !page.done.has(id)).length, stop.ids.length)
        : ''}
    </small>
  {:else}
    <a href={stop.href}>{text.start} →</a>
    <small>{stop.note}</small>
  {/if}
</div>

<style>
  .go {
    display: flex;
    flex-wrap: wrap;
    gap: 1rem;
    align-items: center;
  }
  a {
    padding: 0.7rem 1.1rem;
    color: var(--on-ink);
    background: var(--ink);
    border-radius: 8px;
    font-size: var(--s3);
    font-weight: 650;
    text-decoration: none;
  }
  small {
    max-inline-size: 14rem;
    color: var(--quiet);
    font-size: var(--s2);
    line-height: 1.3;
  }
</style>
