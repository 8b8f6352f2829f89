<script lang="ts">
  import { untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  // A failure on a coding page. Its steps lead to their moments on the stage.
  import Why from '../player/FailureDetails.svelte';
  import { messages } from '../player/messages.ts';
  import { allWithStageNames } from '../player/serverNames.ts';
  import { plain } from '../player/simplifyMessage.ts';
  import Steps from '../player/FailureTimeline.svelte';
  import Witness from '../player/ViolatingOperations.svelte';
  import type { Director } from '../livecluster/controller.svelte.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import ShareRun from './ShareRunButton.svelte';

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
    full: boolean;
    trace: Uint8Array | undefined;
    ongo: (file: string, line: number) => void;
    onrun: (test: string, seed: number) => void;
    director: Director | undefined;
    /** Shows the moment after a record of this run. */
    onmoment: (record: number) => void;
    /** Gets the line to look at first, once it is known. */
    oncause: (file: string, line: number) => void;
    /** Puts this run on the stage again. */
    onwatch: () => void;
  }
  let {
    lang,
    name,
    seeded,
    failure,
    withCause,
    full,
    trace,
    ongo,
    onrun,
    director,
    onmoment,
    oncause,
    onwatch,
  }: Props = $props();

  const m = $derived(codeMessages(lang));
  const model = $derived(director?.show?.test?.outcome.failure === failure ? director.show.model : undefined);
  let explained = $state.raw<Failure>();
  $effect(() => {
    void withCause?.then((f) => (explained = f ?? failure));
  });
  /** The line that the last hint names. */
  const line = $derived(/[\w./-]+\.go:\d+/.exec(failure.hints?.at(-1)?.en ?? '')?.[0]);
  const last = $derived.by(() => {
    const main = model?.spotlight(model.lastChange(failure.server))?.main;
    return main && `${main.file}:${main.from}`;
  });
  const culprit = $derived.by(() => {
    const first = explained?.cause?.lines?.[0];
    return failure.code || (first ? `${first.file}:${first.line}` : explained && line);
  });
  $effect(() => {
    const [, file, at] = /^(.+):(\d+)$/.exec(culprit ?? '') ?? [];
    if (file) untrack(() => oncause(file, Number(at)));
  });
  /** Without the test's source line and the simulator's terms. */
  const shown = $derived.by(() => {
    const { test: _, message, ...rest } = allWithStageNames(explained ?? failure, lang);
    return { ...rest, message: { ...message, [lang]: plain(message[lang]).replace(/[.。]$/, '') } };
  });
</script>

<div class:brief={!full}>
  <Why
    {lang}
    failure={shown}
    searching={!explained}
    {ongo}
    onmoment={model && ((t, server) => onmoment(model.momentOf(t, server)))}
    line={explained && line}
    last={explained && last}
    run={model && run}
    {more}
  />
</div>
{#if full && failure.replay}
  <p>
    <small>{m.replay}: <code>{failure.replay}</code></small>
  </p>
{/if}

{#snippet run()}
  <Steps
    {lang}
    steps={shown.steps ?? []}
    time={director!.time}
    ongo={(s) => onmoment(model!.momentOf(s.time, s.server))}
  />
  {#if failure.history}
    <Witness m={messages(lang)} history={failure.history} model={model!} ongo={onmoment} />
  {/if}
{/snippet}

{#snippet more()}
  <p class="actions">
    {#if director && !model && trace}
      <button type="button" onclick={onwatch}>{m.watchTest}</button>
    {/if}
    <button type="button" onclick={() => onrun(name, failure.seed)}>
      {seeded ? `${m.run}: ${name}, ${m.seedNo(failure.seed)}` : m.runAgain}
    </button>
  </p>

  {#if trace}
    <ShareRun {trace} {lang} name={`${name}-${failure.seed}`} />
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
