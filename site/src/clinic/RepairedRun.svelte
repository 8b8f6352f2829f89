<script lang="ts">
  // The case's test once more, on the server that the learner has repaired. Put it into {#key repair}.
  import { onMount, type Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { ClusterController } from '../livecluster/controller.svelte.ts';
  import { liveClusterMessages } from '../livecluster/messages.ts';
  import ProgramPlayer from '../livecluster/ProgramPlayer.svelte';
  import type { Case, PassedRepair } from './cases.ts';

  interface Props {
    lang: Lang;
    clinicCase: Case;
    repair: PassedRepair;
    /** Buttons above the picture. */
    tools: Snippet;
    /** Shows a message until the run is ready. */
    waiting: Snippet<[string]>;
  }
  let { lang, clinicCase, repair, tools, waiting }: Props = $props();

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const controller = new ClusterController(repair.workerPool.createWorker(), lang);

  onMount(() => {
    const { verdict } = repair;
    const index = Math.max(
      0,
      verdict.outcomes.findIndex((o) => o.run.seed === clinicCase.seed),
    );
    void controller.showTest(verdict, { name: clinicCase.test, index, outcome: verdict.outcomes[index]! });
    return () => controller.close();
  });
</script>

{#if controller.activeRun}
  {#key controller.activeRun}
    <ProgramPlayer {controller} activeRun={controller.activeRun} {lang} testTools={tools} />
  {/key}
{:else}
  {@render waiting(controller.error ? m.failed(controller.error) : m.loading)}
{/if}
