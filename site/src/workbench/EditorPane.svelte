<script lang="ts">
  // The middle pane of CodingLayout. From top to bottom, it shows the files' tabs, the editor, the toolbar that
  // runs the tests, and one pane for errors, notices and results.
  import { onMount, type Snippet, untrack } from 'svelte';
  import { announceVerdict } from '../base/announce.ts';
  import type { Problem } from '../grader/api.ts';
  import Icon from './Icon.svelte';
  import { codeMessages, MODIFIER_KEY } from './messages.ts';
  import Problems from './Problems.svelte';
  import type { PaneName, Panes } from './panes.svelte.ts';
  import Splitter from './Splitter.svelte';
  import { spokenError } from './spokenVerdict.ts';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    workbench: Workbench;
    panes: Panes;
    /** The label of the run button. '' hides the button, for when there is nothing left to test. */
    label: string;
    /** The content of the row of tabs above the editor. */
    bar: Snippet;
    /** Controls to show next to the run button while no tests are running. */
    options?: Snippet;
    /** Rendered before each compile error, for example to name the exercise that contains the error. */
    origin?: Snippet<[Problem]>;
    /** The page's notices, such as a failure to save. They stay in view, also if the result is collapsed. */
    notices: Snippet;
    /** The test result. */
    children: Snippet;
  }
  let { workbench, panes, label, bar, options, origin, notices, children }: Props = $props();

  const { host, downloads, grading, checker, missingFeatures } = $derived(workbench);
  const m = $derived(codeMessages(host.lang));
  let editorContainer: HTMLElement;
  let result = $state<HTMLElement>();
  onMount(() => workbench.mount(editorContainer, result!));

  let button: HTMLElement | undefined = $state();

  export function focusButton(): void {
    button?.focus();
  }

  const hasErrors = $derived(checker.problems.length > 0);
  /** Without a toolbar, the result can't be collapsed, because it contains the only way to go on. */
  const resultIsCollapsed = $derived(label !== '' && panes.isCollapsed('result'));
  // A beginner's first screen has no buttons for a pane that is still empty.
  const isResultUsed = $derived(grading.endedCount > 0 || hasErrors || checker.findings.length > 0);
  const isResultAdjusted = $derived(
    resultIsCollapsed || panes.isCollapsed('editor') || panes.sizeOf('result'),
  );
  const isRunning = $derived(grading.phase !== '');

  $effect(() => {
    if (isRunning) untrack(() => panes.expand('result'));
  });
  $effect(() => {
    if (hasErrors || isRunning) result?.scrollTo(0, 0);
  });

  $effect(() => {
    if (!grading.error) return;
    const problems = grading.error.problems.map((p) =>
      p.file ? { ...p, file: workbench.shownName(p.file) } : p,
    );
    announceVerdict(spokenError(host.lang, { ...grading.error, problems }));
  });

  function goTo(file: string, line: number): void {
    if (host.goTo) host.goTo(file, line, true);
    else workbench.editor.goToLine(line);
  }

  /** Makes the shortcut for running work outside the editor too. On a link, the same keys open a new tab. */
  function onkeydown(e: KeyboardEvent): void {
    if (e.key !== 'Enter' || !(e.ctrlKey || e.metaKey) || e.defaultPrevented) return;
    if (!button?.offsetParent || (e.target as Element).closest('a, dialog, form')) return;
    e.preventDefault();
    void workbench.run();
  }
</script>

<svelte:window {onkeydown} onpagehide={() => workbench.saveCursor()} />

{#snippet toggle(name: PaneName, icon: 'left' | 'right' | 'up' | 'down' | 'maximize')}
  {const collapsed = $derived(panes.isCollapsed(name))}
  {const title = $derived((collapsed ? m.showPane : m.hidePane)(m.paneNames[name]))}
  <button
    type="button"
    class="icon"
    {title}
    aria-label={title}
    data-collapsed={collapsed}
    onclick={() => panes.toggle(name)}
  >
    <Icon name={icon} />
  </button>
{/snippet}

<div class="bar">
  {#if panes.columns > 1}
    {@render toggle(panes.columns === 3 ? 'text' : 'side', 'left')}
  {/if}
  {@render bar()}
  {#if panes.columns === 3}
    {@render toggle('cluster', 'right')}
  {/if}
</div>
<div
  class={['editor', { collapsed: label !== '' && panes.isCollapsed('editor') }]}
  onfocusin={() => panes.expand('editor')}
  bind:this={editorContainer}
></div>
{#if label}
  <div class="runbar">
    <!-- One element serves as both "Run" and "Cancel", so that it keeps the keyboard focus. -->
    <button
      bind:this={button}
      type="button"
      class={['btn', { main: !grading.phase }]}
      aria-keyshortcuts={grading.phase ? undefined : 'Control+Enter Meta+Enter'}
      disabled={!downloads.workerPool}
      onclick={() => (grading.phase ? downloads.workerPool!.cancel() : workbench.run())}
    >
      {grading.phase ? m.cancel : label}
      {#if !grading.phase}
        <kbd aria-hidden="true">{MODIFIER_KEY}+Enter</kbd>
      {/if}
    </button>
    {#if grading.phase}
      <!-- Some screen readers announce each change of a progress bar. -->
      <progress max={grading.total || 1} value={grading.done} aria-hidden="true"></progress>
      <span>{grading.statusText}</span>
    {:else}
      {@render options?.()}
      {#if downloads.fetching?.what === 'editor'}
        <small>{workbench.downloadStatus}</small>
      {:else if !options}
        <small class="leave">{m.keyLeave}</small>
      {/if}
    {/if}
    <span class="aside"></span>
    {#if panes.columns > 1 && (isResultUsed || isResultAdjusted)}
      {@render toggle('editor', 'maximize')}
      {@render toggle('result', resultIsCollapsed ? 'up' : 'down')}
    {/if}
  </div>
{/if}
<!-- The style sheet draws the splitter above the toolbar. It follows here, so that Tab leads from the code to "Run". -->
<Splitter
  {panes}
  name="result"
  label={m.resultHeight}
  side="below"
  pane={result}
  collapsible={label !== ''}
/>
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<section
  class={['result', { collapsed: resultIsCollapsed, sized: !resultIsCollapsed && panes.sizeOf('result') }]}
  style:--result={panes.sizeOf('result')}
  tabindex={isResultUsed ? 0 : -1}
  aria-label={m.result}
  bind:this={result}
>
  <div class="notices">{@render notices()}</div>
  {#if missingFeatures.length > 0}
    <p class="told bad" role="alert">{m.missing(missingFeatures.join(', '))}</p>
  {:else if downloads.shownError}
    <p class="told bad" role="alert">
      {downloads.shownError}
      <button type="button" class="link" onclick={() => workbench.load()}>{m.retry}</button>
    </p>
  {/if}
  {#if grading.error && (grading.error.problems.length === 0 || workbench.standing === 'current')}
    {const { title, text } = $derived(grading.error)}
    <div class="told bad refused">
      <b>{title}</b>
      <p>{text}</p>
      {#each grading.error.problems.filter(
        (p) => !p.line && !checker.problems.some((q) => q.reason.en === p.reason.en),
      ) as p (p)}
        <p>{p.reason[host.lang]}</p>
      {/each}
    </div>
  {/if}
  <Problems
    lang={host.lang}
    problems={checker.problems}
    more={checker.moreProblems}
    findings={checker.findings}
    fixes={host.applyEdits ? checker.fixes : []}
    {origin}
    nameOf={(file) => workbench.shownName(file)}
    onfix={(fix) => host.applyEdits?.(fix.edits)}
    ongo={goTo}
  >
    {@render children()}
  </Problems>
</section>
