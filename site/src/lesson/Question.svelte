<script lang="ts">
  // A multiple-choice question, used in lessons, the bug clinic and the review. After an answer, it explains why each
  // picked choice is right or wrong.
  import { onMount } from 'svelte';
  import { announce, announceVerdict } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { plainText, renderInlineMarkdown } from './inlineMarkdown.ts';
  import { lessonMessages } from './messages.ts';
  import type { Question } from './scenarios.ts';
  import { shuffledIndexes } from './shuffle.ts';

  interface Props {
    /** The prefix of the ID under which a solved question is stored, "PREFIX/QUESTION". Usually the lesson's name. */
    lesson: string;
    question: Question;
    lang: Lang;
    /**
     * Whether the review page is asking the question again. If so, its "solved" state is neither shown nor stored.
     */
    isReview?: boolean;
    /** Called for each submitted answer. */
    onanswer?: (right: boolean) => void;
  }
  let { lesson, question, lang, isReview = false, onanswer }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const isMultiSelect = $derived(question.choices.filter((c) => c.correct).length > 1);
  const order = $derived(shuffledIndexes(question.choices.length, question.id));
  let ready = $state(false);
  onMount(() => {
    ready = true;
  });
  const done = $derived(ready && !isReview && storedProgress.isDone(lesson, question.id));

  /** Whether each choice is selected, by its index in question.choices. */
  let picked = $state<boolean[]>([]);
  /** The selection that was last submitted. It is null at first, and again as soon as the selection changes. */
  let submitted = $state<boolean[] | null>(null);
  let submittedNothing = $state(false);

  /** The rating of the submitted answer, or null if there is none. The value is also a key in lessonMessages. */
  const verdict = $derived.by(() => {
    if (!submitted) return null;
    const wrong = question.choices.some((c, i) => submitted![i] && !c.correct);
    const missing = question.choices.some((c, i) => !submitted![i] && c.correct);
    if (!wrong && !missing) return 'right';
    if (!isMultiSelect) return 'wrong';
    return wrong ? 'mixed' : 'partly';
  });
  const verdictText = $derived(verdict ? m[verdict] : '');

  function pick(i: number, on: boolean): void {
    if (isMultiSelect) picked[i] = on;
    else picked = question.choices.map((_, k) => k === i);
    submitted = null;
    submittedNothing = false;
  }

  /** Whether an arrow key is held down. The browser then "clicks" the radio button that gets the focus. */
  let isArrowDown = false;
  /** Whether the learner has moved between the choices with the arrow keys, and so needs the "Check" button. */
  let usedArrows = $state(false);

  function onClick(e: MouseEvent & { currentTarget: HTMLInputElement }, i: number): void {
    pick(i, e.currentTarget.checked);
    if (isMultiSelect) return;

    // The Presenter's clicks also follow an arrow key, but they come from a script.
    if (isArrowDown && e.isTrusted) usedArrows = true;
    else check();
  }

  function onKeyDown(e: KeyboardEvent, i: number): void {
    isArrowDown = e.key.startsWith('Arrow');
    if (isMultiSelect || (e.key !== ' ' && e.key !== 'Enter')) return;

    e.preventDefault();
    // A right answer may move the focus to the next question, which a held key must not answer.
    if (e.repeat) return;
    pick(i, true);
    check();
  }

  let form: HTMLElement;

  function check(): void {
    submittedNothing = !picked.some((p) => p);
    // With several choices, their reasons don't tell whether one is missing. So the verdict matters more.
    const parts = isMultiSelect ? ['.choice:has(.why)', '.verdict'] : ['.verdict', '.choice:has(.why)'];
    void showAnswer(() => parts.map((selector) => form.querySelector(selector)));
    if (submittedNothing) {
      announce(m.chooseFirst);
      return;
    }

    submitted = question.choices.map((_, i) => picked[i] ?? false);
    const reasons = order.filter((i) => picked[i]).map((i) => plainText(question.choices[i]!.why[lang]));
    announceVerdict([verdictText, ...reasons].join(' '));

    const right = verdict === 'right';
    if (right && !isReview) storedProgress.markDone(lesson, question.id);
    onanswer?.(right);
  }
</script>

<section
  class={['question not-content', { done }]}
  aria-labelledby="question-{question.id}"
  data-question={question.id}
  data-order={order.join()}
  data-ready={ready || undefined}
>
  <p class="kind">{m.question} <span class="state">{done ? `✓ ${m.solved}` : ''}</span></p>
  <form
    bind:this={form}
    onsubmit={(e) => {
      e.preventDefault();
      check();
    }}
  >
    <fieldset>
      <legend id="question-{question.id}">{@html renderInlineMarkdown(question.prompt[lang])}</legend>
      {#if isMultiSelect}
        <p class="quiet">{m.pickAll}</p>
      {/if}
      {#each order as i (i)}
        {const c = $derived(question.choices[i]!)}
        <div
          class={['choice', { right: submitted?.[i] && c.correct, wrong: submitted?.[i] && !c.correct }]}
          data-correct={c.correct || undefined}
        >
          <label>
            <input
              type={isMultiSelect ? 'checkbox' : 'radio'}
              name={question.id}
              disabled={!ready}
              checked={picked[i] ?? false}
              onclick={(e) => onClick(e, i)}
              onkeydown={(e) => onKeyDown(e, i)}
              onkeyup={() => (isArrowDown = false)}
            >
            <span>{@html renderInlineMarkdown(c.text[lang])}</span>
            <!-- The mark belongs to the choice. The reason below it is true, also for a wrong choice. -->
            <b class="mark" aria-hidden="true">{submitted?.[i] ? (c.correct ? '✓' : '✗') : ''}</b>
          </label>
          <div>
            {#if submitted?.[i]}
              <p class="why">{@html renderInlineMarkdown(c.why[lang])}</p>
            {/if}
          </div>
        </div>
      {/each}
    </fieldset>
    <div class="row">
      {#if isMultiSelect || usedArrows}
        <button class="btn" disabled={!ready}>{m.check}</button>
      {/if}
      <strong class="verdict">{submittedNothing ? m.chooseFirst : verdictText}</strong>
    </div>
  </form>
</section>

<style>
  /* The mark keeps its room, so that it doesn't wrap the choice again. */
  .mark {
    flex: 0 0 1em;
  }
  .wrong .mark {
    color: var(--broken);
  }
  /* A lesson hides what follows an unsolved task or an unfinished story, but a link to a question must show it. */
  :global(.lesson-scene astro-island:has(.question :target)) {
    /* biome-ignore lint/complexity/noImportantStyles: it overrides the rules of two style sheets */
    display: block !important;
  }
</style>
