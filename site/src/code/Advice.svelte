<script lang="ts">
  // Lists the advice in a lab's verdict: remarks from passed tests that cost no points, such as sending too many RPCs.
  import type { Lang } from '../base/lang.ts';
  import type { Result } from '../grader/api.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import SourceLink from '../workbench/SourceLink.svelte';
  import { collectAdvice } from './advice.ts';

  interface Props {
    lang: Lang;
    result: Result;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
  }
  let { lang, result, ongo }: Props = $props();
  const advice = $derived(collectAdvice(result, lang));
</script>

{#if advice.length}
  <div class="advice">
    <strong>{codeMessages(lang).advice}</strong>
    {#each advice as a (a)}
      <p>
        <code>{a.test}</code>
        {a.text}
        {#if a.line}
          <SourceLink position="{a.line.file}:{a.line.line}" {ongo} />
        {/if}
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
