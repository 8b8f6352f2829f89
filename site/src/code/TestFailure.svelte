<script module lang="ts">
  /** The ways in which a displayed failure acts on the rest of the lab page. */
  export interface FailureActions {
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Highlights the code that the displayed failure quotes. */
    oncause: (opening: Opening) => void;
    /** Reruns one test with one seed. */
    onrun: (test: string, seed: number) => void;
    /** The live cluster's controller. Undefined while the cluster is hidden or not loaded. */
    controller: ClusterController | undefined;
    /** Moves the cluster's player to just after the trace record with the given index. */
    onmoment: (record: number) => void;
  }
</script>

<script lang="ts">
  // Shows one failed run on a lab page: the opening, the hints and, in the full report, a timeline of events.
  // Clicking an event moves the cluster's player to that event.
  import { untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure, Opening } from '../grader/api.ts';
  import type { ClusterController } from '../livecluster/controller.svelte.ts';
  import { findCauseRecord, withSharedCause } from '../player/cause.ts';
  import type { ExplainedFailure } from '../player/decodedRun.ts';
  import FailureEvidence from '../player/FailureEvidence.svelte';
  import FailureView from '../player/FailureView.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import ShareRunButton from './ShareRunButton.svelte';

  interface Props extends FailureActions {
    lang: Lang;
    /** The test's name. */
    name: string;
    /** True for a test of the lab, whose seed is displayed. False for a scenario from "Find more bugs". */
    seeded: boolean;
    failure: Failure;
    /** Resolves to `failure` with its cause filled in. Undefined if the search for the cause has not started. */
    withCause: Promise<ExplainedFailure | undefined> | undefined;
    /** Whether to show the timeline and all evidence, in addition to the opening and the hints. */
    expanded: boolean;
    trace: Uint8Array | undefined;
    /** Loads this run into the cluster pane again. */
    onwatch: () => void;
  }
  let {
    lang,
    name,
    seeded,
    failure,
    withCause,
    expanded,
    trace,
    ongo,
    onrun,
    controller,
    onmoment,
    oncause,
    onwatch,
  }: Props = $props();

  const m = $derived(codeMessages(lang));
  /** The player's model of this run, or undefined if the cluster pane shows a different run. */
  const model = $derived(
    controller?.activeRun?.test?.outcome.failure === failure ? controller.activeRun.model : undefined,
  );
  /** The failure after the search for its cause, or undefined until that search ends. */
  let explained = $state.raw<Failure>();
  $effect(() => {
    void withCause?.then(async (f) => {
      explained ??= f ?? failure;
      if (f?.compared) explained = await f.compared;
    });
  });

  $effect(() => {
    if (model && explained) untrack(() => controller!.explain(failure, explained!));
  });
</script>

<FailureView
  {lang}
  failure={explained ?? failure}
  searching={!explained}
  {ongo}
  {oncause}
  onmoment={model && ((cause) => onmoment(findCauseRecord(model, explained ?? failure, cause)))}
>
  {#if expanded}
    <FailureEvidence
      {lang}
      failure={explained ?? failure}
      searching={!explained}
      {ongo}
      {model}
      time={controller?.time ?? 0}
      onrecord={onmoment}
    />
    <div>{@render footer()}</div>
  {/if}
</FailureView>
{#if expanded && failure.replay}
  <p>
    <small>{m.replay}: <code>{failure.replay}</code></small>
  </p>
{/if}

{#snippet footer()}
  <p class="actions">
    {#if controller && !model && trace}
      <button type="button" onclick={onwatch}>{m.watchTest}</button>
    {/if}
    <button type="button" onclick={() => onrun(name, failure.seed)}>
      {seeded ? `${m.run}: ${name}, ${m.seedNo(failure.seed)}` : m.runAgain}
    </button>
  </p>

  {#if trace}
    <ShareRunButton
      trace={withSharedCause(trace, explained ?? failure)}
      {lang}
      name={`${name}-${failure.seed}`}
    />
  {/if}
{/snippet}

<style>
  .actions {
    margin: 0.35rem 0;
  }
</style>
