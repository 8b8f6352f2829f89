<script lang="ts">
  import { untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  import type { ClusterController } from '../livecluster/controller.svelte.ts';
  // A failure on a coding page. Its steps lead to their moments on the stage.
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
    /** It is a test of the lab: it has seeds. */
    seeded: boolean;
    failure: Failure;
    /** The same failure, once its cause has been looked for. */
    withCause: Promise<Failure | undefined> | undefined;
    /** Shows the run and all evidence, and not only the cause with its hints. */
    expanded: boolean;
    trace: Uint8Array | undefined;
    ongo: (file: string, hintPosition: number) => void;
    onrun: (test: string, seed: number) => void;
    controller: ClusterController | undefined;
    /** Shows the moment after a record of this run. */
    onmoment: (record: number) => void;
    /** Gets the line to look at first, once it is known. */
    oncause: (file: string, hintPosition: number) => void;
    /** Puts this run on the stage again. */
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
  const model = $derived(
    controller?.activeRun?.test?.outcome.failure === failure ? controller.activeRun.model : undefined,
  );
  let explained = $state.raw<Failure>();
  $effect(() => {
    void withCause?.then((f) => (explained = f ?? failure));
  });
  /** The line that the last hint names. */
  const hintPosition = $derived(/[\w./-]+\.go:\d+/.exec(failure.hints?.at(-1)?.en ?? '')?.[0]);
  const lastChangePosition = $derived.by(() => {
    const main = model?.highlightAt(model.findLastChange(failure.server))?.main;
    return main && `${main.file}:${main.from}`;
  });
  const causePosition = $derived.by(() => {
    const first = explained?.cause?.lines?.[0];
    return failure.code || (first ? `${first.file}:${first.line}` : explained && hintPosition);
  });
  $effect(() => {
    const [, file, lineNumber] = /^(.+):(\d+)$/.exec(causePosition ?? '') ?? [];
    if (file) untrack(() => oncause(file, Number(lineNumber)));
  });
  /** Without the test's source line and the simulator's terms. */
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
  <FailureTimeline
    {lang}
    steps={simplified.steps ?? []}
    time={controller!.time}
    ongo={(s) => onmoment(model!.findRecordAt(s.time, s.server))}
  />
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
  /* The details begin with the line that names the property. */
  .brief :global(.failure > :is(.kind, .kind ~ *, details)) {
    display: none;
  }
  /* Without its time, the cause's title needs a line to itself. */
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
