<script lang="ts">
  // The "⋯" menu of the exercise page. It switches between the learner's drafts (separately stored copies of the
  // code), starts a new draft from working code, and saves or opens a zip or a backup.
  import type { Lang } from '../base/lang.ts';
  import { backupMessages } from '../lesson/backupMessages.ts';
  import type { Drafts } from '../workbench/drafts.svelte.ts';
  import EditorMenu from '../workbench/EditorMenu.svelte';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    drafts: Drafts;
    /** Switches to the draft with the given index. */
    onchoose: (draft: number) => void;
    /** Downloads the open draft as a zip. */
    onsave: () => void;
    onbackup: () => void;
    /** Imports a zip as a new draft, or a backup. */
    onopen: (file: File) => void;
    /** Starts a draft in which the earlier exercises are solved. If undefined, the menu item is hidden. */
    onfresh: (() => void) | undefined;
  }
  let { lang, drafts, onchoose, onsave, onbackup, onopen, onfresh }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  let picker: HTMLInputElement;

  function openPickedFile(): void {
    const file = picker.files?.[0];
    if (file) onopen(file);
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
  <button type="button" onclick={onbackup}>{backupMessages(lang).save}</button>
</EditorMenu>
<input type="file" accept=".zip,.json" hidden bind:this={picker} onchange={openPickedFile}>
