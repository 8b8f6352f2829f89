<script lang="ts">
  // Shows one failed run on a lab page: the cause, the hints and, in the full report, a timeline of events.
  // Clicking an event moves the cluster's player to that event.
  import { untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  import type { ClusterController } from '../livecluster/controller.svelte.ts';
  import FailureDetails from '../player/FailureDetails.svelte';
  import FailureTimeline from '../player/FailureTimeline.svelte';
  import { playerMessages } from '../player/messages.ts';
  import { shortenServerNamesDeep } from '../player/serverNames.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';
  import ViolatingOperations from '../player/ViolatingOperations.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import ShareRunButton from './ShareRunButton.svelte';

  interface Props {
    lang: Lang;
    /** The test's name. */
    name: string;
    /** True for a test of the lab, whose seed is displayed. False for a scenario from "Find more bugs". */
    seeded: boolean;
    failure: Failure;
    /** Resolves to `failure` with its cause filled in. Undefined if the search for the cause has not started. */
    withCause: Promise<Failure | undefined> | undefined;
    /** Whether to show the timeline and all evidence, in addition to the cause and the hints. */
    expanded: boolean;
    trace: Uint8Array | undefined;
    /** Opens a line in the editor. */
    ongo: (file: string, hintPosition: number) => void;
    /** Reruns one test with one seed. */
    onrun: (test: string, seed: number) => void;
    controller: ClusterController | undefined;
    /** Moves the cluster's player to just after the trace record with the given index. */
    onmoment: (record: number) => void;
    /** Called with the line that most likely caused the failure, once that line is known. */
    oncause: (file: string, hintPosition: number) => void;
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
    void withCause?.then((f) => (explained = f ?? failure));
  });

  /** The source position that the last hint mentions, such as "raft/raft.go:12". */
  const hintPosition = $derived(/[\w./-]+\.go:\d+/.exec(failure.hints?.at(-1)?.en ?? '')?.[0]);
  /** The source position at which the failing server last changed a variable. */
  const lastChangePosition = $derived.by(() => {
    const main = model?.highlightAt(model.findLastChange(failure.server))?.main;
    return main && `${main.file}:${main.from}`;
  });
  /** The source position that the learner should look at first. */
  const causePosition = $derived.by(() => {
    const first = explained?.cause?.lines?.[0];
    return failure.code || (first ? `${first.file}:${first.line}` : explained && hintPosition);
  });
  $effect(() => {
    const [, file, lineNumber] = /^(.+):(\d+)$/.exec(causePosition ?? '') ?? [];
    if (file) untrack(() => oncause(file, Number(lineNumber)));
  });

  /** The failure as it is displayed. It omits the line of the test script, and its message uses simpler words. */
  const simplified = $derived.by(() => {
    const { test: _, message, ...rest } = shortenServerNamesDeep(explained ?? failure, lang);
    return { ...rest, message: { ...message, [lang]: simplifyMessage(message[lang]).replace(/[.。]$/, '') } };
  });
</script>

<div class:brief={!expanded}>
  <FailureDetails
    {lang}
    failure={simplified}
    searching={!explained}
    {ongo}
    onmoment={model && ((t, server) => onmoment(model.findRecordAt(t, server)))}
    line={explained && hintPosition}
    lastChangeLine={explained && lastChangePosition}
    run={model && run}
    {footer}
  />
</div>
{#if expanded && failure.replay}
  <p>
    <small>{m.replay}: <code>{failure.replay}</code></small>
  </p>
{/if}

{#snippet run()}
  {#if !simplified.keyHistory}
    <FailureTimeline
      {lang}
      steps={simplified.steps ?? []}
      time={controller!.time}
      ongo={(s) => onmoment(model!.findRecordAt(s.time, s.server))}
    />
  {/if}
  {#if failure.history}
    <ViolatingOperations m={playerMessages(lang)} history={failure.history} model={model!} ongo={onmoment} />
  {/if}
{/snippet}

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
    <ShareRunButton {trace} {lang} name={`${name}-${failure.seed}`} />
  {/if}
{/snippet}

<style>
  /* While the full report is closed, hide the details. */
  .brief :global(.failure > :is(.evidence, details)) {
    display: none;
  }
  /* While the full report is closed, the cause's title takes a whole line, and the timestamp after it is hidden. */
  .brief :global(.cause strong) {
    display: block;
  }
  .brief :global(.cause strong + *) {
    display: none;
  }
  .actions {
    margin: 0.35rem 0;
  }
</style>
