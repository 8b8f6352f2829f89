<script lang="ts">
  // Draws its content in a separate task, so that the browser can react to the user first.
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
