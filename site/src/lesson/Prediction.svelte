<script lang="ts">
  // Asks the learner to predict what the cluster will do, and later compares the answer with the outcome. Tasks and
  // stories both use it.
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { plainText } from './inlineMarkdown.ts';
  import { renderRichText } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import type { Prediction } from './schema.ts';
  import { shuffledIndexes } from './shuffle.ts';

  interface Props {
    prediction: Prediction;
    /** Determines the order of the choices. */
    seed: string;
    lang: Lang;
    /** The learner's answer as an index into prediction.choices, or undefined if there is none yet. */
    chosen: number | undefined;
    /** Whether the learner has seen the outcome, so that the correct answer may be shown. */
    revealed: boolean;
    disabled?: boolean;
    onchoose: (choice: number) => void;
  }
  let { prediction, seed, lang, chosen, revealed, disabled = false, onchoose }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const { prompt, choices } = $derived(prediction);
  const chosenAnswer = $derived(chosen === undefined ? undefined : choices[chosen]);
  const answer = $derived(choices.find((c) => c.correct)!.text[lang]);
  let box: HTMLElement;

  function choose(choice: number): void {
    // The pressed button is about to disappear, so move the focus to the container.
    box.focus({ preventScroll: true });
    onchoose(choice);
  }
</script>

<div class="prediction" tabindex="-1" bind:this={box}>
  {#if !chosenAnswer && !revealed}
    <fieldset>
      <legend>{@html renderRichText(prompt[lang])}</legend>
      {#each shuffledIndexes(choices.length, seed) as i (i)}
        <button type="button" class="choice" {disabled} onclick={() => choose(i)}>
          {@html renderRichText(choices[i]!.text[lang])}
        </button>
      {/each}
    </fieldset>
  {:else}
    <p class="expected">
      {@html renderRichText(prompt[lang])}
      {#if chosenAnswer}
        <br><b>{m.youExpect}</b> {@html renderRichText(chosenAnswer.text[lang])}
      {/if}
      {#if revealed && chosenAnswer?.correct}
        <br><b>{m.asExpected}</b>
      {:else if revealed}
        <br><b>{m.inFact}</b> {@html renderRichText(answer)}
      {/if}
    </p>
    {#if revealed && chosenAnswer}
      <Announce text={chosenAnswer.correct ? m.asExpected : `${m.inFact} ${plainText(answer)}`} />
    {/if}
  {/if}
</div>
