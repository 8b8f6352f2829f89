<script lang="ts">
  // The "⋯" drop-down menu above the editor. The page supplies its items. The menu closes when the learner clicks a
  // button, picks an option in a <select>, clicks outside the menu or presses Escape.
  import type { Snippet } from 'svelte';

  let { label, children }: { label: string; children: Snippet } = $props();

  let menu: HTMLDetailsElement;

  /** Closes the menu. If an item has the keyboard focus, the focus returns to the "⋯" button. */
  function close(): void {
    if (menu.contains(document.activeElement)) menu.querySelector('summary')!.focus();
    menu.open = false;
  }
</script>

<svelte:window
  onpointerdown={(e) => (menu.open &&= menu.contains(e.target as Node))}
  onclick={(e) => e.target instanceof HTMLButtonElement && close()}
  onchange={(e) => e.target instanceof HTMLSelectElement && close()}
  onkeydown={(e) => e.key === 'Escape' && close()}
/>

<details class="files" bind:this={menu}>
  <summary class="btn" aria-label={label} title={label}>⋯</summary>
  <div class="floating">{@render children()}</div>
</details>

<style>
  details {
    position: relative;
  }
  summary {
    display: grid;
    place-items: center;
    list-style: none;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  div {
    z-index: 300;
    inset: calc(100% + 6px) 0 auto auto;
    display: grid;
    gap: 2px;
    inline-size: max-content;
    max-inline-size: 90vw;
    max-block-size: 75dvh;
    overflow: auto;
    padding: 0.4rem;
  }
  div > :global(:is(button, label, a)) {
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    min-block-size: 36px;
    padding-inline: 0.6rem;
    color: inherit;
    background: none;
    border: 0;
    border-radius: 8px;
    text-align: start;
    cursor: pointer;
  }
  div > :global(button:hover) {
    background: var(--sunk);
  }
</style>
