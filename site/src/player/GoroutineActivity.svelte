<script lang="ts">
  // The part of FailureEvidence that shows the goroutines of a stuck server or client: the code paths that they
  // executed, and the lines at which they are blocked at the end of the run.
  import { type Lang, verbatim } from '../base/lang.ts';
  import CodeQuote from './CodeQuote.svelte';
  import type { Failure } from './decodedRun.ts';
  import { indented } from './indentation.ts';
  import { reportMessages } from './reportMessages.ts';
  import SourcePlace from './SourcePlace.svelte';

  interface Props {
    lang: Lang;
    activity: NonNullable<Failure['activity']>[number];
    /** The node's short name, such as S1. */
    name: string;
    /** Whether the sections start out expanded. */
    open: boolean;
    /** Whether the paths start out folded, because the opening or the history of a key has the code that matters. */
    foldsPaths: boolean;
    /** Opens a line of the student's code. */
    ongo: ((file: string, line: number) => void) | undefined;
  }
  let { lang, activity: a, name, open, foldsPaths, ongo }: Props = $props();
  const texts = $derived(reportMessages(lang));
</script>

<div class="activity">
  {#if a.paths}
    <details open={open && !foldsPaths}>
      <summary>{texts.paths(name, (a.since / 1e9).toFixed(3))}</summary>
      {#each a.paths as path (path)}
        {const title = $derived(verbatim(`${path.count}× ${path.title[lang]}`))}
        {const lines = $derived(
          path.lines.map((l) => ({ ...l, ...(l.values && { note: verbatim(l.values) }) })),
        )}
        <CodeQuote {lang} quote={{ ...path, title, lines: indented(lines) }} {ongo} />
        {#if path.moreLines}
          <p>{texts.moreLines(path.moreLines)}</p>
        {/if}
      {/each}
    </details>
  {/if}
  {#if a.waits?.length}
    <details {open}>
      <summary>{texts.waits(name)}</summary>
      {#each a.waits as wait (wait)}
        <p title={wait.at.text}>
          {#if wait.count > 0}
            <b>{wait.count}×</b>
          {/if}
          {wait.function}
          <SourcePlace file={wait.at.file} line={wait.at.line} {ongo} />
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
  p {
    margin: 0;
  }
  span {
    color: var(--quiet);
  }
</style>
