<script lang="ts">
  // Shows the curriculum under "Learn", as the article and a list of chapters. Each chapter has a card for each lesson,
  // links to its first unfinished exercise, and shows the learner's progress.
  import type { Lang } from '../base/lang.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import CardGrid, { type Card } from './CardGrid.svelte';
  import { groupIntoChapters } from './chapters.ts';
  import { useLearnerProgress } from './learnerProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The article, lessons, exercises and exams, in their recommended order. */
    curriculum: CourseItem[];
    /**
     * The labs' parts and the bug clinic's cases. They aren't shown, but the learner's next item may be among them.
     */
    extraItems: CourseItem[];
    /** The description and the duration of each lesson, by its name. */
    lessons: Record<string, Pick<Card, 'about' | 'time'>>;
  }
  let { lang, curriculum, extraItems, lessons }: Props = $props();

  /** The color class of each chapter. None is green, which means "finished". */
  const TONES = ['t1', 't2', 't8', 't4', 't5', 't7', 't0'];

  const m = $derived(curriculumMessages(lang));
  const learner = useLearnerProgress();
  const chapters = $derived(groupIntoChapters(curriculum, learner.done, lang));
  const target = $derived(learner.nextInCourse(curriculum, extraItems));
  /** The item that the learner should work on next. Its chapter is labeled "You are here". */
  const next = $derived(target === 'end' ? undefined : target);
</script>

<CardGrid {lang} cards={[{ ...curriculum[0]!, about: m.aboutArticle }]} />
<ol class="chapters" data-ready={learner.ready || undefined}>
  {#each chapters as c, i (c.title)}
    {const isCurrent = $derived(c.rows.some((row) => next && row.items.includes(next)))}
    {const cardRow = $derived(c.rows.find((row) => row.items[0]!.kind === 'lesson'))}
    <li class={TONES[i]} aria-current={isCurrent ? 'step' : undefined}>
      <span class="cell" aria-hidden="true">{i + 1}</span>
      <div class="head">
        <h3>{c.title}</h3>
        {#if isCurrent}
          <small>{m.here}</small>
        {/if}
      </div>
      <p>{c.about}</p>
      {#if cardRow}
        <CardGrid {lang} cards={cardRow.items.map((item) => ({ ...item, ...lessons[item.name]! }))} />
      {/if}
      <div class="rows">
        {#each c.rows.filter((row) => row !== cardRow) as { label, items, done, href } (label)}
          <a href={next && items.includes(next) ? next.href : href}>
            <span class="label">{label}</span>
            {#if done > 0}
              <span class="count" style:--share="{(100 * done) / items.length}%"
                >{m.count(done, items.length)}</span
              >
            {/if}
          </a>
        {/each}
        {#if i === chapters.length - 1}
          <a href={extraItems.find((item) => item.name === 'service')!.href}
            ><span class="label">{m.lab}</span></a
          >
        {/if}
      </div>
    </li>
  {/each}
</ol>

<style>
  .chapters {
    margin: 1.5rem 0 0;
    padding: 0;
    list-style: none;
  }
  li {
    position: relative;
    padding: 0 0 1.4rem 3.75rem;
  }
  /* The chapters look like the entries of a log, with a line from each to the next. */
  li:not(:last-child) {
    background: linear-gradient(var(--line) 0 0) calc(1.25rem - 1px) 0 / 2px 100% no-repeat;
  }
  .cell {
    position: absolute;
    inset-inline-start: 0;
    display: grid;
    place-items: center;
    inline-size: 2.5rem;
    block-size: 2.9rem;
    color: var(--on);
    background: var(--t);
    border-radius: 9px;
    box-shadow: 0 0 0 6px var(--page);
    font-size: var(--s4);
    font-weight: 750;
  }
  .head,
  .rows {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1.25rem;
    align-items: center;
  }
  h3 {
    color: var(--ink);
    font-size: var(--s4);
    line-height: 1.2;
  }
  small {
    padding: 0.1rem 0.6rem;
    color: var(--on-now);
    background: var(--now);
    border-radius: 1rem;
    font-size: var(--s1);
    font-weight: 650;
  }
  p {
    margin: 0.15rem 0 0;
    color: var(--quiet);
  }
  a {
    position: relative;
    display: flex;
    gap: 0.6rem;
    align-items: center;
    min-block-size: 36px;
    color: var(--ink);
    font-size: var(--s2);
    text-decoration: none;
  }
  .label {
    font-weight: 600;
    text-decoration: underline var(--edge);
    text-underline-offset: 3px;
  }
  a:hover .label {
    text-decoration-color: var(--ink);
  }
  .count {
    color: var(--quiet);
  }
  /* The progress bar, below the whole link. */
  .count::after {
    content: "";
    position: absolute;
    inset: auto 0 0;
    block-size: 4px;
    background: linear-gradient(to right, var(--done) var(--share), var(--line) 0);
    border-radius: 2px;
  }
  @media (pointer: coarse) {
    a {
      min-block-size: 44px;
    }
  }
</style>
