<script lang="ts">
  // Renders its content in a later browser task. The player wraps its expensive parts in this component, so that the
  // browser can handle user input between rendering one part and the next.
  import { onMount, type Snippet } from 'svelte';

  let { children }: { children: Snippet } = $props();

  let drawn = $state(false);
  onMount(() => {
    const task = setTimeout(() => (drawn = true));
    return () => clearTimeout(task);
  });
</script>

{#if drawn}
  {@render children()}
{/if}
