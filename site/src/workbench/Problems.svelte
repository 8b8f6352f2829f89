<script lang="ts">
  // The lists of errors and warnings below the editor in EditorPane. Each entry links to its line.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Finding, Fix, Problem } from '../grader/api.ts';
  import { fixesOf } from './editor.ts';
  import { codeMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The errors that prevent grading, such as type errors. */
    problems: readonly Problem[];
    /** The number of further errors, which are not listed. */
    more: number;
    /** The warnings of `grade vet`. */
    findings: readonly Finding[];
    /** The quick fixes. Each fix is shown next to the error that has the same file, line and column. */
    fixes: readonly Fix[];
    /** Rendered before each error, for example to name the exercise that contains the error. */
    origin?: Snippet<[Problem]> | undefined;
    /** Returns the name under which the page shows a file. */
    nameOf: (file: string) => string;
    /** Applies a quick fix. */
    onfix: (fix: Fix) => void;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** The test result. It is less urgent than an error and more urgent than a warning, so it goes between them. */
    children: Snippet;
  }
  let { lang, problems, more, findings, fixes, origin, nameOf, onfix, ongo, children }: Props = $props();

  /** A line such as `time.Sleep(time.Second)` can have the same error twice, and the list shows no columns. */
  const distinct = $derived(new Map(problems.map((p) => [`${p.file}:${p.line} ${p.reason.en}`, p])));
</script>

{#if problems.length}
  <ul class="list">
    {#each distinct.values() as p, i (i)}
      <li>
        {@render origin?.(p)}
        {#if p.file && p.line}
          <button class="link mono-link" onclick={() => ongo(p.file!, p.line!)}>
            {nameOf(p.file)}:{p.line}
          </button>
        {:else if p.file}
          {nameOf(p.file)}:
        {/if}
        {p.reason[lang]}{#if p.advice}
          <br><small>{p.advice[lang]}</small>
        {/if}
        {#each fixesOf(p, fixes) as f, j (j)}
          <button class="link mono-link" onclick={() => onfix(f)}>{f.title[lang]}</button>
        {/each}
      </li>
    {/each}
    {#if more > 0}
      <li>{codeMessages(lang).moreProblems(more)}</li>
    {/if}
  </ul>
{/if}
{@render children()}
{#if findings.length}
  <ul class="list findings">
    {#each findings as f, i (i)}
      <li>
        <button class="link mono-link" onclick={() => ongo(f.file, f.line)}>{f.file}:{f.line}</button>
        {f.message[lang]} <small>(grade vet: {f.check})</small>
      </li>
    {/each}
  </ul>
{/if}

<style>
  .list {
    margin: 0.3rem 0;
    padding: 0 0 0 0.6rem;
    border-inline-start: 3px solid var(--broken);
    list-style: none;
    font-size: var(--s1);
  }
  .findings {
    border-color: var(--now);
  }
  li {
    white-space: pre-line;
    overflow-wrap: anywhere;
  }
  .link {
    min-block-size: 24px;
  }
</style>
