<script lang="ts">
  // What passing tests have seen, although it costs no points.
  import type { Lang } from '../base/lang.ts';
  import type { Result } from '../grader/api.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import SourceLink from '../workbench/SourceLink.svelte';
  import { collectAdvice } from './advice.ts';

  interface Props {
    lang: Lang;
    result: Result;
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
