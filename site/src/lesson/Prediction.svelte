<script lang="ts">
  // Asks what will happen, and later compares the answer with what has happened.
  import type { Lang } from '../base/lang.ts';
  import { rich } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import type { Prediction } from './schema.ts';
  import { shuffled } from './shuffle.ts';

  interface Props {
    prediction: Prediction;
    /** Determines the order of the choices. */
    seed: string;
    lang: Lang;
    chosen: number | undefined;
    /** The learner has seen the result. */
    over: boolean;
    disabled?: boolean;
    onchoose: (choice: number) => void;
  }
  let { prediction, seed, lang, chosen, over, disabled = false, onchoose }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const { prompt, choices } = $derived(prediction);
  const own = $derived(chosen === undefined ? undefined : choices[chosen]);
  let box: HTMLElement;

  function choose(choice: number): void {
    // The buttons go away, and the focus would be lost with them.
    box.focus({ preventScroll: true });
    onchoose(choice);
  }
</script>

<div class="prediction" tabindex="-1" bind:this={box}>
  {#if !own && !over}
    <fieldset>
      <legend>{@html rich(prompt[lang])}</legend>
      {#each shuffled(choices.length, seed) as i (i)}
        <button type="button" class="choice" {disabled} onclick={() => choose(i)}>
          {@html rich(choices[i]!.text[lang])}
        </button>
      {/each}
    </fieldset>
  {:else}
    <p class="expected" aria-live="polite">
      {@html rich(prompt[lang])}
      {#if own}
        <br><b>{m.youExpect}</b> {@html rich(own.text[lang])}
      {/if}
      {#if over && own?.correct}
        <br><b>{m.asExpected}</b>
      {:else if over}
        <br><b>{m.inFact}</b> {@html rich(choices.find((c) => c.correct)!.text[lang])}
      {/if}
    </p>
  {/if}
</div>
