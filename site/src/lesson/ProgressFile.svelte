<script lang="ts">
  // The buttons on the list of lessons that export and import the learner's progress as a file. An import adds to the
  // existing progress.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { decodeProgress, encodeProgress, ProgressError } from './progress.ts';
  import StorageWarning from './StorageWarning.svelte';
  import { lessonState } from './state.svelte.ts';

  let { lang }: { lang: Lang } = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  let importMessage = $state('');
  let importFailed = $state(false);
  let input: HTMLInputElement;
  onMount(() => {
    ready = true;
    return lessonState.watchProgress();
  });

  function exportFile(): void {
    const url = URL.createObjectURL(
      new Blob([encodeProgress(lessonState.progressData)], { type: 'application/json' }),
    );
    const a = document.createElement('a');
    a.href = url;
    a.download = 'raftlab-progress.json';
    a.click();
    setTimeout(() => URL.revokeObjectURL(url), 10_000);
  }

  async function importFile(): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;

    importFailed = true;
    try {
      // Don't load a huge file into memory. decodeProgress accepts at most 400,000 characters, so read only slightly
      // more than that.
      const n = lessonState.mergeProgress(decodeProgress(await file.slice(0, 400_001).text()));
      importMessage = m.imported(n);
      importFailed = false;
    } catch (e) {
      if (!(e instanceof ProgressError)) importMessage = m.unreadable(file.name);
      else if (e.code === 'newer') importMessage = m.newer(file.name);
      else if (e.code === 'damaged') importMessage = m.damaged(file.name);
      else importMessage = m.foreign(file.name);
    }

    // Clear the input, so that choosing the same file again fires another change event.
    input.value = '';
  }
</script>

<div class="prose" data-keep data-ready={ready || undefined}>
  <p>{m.keptHere}</p>
  <StorageWarning {lang} />
  <div class="row">
    <button type="button" class="btn" disabled={!ready} onclick={exportFile}>{m.export}</button>
    <button type="button" class="btn" disabled={!ready} onclick={() => input.click()}>{m.import}</button>
    <input
      bind:this={input}
      type="file"
      accept=".json,application/json"
      hidden
      onchange={importFile}
      aria-label={m.import}
    >
  </div>
  <p role="status" class:bad={importFailed}>{importMessage}</p>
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
