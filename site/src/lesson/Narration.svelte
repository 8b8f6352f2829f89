<script lang="ts">
  // Shows the sentences of a story in a lesson's text. A story is a narrated animation of the cluster. Its sentences
  // appear one by one as they play, and a click on a sentence replays it.
  import { onMount, tick, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { announce } from '../base/announce.ts';
  import { focusText } from '../base/focusText.ts';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import { plainText } from './inlineMarkdown.ts';
  import { renderRichText } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import Prediction from './Prediction.svelte';
  import { lessonState } from './state.svelte.ts';

  interface Props {
    /** The story's key in Lesson.scripts. */
    name: string;
    sentences: string[];
    lang: Lang;
  }
  let { name, sentences, lang }: Props = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
  });

  /** The player of this story, or null if the cluster view shows something else. */
  const story = $derived(ready && lessonState.story?.name === name ? lessonState.story : null);
  // This story has no player if the cluster failed to start or is set up for a later task. In that case, the story
  // counts as finished, and all sentences appear as plain text.
  const finished = $derived(story ? story.finished : ready && lessonState.opened);
  const revealedCount = $derived(story?.revealedCount ?? (finished ? sentences.length : 1));
  const current = $derived(story?.current ?? -1);
  const playedCount = $derived(story?.playedCount ?? 0);

  let box: HTMLElement;
  // Show the current sentence with its prediction's verdict, or a question that awaits the learner's prediction. When
  // the story ends, also show the content that follows it.
  $effect(() => {
    if (current < 0 || !story?.hasNavigated) return;
    const ended = playedCount === sentences.length && current === playedCount - 1;
    void showAnswer(() => [
      ended ? box.parentElement!.nextElementSibling : box.querySelector('[aria-current]'),
      box.querySelector('li:has([aria-current]) .expected'),
      box.querySelector('fieldset'),
    ]);
  });

  // A story is silent until the learner moves through it. Its first sentence is read with the page's text.
  let before: { story: typeof story; current: number; finished: boolean } | undefined;
  $effect(() => {
    const previous = before;
    before = { story, current, finished };
    if (!story || story !== previous?.story || !untrack(() => story.hasNavigated)) return;

    const newSentence = current === previous.current ? '' : plainText(sentences[current] ?? '');
    if (finished && !previous.finished) void readOn(newSentence);
    else announce(newSentence);
  });

  /** Leads to the text that the story's end reveals. `unheard` is the last sentence, if it appears at the same time. */
  async function readOn(unheard: string): Promise<void> {
    await tick();
    const following = box.parentElement!.nextElementSibling;
    if (!(following instanceof HTMLElement && following.matches('.words'))) return announce(unheard);

    const isReading = document.activeElement?.matches('.scenes .next, .lesson > .text *');
    if (!isReading) return announce(`${unheard} ${following.innerText}`);
    if (!unheard) return focusText(following);

    // A screen reader speaks the focus before any announcement, so this keeps the order of the texts.
    focusText(box.querySelector<HTMLElement>('li:last-child > .sentence'));
    announce(following.innerText);
  }

  // The buttons for the next two functions disappear when pressed. So that the keyboard focus isn't lost, both
  // functions first move it to the container.
  function resume(): void {
    box.focus({ preventScroll: true });
    void lessonState.resumeStory();
  }

  function skip(): void {
    box.focus({ preventScroll: true });
    story!.skip();
  }
</script>

<div
  bind:this={box}
  class="narration not-content"
  tabindex="-1"
  data-told={finished || undefined}
  data-ready={(story ? story.ready : finished) || undefined}
  data-heard={playedCount}
>
  <ol>
    {#each sentences as text, i (i)}
      {const prediction = $derived(
        i <= playedCount && !story?.interrupted ? story?.sentences[i]?.expect : undefined,
      )}
      <li class={{ untold: i >= revealedCount && !prediction }}>
        {#if prediction}
          {const chosen = $derived(story?.predictions[i])}
          <Prediction
            {prediction}
            {lang}
            {chosen}
            seed="{name}-{i}"
            revealed={i < (chosen === undefined ? revealedCount : playedCount)}
            onchoose={(choice) => lessonState.recordStoryPrediction(i, choice)}
          />
        {/if}
        <button
          type="button"
          class={['sentence', { untold: i >= revealedCount }]}
          aria-current={i === current ? 'step' : undefined}
          onclick={() => story?.playSentence(i)}
        >
          {@html renderRichText(text)}
        </button>
      </li>
    {/each}
  </ol>
  {#if story?.interrupted}
    <Announce text={m.takenOver} />
    <p class="aside">
      {m.takenOver}
      <button type="button" onclick={resume}>{m.resumeStory}</button>
    </p>
  {:else if story && !finished}
    <p class="aside">
      {revealedCount === 1 ? m.howToGoOn : `${current + 1} / ${sentences.length}`}
      <button type="button" class="skip-story" onclick={skip}>{m.skipStory}</button>
    </p>
  {/if}
</div>
