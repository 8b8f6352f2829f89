<script lang="ts">
  // The button "Versions" of a coding page, and its dialog. The dialog lists the saved versions, compares one with the
  // current code, and restores it. It doesn't depend on the page's layout.
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { changedFiles } from '../storage/files.ts';
  import { labsIn, restoreLab } from '../storage/labBorders.ts';
  import { listVersions, readVersion, type Snapshot, type Version } from '../storage/versions.ts';
  import DiffDialog from './DiffDialog.svelte';
  import FileDiff from './FileDiff.svelte';
  import { isProvidedFile } from './folder.ts';
  import { keepOrAsk } from './keepVersion.ts';
  import { LAB_TITLES } from './labs.ts';
  import VersionList from './VersionList.svelte';
  import { versionMessages } from './versionMessages.ts';

  interface Props {
    lang: Lang;
    current: Snapshot;
    /** On a lab page, the lab to compare and restore. Its versions contain the other labs too. */
    lab?: string;
    /** Returns the title for the subject of a run, such as "Elect a leader" for "election". */
    titleOf: (subject: string) => string;
    /** Adds the code that the page would provide, so that it doesn't look like the learner's change. */
    prepare?: (files: Files) => Files;
    /** Replaces the current code, which is already saved as a version. */
    onrestore: (files: Files) => void;
  }
  let { lang, current, lab, titleOf, prepare = (files) => files, onrestore }: Props = $props();

  /** The number of files whose changes are unfolded at first. An import can change hundreds. */
  const UNFOLDED_FILES = 4;

  const m = $derived(versionMessages(lang));
  let dialog = $state<DiffDialog>();
  let isOpen = $state(false);
  let isRestoring = $state(false);
  let unreadable = $state(false);
  let versions = $state.raw<Version[]>();
  let selected = $state.raw<Version>();
  /** The selected version's files, once they are loaded. */
  let files = $state.raw<Files>();

  /** Returns the code after restoring a version. */
  const withVersion = (version: Files): Files => (lab ? restoreLab(current.files, lab, version) : version);

  /** Returns the paths of the files that differ from the current code, with the learner's own files first. */
  const changesSince = (old: Files | undefined): string[] =>
    old ? changedFiles(old, current.files).sort((a, b) => +isProvidedFile(a) - +isProvidedFile(b)) : [];

  const restored = $derived(files && withVersion(files));
  const changed = $derived(changesSince(restored));
  /** The changed files that restoring the lab leaves alone. */
  const changedElsewhere = $derived(changesSince(files).filter((name) => !changed.includes(name)));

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

    // The learner most likely looks for code that has passed, or for code that something replaced. A rename or a
    // quick fix ('edit') loses no code. Deletions are common, so one counts only as the newest version.
    const isWanted = ({ reason, passes = [] }: Version, index: number): boolean =>
      reason === 'deletion' ? index === 0 : passes.length > 0 || !['run', 'edit'].includes(reason);
    const likeliest = versions.find(isWanted) ?? versions[0];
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

  /** Saves the current code, and replaces it with the files that `merge` makes of the selected version. */
  async function restore(merge: (version: Files) => Files): Promise<void> {
    if (isRestoring) return;
    const version = files!;
    const { scope } = selected!;

    isRestoring = true;
    const mayReplace = await keepOrAsk(() => current, 'restore', lang);
    isRestoring = false;
    if (!mayReplace) return;

    dialog?.close();
    // The browser's Back button can switch from an exam to an exercise behind the dialog.
    if (scope === current.scope) onrestore(merge(version));
  }
</script>

{#snippet diff(name: string, before: string | undefined, unfolded: boolean)}
  {const isOnlyChange = $derived(changed.length === 1 && changed[0] === name)}
  <FileDiff
    {lang}
    {name}
    {before}
    after={current.files[name]}
    open={unfolded}
    onrestore={before === undefined || isOnlyChange
      ? undefined
      : () => restore(() => ({ ...current.files, [name]: before }))}
  />
{/snippet}

<svelte:window onhashchange={() => dialog?.close()} />

<button type="button" class="btn" aria-haspopup="dialog" onclick={open}>{m.versions}</button>
{#if isOpen}
  <DiffDialog bind:this={dialog} {lang} title={m.versions} onclose={() => (isOpen = false)}>
    {#if versions?.length}
      <VersionList {lang} {versions} {selected} draft={current.draft} {titleOf} onselect={select} />
      <section aria-label={m.changes}>
        {#if !files}
          <p>{unreadable ? m.unreadable : m.loading}</p>
        {:else if lab && !labsIn(files).includes(lab)}
          <p>{m.withoutLab}</p>
        {:else if changed.length === 0}
          <p>{changedElsewhere.length > 0 ? m.sameLab : m.same}</p>
        {:else}
          <p class="legend"><b>{m.changes}</b> <del>{m.onlyThen}</del> <ins>{m.onlyNow}</ins></p>
          {#each changed as name, i (name)}
            {@render diff(name, restored?.[name], i < UNFOLDED_FILES)}
          {/each}
        {/if}
        {#if changedElsewhere.length > 0}
          <details class="others" open={changed.length === 0}>
            <summary>{m.otherLabs}</summary>
            {#each changedElsewhere as name (name)}
              {@render diff(name, files?.[name], false)}
            {/each}
            <button type="button" class="btn" onclick={() => restore((version) => version)}>
              {m.restoreAll}
            </button>
            {#if changedElsewhere.some((name) => files?.[name] === undefined)}
              {m.removesNewFiles}
            {/if}
          </details>
        {/if}
      </section>
      <div class="bottom">
        <span>{lab ? m.onlyLab(LAB_TITLES[lab]![lang]) : m.safe}</span>
        <button
          type="button"
          class="btn main"
          disabled={changed.length === 0}
          onclick={() => restore(withVersion)}
        >
          {m.restore}
        </button>
      </div>
    {:else}
      {const reason = $derived(unreadable ? m.unreadable : versions && m.none)}
      <p class="empty">{reason || m.loading}</p>
      <Announce text={reason || ''} />
    {/if}
  </DiffDialog>
{/if}

<style>
  .bottom,
  .empty {
    grid-column: 1 / -1;
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.6rem 1rem;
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
  section {
    overflow: auto;
    padding: 0.75rem 1rem;
  }
  .others {
    margin-block-start: 1.25rem;
  }
  .others > summary {
    padding-block: 0.25rem;
  }
  .others > .btn {
    margin: 0.75rem 0.5rem 0 0;
  }
  @media (max-width: 45rem) {
    section {
      border-block-start: 1px solid var(--edge);
    }
  }
</style>
