<script lang="ts">
  // A modal dialog for comparisons of code. Below its title, it is a grid with room for a list, the differences and a
  // footer. It also styles the content's `.legend`, which explains the colors of FileDiff.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { versionMessages } from './versionMessages.ts';

  interface Props {
    lang: Lang;
    title: string;
    onclose: () => void;
    children: Snippet;
  }
  let { lang, title, onclose, children }: Props = $props();

  const uid = $props.id();
  let dialog: HTMLDialogElement;

  export function close(): void {
    dialog.close();
  }
</script>

<dialog bind:this={dialog} aria-label={title} {onclose} {@attach (d) => d.showModal()}>
  <div class="top">
    <h2 id={uid}>{title}</h2>
    <!-- When the dialog opens, Orca speaks only this button, which has the focus. -->
    <button type="button" class="btn" aria-describedby={uid} onclick={close}>
      {versionMessages(lang).close}
    </button>
  </div>
  {@render children()}
</dialog>

<style>
  dialog[open] {
    --added: color-mix(in srgb, var(--t3) 14%, var(--page));
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / 18rem minmax(0, 1fr);
    inline-size: min(72rem, 96vw);
    max-inline-size: none;
    block-size: min(50rem, 94dvh);
    max-block-size: none;
    margin: auto;
    padding: 0;
    color: var(--ink);
    background: var(--page);
    border: 1px solid var(--edge);
    border-radius: 14px;
    font-size: var(--s2);
  }
  dialog::backdrop {
    background: rgb(12 24 29 / 0.5);
  }
  .top {
    grid-column: 1 / -1;
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.6rem 1rem;
    border-block-end: 1px solid var(--line);
  }
  .btn {
    flex: none;
  }
  h2 {
    font-size: var(--s4);
  }
  dialog :global(.legend) {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.6rem;
    align-items: baseline;
  }
  dialog :global(.legend :is(del, ins)) {
    padding-inline: 0.4rem;
    background: var(--broken-soft);
    font-size: var(--s1);
    text-decoration: none;
  }
  dialog :global(.legend ins) {
    background: var(--added);
  }
  @media (max-width: 45rem) {
    dialog[open] {
      grid-template: auto fit-content(28%) minmax(0, 1fr) auto / minmax(0, 1fr);
    }
  }
</style>
