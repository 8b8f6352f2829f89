<script lang="ts">
  // The button "Versions" of a coding page, and its dialog. The dialog lists the saved versions, compares one with the
  // current code, and restores it. It doesn't depend on the page's layout.
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { changedFiles, filterFiles } from '../storage/files.ts';
  import { listVersions, readVersion, type Snapshot, type Version } from '../storage/versions.ts';
  import FileDiff from './FileDiff.svelte';
  import { isProvidedFile } from './folder.ts';
  import { keepOrAsk } from './keepVersion.ts';
  import VersionList from './VersionList.svelte';
  import { versionMessages } from './versionMessages.ts';

  interface Props {
    lang: Lang;
    current: Snapshot;
    /** Returns the title for the subject of a run, such as "Elect a leader" for "election". */
    titleOf: (subject: string) => string;
    /** Adds the code that the page would provide, so that it doesn't look like the learner's change. */
    prepare?: (files: Files) => Files;
    /** Replaces the current code, which is already saved as a version. */
    onrestore: (files: Files) => void;
  }
  let { lang, current, titleOf, prepare = (files) => files, onrestore }: Props = $props();

  /** The number of files whose changes are unfolded at first. An import can change hundreds. */
  const UNFOLDED_FILES = 4;

  const m = $derived(versionMessages(lang));
  let dialog = $state<HTMLDialogElement>();
  let isOpen = $state(false);
  let isRestoring = $state(false);
  let unreadable = $state(false);
  let versions = $state.raw<Version[]>();
  let selected = $state.raw<Version>();
  /** The selected version's files, once they are loaded. */
  let files = $state.raw<Files>();

  /** The paths of the changed files, with the learner's own files first. */
  const changed = $derived(
    files ? changedFiles(files, current.files).sort((a, b) => +isProvidedFile(a) - +isProvidedFile(b)) : [],
  );

  async function open(): Promise<void> {
    versions = undefined;
    files = undefined;
    unreadable = false;
    isOpen = true;
    try {
      versions = await listVersions(current.scope);
    } catch {
      unreadable = true;
      return;
    }

    // The learner most likely looks for code that has passed, or for code that something replaced.
    const likeliest = versions.find((v) => v.passes?.length || v.reason !== 'run') ?? versions[0];
    if (likeliest) await select(likeliest);
  }

  async function select(version: Version): Promise<void> {
    selected = version;
    files = undefined;
    const stored = await readVersion(version.id).catch(() => undefined);
    if (selected !== version) return;

    files = stored && prepare(stored);
    unreadable = !stored;
  }

  /** Restores the selected version's files whose paths match. */
  async function restore(matches: (name: string) => boolean): Promise<void> {
    if (isRestoring) return;
    const restored = filterFiles(files!, matches);
    const { scope } = selected!;

    isRestoring = true;
    const mayReplace = await keepOrAsk(() => current, 'restore', lang);
    isRestoring = false;
    if (!mayReplace) return;

    dialog?.close();
    // The browser's Back button can switch from an exam to an exercise behind the dialog.
    if (scope === current.scope)
      onrestore({ ...filterFiles(current.files, (name) => !matches(name)), ...restored });
  }
</script>

<svelte:window onhashchange={() => dialog?.close()} />

<button type="button" class="btn" aria-haspopup="dialog" onclick={open}>{m.versions}</button>
{#if isOpen}
  <dialog
    bind:this={dialog}
    aria-label={m.versions}
    onclose={() => (isOpen = false)}
    {@attach (d) => d.showModal()}
  >
    <div class="top">
      <h2>{m.versions}</h2>
      <button type="button" class="btn" onclick={() => dialog?.close()}>{m.close}</button>
    </div>
    {#if versions?.length}
      <VersionList {lang} {versions} {selected} draft={current.draft} {titleOf} onselect={select} />
      <section aria-label={m.changes}>
        {#if !files}
          <p>{unreadable ? m.unreadable : m.loading}</p>
        {:else if changed.length === 0}
          <p>{m.same}</p>
        {:else}
          <p class="legend"><b>{m.changes}</b> <del>{m.onlyThen}</del> <ins>{m.onlyNow}</ins></p>
          {#each changed as name, i (name)}
            <FileDiff
              {lang}
              {name}
              before={files[name]}
              after={current.files[name]}
              open={i < UNFOLDED_FILES}
              onrestore={changed.length > 1 && name in files ? () => restore((n) => n === name) : undefined}
            />
          {/each}
        {/if}
      </section>
      <div class="bottom">
        <span>{m.safe}</span>
        <button
          type="button"
          class="btn main"
          disabled={changed.length === 0}
          onclick={() => restore(() => true)}
        >
          {m.restore}
        </button>
      </div>
    {:else}
      <p class="empty" role="status">{unreadable ? m.unreadable : versions ? m.none : m.loading}</p>
    {/if}
  </dialog>
{/if}

<style>
  dialog[open] {
    --added: color-mix(in srgb, var(--t3) 14%, var(--page));
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / 18rem minmax(0, 1fr);
    inline-size: min(72rem, 96vw);
    max-inline-size: none;
    block-size: min(50rem, 94dvh);
    max-block-size: none;
    margin: auto;
    padding: 0;
    color: var(--ink);
    background: var(--page);
    border: 1px solid var(--edge);
    border-radius: 14px;
    font-size: var(--s2);
  }
  dialog::backdrop {
    background: rgb(12 24 29 / 0.5);
  }
  .top,
  .bottom,
  .empty {
    grid-column: 1 / -1;
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.6rem 1rem;
  }
  .top {
    border-block-end: 1px solid var(--line);
  }
  .bottom {
    color: var(--quiet);
    border-block-start: 1px solid var(--line);
  }
  .empty {
    justify-content: center;
  }
  .btn {
    flex: none;
  }
  h2 {
    margin: 0;
    font-size: var(--s4);
  }
  section {
    overflow: auto;
    padding: 0.75rem 1rem;
  }
  .legend {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.6rem;
    align-items: baseline;
  }
  del,
  ins {
    padding-inline: 0.4rem;
    background: var(--broken-soft);
    font-size: var(--s1);
    text-decoration: none;
  }
  ins {
    background: var(--added);
  }
  @media (max-width: 45rem) {
    dialog[open] {
      grid-template: auto fit-content(28%) minmax(0, 1fr) auto / minmax(0, 1fr);
    }
    section {
      border-block-start: 1px solid var(--edge);
    }
  }
</style>
