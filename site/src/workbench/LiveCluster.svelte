<script lang="ts">
  // The learner's folder as a live cluster: compiles it after each edit, and hands it to the stage.
  import { type Snippet, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { type Files, GraderError } from '../grader/api.ts';
  import { Cancelled } from '../grader/workerClient.ts';
  import { stageMessages } from '../livecluster/messages.ts';
  import type { Spotlight } from '../livecluster/model.ts';
  import ProgramStage from '../livecluster/ProgramPlayer.svelte';
  import RecordedStage from '../livecluster/RecordingPlayer.svelte';
  import { fetchRecording } from '../livecluster/recording.ts';
  import type { Scene } from '../livecluster/guidedScenario.svelte.ts';
  import type { Checked } from './checker.svelte.ts';
  import { codeMessages } from './messages.ts';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    lang: Lang;
    bench: Workbench;
    /** What is in the editor. */
    files: Files;
    /** Nothing is compiled meanwhile. */
    waits: boolean;
    /** Offers to repeat a failed download, for a page that hides the editor. */
    retries?: boolean;
    /** See ProgramStage. */
    onward?: Snippet | undefined;
    /** A recorded scene, which plays until the learner's code runs. */
    preview?: { scene: Scene; url: string } | undefined;
    /** The learner has already fixed the problem that the preview shows. */
    fixed?: boolean | undefined;
  }
  let { lang, bench, files, waits, retries = false, onward, preview, fixed }: Props = $props();

  const { director, downloads, checker } = $derived(bench);
  const m = $derived(codeMessages(lang));
  const show = $derived(director?.show);
  let stage: ProgramStage | undefined = $state();
  let compiled = $state.raw<Checked>();
  let compiling = $state(false);

  const due = $derived.by(() => {
    const { clean } = checker;
    const known =
      clean?.files === compiled?.files && clean?.lab === compiled?.lab && clean?.raft === compiled?.raft;
    return clean?.files === files && !known ? clean : undefined;
  });
  $effect(() => {
    const source = due;
    if (!source || !director || !downloads.compiler || waits || compiling) return;
    untrack(() => void compile(source));
  });

  /** The compiler and the tests need the processor. */
  const yields = $derived(compiling || waits);
  $effect(() => {
    if (yields) untrack(() => stage?.pause());
  });

  async function compile(source: Checked): Promise<void> {
    compiling = true;
    try {
      const built = await downloads.studio!.build(source.files, source.lab, source.raft, lang);
      if (source.files !== files) return;
      compiled = source;
      await director!.load(built);
    } catch (e) {
      if (e instanceof Cancelled || source.files !== files) return;
      compiled = source;
      if (e instanceof GraderError && e.failed.problems) checker.show(e.failed.problems);
      else director!.error = e instanceof Error ? e.message : String(e);
    } finally {
      compiling = false;
    }
  }

  const status = $derived.by(() => {
    if (director?.error) return stageMessages(lang).failed(director.error);
    if (director?.busy) return stageMessages(lang).loading;

    if (compiling) return `${m.stageCompile}…`;
    return checker.problems.length > 0 ? m.clusterWaits : '';
  });

  /** Leaves out the lines of files that were edited since. */
  function light(all: Spotlight | undefined, asked: boolean): void {
    const same = ({ file }: { file: string }): boolean => show?.built.order.files?.[file] === files[file];
    bench.point(
      all && same(all.main)
        ? { ...all, spans: all.spans.filter(same), notes: all.notes.filter(same) }
        : undefined,
      asked,
    );
  }

  /** Shows the moment after a record. */
  export function go(record: number): void {
    stage?.go(record);
  }
</script>

<div
  class="live"
  data-shows={director?.shows ?? 0}
  data-busy={Boolean(due || compiling || director?.busy)}
  data-current={show?.built.order.files === files}
>
  {#if director && show}
    {#key show}
      <ProgramStage bind:this={stage} {director} {show} {lang} {onward} onlight={light} />
    {/key}
  {:else if preview}
    {#key preview}
      {#await fetchRecording(preview.url) then recording}
        <RecordedStage {lang} scene={preview.scene} {recording} tools={previewNote} />
      {:catch}
        {@render empty()}
      {/await}
    {/key}
  {:else}
    {@render empty()}
  {/if}
  {#if status && (show || !preview)}
    <p class="status">{status}</p>
  {/if}
</div>

{#snippet previewNote()}
  <p class="preview">
    <b>{fixed ? m.beforeFix : m.recording}</b>
    {#if downloads.deferred && !downloads.compiler}
      <button type="button" onclick={() => bench.fetchCompiler()}>{m.runOwn(downloads.sizes!.tools)}</button>
    {:else if bench.lacks.length === 0 && !downloads.error}
      {bench.loading || status || m.ownSoon}
    {/if}
  </p>
{/snippet}

{#snippet empty()}
  <div class="empty actions">
    <p class="ghosts" aria-hidden="true"><span>S0</span><span>S1</span><span>S2</span></p>
    <p>{bench.lacks.length > 0 ? m.missing(bench.lacks.join(', ')) : downloads.error || m.clusterSoon}</p>
    {#if downloads.fetching}
      <progress
        max={downloads.fetching.total}
        value={downloads.fetching.done}
        aria-label={bench.loading}
      ></progress>
      <small>{bench.loading}</small>
    {/if}
    {#if downloads.error && retries}
      <button type="button" class="btn" onclick={() => bench.load()}>{m.retry}</button>
    {:else if downloads.deferred && !downloads.compiler}
      <button type="button" class="btn" onclick={() => bench.fetchCompiler()}>
        {m.startCluster}
      </button>
    {/if}
    {#if downloads.sizes && !downloads.compiler}
      <small>{m.downloadNote(downloads.sizes.editor, downloads.sizes.tools)}</small>
    {/if}
  </div>
{/snippet}

<style>
  .live {
    position: relative;
    block-size: 100%;
    background: var(--water);
  }
  .empty {
    display: grid;
    gap: 0.5rem;
    place-content: center;
    block-size: 100%;
    margin: 0;
    padding: 1rem;
    justify-items: center;
    text-align: center;
  }
  .empty p {
    margin: 0;
  }
  .preview {
    display: flex;
    gap: 0.6rem;
    align-items: center;
    min-block-size: 36px;
    margin: 0 0.5rem;
    font-size: var(--s1);
    font-variant-numeric: tabular-nums;
    line-height: 1.2;
  }
  .preview b {
    flex: none;
    padding: 0.25rem 0.7rem;
    color: var(--on-ink);
    background: var(--ink);
    border-radius: 1rem;
  }
  progress {
    accent-color: var(--ink);
  }
  .ghosts {
    display: flex;
    gap: 1.5rem;
    padding-block-end: 0.5rem;
  }
  .ghosts span {
    display: grid;
    place-items: center;
    inline-size: 66px;
    block-size: 66px;
    color: var(--quiet);
    border: 2px dashed var(--edge);
    border-radius: 50%;
    font-size: var(--s4);
    font-weight: 750;
  }
  .status {
    position: absolute;
    inset: 3.6rem 1.6rem auto auto;
    max-inline-size: 90%;
    margin: 0;
    padding: 0.1rem 0.6rem;
    color: var(--on-ink);
    background: var(--ink);
    border-radius: 8px;
    font-size: var(--s1);
    pointer-events: none;
  }
</style>
