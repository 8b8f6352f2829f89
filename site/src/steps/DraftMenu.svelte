<script lang="ts">
  // The "⋯" menu of the exercise page. It switches between the learner's drafts (separately stored copies of the
  // code), starts a new draft from working code, and saves or opens a zip or a backup.
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { backupMessages } from '../progress/backupMessages.ts';
  import { draftScope } from '../storage/draftStore.ts';
  import { readEditTime } from '../storage/editTimes.ts';
  import type { Drafts } from '../workbench/drafts.svelte.ts';
  import EditorMenu from '../workbench/EditorMenu.svelte';
  import type { Exercise } from './exercises.ts';
  import { findGap, isUntouched } from './folder.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    drafts: Drafts;
    exercises: Exercise[];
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
  let { lang, drafts, exercises, onchoose, onsave, onbackup, onopen, onfresh }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  let picker: HTMLInputElement;

  const clock = $derived(
    new Intl.DateTimeFormat(lang, { month: 'short', day: 'numeric', hour: 'numeric', minute: 'numeric' }),
  );

  /** Returns a draft's name, with the last exercise that has code, and the time of its last change if that is known. */
  function titleOf(files: Files, index: number): string {
    const last = exercises.findLast((s) => findGap(s, files) && !isUntouched(s, files));
    const time = readEditTime(draftScope(index));
    const parts = [`${t.draft} ${index + 1}`, last ? t.upToStep(last.number) : t.emptyDraft];
    return [...parts, ...(time ? [clock.format(time)] : [])].join(' · ');
  }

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
      {#each drafts.all as files, i (i)}
        <option value={i}>{titleOf(files, i)}</option>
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
