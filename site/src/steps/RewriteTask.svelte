<script lang="ts">
  // The task of an exam's rewrite: the functions to write, with buttons that jump to them. The last hint is
  // the code that the learner wrote for them in the exercises.
  import type { Lang } from '../base/lang.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { ExamState } from './examState.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  let { lang, exam }: { lang: Lang; exam: ExamState } = $props();

  const t = $derived(exerciseMessages(lang));
  /** The task is a paragraph and a list. Each item of the list starts with a method's name. */
  const [intro = '', ...items] = $derived(exam.rewrite.task.split(/\n+- /));
</script>

{#each exam.differing as exercise (exercise.name)}
  <p class="differs">
    {t.differs(exercise.number)}
    <button type="button" class="link" onclick={() => exam.takeOver(exercise)}>
      {t.takeOver(exercise.number)}
    </button>
  </p>
{/each}
<p><b>{@html renderInlineMarkdown(intro)}</b></p>
<ul>
  {#each items as item (item)}
    {const [, name = '', rest = ''] = $derived(/^`(\w+)`(.*)/.exec(item) ?? [])}
    <li>
      <button type="button" class="link" onclick={() => exam.showMethod(name, true)}>
        <code>{name}</code>
      </button>{@html renderInlineMarkdown(rest)}
    </li>
  {/each}
</ul>
<p>{t.onCopy}</p>
{#if exam.ownCode}
  {#key exam.rewrite}
    <details class="own-code">
      <summary>{t.ownCodeHint}</summary>
      <pre>{exam.ownCode}</pre>
    </details>
  {/key}
{/if}
<p class="choices">
  <button type="button" class="link" onclick={() => exam.choose(false)}>{t.skipRewrite}</button>
  {#if exam.isBegun}
    <button type="button" class="link" onclick={() => exam.startAgain()}>{t.rewriteAgain}</button>
  {/if}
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
    margin: 0 0 0.3rem;
  }
  .differs {
    padding: 0.5rem 0.7rem;
    background: var(--now-soft);
    border-radius: 8px;
    font-size: var(--s1);
  }
  .own-code {
    font-size: var(--s1);
  }
  summary {
    min-block-size: 24px;
  }
  pre {
    font-family: var(--mono);
    font-size: 0.75rem;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    tab-size: 2;
  }
  .choices {
    display: grid;
    font-size: var(--s1);
  }
  .choices button {
    min-block-size: 24px;
  }
</style>
