<script lang="ts">
  // The menu with everything about the learner's folder: drafts, zips and working code.
  import type { Lang } from '../base/lang.ts';
  import type { Drafts } from '../workbench/drafts.svelte.ts';
  import EditorMenu from '../workbench/EditorMenu.svelte';
  import { exerciseMessages } from './messages.ts';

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

  const t = $derived(exerciseMessages(lang));
  let picker: HTMLInputElement;

  function openPickedZip(): void {
    const zip = picker.files?.[0];
    if (zip) onopen(zip);
    picker.value = '';
  }
</script>

<EditorMenu label={t.menu}>
  {#if drafts.all.length > (drafts.sharedFiles ? 0 : 1)}
    <select
      aria-label={t.draft}
      value={drafts.sharedFiles ? -1 : drafts.activeIndex}
      onchange={({ currentTarget: { value } }) => onchoose(Number(value))}
    >
      {#if drafts.sharedFiles}
        <option value={-1} disabled>{t.fromLink}</option>
      {/if}
      {#each drafts.all as _, i (i)}
        <option value={i}>{t.draft} {i + 1}</option>
      {/each}
    </select>
  {/if}
  {#if onfresh}
    <button type="button" onclick={onfresh}>{t.fresh}</button>
  {/if}
  <button type="button" onclick={onsave}>{t.save}</button>
  <button type="button" onclick={() => picker.click()}>{t.open}</button>
</EditorMenu>
<input type="file" accept=".zip" hidden bind:this={picker} onchange={openPickedZip}>
