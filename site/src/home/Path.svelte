<script lang="ts">
  // The lessons, steps and coding parts as a log: what is done is filled, and the next one is yellow.
  import { onMount } from 'svelte';
  import { page } from '../lesson/state.svelte.ts';
  import type { Lang } from '../player/messages.ts';
  import { nextOf, type Stop } from './next.ts';

  interface Props {
    lang: Lang;
    chapters: { title: string; stops: Stop[] }[];
    /** The same stops with single steps, if the next one is to be marked. */
    route?: Stop[];
  }
  let { lang, chapters, route = [] }: Props = $props();

  const text = $derived(
    { en: { here: 'You are here', done: 'done' }, zh: { here: '你在这里', done: '已完成' } }[lang],
  );
  let ready = $state(false);
  onMount(() => {
    ready = true;
    return page.recall();
  });
  const isDone = (s: Stop): boolean => ready && s.ids.every((id) => page.done.has(id));
  const next = $derived(
    ready && route.some((s) => s.ids.some((id) => page.done.has(id))) ? nextOf(route, page.done) : undefined,
  );
</script>

<div class="path not-content" data-ready={ready || undefined}>
  {#each chapters as c, i (c.title)}
    <section class="t{i + 1}" style:--stops={c.stops.length}>
      <ol>
        {#each c.stops as s (s.href)}
          {@const here = next && s.ids.includes(next.ids[0]!) ? next : undefined}
          <li class={s.kind}>
            {#if s.label}
              <span class="index">{s.label}</span>
            {/if}
            <a href={(here ?? s).href} class:done={isDone(s)} class:next={here}>
              <b>{(here ?? s).title}</b>
              <small>{isDone(s) ? `✓ ${text.done}` : here ? text.here : s.note}</small>
            </a>
          </li>
        {/each}
      </ol>
      <h3>{c.title}</h3>
    </section>
  {/each}
</div>

<style>
  .path {
    display: flex;
    flex-wrap: wrap;
    gap: 1rem 5px;
  }
  section {
    flex: var(--stops);
    min-inline-size: min(100%, var(--stops) * 5.2rem);
  }
  ol {
    display: flex;
    gap: 5px;
    margin: 0;
    padding: 0 0 7px;
    list-style: none;
    border-block-end: 4px solid var(--t);
  }
  li {
    flex: 1;
    min-inline-size: 0;
    margin: 0;
    text-align: center;
  }
  .index {
    color: var(--quiet);
    font-size: var(--s1);
    font-weight: 600;
  }
  a {
    display: flex;
    flex-direction: column;
    justify-content: space-between;
    gap: 0.5rem;
    block-size: 6rem;
    padding: 0.45rem 0.4rem;
    overflow: hidden;
    color: var(--ink);
    border: 2px solid var(--t);
    border-radius: 8px;
    font-size: 0.8125rem;
    line-height: 1.2;
    text-align: start;
    text-decoration: none;
  }
  .step a {
    border-style: dashed;
  }
  .exam a {
    border: 4px double var(--t);
  }
  a:hover {
    background: var(--sunk);
  }
  .done {
    color: var(--on);
    background: var(--t);
  }
  .next {
    color: var(--on-now);
    background: var(--now);
  }
  small {
    font-size: 0.75rem;
  }
  h3 {
    margin: 0.4rem 0 0;
    color: var(--ink);
    font-size: var(--s1);
  }
  @media (max-width: 860px) {
    section {
      display: flex;
      flex: 0 0 100%;
      flex-direction: column-reverse;
      gap: 0.4rem;
    }
    ol {
      flex-direction: column;
      border-block-end: 0;
      border-inline-start: 4px solid var(--t);
      padding: 0 0 0 8px;
    }
    li {
      display: flex;
      gap: 0.6rem;
      align-items: center;
    }
    .index {
      inline-size: 5.2rem;
      text-align: start;
    }
    a {
      flex: 1;
      flex-direction: row;
      align-items: center;
      block-size: auto;
      min-block-size: 44px;
    }
  }
</style>
