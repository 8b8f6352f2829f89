<script lang="ts">
  // Covers the top of the cluster after the simulator panicked, and offers two ways to continue.
  import { announce } from '../base/announce.ts';
  import type { InteractiveMessages } from './messages.ts';

  interface Props {
    m: InteractiveMessages;
    /** The first line of the panic's output. */
    reason: string;
    /** Undefined if there is no action to undo. */
    onundo: (() => void) | undefined;
    onreset: () => void;
  }
  let { m, reason, onundo, onreset }: Props = $props();

  $effect(() => announce(m.panicked));
</script>

<div class="panic">
  <p>{m.panicked}</p>
  <p><code lang="en">{reason}</code></p>
  {#if onundo}
    <button type="button" onclick={onundo}>{m.undoLast}</button>
  {/if}
  <button type="button" onclick={onreset}>{m.reset}</button>
</div>

<style>
  .panic {
    position: absolute;
    inset: 4rem 1rem auto;
    z-index: 5;
    display: flex;
    flex-wrap: wrap;
    gap: 0.6rem;
    max-inline-size: 34rem;
    margin-inline: auto;
    padding: 1rem;
    background: var(--now-soft);
    border: 1px solid var(--edge);
    border-radius: 8px;
  }
  p {
    flex-basis: 100%;
    overflow-wrap: anywhere;
  }
  button {
    min-block-size: 44px;
    padding-inline: 0.8rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    cursor: pointer;
  }
</style>
