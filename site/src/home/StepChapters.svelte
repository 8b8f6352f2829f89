<script lang="ts">
  // Lists the steps under "Build". Each chapter ends with an exam, and has that exam's title.
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { type CourseItem, finishedItems, hasReachedFinale } from '../lesson/curriculum.ts';
  import { useLearnerProgress } from './learnerProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The steps and the exams, in order. */
    items: CourseItem[];
    /** The description of each chapter. */
    descriptions: string[];
  }
  let { lang, items, descriptions }: Props = $props();

  const m = $derived(curriculumMessages(lang));
  const learner = useLearnerProgress();
  const finished = $derived(finishedItems(items, learner.done));
  const next = $derived(learner.nextAmong(items));
  const chapters = $derived.by(() => {
    const ends = items.flatMap((item, i) => (item.kind === 'exam' ? [i + 1] : []));
    return ends.map((end, i) => items.slice(ends[i - 1] ?? 0, end));
  });
</script>

<ol class="step-chapters" data-ready={learner.ready || undefined}>
  {#each chapters as chapter, i (i)}
    {const done = $derived(chapter.filter((item) => finished.has(item)).length)}
    <li>
      <div>
        <p class="number">
          {m.chapter(i + 1)}
          {#if done > 0}
            · <b>{done === chapter.length ? m.finished : m.count(done, chapter.length)}</b>
          {/if}
        </p>
        <h3>{chapter.at(-1)!.title}</h3>
        <p>{descriptions[i]}</p>
      </div>
      <ol class="steps">
        {#each chapter as item (item.name)}
          {const isExam = $derived(item.kind === 'exam')}
          {const isDone = $derived(finished.has(item))}
          <li>
            <a href={item.href} class={{ done: isDone }} aria-current={item === next ? 'step' : undefined}>
              <span class="cell" aria-hidden="true">{isDone ? '✓' : isExam ? '★' : item.exerciseNumber}</span>
              <span class="sr-only">{isExam ? '' : item.label}</span>
              {isExam ? m.examOn(item.title) : item.title}
              <span class="sr-only">{isDone ? m.finished : ''}</span>
            </a>
          </li>
        {/each}
        {#if i === chapters.length - 1 && hasReachedFinale(items, learner.done)}
          <li>
            <a href={href(lang, 'steps/#finale')}>
              <span class="cell" aria-hidden="true">→</span>
              {m.toFinale}
            </a>
          </li>
        {/if}
      </ol>
    </li>
  {/each}
</ol>

<style>
  ol {
    padding: 0;
    list-style: none;
  }
  .step-chapters > li {
    display: grid;
    gap: 0.75rem 3rem;
    padding-block: 1.25rem;
    border-block-start: 1px solid var(--line);
    @media (width > 800px) {
      grid-template-columns: 19rem minmax(0, 1fr);
    }
  }
  h3 {
    margin-block-end: 0.25rem;
    font-size: var(--s4);
    line-height: 1.25;
  }
  p {
    color: var(--quiet);
    font-size: var(--s2);
  }
  b {
    color: var(--ink);
  }
  .steps {
    columns: 14rem 3;
    column-gap: 0.5rem;
  }
  a {
    position: relative;
    display: flex;
    gap: 0.6rem;
    align-items: center;
    padding: 0.3rem 0.4rem;
    color: var(--ink);
    border: 1px solid transparent;
    border-radius: 10px;
    font-size: var(--s2);
    line-height: 1.2;
    text-decoration: none;
    break-inside: avoid;
    @media (pointer: coarse) {
      min-block-size: 44px;
    }
  }
  a:hover {
    border-color: var(--edge);
  }
  /* A step looks like an entry of a log. */
  .cell {
    flex: none;
    display: grid;
    place-items: center;
    inline-size: 1.75rem;
    block-size: 1.75rem;
    color: var(--quiet);
    border: 1px solid var(--edge);
    border-radius: 7px;
    font-size: var(--s1);
    font-weight: 700;
  }
  .done .cell {
    color: var(--on-light);
    background: var(--done);
    border-color: var(--done);
  }
  [aria-current] {
    background: var(--now-soft);
    font-weight: 700;
  }
  [aria-current] .cell {
    color: var(--on-now);
    background: var(--now);
    border: 2px solid var(--on-now);
  }
</style>
