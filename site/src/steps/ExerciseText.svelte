<script lang="ts">
  // Shows an exercise's task on the exercise page. Below the task, the learner can reveal help one level at a time:
  // first the hints, then pseudocode, and finally the solution.
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { Exercise } from './exercises.ts';
  import { exerciseMessages } from './messages.ts';

  let { lang, exercise }: { lang: Lang; exercise: Exercise } = $props();

  const t = $derived(exerciseMessages(lang));
  /** Removes the indentation of the first line from all lines. */
  const dedent = (code: string): string => code.replace(new RegExp(`^${/^\s*/.exec(code)![0]}`, 'gm'), '');
  const helpLevels = $derived(
    [
      ...exercise.hints.map((text, i) => ({ name: t.hint(i + 1), text, code: false })),
      { name: t.pseudocode, text: exercise.pseudocode, code: true },
      { name: t.solution, text: exercise.solution, code: true },
    ].filter((h) => h.text),
  );
  /** The number of help levels that are revealed. */
  let shownCount = $state(0);
  let footer: HTMLElement;

  async function revealNextLevel(): Promise<void> {
    shownCount++;
    await showAnswer(() => [footer, footer.previousElementSibling]);

    // The button disappears after the last level, so move the keyboard focus to the newly revealed text.
    if (!helpLevels[shownCount])
      (footer.previousElementSibling as HTMLElement).focus({ preventScroll: true });
  }
</script>

{#each exercise.task.split(/\n\n+/) as block (block)}
  {#if block.startsWith('- ')}
    <ul>
      {#each block.slice(2).split('\n- ') as item (item)}
        <li>{@html renderInlineMarkdown(item)}</li>
      {/each}
    </ul>
  {:else}
    <p>{@html renderInlineMarkdown(block)}</p>
  {/if}
{/each}
{#each helpLevels.slice(0, shownCount) as { name, text, code } (name)}
  <section tabindex="-1">
    <h3>{name}</h3>
    {#if code}
      <pre>{dedent(text)}</pre>
    {:else}
      <p>{@html renderInlineMarkdown(text)}</p>
    {/if}
  </section>
{/each}
<p class="help" bind:this={footer}>
  {#if helpLevels[shownCount]}
    <button type="button" class="btn" onclick={revealNextLevel}>{helpLevels[shownCount]!.name}</button>
  {/if}
  <!-- The lesson opens in a new tab. Leaving this page would stop the compiler, which is slow to start again. -->
  <a href="../lessons/{exercise.lesson}/" target="_blank" rel="noopener" title={t.newTab}
    >{t.explained(Number(exercise.lesson.slice(0, 2)))} <span aria-hidden="true">↗</span></a
  >
</p>

<style>
  p,
  ul {
    margin: 0 0 0.7rem;
  }
  ul {
    padding-inline-start: 1.1rem;
  }
  li {
    margin: 0 0 0.2rem;
  }
  section {
    margin-block-end: 0.7rem;
    padding-inline-start: 0.7rem;
    border-inline-start: 3px solid var(--now);
  }
  h3 {
    font-size: var(--s2);
  }
  pre {
    font-family: var(--mono);
    font-size: 0.75rem;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    tab-size: 2;
  }
  .help {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem 0.8rem;
    align-items: center;
    scroll-margin: 1rem;
  }
  a {
    color: var(--quiet);
    font-size: var(--s1);
  }
</style>
