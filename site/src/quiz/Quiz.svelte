<script lang="ts">
  // The quiz page. The learner answers the same questions before and after the lessons, and then sees both scores. The
  // correct answers appear only after the second time. The scores are saved with the learner's progress.
  //
  // The questions are in labs/lessons/quiz/questions.json. They differ from the questions in the lessons, so that the
  // quiz doesn't just measure who remembers an answer.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import { type Choices, loadChoices, saveChoices } from '../lesson/savedChoices.ts';
  import type { Question } from '../lesson/scenarios.ts';
  import { shuffledIndexes } from '../lesson/shuffle.ts';
  import { type QuizScore, today } from '../progress/progress.ts';
  import StorageWarning from '../progress/StorageWarning.svelte';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { quizMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The questions, each with the name and the URL of the lesson that covers it. */
    questions: (Question & { lesson: string; href: string })[];
    /** The URL of the first lesson, which is offered after the first quiz. */
    lessons: string;
    /** The URL of the coding pages, which are offered after the second quiz. */
    code: string;
  }
  let { lang, questions, lessons, code }: Props = $props();

  const m = $derived(quizMessages(lang));
  let ready = $state(false);
  /** Whether the form is showing, rather than the results. */
  let answering = $state(false);
  /** The index of the selected choice by question ID. -1 means "I don't know". */
  let picked = $state<Choices>({});
  const quiz = $derived(storedProgress.progressData.quiz);
  /** Whether the next score counts as the quiz before the lessons or as the quiz after them. */
  const phase = $derived(quiz.before ? 'after' : 'before');

  onMount(() => {
    const stopWatching = storedProgress.watchProgress();
    ready = true;
    picked = loadChoices(`quiz/${phase}`);
    answering = !quiz.before || Object.keys(picked).length > 0;
    return stopWatching;
  });

  function pick(id: string, choice: number): void {
    picked[id] = choice;
    saveChoices(`quiz/${phase}`, picked);
  }

  /** The heading of the form, or the score. */
  let start = $state<HTMLElement>();

  /** Shows the form or the results. The pressed button disappears, so the focus moves to the new content. */
  async function show(view: 'form' | 'results'): Promise<void> {
    answering = view === 'form';
    await tick();
    scrollTo(0, 0);
    start?.focus();
  }

  function finish(e: Event): void {
    e.preventDefault();
    // The first score can't be replaced, and Enter on any choice submits the form.
    const open = questions.filter((q) => picked[q.id] === undefined);
    if (open.length > 0 && !confirm(m.unanswered(open.length, questions.length))) {
      document.getElementsByName(open[0]!.id)[0]!.focus();
      return;
    }

    const right = questions.filter((q) => q.choices[picked[q.id] ?? -1]?.correct).map((q) => q.id);
    saveChoices(`quiz/${phase}`, {});
    storedProgress.mergeProgress({
      quiz: { [phase]: { day: today(), right, of: questions.length } satisfies QuizScore },
    });

    void show('results');
  }

  function retake(): void {
    picked = {};
    void show('form');
  }
</script>

<div class="quiz not-content" data-quiz={ready ? (answering ? phase : 'done') : undefined}>
  <StorageWarning {lang} />
  {#if answering}
    <form onsubmit={finish}>
      <h2 tabindex="-1" bind:this={start}>{m[phase]}</h2>
      <ol>
        {#each questions as q, n (q.id)}
          <li>
            <fieldset>
              <legend>{n + 1}. {@html renderInlineMarkdown(q.prompt[lang])}</legend>
              {#each [...shuffledIndexes(q.choices.length, q.id), -1] as i (i)}
                <label>
                  <input
                    type="radio"
                    name={q.id}
                    value={i}
                    checked={picked[q.id] === i}
                    onchange={() => pick(q.id, i)}
                  >
                  {#if i < 0}
                    {m.unsure}
                  {:else}
                    {@html renderInlineMarkdown(q.choices[i]!.text[lang])}
                  {/if}
                </label>
              {/each}
            </fieldset>
          </li>
        {/each}
      </ol>
      <button class="btn main">{m.finish}</button>
    </form>
  {:else if quiz.before}
    <p tabindex="-1" bind:this={start}>
      <strong>
        {quiz.after
          ? m.gained(quiz.before.right.length, quiz.after.right.length, quiz.after.of)
          : m.first(quiz.before.right.length, quiz.before.of)}
      </strong>
    </p>
    {#if quiz.after}
      <table>
        <thead>
          <tr>
            <th>{m.question}</th>
            <th>{m.before}</th>
            <th>{m.after}</th>
          </tr>
        </thead>
        <tbody>
          {#each questions as q (q.id)}
            {const answer = $derived(q.choices.find((c) => c.correct)!)}
            <tr>
              <td>
                {@html renderInlineMarkdown(q.prompt[lang])}
                <br><strong>{@html renderInlineMarkdown(answer.text[lang])}</strong>
                <br>{@html renderInlineMarkdown(answer.why[lang])}
                <a href={q.href}>{m.lesson(Number(q.lesson.slice(0, 2)))}</a>
              </td>
              {#each [quiz.before, quiz.after] as s (s)}
                <td>{s.right.includes(q.id) ? `✓ ${m.right}` : `✗ ${m.wrong}`}</td>
              {/each}
            </tr>
          {/each}
        </tbody>
      </table>
    {/if}
    <p>{m.share}</p>
    <p class="row">
      <a class="btn main" href={quiz.after ? code : lessons}>{quiz.after ? m.write : m.begin}</a>
      <button type="button" class="btn" onclick={retake}>{m.again}</button>
    </p>
  {/if}
</div>

<style>
  .quiz {
    max-inline-size: 48rem;
  }
  h2 {
    font-size: var(--s4);
  }
  ol {
    padding: 0;
    list-style: none;
  }
  li {
    margin-block-end: 1.2rem;
  }
  fieldset {
    min-inline-size: 0;
    padding: 0;
    border: 0;
  }
  legend {
    margin-block-end: 0.3rem;
    padding: 0;
    font-weight: 700;
  }
  label {
    display: flex;
    gap: 0.6rem;
    align-items: baseline;
    padding-block: 0.35rem;
    cursor: pointer;
  }
  table {
    border-collapse: collapse;
    font-size: var(--s2);
  }
  :is(th, td) {
    padding: 0.5rem 0.75rem 0.5rem 0;
    border-block-end: 1px solid var(--line);
    text-align: start;
    vertical-align: top;
  }
  td + td {
    white-space: nowrap;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.6rem;
  }
  td a {
    color: inherit;
  }
</style>
