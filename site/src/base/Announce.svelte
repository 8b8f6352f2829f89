<script lang="ts">
  // Announces a text when this component appears, and whenever the text changes. It draws nothing.
  import { announce, announceVerdict, withdraw } from './announce.ts';

  let { text, isVerdict = false }: { text: string; isVerdict?: boolean } = $props();

  // The effect would rerun whenever a value changes from which the parent computes the prop, even for the same text.
  const news = $derived(text);
  $effect(() => {
    const announced = news;
    if (isVerdict) announceVerdict(announced);
    else announce(announced);
    return () => withdraw(announced);
  });
</script>
