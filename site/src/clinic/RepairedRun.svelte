<script lang="ts">
  // Plays a test on the learner's version of a clinic case's server. CasePage shows it after the whole lab has
  // run. The component reads `repair` only once, so wrap it in {#key repair}.
  import { onMount, type Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { ClusterController } from '../livecluster/controller.svelte.ts';
  import { liveClusterMessages } from '../livecluster/messages.ts';
  import ProgramPlayer from '../livecluster/ProgramPlayer.svelte';
  import type { CheckedRepair } from './cases.ts';

  interface Props {
    lang: Lang;
    repair: CheckedRepair;
    /** The buttons above the cluster view. */
    tools: Snippet;
    /** Renders a loading or error message while there is no run to show. */
    waiting: Snippet<[string]>;
  }
  let { lang, repair, tools, waiting }: Props = $props();

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const controller = new ClusterController(repair.workerPool.createWorker(), lang);

  onMount(() => {
    const { failure } = repair.run.outcome;
    if (failure) controller.explain(failure, failure); // The verdict already has the cause.
    void controller.showTest(repair.program, repair.run);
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
