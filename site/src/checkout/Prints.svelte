<script lang="ts">
  // Shows everything that the servers printed in one run, as `grade --prints` does. The component reads its props only
  // once, so wrap it in {#key run}.
  import Anser from 'anser';
  import { onMount } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { CompiledProgram, Run } from '../grader/api.ts';
  import { mountReader } from '../workbench/editor.ts';
  import type { WorkerPool } from '../workbench/workerPool.ts';
  import { checkoutMessages } from './messages.ts';

  let { lang, pool, program, run }: { lang: Lang; pool: WorkerPool; program: CompiledProgram; run: Run } =
    $props();
  const m = $derived(checkoutMessages(lang));

  let output = $state.raw<{ text: string; omittedLines: number }>();
  let error = $state('');
  let filter = $state('');
  const lines = $derived(
    Anser.ansiToText(output?.text ?? '')
      .replace(/\n$/, '')
      .split('\n'),
  );
  const matching = $derived(lines.filter((line) => line.includes(filter)));

  onMount(() => {
    const worker = pool.createWorker();
    const stop = (): void => worker.client.terminate();
    const load = async (): Promise<void> => {
      await worker.open(program.options, program.wasm);
      output = await worker.callJson('prints', JSON.stringify(run));
    };
    load()
      .catch((e: Error) => (error = e.message))
      .finally(stop);
    return stop;
  });
</script>

<div class="prints" aria-busy={!output && !error}>
  {#if error}
    <p>{m.engineFailed} {error}</p>
    <Announce text="{m.engineFailed} {error}" />
  {:else if !output}
    <p>{m.repeating}…</p>
  {:else if !output.text}
    <p>{m.noPrints}</p>
  {:else}
    <div class="strip">
      <input type="search" aria-label={m.filter} placeholder={m.filter} bind:value={filter}>
      <button
        type="button"
        class="btn"
        onclick={() => download(`${run.part}-${run.test}-${run.seed}.log`, output!.text, 'text/plain')}
      >
        {m.savePrints}
      </button>
      <Announce text={filter && m.lineCount(matching.length, lines.length)} />
      <p class="remark">
        {m.lineCount(matching.length, lines.length)}
        {output.omittedLines > 0 ? m.omittedLines(output.omittedLines) : ''}
      </p>
    </div>
    <div class="lines" {@attach (box) => mountReader(box, m.tabs.prints, matching.join('\n'))}></div>
  {/if}
</div>

<style>
  .lines {
    block-size: max(16rem, var(--stage-height) - 2.75rem);
    margin-block-start: 0.5rem;
    border: 1px solid var(--line);
  }
</style>
