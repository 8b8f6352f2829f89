<script lang="ts">
  // A sentence in which each position, such as raft/raft.go:12, is a link, as it is in an editor's terminal.
  import SourcePlace from './SourcePlace.svelte';

  interface Props {
    text: string;
    ongo: ((file: string, line: number) => void) | undefined;
  }
  let { text, ongo }: Props = $props();

  /** Plain text, a file and a line number take turns. */
  const pieces = $derived(text.split(/([\w./-]{1,200}\.go):(\d+)/));
</script>

{#each pieces as piece, i (i)}
  {#if i % 3 === 0}
    {piece}
  {:else if i % 3 === 1}
    <SourcePlace file={piece} line={Number(pieces[i + 1])} {ongo} />
  {/if}
{/each}
