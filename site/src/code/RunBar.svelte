<script lang="ts">
  // What to run, and the button that runs it.
  import type { Lang } from '../base/lang.ts';
  import type { Lab } from '../grader/api.ts';
  import { LABS } from '../workbench/labs.ts';
  import type { CodeMessages } from '../workbench/messages.ts';

  interface Props {
    m: CodeMessages;
    lang: Lang;
    /** The page's part is offered by this title; '' if the folder is graded as another lab. */
    part: string;
    lab: Lab | undefined;
    labs: string[];
    labName: string;
    /** What the lab's service stands on; '' if that is no Raft. */
    raft: string;
    what: string;
    seed: number;
    seeds: number;
    running: boolean;
    ready: boolean;
    /** A hunt has found a scenario. */
    found: boolean;
    onrun: () => void;
    onhunt: () => void;
    oncancel: () => void;
    onlab: (name: string) => void;
    onraft: (name: string) => void;
  }
  let {
    m,
    lang,
    part,
    lab,
    labs,
    labName,
    raft,
    what = $bindable(),
    seed = $bindable(),
    seeds = $bindable(),
    running,
    ready,
    found,
    onrun,
    onhunt,
    oncancel,
    onlab,
    onraft,
  }: Props = $props();

  let more: HTMLDetailsElement;
</script>

<svelte:window
  onclick={(e) => {
    if (!more.contains(e.target as Node)) more.open = false;
  }}
/>

<div class="bar runbar">
  {#if running}
    <button class="main" onclick={oncancel}>{m.cancel}</button>
  {:else}
    <button class="main" onclick={onrun} disabled={!ready} title={m.runTitle}>{m.run}</button>
    <button onclick={onhunt} disabled={!ready} title={m.huntTitle}>{m.hunt}</button>
  {/if}
  <label>
    <span class="label">{m.what}</span>
    <select class="what" bind:value={what}>
      {#if part}
        <option value="part">{m.thisPart(part)}</option>
      {/if}
      <option value="all">{m.allParts}</option>
      {#if found}
        <option value="found">{m.foundScenario}</option>
      {/if}
      {#each lab?.parts ?? [] as p (p.name)}
        <optgroup label={p.title[lang] ?? p.name}>
          {#each p.tests as t (t.name)}
            <option value={`${p.name}/${t.name}`}>{p.name}/{t.name}</option>
          {/each}
        </optgroup>
      {/each}
    </select>
  </label>
  {#if labs.length > 1}
    <label>
      {m.lab}
      <select class="lab" value={labName} onchange={(e) => onlab(e.currentTarget.value)}>
        {#each labs as l (l)}
          <option value={l}>{LABS[l]![lang]}</option>
        {/each}
      </select>
    </label>
  {/if}
  {#if raft}
    <label title={m.raftTitle}>
      {m.raft}
      <select class="raft" value={raft} onchange={(e) => onraft(e.currentTarget.value)}>
        <option value="submitted">{m.raftOwn}</option>
        <option value="reference">{m.raftCore}</option>
      </select>
    </label>
  {/if}
  <details bind:this={more}>
    <summary title={m.more}>⋯<span class="sr">{m.more}</span></summary>
    <div>
      <label>{m.seed} <input type="number" min="1" max="9007199254740991" step="1" bind:value={seed}></label>
      <label>
        {m.seeds}
        <input
          type="number"
          min="0"
          max="1000"
          step="1"
          bind:value={seeds}
          placeholder={m.seedsAuto}
          title={`0: ${m.seedsAuto}`}
        >
      </label>
    </div>
  </details>
</div>

<style>
  .runbar {
    padding: 0.5rem 1rem;
    border-block-end: 1px solid var(--line);
  }
  label {
    display: inline-flex;
    gap: 0.3rem;
    align-items: center;
    font-size: var(--s1);
  }
  select,
  input {
    max-width: 14rem;
    min-block-size: 32px;
    padding: 0.2rem;
    color: inherit;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font-size: var(--s1);
  }
  input {
    width: 5.5rem;
  }
  details {
    position: relative;
  }
  summary {
    padding: 0.3rem 0.7rem;
    cursor: pointer;
    list-style: none;
  }
  details > div {
    position: absolute;
    z-index: 5;
    display: grid;
    gap: 0.5rem;
    inline-size: max-content;
    padding: 0.8rem;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 14px;
    box-shadow: 0 12px 36px rgb(12 24 29 / 0.2);
  }
  .sr {
    position: absolute;
    inline-size: 1px;
    block-size: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
  @media (max-width: 30rem) {
    .label {
      position: absolute;
      clip-path: inset(50%);
    }
    .what {
      max-inline-size: 10rem;
    }
  }
</style>
