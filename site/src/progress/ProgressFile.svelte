<script lang="ts">
  // The buttons on the list of lessons that save and open a backup. Opening one adds to the existing progress.
  import { onMount } from 'svelte';
  import { announce } from '../base/announce.ts';
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { type AllCode, adoptCode } from '../storage/allCode.ts';
  import { backupMessages } from './backupMessages.ts';
  import { openBackup } from './openBackup.ts';
  import StorageWarning from './StorageWarning.svelte';
  import { saveBackup } from './saveBackup.ts';
  import { storedProgress } from './storedProgress.svelte.ts';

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
    return storedProgress.watchProgress();
  });

  async function importFile(): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;

    importMessage = '';
    resumePath = '';
    const { text, bad } = await openBackup(lang, file, skeletonHashes, adopt);
    importMessage = text;
    importFailed = bad;
    announce(text);

    // Clear the input, so that choosing the same file again fires another change event.
    input.value = '';
  }

  async function adopt(code: AllCode): Promise<boolean> {
    const replaced = await adoptCode(code, skeletonHashes);
    // The file could contain any text, and the link must stay on this website.
    resumePath = /^\w[\w/#-]+$/.exec(code.settings['raftlab-last'] ?? '')?.[0] ?? '';
    return replaced;
  }
</script>

<div class="prose" data-keep data-ready={ready || undefined}>
  <p>{m.keptHere}</p>
  <StorageWarning {lang} />
  <div class="row">
    <button type="button" class="btn" disabled={!ready} onclick={() => saveBackup(lang)}>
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
  <p class={['imported', { bad: importFailed }]}>{importMessage}</p>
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
