<script lang="ts">
  // Plays the test of a bug clinic case on the server that the learner repaired. CasePage shows it after the test
  // passes. The component reads `repair` only once, so wrap it in {#key repair}.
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
    /** The buttons above the cluster view. */
    tools: Snippet;
    /** Renders a loading or error message while there is no run to show. */
    waiting: Snippet<[string]>;
  }
  let { lang, clinicCase, repair, tools, waiting }: Props = $props();

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const controller = new ClusterController(repair.workerPool.createWorker(), lang);

  onMount(() => {
    const { verdict } = repair;
    // Prefer the run that has the same seed as the recorded failure.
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
