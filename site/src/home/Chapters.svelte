<script lang="ts">
  // The route in chapters. Each counts its finished lessons and steps, and links to the first open ones.
  import type { Lang } from '../base/lang.ts';
  import type { Stop } from '../lesson/stops.ts';
  import { chaptersOf } from './chapters.ts';
  import { followLearner } from './learner.svelte.ts';
  import { routeMessages } from './messages.ts';

  let { lang, route, others }: { lang: Lang; route: Stop[]; others: Stop[] } = $props();

  const m = $derived(routeMessages(lang));
  const learner = followLearner(
    () => route,
    () => others,
  );
  const chapters = $derived(chaptersOf(route, learner.done, lang));
  const next = $derived(typeof learner.next === 'string' ? undefined : learner.next);
</script>

<ol class="chapters" data-ready={learner.ready || undefined}>
  {#each chapters as c, i (c.title)}
    {@const here = c.rows.some((row) => next && row.stops.includes(next))}
    <li aria-current={here ? 'step' : undefined}>
      <small>{m.chapter(i + 1)}{here ? ` · ${m.here}` : ''}</small>
      <h3>{c.title}</h3>
      {#each c.rows as { label, stops, done, href } (label)}
        <a
          href={next && stops.includes(next) ? next.href : href}
          style:--done="{(100 * done) / stops.length}%"
        >
          <span>{label}</span>
          <span class="count">{m.count(done, stops.length)}</span>
        </a>
      {/each}
    </li>
  {/each}
</ol>

<style>
  .chapters {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr));
    gap: 0.75rem;
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    margin: 0;
    padding: 0.75rem 1rem 1rem;
    border: 1px solid var(--line);
    border-radius: 14px;
  }
  li[aria-current] {
    background: var(--now-soft);
    border-color: var(--now);
  }
  small {
    color: var(--quiet);
    font-size: var(--s1);
  }
  h3 {
    margin: 0;
    color: var(--ink);
    font-size: var(--s3);
  }
  /* The line below a row is its progress bar. */
  a {
    display: flex;
    gap: 0.5rem;
    align-items: end;
    justify-content: space-between;
    min-block-size: 38px;
    padding-block-end: 7px;
    color: var(--ink);
    background: linear-gradient(to right, var(--t1) var(--done), var(--line) 0) bottom / 100% 4px no-repeat;
    font-size: var(--s2);
    text-decoration: none;
  }
  a > :first-child {
    text-decoration: underline var(--edge);
    text-underline-offset: 2px;
  }
  a:hover > :first-child {
    text-decoration-color: var(--ink);
  }
  .count {
    flex: none;
    color: var(--quiet);
  }
  @media (pointer: coarse) {
    a {
      min-block-size: 44px;
    }
  }
</style>
