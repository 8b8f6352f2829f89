<script lang="ts">
  // The buttons on the list of lessons that save and open a backup. Opening one adds to the existing progress.
  import { onMount } from 'svelte';
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { adoptCode } from '../storage/allCode.ts';
  import { type Backup, decodeBackup, MAX_BACKUP_SIZE } from './backup.ts';
  import { backupMessages } from './backupMessages.ts';
  import { ProgressError } from './progress.ts';
  import StorageWarning from './StorageWarning.svelte';
  import { saveBackup } from './saveBackup.ts';
  import { lessonState } from './state.svelte.ts';

  let { lang, skeletonHashes }: { lang: Lang; skeletonHashes: number[] } = $props();

  const m = $derived(backupMessages(lang));
  let ready = $state(false);
  let importMessage = $state('');
  let importFailed = $state(false);
  /** The page on which the learner last worked before saving the opened backup, or ''. */
  let resumePath = $state('');
  let input: HTMLInputElement;
  onMount(() => {
    ready = true;
    return lessonState.watchProgress();
  });

  async function importFile(): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;

    importMessage = '';
    importFailed = true;
    resumePath = '';
    try {
      if (file.size > MAX_BACKUP_SIZE) throw new ProgressError('foreign');
      const backup = decodeBackup(await file.text());
      await adopt(backup).catch(() => (importMessage = m.notStored(file.name)));
    } catch (e) {
      importMessage = m[e instanceof ProgressError ? e.code : 'unreadable'](file.name);
    }

    // Clear the input, so that choosing the same file again fires another change event.
    input.value = '';
  }

  async function adopt({ progress, code }: Backup): Promise<void> {
    const sentences = [m.imported(lessonState.mergeProgress(progress))];
    const replaced = await adoptCode(code, skeletonHashes);
    if (code.labs || code.drafts.length > 0 || Object.keys(code.repairs).length > 0)
      sentences.push(m.withCode);
    if (code.drafts.length > 0) sentences.push(m.draftsStay);
    if (replaced) sentences.push(m.replaced);

    importMessage = sentences.join(lang === 'zh' ? '' : ' ');
    importFailed = false;
    // The file could contain any text, and the link must stay on this website.
    resumePath = /^\w[\w/#-]+$/.exec(code.settings['raftlab-last'] ?? '')?.[0] ?? '';
  }
</script>

<div class="prose" data-keep data-ready={ready || undefined}>
  <p>{m.keptHere}</p>
  <StorageWarning {lang} />
  <div class="row">
    <button
      type="button"
      class="btn"
      disabled={!ready}
      onclick={() => saveBackup(lang, { progress: lessonState.progressData })}
    >
      {m.save}
    </button>
    <button type="button" class="btn" disabled={!ready} onclick={() => input.click()}>{m.open}</button>
    <input
      bind:this={input}
      type="file"
      accept=".json,application/json"
      hidden
      onchange={importFile}
      aria-label={m.open}
    >
  </div>
  <p role="status" class:bad={importFailed}>{importMessage}</p>
  {#if resumePath}
    <p><a href={href(lang, resumePath)}>{m.resume}</a></p>
  {/if}
</div>

<style>
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    margin-block-end: 0.5rem;
  }
  .bad {
    color: var(--broken);
  }
</style>
