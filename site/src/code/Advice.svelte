<script lang="ts">
  // Lists the advice in a lab's verdict: remarks from passed tests that cost no points, such as sending too many RPCs.
  import type { Lang } from '../base/lang.ts';
  import type { AdviceItem, Result } from '../grader/api.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import SourceLink from '../workbench/SourceLink.svelte';

  interface Props {
    lang: Lang;
    /** Only a reviewed result has advice. Go selects and words it, as for the terminal. */
    result: Result & { advice?: AdviceItem[] | null };
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
  }
  let { lang, result, ongo }: Props = $props();
  const advice = $derived(result.advice ?? []);
  /** Splitting a text at this pattern puts its source positions at the odd indexes. */
  const POSITION = /([^\s(（]+\.go:\d+)/;
</script>

{#if advice.length}
  <div class="advice">
    <strong>{codeMessages(lang).advice}</strong>
    {#each advice as a (a)}
      <p>
        <code>{a.test}</code>
        {#each a.text[lang].split(POSITION) as piece, i (i)}
          {#if i % 2}
            <SourceLink position={piece} {ongo} />
          {:else}
            {piece}
          {/if}
        {/each}
      </p>
    {/each}
  </div>
{/if}

<style>
  .advice,
  .advice p {
    margin: 0 0 0.4rem;
    font-size: var(--s1);
  }
</style>
