<script lang="ts">
  // The tabs above the editor, and a drop-down list that also has the files without a tab.
  import Icon from './Icon.svelte';
  import { codeMessages } from './messages.ts';
  import type { Workbench } from './workbench.svelte.ts';

  interface Props {
    workbench: Workbench;
    /** The paths of the files that always have a tab. */
    files: string[];
    /** The paths of the files that have a tab only while they are open. */
    others: string[];
    onopen: (path: string) => void;
    /** Handles F2 or a double click on a tab. */
    onrename?: (path: string) => void;
    /** Handles the Delete key on a tab. */
    onremove?: (path: string) => void;
  }
  let { workbench, files, others, onopen, onrename, onremove }: Props = $props();

  const m = $derived(codeMessages(workbench.host.lang));
  const { activeFile, checker } = $derived(workbench);
  const tabs = $derived(files.includes(activeFile) ? files : [...files, activeFile]);
  let list: HTMLElement;

  /** Omits the folder of the first tab, which is the package that the page is about. */
  function labelOf(path: string): string {
    const folder = tabs[0]!.replace(/[^/]+$/, '');
    return path.startsWith(folder) ? path.slice(folder.length) : path;
  }

  // scrollIntoView would also scroll a phone's page away from the task.
  $effect(() => {
    const { offsetLeft, offsetWidth } = list.children[tabs.indexOf(activeFile)] as HTMLElement;
    list.scrollLeft = Math.min(
      offsetLeft,
      Math.max(list.scrollLeft, offsetLeft + offsetWidth - list.clientWidth),
    );
  });

  function onkeydown(e: KeyboardEvent): void {
    const at = tabs.indexOf(activeFile);
    const target = { ArrowLeft: at - 1, ArrowRight: (at + 1) % tabs.length, Home: 0, End: -1 }[e.key];
    if (target !== undefined && !e.altKey) {
      [...list.querySelectorAll('button')].at(target)!.focus();
      onopen(tabs.at(target)!);
    } else if (e.key === 'F2') onrename?.(activeFile);
    else if (e.key === 'Delete') onremove?.(activeFile);
    else return;
    e.preventDefault();
  }
</script>

<span class="icon" title={m.allFiles}>
  <Icon name="folder" />
  <select class="file" aria-label={m.file} value={activeFile} onchange={(e) => onopen(e.currentTarget.value)}>
    {#each files as path (path)}
      <option value={path}>{path}</option>
    {/each}
    {#if others.length > 0}
      <optgroup label={files.length > 0 ? m.otherFiles : m.allFiles}>
        {#each others as path (path)}
          <option value={path}>{path}</option>
        {/each}
      </optgroup>
    {/if}
  </select>
</span>
<div role="tablist" aria-label={m.editor} bind:this={list} onwheel={(e) => (list.scrollLeft += e.deltaY)}>
  {#each tabs as path (path)}
    {const errors = $derived(checker.problems.filter((p) => p.file === path).length)}
    <button
      type="button"
      role="tab"
      title={path}
      aria-selected={path === activeFile}
      tabindex={path === activeFile ? 0 : -1}
      onclick={() => {
        onopen(path);
        // On a touch screen, the focus would open the keyboard.
        if (matchMedia('(pointer: fine)').matches) workbench.editor.view.focus();
      }}
      ondblclick={() => onrename?.(path)}
      {onkeydown}
    >
      {labelOf(path)}
      {#if errors > 0}
        <b title={m.problems(errors)}>{errors}</b>
      {/if}
    </button>
  {/each}
</div>

<style>
  span {
    position: relative;
  }
  span:has(:focus-visible) {
    outline: 3px solid var(--ink);
  }
  select {
    position: absolute;
    inset: 0;
    inline-size: 100%;
    opacity: 0;
  }
  div {
    position: relative;
    display: flex;
    align-self: stretch;
    min-inline-size: 4rem;
    overflow-x: auto;
    border-inline: 1px solid var(--line);
    scrollbar-width: none;
  }
  button {
    --ring-offset: -3px;
    padding: 0 0.7rem;
    color: var(--quiet);
    background: none;
    border: 0;
    white-space: nowrap;
    cursor: pointer;
  }
  button + button {
    border-inline-start: 1px solid var(--line);
  }
  button:hover,
  [aria-selected="true"] {
    color: var(--ink);
  }
  [aria-selected="true"] {
    background: var(--page);
    box-shadow: inset 0 2px var(--ink);
  }
  b {
    color: var(--broken);
  }
</style>
