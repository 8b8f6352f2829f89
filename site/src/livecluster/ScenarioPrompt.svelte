<script lang="ts">
  // The text and buttons that a guided scenario shows below the cluster, in ProgramPlayer and RecordingPlayer. A
  // guided scenario is an exercise's scripted sequence of faults and requests.
  import type { Snippet } from 'svelte';

  interface Props {
    title?: string | undefined;
    text: string;
    /** The sentences for a screen reader. They default to `text`, so pass them if there is a title. */
    spoken?: string;
    /**
     * 'question' asks the learner to perform an action. 'won' reports that the learner completed the scenario.
     * 'problem' describes the result of a scenario that played by itself, such as the problem that an exercise solves.
     */
    kind: 'question' | 'won' | 'problem';
    /** Speaks the text, if the learner attends to the cluster. */
    tell: (text: string) => void;
    /** The buttons next to the text. */
    children: Snippet;
  }
  let { title, text, spoken = text, kind, tell, children }: Props = $props();

  const uid = $props.id();
  let buttons: HTMLElement;

  // Don't speak the text twice. If one of the prompt's buttons has the focus, a screen reader reads the text as the name
  // of their group. If ExercisePage has focused another button, that button's label begins with the text.
  $effect(() => {
    const words = spoken;
    const frame = requestAnimationFrame(() => {
      const focused = document.activeElement;
      if (!buttons.contains(focused) && !focused?.ariaLabel?.startsWith(words)) tell(words);
    });
    return () => cancelAnimationFrame(frame);
  });
</script>

<div class="prompt {kind}">
  <div class="words" id="{uid}-words">
    {#if title}
      <h2>{title}</h2>
    {/if}
    <p>{text}</p>
  </div>
  <div class="buttons" role="group" aria-labelledby="{uid}-words" bind:this={buttons}>
    {@render children()}
  </div>
</div>

<style>
  .prompt {
    grid-column: 1 / -1;
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 1rem;
    align-items: center;
    margin-block: 0.3rem;
    border-radius: 11px;
  }
  .won {
    padding: 0.6rem 0.9rem;
    background: var(--now-soft);
  }
  .words {
    flex: 1 1 16rem;
  }
  .question p {
    font-size: var(--s3);
    font-weight: 650;
    line-height: 1.3;
  }
  h2 {
    font-size: var(--s4);
    line-height: 1.25;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
  }
  .prompt .buttons :global(:is(button, a).now) {
    align-content: center;
    min-block-size: 42px;
    padding: 0.2rem 1rem;
    color: var(--on-now);
    background: var(--now);
    border: 1px solid var(--now);
    border-radius: 8px;
    font-weight: 650;
    text-decoration: none;
  }
</style>
