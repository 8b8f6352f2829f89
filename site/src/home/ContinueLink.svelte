<script lang="ts">
  // The home page's main button. It leads a new visitor to the first lesson, and a returning learner to the item that
  // they should work on next.
  import type { Lang } from '../base/lang.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import { useLearnerProgress } from './learnerProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The lessons, exercises and exams, in their recommended order. */
    curriculum: CourseItem[];
    /** The items outside the curriculum: the parts of the labs, and the cases of the bug clinic. */
    extraItems: CourseItem[];
    /** The duration of the first lesson, as text for display. */
    time: string;
    /** The button's target once the curriculum is finished. */
    endHref: string;
    /** The URL of the page on which learners run and share their finished Raft. */
    finaleHref: string;
  }
  let { lang, curriculum, extraItems, time, endHref, finaleHref }: Props = $props();

  const m = $derived(curriculumMessages(lang));
  const learner = useLearnerProgress(
    () => curriculum,
    () => extraItems,
  );
  const target = $derived(learner.next);
</script>

<div class="go" data-ready={learner.ready || undefined}>
  {#if target === 'start'}
    <a href={curriculum[0]!.href}>{m.start} →</a>
    <small>{time}</small>
  {:else if target === 'end'}
    <a href={endHref}>{m.end} →</a>
    <small>{m.built}<a href={finaleHref}>{m.finale}</a></small>
  {:else}
    {@const left = target.ids.filter((id) => !learner.done.has(id)).length}
    <a href={target.href}>{m.go(target.label)} →</a>
    <small>{target.title}{target.kind === 'lesson' ? m.left(left, target.ids.length) : ''}</small>
  {/if}
</div>

<style>
  .go {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 1rem;
    align-items: center;
  }
  small a {
    display: block;
    color: inherit;
  }
  .go > a {
    padding: 0.85rem 1.4rem;
    color: var(--on-now);
    background: var(--now);
    border-radius: 12px;
    font-size: 1.15rem;
    font-weight: 700;
    text-decoration: none;
  }
  a:hover {
    filter: brightness(1.08);
  }
  a:focus-visible {
    outline: 3px solid var(--ink);
    outline-offset: 3px;
  }
  small {
    max-inline-size: 14rem;
    color: var(--quiet);
    font-size: var(--s2);
    line-height: 1.3;
  }
</style>
