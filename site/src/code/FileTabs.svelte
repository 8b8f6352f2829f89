<script lang="ts">
  // The folder's files as tabs above the editor.
  import type { Problem } from '../grader/api.ts';
  import { isGiven } from '../workbench/folder.ts';
  import type { CodeMessages } from '../workbench/messages.ts';
  import type { Project } from './project.svelte.ts';

  interface Props {
    m: CodeMessages;
    project: Project;
    problems: readonly Problem[];
    onshow: (name: string) => void;
    onremove: (name: string) => void;
    onadd: () => void;
  }
  let { m, project, problems, onshow, onremove, onadd }: Props = $props();

  const problemsIn = (name: string): number => problems.filter((p) => p.file === name).length;
  const away = $derived(project.names().filter((n) => isGiven(n) && n !== project.shown && !problemsIn(n)));
</script>

<div class="files" role="group" aria-label={m.files}>
  {#each project.names().filter((n) => !away.includes(n)) as name (name)}
    {@const shown = name === project.shown}
    <span class="tab" class:on={shown}>
      <button aria-current={shown ? 'true' : undefined} onclick={() => onshow(name)}>
        {name}{#if problemsIn(name)}
          <span class="bad" title={m.problems(problemsIn(name))}> ●</span>
        {/if}
      </button>
      {#if shown && project.names().length > 1}
        <button
          class="x"
          aria-label={m.removeFile(name)}
          title={m.removeFile(name)}
          onclick={() => onremove(name)}
        >
          ×
        </button>
      {/if}
    </span>
  {/each}
  <button onclick={onadd} title={m.newFile} aria-label={m.newFile}>+</button>
  {#if away.length > 0}
    <select
      aria-label={m.otherFiles}
      value=""
      onchange={(e) => {
        onshow(e.currentTarget.value);
        e.currentTarget.value = '';
      }}
    >
      <option value="" disabled>{m.otherFiles}</option>
      {#each away as name (name)}
        <option value={name}>{name}</option>
      {/each}
    </select>
  {/if}
</div>

<style>
  .files {
    display: flex;
    flex: none;
    align-items: center;
    overflow-x: auto;
  }
  select {
    flex: none;
    inline-size: 6.5rem;
    min-block-size: 32px;
    margin-inline: auto 0.5rem;
    color: var(--quiet);
    background: var(--page);
    border: 0;
    font-size: var(--s1);
  }
  .tab {
    display: inline-flex;
  }
  button {
    padding: 0.5rem 0.55rem;
    color: var(--quiet);
    background: none;
    border: 0;
    font-family: var(--mono);
    font-size: var(--s1);
    white-space: nowrap;
    cursor: pointer;
  }
  .on button {
    color: var(--ink);
    border-block-end: 3px solid var(--ink);
    font-weight: 600;
  }
  .x {
    min-inline-size: 24px;
  }
  .bad {
    color: var(--broken);
  }
</style>
