<script lang="ts">
  // The line below the editor: what is wrong, and what can be done with the folder.
  import type { CodeMessages } from '../workbench/messages.ts';

  interface Props {
    m: CodeMessages;
    /** The editor's part is here. */
    ready: boolean;
    problems: number;
    warnings: number;
    comparing: boolean;
    onformat: () => void;
    oncompare: () => void;
    onreset: () => void;
    onimport: (files: FileList) => void;
    onexport: () => void;
  }
  let { m, ready, problems, warnings, comparing, onformat, oncompare, onreset, onimport, onexport }: Props =
    $props();

  let help = $state(false);
  const keys = $derived([
    [['Ctrl', 'Enter'], m.keyRun],
    [['Ctrl', 'S'], m.keyFormat],
    [['Ctrl', 'F'], m.keyFind],
    [['Ctrl', 'Z'], m.keyUndo],
    [['Ctrl', '/'], m.keyComment],
    [['Ctrl', 'Space'], m.keyComplete],
    [['F12'], m.keyDefine],
    [['F2'], m.keyRename],
    [['F8'], m.keyNext],
    [['Esc', 'Tab'], m.keyLeave],
  ] as const);
</script>

{#if help}
  <dl>
    {#each keys as [names, what] (what)}
      <dt>
        {#each names as name, i (name)}
          {i > 0 ? (name === 'Tab' ? ', ' : '+') : ''}<kbd>{name}</kbd>
        {/each}
      </dt>
      <dd>{what}</dd>
    {/each}
  </dl>
{/if}
<div class="bar">
  <span class="problems" role="status">
    {!ready ? m.notChecked : problems ? m.problems(problems) : m.noProblems}{warnings
      ? m.comma + m.warnings(warnings)
      : ''}
  </span>
  <button onclick={onformat} disabled={!ready} title={m.formatTitle}>{m.format}</button>
  <button aria-pressed={comparing} onclick={oncompare}>{m.compare}</button>
  <button onclick={onreset}>{m.reset}</button>
  <label class="button" title={m.importTitle}
    >{m.importZip}<input
      type="file"
      accept=".zip,.go,.wasm"
      multiple
      onchange={(e) => {
        if (e.currentTarget.files) onimport(e.currentTarget.files);
        e.currentTarget.value = '';
      }}
    ></label
  >
  <button title={m.exportTitle} onclick={onexport}>{m.exportZip}</button>
  <button aria-expanded={help} onclick={() => (help = !help)}>{m.keys}</button>
</div>

<style>
  .bar {
    padding: 0.4rem 1rem;
    border-block-start: 1px solid var(--line);
  }
  .problems {
    flex: 1;
    min-inline-size: 6rem;
    font-size: var(--s1);
  }
  input {
    position: absolute;
    inline-size: 1px;
    block-size: 1px;
    opacity: 0;
  }
  label:focus-within {
    outline: 2px solid var(--now);
  }
  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    gap: 0.1rem 1rem;
    padding-inline: 1rem;
    font-size: var(--s1);
  }
  dd {
    margin: 0;
  }
</style>
