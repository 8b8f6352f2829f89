<script lang="ts">
  // The menu with everything about the learner's folder: drafts, zips and working code.
  import type { Lang } from '../base/lang.ts';
  import type { Drafts } from './drafts.svelte.ts';
  import { stepMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    drafts: Drafts;
    onchoose: (draft: number) => void;
    onsave: () => void;
    onopen: (zip: File) => void;
    /** Starts a draft in which the earlier steps are solved. */
    onfresh: (() => void) | undefined;
  }
  let { lang, drafts, onchoose, onsave, onopen, onfresh }: Props = $props();

  const t = $derived(stepMessages(lang));
  let open = $state(false);
  let menu: HTMLElement;
  let picker: HTMLInputElement;

  function take(): void {
    const zip = picker.files?.[0];
    if (zip) onopen(zip);
    picker.value = '';
  }

  function choose(action: () => void): void {
    open = false;
    action();
  }
</script>

<svelte:window
  onpointerdown={(e) => (open &&= menu.contains(e.target as Node))}
  onkeydown={(e) => (open &&= e.key !== 'Escape')}
/>

<details class="files" bind:open bind:this={menu}>
  <summary class="btn" aria-label={t.menu} title={t.menu}>⋯</summary>
  <div>
    {#if drafts.all.length > (drafts.received ? 0 : 1)}
      <select
        aria-label={t.draft}
        value={drafts.received ? -1 : drafts.at}
        onchange={({ currentTarget: { value } }) => choose(() => onchoose(Number(value)))}
      >
        {#if drafts.received}
          <option value={-1} disabled>{t.fromLink}</option>
        {/if}
        {#each drafts.all as _, i (i)}
          <option value={i}>{t.draft} {i + 1}</option>
        {/each}
      </select>
    {/if}
    {#if onfresh}
      <button type="button" onclick={() => choose(onfresh)}>{t.fresh}</button>
    {/if}
    <button type="button" onclick={() => choose(onsave)}>{t.save}</button>
    <button type="button" onclick={() => choose(() => picker.click())}>{t.open}</button>
  </div>
</details>
<input type="file" accept=".zip" hidden bind:this={picker} onchange={take}>

<style>
  details {
    position: relative;
  }
  summary {
    display: grid;
    place-items: center;
    list-style: none;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  div {
    position: absolute;
    z-index: 5;
    inset: calc(100% + 6px) 0 auto auto;
    display: grid;
    inline-size: max-content;
    padding: 0.4rem;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 11px;
    box-shadow: 0 6px 20px rgb(12 24 29 / 0.16);
  }
  button {
    min-block-size: 40px;
    padding-inline: 0.6rem;
    color: inherit;
    background: none;
    border: 0;
    border-radius: 8px;
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunk);
  }
</style>
