<script lang="ts">
  // A modal dialog for a long text. It covers the right half of a page, and leaves the explanation readable.
  import type { Snippet } from 'svelte';

  interface Props {
    title: string;
    /** Follows the title. */
    remark?: string;
    closeLabel: string;
    onclose(): void;
    children: Snippet;
  }
  let { title, remark, closeLabel, onclose, children }: Props = $props();
  const uid = $props.id();

  /** A text can scroll to a line only once the dialog has a size, so the content waits for that. */
  let isOpen = $state(false);
  function open(dialog: HTMLDialogElement): void {
    dialog.showModal();
    isOpen = true;
  }
</script>

<dialog aria-label={title} closedby="any" {onclose} {@attach open}>
  <form method="dialog">
    <p id={uid}><b>{title}</b> <span>{remark}</span></p>
    <!-- When the dialog opens, Orca speaks only this button, which has the focus. -->
    <button type="submit" class="btn" aria-describedby={uid}>{closeLabel}</button>
  </form>
  {#if isOpen}
    {@render children()}
  {/if}
</dialog>

<style>
  dialog[open] {
    --code-size: 0.85rem;
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    inline-size: min(100%, max(54%, 40rem));
    max-inline-size: none;
    block-size: 100dvh;
    max-block-size: none;
    margin: 0 0 0 auto;
    padding: 0;
    color: var(--ink);
    background: var(--page);
    border: 0;
    border-inline-start: 1px solid var(--edge);
  }
  form {
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.5rem 1rem;
    background: var(--sunk);
  }
  b {
    overflow-wrap: anywhere;
  }
  span {
    display: block;
    color: var(--quiet);
    font-size: var(--s1);
  }
  button {
    flex: none;
  }
</style>
