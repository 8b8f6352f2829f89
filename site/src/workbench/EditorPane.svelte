<script lang="ts">
  // The middle pane of CodingLayout. From top to bottom, it shows a toolbar, the editor, the list of compile errors,
  // the button that runs the tests, and the test result.
  import { onMount, type Snippet } from 'svelte';
  import type { Problem } from '../grader/api.ts';
  import { codeMessages } from './messages.ts';
  import Problems from './Problems.svelte';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    workbench: Workbench;
    /** The label of the run button. '' hides the button, for when there is nothing left to test. */
    label: string;
    /** The content of the toolbar above the editor. */
    bar: Snippet;
    /** Controls to show next to the run button while no tests are running. */
    options?: Snippet;
    /** Rendered before each compile error, for example to name the exercise that contains the error. */
    origin?: Snippet<[Problem]>;
    /** The test result and the page's notices. */
    children: Snippet;
  }
  let { workbench, label, bar, options, origin, children }: Props = $props();

  const { host, downloads, grading, checker, missingFeatures } = $derived(workbench);
  const m = $derived(codeMessages(host.lang));
  let editorContainer: HTMLElement;
  onMount(() => workbench.mount(editorContainer));

  let button: HTMLElement | undefined = $state();

  export function focusButton(): void {
    button?.focus();
  }
</script>

<div class="bar">{@render bar()}</div>
<div class="editor" bind:this={editorContainer}></div>
<Problems
  lang={host.lang}
  problems={checker.problems}
  findings={checker.findings}
  fixes={host.applyEdits ? checker.fixes : []}
  {origin}
  onfix={(fix) => host.applyEdits?.(fix.edits)}
  ongo={(file, line) => (host.goTo ? host.goTo(file, line, true) : workbench.editor.goToLine(line))}
/>
{#if label}
  <div class="runbar">
    <!-- One element serves as both "Run" and "Cancel", so that it keeps the keyboard focus. -->
    <button
      bind:this={button}
      type="button"
      class="btn"
      class:main={!grading.phase}
      title={grading.phase ? undefined : m.runTitle}
      disabled={!downloads.workerPool}
      onclick={() => (grading.phase ? downloads.workerPool!.cancel() : host.run())}
    >
      {grading.phase ? m.cancel : label}
    </button>
    {#if grading.phase}
      <progress max={grading.total || 1} value={grading.done} aria-label={m.phaseCheck}></progress>
      <span>{grading.statusText}</span>
    {:else}
      {@render options?.()}
      {#if downloads.fetching?.what === 'editor'}
        <small>{workbench.downloadStatus}</small>
      {:else if !options}
        <small class="leave">{m.keyLeave}</small>
      {/if}
    {/if}
  </div>
{/if}
<div class="result">
  {#if missingFeatures.length > 0}
    <p class="told bad" role="alert">{m.missing(missingFeatures.join(', '))}</p>
  {:else if downloads.error}
    <p class="told bad" role="alert">
      {downloads.error}
      <button type="button" class="link" onclick={() => workbench.load()}>{m.retry}</button>
    </p>
  {/if}
  {#if grading.error &&
    (grading.error.problems.length === 0 || grading.graded?.version === host.source().version)}
    {@const { title, text, problems } = grading.error}
    <div class="told bad refused" role="alert">
      <b>{title}</b>
      {#each [text, ...problems.filter((p) => !p.line).map((p) => p.reason[host.lang])] as line, i (i)}
        <p>{line}</p>
      {/each}
    </div>
  {/if}
  {@render children()}
</div>
