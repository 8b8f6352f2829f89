<script lang="ts">
  // Explains and plays one run of a test, as `grade view` does, on a page without an editor. The failure's text appears
  // at once. A separate worker then records the run, so that a long recording delays no grading.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { CompiledProgram, Failure, Run } from '../grader/api.ts';
  import type { GraderWorker } from '../grader/grader.ts';
  import type { ExplainedFailure } from '../player/decodedRun.ts';
  import type { Model } from '../player/model.ts';
  import Replay from '../player/Replay.svelte';
  import { openRun, traceOf } from '../player/recordedRun.ts';
  import { reportMessages } from '../player/reportMessages.ts';
  import { codeMessages } from './messages.ts';
  import { replaysOnRequest } from './testRows.ts';
  import type { WorkerPool } from './workerPool.ts';

  interface Props {
    lang: Lang;
    /** The run to show. To show another run, create the component again. */
    run: Run;
    /** The run's failure, or undefined if it passed. */
    failure: Failure | undefined;
    /** Resolves to `failure` with its cause filled in. Undefined if the search for the cause has not started. */
    withCause: Promise<ExplainedFailure | undefined> | undefined;
    pool: WorkerPool;
    /** The graded program, or undefined while its tests are still running. */
    program: CompiledProgram | undefined;
    /** Opens a line of the student's code. */
    ongo: (file: string, line: number) => void;
    /** Precedes the failure. */
    heading?: Snippet | undefined;
    /** The page's buttons, which follow the failure's opening. */
    actions?: Snippet;
  }
  let { lang, run, failure, withCause, pool, program, ongo, heading, actions }: Props = $props();
  const texts = $derived(reportMessages(lang));

  let explained = $state.raw<Failure>();
  $effect(() => {
    const search = withCause;
    // The page may start a more thorough search. An earlier one must not replace its result.
    void search?.then(async (f) => {
      if (search === withCause || !explained) explained = f ?? explained ?? failure;
      const compared = await f?.compared;
      if (compared && explained === f) explained = compared;
    });
  });
  const searching = $derived(failure !== undefined && !explained);

  let recording = $state.raw<Model>();
  let error = $state('');
  let isRequested = $state(false);
  const awaitsRequest = $derived(replaysOnRequest(failure) && !isRequested);

  async function record(worker: GraderWorker, { options, wasm }: CompiledProgram): Promise<Model> {
    await worker.open(options, wasm);
    const info = await worker.call('recording', run);
    const shown = explained ?? failure;
    return openRun(traceOf(info), { ...info, ...(shown && { failure: shown }) });
  }

  // The player opens at the cause, so the recording waits for it. Any result ends the worker, by rerunning this effect.
  $effect(() => {
    if (!program || searching || awaitsRequest || recording || error) return;

    const worker = pool.createWorker();
    let isWanted = true;
    record(worker, program).then(
      (recorded) => (recording = recorded),
      (e: unknown) => {
        if (isWanted) error = String(e);
      },
    );
    return () => {
      isWanted = false;
      worker.client.terminate();
    };
  });
</script>

<Replay {lang} failure={explained ?? failure} {searching} model={recording} {ongo} {heading} {actions}>
  {#snippet placeholder()}
    {#if error}
      <span role="alert">{texts.notRecorded(error)}</span>
      <button type="button" onclick={() => (error = '')}>{texts.retry}</button>
    {:else if awaitsRequest}
      <button type="button" onclick={() => (isRequested = true)}>{codeMessages(lang).replayAnyway}</button>
    {:else}
      {program ? texts.recording : texts.replayFollows}
    {/if}
  {/snippet}
</Replay>
