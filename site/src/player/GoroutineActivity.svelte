<script lang="ts">
  // The part of FailureEvidence that shows the goroutines of a stuck server or client: the code paths that they
  // executed, and the lines at which they are blocked at the end of the run.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from './decodedRun.ts';
  import { reportMessages } from './reportMessages.ts';

  interface Props {
    lang: Lang;
    activity: NonNullable<Failure['activity']>[number];
    /** The node's short name, such as S1. */
    name: string;
    /** Whether the sections start out expanded. */
    open: boolean;
    /** Renders a source position, given its file and line number. */
    sourceLink: Snippet<[string, number]>;
  }
  let { lang, activity: a, name, open, sourceLink }: Props = $props();
  const texts = $derived(reportMessages(lang));
</script>

<div class="activity">
  {#if a.paths}
    <details {open}>
      <summary>{texts.paths(name, (a.since / 1e9).toFixed(3))}</summary>
      {#each a.paths as path (path)}
        <p><b>{path.count}×</b> {path.title[lang]}</p>
        <ul>
          {#each path.lines as l (l)}
            <li>{@render sourceLink(l.file, l.line)} <code>{l.text}</code> <span>{l.values}</span></li>
          {/each}
          {#if path.sends}
            <li>{path.sends[lang]}</li>
          {/if}
        </ul>
      {/each}
    </details>
  {/if}
  {#if a.waits?.length}
    <details {open}>
      <summary>{texts.waits(name)}</summary>
      {#each a.waits as wait (wait)}
        <p title={wait.at.text}>
          <b>{wait.count}×</b> {wait.function} {@render sourceLink(wait.at.file, wait.at.line)}
          {wait.state[lang]}
        </p>
      {/each}
    </details>
  {/if}
  {#if a.morePaths && open}
    <p><span>{texts.morePaths(a.morePaths, name)}</span></p>
  {/if}
</div>

<style>
  .activity {
    margin: 0.4rem 0;
    font-size: var(--s1);
    overflow-wrap: anywhere;
  }
  summary {
    min-block-size: 24px;
    font-weight: 600;
    cursor: pointer;
  }
  p,
  ul,
  li {
    margin: 0;
  }
  ul {
    padding-inline-start: 1.2rem;
    list-style: none;
  }
  code {
    margin-inline: 0.4rem;
  }
  span {
    color: var(--quiet);
  }
</style>
