<script lang="ts">
  // The list in the dialog of Versions.svelte. Its entries are radio buttons, so the arrow keys move through them.
  import type { Lang } from '../base/lang.ts';
  import type { Version } from '../storage/versions.ts';
  import { codeMessages } from './messages.ts';
  import { versionMessages } from './versionMessages.ts';

  interface Props {
    lang: Lang;
    versions: Version[];
    selected: Version | undefined;
    /** The index of the open draft. The versions of other drafts name their draft. */
    draft: number | undefined;
    titleOf: (subject: string) => string;
    onselect: (version: Version) => void;
  }
  let { lang, versions, selected, draft, titleOf, onselect }: Props = $props();

  const m = $derived(versionMessages(lang));
  const clock = $derived(new Intl.DateTimeFormat(lang, { dateStyle: 'medium', timeStyle: 'short' }));

  function describeResult({ result }: Version): string {
    if (!result) return m.noResult;
    const { doesNotCompile, stopped, testsPass } = codeMessages(lang);
    if (result === 'noBuild') return `✗ ${doesNotCompile}`;
    if (typeof result === 'string') return m[result];
    if (result.ran !== undefined) return `✗ ${stopped(result.ran, result.total)}`;
    return `${result.passed === result.total ? '✓' : '✗'} ${testsPass(result.passed, result.total)}`;
  }
</script>

<div role="radiogroup" aria-label={m.versions}>
  {#each versions as version (version.id)}
    <label
      {@attach (label) => {
        if (version === selected) label.scrollIntoView({ block: 'nearest' });
      }}
    >
      <input type="radio" name="version" checked={version === selected} onchange={() => onselect(version)}>
      <b>{version.subject ? titleOf(version.subject) : m.reasons[version.reason]}</b>
      {#if version.reason === 'run'}
        <span class={{ passes: version.passes?.length }}>{describeResult(version)}</span>
      {/if}
      <small>
        {clock.format(version.time)}
        {#if version.draft !== undefined && version.draft !== draft}
          · {m.draft(version.draft + 1)}
        {/if}
      </small>
    </label>
  {/each}
</div>

<style>
  div {
    overflow: auto;
    background: var(--sunk);
  }
  label {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 0 0.6rem;
    place-items: center start;
    padding: 0.5rem 1rem;
    border-block-end: 1px solid var(--line);
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  label:has(:checked) {
    background: var(--water);
  }
  span,
  small {
    grid-column: 2;
    color: var(--quiet);
    font-size: var(--s1);
  }
  .passes {
    padding-inline: 0.4rem;
    color: var(--on-now);
    background: var(--now);
    border-radius: 4px;
  }
</style>
