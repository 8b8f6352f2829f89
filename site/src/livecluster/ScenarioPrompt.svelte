<script lang="ts">
  // What a scene says below the stage: a question, or its result.
  import type { Snippet } from 'svelte';

  interface Props {
    title?: string | undefined;
    text: string;
    kind: 'question' | 'won' | 'problem';
    /** Its buttons. */
    children: Snippet;
  }
  let { title, text, kind, children }: Props = $props();
</script>

<div class="prompt {kind}" role="status">
  <div class="words">
    {#if title}
      <h2>{title}</h2>
    {/if}
    <p>{text}</p>
  </div>
  <div class="buttons">{@render children()}</div>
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
    margin: 0;
    font-size: var(--s4);
    line-height: 1.25;
  }
  p {
    margin: 0;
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
