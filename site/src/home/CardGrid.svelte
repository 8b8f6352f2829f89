<script module lang="ts">
  import { type CourseItem, finishedItems } from '../lesson/curriculum.ts';

  /** The content of one card. */
  export interface Card extends CourseItem {
    about: string;
    /** The estimated duration, such as "about 20 minutes". */
    time?: string;
  }
</script>

<script lang="ts">
  // A grid of links for the lists of lessons, labs and clinic cases. A card shows a progress bar once the learner has
  // started its item. The label's color is the CSS variable --t of the surrounding element.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  let { lang, cards }: { lang: Lang; cards: Card[] } = $props();

  const m = $derived(curriculumMessages(lang));
  let ready = $state(false);
  const finished = $derived(finishedItems(cards, storedProgress.done));
  onMount(() => {
    ready = true;
    return storedProgress.watchProgress();
  });
</script>

<ol class="cards" data-ready={ready || undefined}>
  {#each cards as card (card.href)}
    {const { href, label, title, about, time, ids } = $derived(card)}
    {const done = $derived(
      ready ? ids.filter((id) => finished.has(card) || storedProgress.done.has(id)).length : 0,
    )}
    <li>
      <a class="card" {href} data-done={ready ? done : undefined}>
        <span class="top">
          <span class="label">{label}</span>
          {#if done === ids.length}
            <b>✓ {m.finished}</b>
          {:else if done > 0}
            <b>{m.count(done, ids.length)}</b>
          {:else}
            {time}
          {/if}
        </span>
        <strong>{title}</strong>
        <p>{about}</p>
        {#if done > 0}
          <span class="progress" style:--share="{(100 * done) / ids.length}%"></span>
        {/if}
      </a>
    </li>
  {/each}
</ol>

<style>
  .cards {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 15rem), 1fr));
    gap: 1rem;
    margin: 1rem 0 0.5rem;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
  }
  a {
    position: relative;
    padding: 1rem 1.1rem 1.15rem;
  }
  .top {
    display: flex;
    gap: 0.4rem;
    align-items: center;
    justify-content: space-between;
    color: var(--quiet);
    font-size: var(--s1);
  }
  .label {
    padding: 0.1rem 0.5rem;
    color: var(--on, var(--on-now));
    background: var(--t, var(--now));
    border-radius: 6px;
    font-weight: 700;
  }
  b {
    color: var(--ink);
  }
  strong {
    display: block;
    margin-block: 0.7rem 0.3rem;
    font-size: 1.1875rem;
    line-height: 1.25;
  }
  p {
    color: var(--quiet);
    font-size: var(--s2);
  }
  .progress {
    position: absolute;
    inset: auto 0 0;
    block-size: 5px;
    background: linear-gradient(to right, var(--done) var(--share), var(--line) 0);
  }
</style>
