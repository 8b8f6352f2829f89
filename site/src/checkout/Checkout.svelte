<script lang="ts">
  // Tests a checkout of MIT's course. This is the main file of the folder. It shows only the drop area, so that it
  // loads quickly. Everything else loads when the student has chosen a folder or an archive:
  //
  // - read.ts reads the Go files, and session.svelte.ts passes them to the grader.
  // - CheckoutTests chooses the tests, and Results shows their grading.
  // - memory.ts remembers the folder and the part.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { introMessages } from './introMessages.ts';
  import { readFolder, writeFolder } from './memory.ts';
  import { droppedSource, type Source } from './source.ts';

  let { lang }: { lang: Lang } = $props();
  const m = $derived(introMessages(lang));

  let source = $state.raw<Source>();
  /** The folder that the page opens after a reload. */
  let remembered = $state.raw<FileSystemDirectoryHandle>();
  let dragging = $state(false);
  let badDrop = $state(false);
  let root: HTMLElement;
  let folderInput: HTMLInputElement;
  let archiveInput: HTMLInputElement;

  function open(chosen: Source): void {
    source = chosen;
    badDrop = false;
    remembered = chosen.kind === 'handle' ? chosen.folder : undefined;
    void writeFolder(chosen);
  }

  onMount(async () => {
    const folder = await readFolder();
    const permission = await folder?.queryPermission?.({ mode: 'read' });
    if (!folder || source) return;

    remembered = folder;
    if (permission === 'granted') open({ kind: 'handle', name: folder.name, folder });
  });

  /** Asks for access to the remembered folder, which a browser allows only after a click. */
  async function reopen(folder: FileSystemDirectoryHandle): Promise<void> {
    const permission = await folder.requestPermission?.({ mode: 'read' }).catch(() => undefined);
    // The student closed the dialog without an answer, and can try again.
    if (permission === 'prompt') return;

    if (permission === 'granted') open({ kind: 'handle', name: folder.name, folder });
    else await forget();
  }

  async function forget(): Promise<void> {
    await writeFolder(undefined);
    remembered = undefined;
  }

  async function chooseFolder(): Promise<void> {
    if (!window.showDirectoryPicker) return folderInput.click();
    try {
      const folder = await window.showDirectoryPicker({ mode: 'read' });
      open({ kind: 'handle', name: folder.name, folder });
    } catch (e) {
      // Unless the student closed the dialog, the browser forbids the API, for example inside a frame.
      if ((e as DOMException).name !== 'AbortError') folderInput.click();
    }
  }

  /** Returns an input's files, and clears it, so that the student can choose the same ones again after an edit. */
  function takeFiles(input: HTMLInputElement): File[] {
    const files = [...input.files!];
    input.value = '';
    return files;
  }

  function onFolder(): void {
    const files = takeFiles(folderInput);
    open({ kind: 'list', name: files[0]?.webkitRelativePath.split('/')[0] ?? '', files });
  }

  function onArchive(): void {
    const [file] = takeFiles(archiveInput);
    if (file) open({ kind: 'archive', name: file.name, file });
  }

  function onDragOver(e: DragEvent): void {
    dragging = e.dataTransfer!.types.includes('Files');
    if (dragging) e.preventDefault();
  }

  async function onDrop(e: DragEvent): Promise<void> {
    dragging = false;
    if (!e.dataTransfer!.types.includes('Files')) return;

    e.preventDefault();
    const dropped = await droppedSource(e.dataTransfer!);
    if (dropped) open(dropped);
    else badDrop = true;
  }

  $effect(() => {
    if (source || badDrop) root.scrollIntoView();
  });
</script>

<!-- The whole window accepts a drop. Otherwise, the browser would leave the page after a near miss. -->
<svelte:window ondragover={onDragOver} ondragleave={() => (dragging = false)} ondrop={onDrop} />

<div class={['checkout', { opened: source }]} bind:this={root}>
  <div class={['drop', { dragging }]}>
    <div>
      <p class="invitation">{m.drop}</p>
      <p class="privacy">{m.privacy}</p>
      <noscript>{m.needsScripts}</noscript>
    </div>
    <div class="buttons">
      {#if remembered && !source}
        <button type="button" class="btn main" onclick={() => reopen(remembered!)}>
          {m.reopen(remembered.name)}
        </button>
      {/if}
      <button type="button" class={['btn', { main: !source && !remembered }]} onclick={chooseFolder}>
        {m.chooseFolder}
      </button>
      <button type="button" class="btn" onclick={() => archiveInput.click()}>{m.chooseArchive}</button>
      {#if remembered}
        <button type="button" class="btn" onclick={forget}>{m.forget}</button>
      {/if}
    </div>
    <input type="file" hidden webkitdirectory bind:this={folderInput} onchange={onFolder}>
    <input type="file" hidden accept=".zip,.gz,.tgz,.tar" bind:this={archiveInput} onchange={onArchive}>
  </div>
  {#if badDrop}
    <!-- As an alert, this adds no script to a page that a visitor may only read. -->
    <p role="alert">{m.dropOne}</p>
  {/if}
  {#if source}
    {#await import('./CheckoutTests.svelte')}
      <p>{m.loading}</p>
    {:then tests}
      <tests.default {lang} {source} />
    {/await}
  {/if}
</div>

<style>
  .checkout {
    display: flex;
    flex-direction: column;
    gap: 1rem;
  }
  /* Reserve the room for the labs, so that the page can scroll to them before they appear. */
  .opened {
    min-block-size: 80svh;
  }
  .drop {
    display: flex;
    flex-wrap: wrap;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 3rem clamp(1rem, 3vw, 2rem);
    background: var(--sunk);
    border: 2px dashed var(--edge);
    border-radius: 16px;
  }
  .opened .drop {
    padding: 0.6rem 1rem;
  }
  .dragging {
    background: var(--now-soft);
    border-color: var(--ink);
  }
  .invitation {
    font-size: var(--s4);
    font-weight: 700;
  }
  .opened .invitation {
    font-size: inherit;
  }
  .privacy {
    color: var(--quiet);
    font-size: var(--s2);
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
  }
  [role="alert"] {
    color: var(--broken);
  }
</style>
