<script lang="ts">
  // Shows the sentences of a story in a lesson's text. A story is a narrated animation of the cluster. Its sentences
  // appear one by one as they play, and a click on a sentence replays it.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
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
  // Scroll to the question that awaits the learner's prediction, or else to the current sentence. When the story ends,
  // scroll to the content that follows the story.
  $effect(() => {
    if (current < 0 || !story?.hasNavigated) return;
    const ended = playedCount === sentences.length && current === playedCount - 1;
    void tick().then(() => {
      const following = ended ? box.parentElement!.nextElementSibling : null;
      const target = following ?? box.querySelector('fieldset') ?? box.querySelector('[aria-current]');
      target?.scrollIntoView({ block: 'nearest' });
    });
  });

  function predict(sentence: number, choice: number): void {
    story!.predictions[sentence] = choice;
    story!.playSentence(sentence);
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
      {@const prediction = i <= playedCount && !story?.interrupted ? story?.sentences[i]?.expect : undefined}
      <li class:untold={i >= revealedCount && !prediction}>
        {#if prediction}
          {@const chosen = story?.predictions[i]}
          <Prediction
            {prediction}
            {lang}
            {chosen}
            seed="{name}-{i}"
            revealed={i < (chosen === undefined ? revealedCount : playedCount)}
            onchoose={(choice) => predict(i, choice)}
          />
        {/if}
        <button
          type="button"
          class="sentence"
          class:untold={i >= revealedCount}
          aria-current={i === current ? 'step' : undefined}
          onclick={() => story?.playSentence(i)}
        >
          {@html renderRichText(text)}
        </button>
      </li>
    {/each}
  </ol>
  {#if story?.interrupted}
    <p class="aside" role="status">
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
