<script lang="ts">
  // The middle of a desk: the editor, the button that tests its code, and the result.
  import { onMount, type Snippet } from 'svelte';
  import type { Problem } from '../grader/api.ts';
  import { codeMessages } from './messages.ts';
  import Problems from './Problems.svelte';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    bench: Workbench;
    /** The button's text, or '' if there is nothing left to test. */
    label: string;
    /** Above the editor. */
    bar: Snippet;
    /** Next to the button. */
    options?: Snippet;
    /** See Problems. */
    origin?: Snippet<[Problem]>;
    /** The result. */
    children: Snippet;
  }
  let { bench, label, bar, options, origin, children }: Props = $props();

  const { page, downloads, grading, checker, lacks } = $derived(bench);
  const m = $derived(codeMessages(page.lang));
  let place: HTMLElement;
  onMount(() => bench.mount(place));

  let button: HTMLElement | undefined = $state();

  export function focusButton(): void {
    button?.focus();
  }
</script>

<div class="bar">{@render bar()}</div>
<div class="editor" bind:this={place}></div>
<Problems
  lang={page.lang}
  problems={checker.problems}
  findings={checker.findings}
  fixes={page.change ? checker.fixes : []}
  {origin}
  onfix={(fix) => page.change?.(fix.edits)}
  ongo={(file, line) => (page.goTo ? page.goTo(file, line, true) : bench.editor.go(line))}
/>
{#if label}
  <div class="runbar">
    <!-- It is one button, so that it keeps the keyboard focus. -->
    <button
      bind:this={button}
      type="button"
      class="btn"
      class:main={!grading.stage}
      title={grading.stage ? undefined : m.runTitle}
      disabled={!downloads.studio}
      onclick={() => (grading.stage ? downloads.studio!.cancel() : page.run())}
    >
      {grading.stage ? m.cancel : label}
    </button>
    {#if grading.stage}
      <progress max={grading.total || 1} value={grading.done} aria-label={m.stageCheck}></progress>
      <span>{grading.doing}</span>
    {:else if options}
      {@render options()}
    {:else}
      <small class="leave">{m.keyLeave}</small>
    {/if}
  </div>
{/if}
<div class="result">
  {#if lacks.length > 0}
    <p class="told bad" role="alert">{m.missing(lacks.join(', '))}</p>
  {:else if downloads.error}
    <p class="told bad" role="alert">
      {downloads.error}
      <button type="button" class="link" onclick={() => bench.load()}>{m.retry}</button>
    </p>
  {/if}
  {#if grading.trouble &&
    (grading.trouble.problems.length === 0 || grading.graded?.version === page.source().version)}
    {@const { head, text, problems } = grading.trouble}
    <div class="told bad refused" role="alert">
      <b>{head}</b>
      {#each [text, ...problems.filter((p) => !p.line).map((p) => p.reason[page.lang])] as line, i (i)}
        <p>{line}</p>
      {/each}
    </div>
  {/if}
  {@render children()}
</div>
