<script lang="ts">
  // The review page, which uses spaced repetition: it asks solved questions again, one at a time, when they are due. A
  // question joins the review automatically once the learner solves it.
  //
  // deck.ts turns every question into a flash card when the site is built. The prop `cards` holds these cards, keyed
  // by the IDs in the learner's progress. schedule.ts decides which cards are due, and dueCount.ts counts the due
  // cards for the site's header.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import Question from '../lesson/Question.svelte';
  import { today } from '../progress/progress.ts';
  import StorageWarning from '../progress/StorageWarning.svelte';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import type { Card } from './deck.ts';
  import { reviewMessages } from './messages.ts';
  import { dueCards, nextReviewState } from './schedule.ts';
  import { watchToday } from './today.ts';

  let { lang, cards }: { lang: Lang; cards: Record<string, Card> } = $props();

  /** The maximum number of questions in one round. */
  const ROUND_SIZE = 20;

  const m = $derived(reviewMessages(lang));
  /** The card IDs of this round, or undefined before mounting. Answering a card doesn't remove it from the list. */
  let queue = $state.raw<string[]>();
  let position = $state(0);
  /** Whether the first answer to each question in `queue` was correct. */
  let results = $state<boolean[]>([]);
  const id = $derived(queue?.[position]);

  let day = $state(today());
  const dueNow = (): string[] => dueCards(storedProgress.progressData, Object.keys(cards), day);
  const stillDue = $derived(queue ? dueNow() : []);

  function startRound(): void {
    queue = dueNow().slice(0, ROUND_SIZE);
    position = 0;
    results = [];
  }

  onMount(() => {
    const stopWatching = storedProgress.watchProgress();
    startRound();
    return stopWatching;
  });
  onMount(() => watchToday((newDay) => (day = newDay)));

  // While the page says that there is nothing to review, a new day or another tab can make questions due.
  $effect(() => {
    if (queue?.length === 0 && stillDue.length > 0) startRound();
  });

  /** The heading of the question, or the result of the round. */
  let start = $state<HTMLElement>();

  /** Runs the action of a button that then disappears, and moves the focus to the new content. */
  async function advance(action: () => void): Promise<void> {
    action();
    await tick();
    start?.focus();
  }

  function recordAnswer(correct: boolean): void {
    // The learner may try again after a wrong answer, but only the first answer counts.
    if (results.length > position) return;

    results.push(correct);
    storedProgress.mergeProgress({
      answered: { [id!]: nextReviewState(storedProgress.progressData.answered[id!], correct, today()) },
    });
  }
</script>

<div class="review not-content" data-left={queue && queue.length - position}>
  <StorageWarning {lang} />
  {#if !queue}
    <p>{m.loading}</p>
  {:else if id}
    {const card = $derived(cards[id]!)}
    <p>{m.left(queue.length - position)}</p>
    <h2 tabindex="-1" bind:this={start}>{card.title}</h2>
    {#key id}
      <Question lesson={id.split('/')[0]!} question={card.question} {lang} isReview onanswer={recordAnswer} />
    {/key}
    {#if results.length > position}
      <p class="row">
        <button type="button" class="btn main" onclick={() => advance(() => position++)}>{m.next}</button>
        <a href={card.href}>{m.source}</a>
      </p>
    {/if}
  {:else}
    <p tabindex="-1" bind:this={start}>
      {queue.length > 0 ? m.finished(results.filter(Boolean).length, queue.length) : m.none}
    </p>
    {#if stillDue.length > 0}
      <button type="button" class="btn main" onclick={() => advance(startRound)}>
        {m.more(stillDue.length)}
      </button>
    {:else if storedProgress.done.size === 0}
      <p>{m.begin}</p>
    {/if}
  {/if}
</div>

<style>
  .review {
    max-inline-size: 44rem;
  }
  h2 {
    margin: 1rem 0;
    font-size: var(--s4);
  }
  .row {
    display: flex;
    gap: 1rem;
    align-items: center;
    margin-block: 1rem;
  }
  .row a {
    color: inherit;
  }
</style>
