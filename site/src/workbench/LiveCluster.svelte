<script lang="ts">
  // The cluster pane of the exercise page and the lab pages. It compiles the learner's code after each edit that
  // passes the type check, and runs the program in a simulated cluster. Until the first program is ready, it shows a
  // recording or a placeholder.
  import { type Snippet, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { LoadError } from '../base/fetchFile.ts';
  import type { Lang } from '../base/lang.ts';
  import { type Files, GraderError } from '../grader/api.ts';
  import { CancelledError } from '../grader/workerClient.ts';
  import type { GuidedScenario } from '../livecluster/guidedScenario.svelte.ts';
  import { liveClusterMessages } from '../livecluster/messages.ts';
  import type { CodeHighlight } from '../livecluster/model.ts';
  import ProgramPlayer from '../livecluster/ProgramPlayer.svelte';
  import RecordingPlayer from '../livecluster/RecordingPlayer.svelte';
  import { fetchRecording } from '../livecluster/recording.ts';
  import type { SourceSnapshot } from './checker.svelte.ts';
  import { codeMessages } from './messages.ts';
  import { spokenHighlight } from './spokenVerdict.ts';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    lang: Lang;
    workbench: Workbench;
    /** The current contents of the learner's files. */
    files: Files;
    /** Pauses playback and postpones compilation, for example while tests are running. */
    suspended: boolean;
    /** Postpones compilation and the simulation of a guided scenario. Whatever is on the screen keeps playing. */
    postponed?: boolean;
    /**
     * Whether to show a failed download and a retry button. They are needed only while the editor pane is hidden,
     * because that pane has them too.
     */
    showRetry?: boolean;
    /** The buttons to show when the learner finishes a guided scenario. */
    nextButtons?: Snippet | undefined;
    /**
     * A scenario, and the URL of a recorded run of it. The recording plays until the learner's code is ready. While
     * `onrun` is set, the code is not compiled, and a button that calls `onrun` offers to run it.
     */
    preview?: { scenario: GuidedScenario; url: string; onrun?: (() => void) | undefined } | undefined;
    /** Whether the learner already fixed the problem that the preview shows. This changes the preview's label. */
    fixed?: boolean | undefined;
  }
  let {
    lang,
    workbench,
    files,
    suspended,
    postponed = false,
    showRetry = false,
    nextButtons,
    preview,
    fixed,
  }: Props = $props();

  const { controller, downloads, checker } = $derived(workbench);
  const m = $derived(codeMessages(lang));
  const activeRun = $derived(controller?.activeRun);
  const previewUrl = $derived(preview?.url);
  let player: ProgramPlayer | undefined = $state();
  /** The source that was compiled last, even if the compilation failed. */
  let compiledSource = $state.raw<SourceSnapshot>();
  let compiling = $state(false);

  /** The current source if it passed the type check and is not compiled yet. Otherwise undefined. */
  const sourceToCompile = $derived.by(() => {
    if (preview?.onrun) return undefined;

    const { lastValidSource } = checker;
    const isCompiled =
      lastValidSource?.files === compiledSource?.files &&
      lastValidSource?.lab === compiledSource?.lab &&
      lastValidSource?.raft === compiledSource?.raft;
    return lastValidSource?.files === files && !isCompiled ? lastValidSource : undefined;
  });
  $effect(() => {
    const source = sourceToCompile;
    const canCompile = downloads.compilerReady && !downloads.error;
    if (!source || !controller || !canCompile || suspended || postponed || compiling) return;
    untrack(() => void compile(source));
  });

  /** Playback pauses while the compiler or the tests need the CPU. */
  const shouldPause = $derived(compiling || suspended);
  $effect(() => {
    // Each run gets a new player, and the run of the previous edit may appear in the middle of a build.
    const shown = player;
    if (shouldPause) untrack(() => shown?.pause());
  });
  const holdsScenario = $derived(shouldPause || postponed);
  $effect(() => (holdsScenario ? controller?.holdScenario() : undefined));

  /** The most recent build. An edit aborts it, so that a check doesn't wait for a build of outdated code. */
  let build: { files: Files; stop: AbortController } | undefined;
  $effect(() => {
    if (files !== build?.files) build?.stop.abort();
  });

  /** Compiles the source and loads it into the cluster. The result is dropped if the learner edits meanwhile. */
  async function compile(source: SourceSnapshot): Promise<void> {
    compiling = true;
    build = { files: source.files, stop: new AbortController() };
    try {
      const program = await downloads.workerPool!.build(
        source.files,
        source.lab,
        source.raft,
        lang,
        build.stop.signal,
      );
      if (source.files !== files) return;

      compiledSource = source;
      // Don't wait for the scenario. It can take seconds, and the next edit makes it obsolete.
      void controller!.loadProgram(program);
    } catch (e) {
      if (e instanceof CancelledError || source.files !== files) return;

      // The source is compiled again when the learner retries the download.
      if (e instanceof LoadError) return downloads.fail(e);

      compiledSource = source;
      if (e instanceof GraderError && e.response.problems) checker.setProblems(e.codeErrors);
      else controller!.error = e instanceof Error ? e.message : String(e);
    } finally {
      compiling = false;
    }
  }

  const status = $derived.by(() => {
    if (controller?.error) return liveClusterMessages(lang).failed(controller.error);
    if (controller?.pendingChanges) return liveClusterMessages(lang).loading;

    if (compiling) return `${m.phaseCompile}…`;
    return checker.problems.length > 0 ? m.clusterWaits : '';
  });

  let linesThatRan = $state('');

  /**
   * Highlights the code for the event that is selected in the player. A file is skipped if the learner edited it after
   * the program was compiled, because its line numbers may have changed.
   */
  function highlightCode(highlight: CodeHighlight | undefined, focus: boolean): void {
    // The cluster may start to play by itself just after a failure's cause was marked. That mark must stay.
    if (!highlight && workbench.highlightsFailure) return;

    const isUnchanged = ({ file }: { file: string }): boolean =>
      activeRun?.program.options.files?.[file] === files[file];
    const shown =
      highlight && isUnchanged(highlight.main)
        ? {
            ...highlight,
            spans: highlight.spans.filter(isUnchanged),
            notes: highlight.notes.filter(isUnchanged),
          }
        : undefined;
    // A scenario also highlights lines, while the learner works elsewhere.
    const isAskedFor = focus || document.activeElement?.closest('.live .raftlab-player');
    linesThatRan = shown && isAskedFor ? spokenHighlight(lang, shown) : '';
    workbench.highlight(shown, focus);
  }

  /** Moves the player to just after the trace record with the given index. */
  export function goToRecord(record: number): void {
    player?.goToRecord(record);
  }
</script>

<Announce text={linesThatRan} />
<div
  class="live"
  data-shows={controller?.runCount ?? 0}
  data-busy={Boolean(sourceToCompile || compiling || controller?.pendingChanges)}
  data-current={activeRun?.program.options.files === files}
>
  {#if controller && activeRun}
    {#key activeRun}
      <ProgramPlayer
        bind:this={player}
        {controller}
        {activeRun}
        {lang}
        {nextButtons}
        onhighlight={highlightCode}
      />
    {/key}
  {:else if preview}
    {#key previewUrl}
      {#await fetchRecording(previewUrl!) then recording}
        <RecordingPlayer {lang} scenario={preview.scenario} {recording} tools={previewNote} />
      {:catch}
        {@render placeholder()}
      {/await}
    {/key}
  {:else}
    {@render placeholder()}
  {/if}
  {#if status && (activeRun || !preview)}
    <p class="status">{status}</p>
  {/if}
</div>

{#snippet previewNote()}
  <p class="preview">
    <b>{fixed ? m.beforeFix : m.recording}</b>
    {#if downloads.compilerDeferred && !downloads.compilerReady}
      <button
        type="button"
        onclick={() => {
          workbench.fetchCompiler();
          preview?.onrun?.();
        }}
      >
        {m.runOwn(downloads.sizes!.tools)}
      </button>
    {:else if preview?.onrun && downloads.compilerReady}
      <button type="button" onclick={preview.onrun}>{m.runOwnNow}</button>
    {:else if workbench.missingFeatures.length === 0 && !downloads.error}
      {workbench.downloadStatus || status || (preview?.onrun ? '' : m.ownSoon)}
    {/if}
  </p>
{/snippet}

{#snippet placeholder()}
  <div class="empty actions">
    <p class="ghosts" aria-hidden="true"><span>S0</span><span>S1</span><span>S2</span></p>
    <p>
      {workbench.missingFeatures.length > 0
        ? m.missing(workbench.missingFeatures.join(', '))
        : (showRetry && downloads.shownError) || m.clusterSoon}
    </p>
    {#if downloads.fetching}
      <!-- Some screen readers announce each change of a progress bar. -->
      <progress max={downloads.fetching.total} value={downloads.fetching.done} aria-hidden="true"></progress>
      <small>{workbench.downloadStatus}</small>
    {/if}
    {#if downloads.shownError && showRetry}
      <button type="button" class="btn" onclick={() => workbench.load()}>{m.retry}</button>
    {:else if downloads.compilerDeferred && !downloads.compilerReady}
      <button type="button" class="btn" onclick={() => workbench.fetchCompiler()}>
        {m.startCluster}
      </button>
    {/if}
    {#if downloads.sizes && !downloads.compilerReady}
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
    padding: 1rem;
    justify-items: center;
    text-align: center;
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
    padding: 0.1rem 0.6rem;
    color: var(--on-ink);
    background: var(--ink);
    border-radius: 8px;
    font-size: var(--s1);
    pointer-events: none;
  }
</style>
