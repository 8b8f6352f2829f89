<script lang="ts">
  // The case's test once more, on the server that the learner has repaired. Put it into {#key repair}.
  import { onMount, type Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { Director } from '../livecluster/controller.svelte.ts';
  import { stageMessages } from '../livecluster/messages.ts';
  import ProgramStage from '../livecluster/ProgramPlayer.svelte';
  import type { Case, PassedRepair } from './cases.ts';

  interface Props {
    lang: Lang;
    c: Case;
    repair: PassedRepair;
    /** Buttons above the picture. */
    tools: Snippet;
    /** Shows a message until the run is ready. */
    waiting: Snippet<[string]>;
  }
  let { lang, c, repair, tools, waiting }: Props = $props();

  const m = $derived(stageMessages(lang));
  // svelte-ignore state_referenced_locally
  const director = new Director(repair.studio.worker(), lang);

  onMount(() => {
    const { verdict } = repair;
    const index = Math.max(
      0,
      verdict.outcomes.findIndex((o) => o.run.seed === c.seed),
    );
    void director.watch(verdict, { name: c.test, index, outcome: verdict.outcomes[index]! });
    return () => director.close();
  });
</script>

{#if director.show}
  {#key director.show}
    <ProgramStage {director} show={director.show} {lang} testTools={tools} />
  {/key}
{:else}
  {@render waiting(director.error ? m.failed(director.error) : m.loading)}
{/if}
