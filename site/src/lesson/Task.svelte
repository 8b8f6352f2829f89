<script lang="ts">
  // One task: the learner first says what will happen, then finds out step by step. A challenge
  // has only its goal. What comes after the task in the text appears once it is solved or watched.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { benchMessages, plainAction } from '../playground/messages.ts';
  import type { Task } from './scenarios.ts';
  import { rich } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import Prediction from './Prediction.svelte';
  import { ourSolution } from './challengeScore.ts';
  import { explain } from './explainMistake.ts';
  import { page } from './state.svelte.ts';

  interface Props {
    /** The lesson's name. */
    lesson: string;
    task: Task;
    lang: Lang;
  }
  let { lesson, task, lang }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const bm = $derived(benchMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
  });
  const mine = $derived(ready && page.task?.id === task.id);
  const done = $derived(ready && page.isDone(lesson, task.id));
  const over = $derived(done || (ready && page.watched.has(task.id)));
  const skipped = $derived(ready && page.skipped.has(task.id));
  const expected = $derived(ready ? page.expected.get(task.id) : undefined);
  const begun = $derived(expected !== undefined || over || !task.expect || !ready);
  const steps = $derived(mine ? page.steps : done ? task.goal.steps.length : 0);
  const helped = $derived(ready && page.helped.has(task.id));
  /** The learner's actions, and ours. */
  const own = $derived(ready ? page.solved.get(task.id) : undefined);
  const ours = $derived(ourSolution(task));
  const count = $derived(m.counts[task.counts ?? 'action']);
  /** Its cluster is on the stage, and still waits. */
  const fresh = $derived(mine && !page.started && !page.plays);

  /** The learner has solved something after lesson 0, whose stage has no gestures to explain. */
  const knowsStage = $derived([...page.done].some((id) => Number.parseInt(id, 10) > 0));

  const setback = $derived(mine && !page.showing && !page.won ? page.setback : null);
  const explanation = $derived(setback ? explain(setback, task.goal.steps[steps]!, lang) : '');

  let box: HTMLElement;
  // On a phone, only a few lines of the text are in view.
  $effect(() => {
    if (explanation || (mine && steps > 0 && !page.showing))
      (box.querySelector('.setback') ?? box.querySelector('.next'))?.scrollIntoView({ block: 'nearest' });
  });

  function skip(): void {
    page.skipped = new Set(page.skipped).add(task.id);
  }

  /** The steps take more room than the choices. */
  async function choose(choice: number): Promise<void> {
    page.expect(task, choice);
    await tick();
    box.scrollIntoView({ block: 'nearest' });
  }
</script>

<section
  bind:this={box}
  class="task not-content"
  class:done
  class:mine
  class:challenge={task.challenge}
  aria-labelledby="task-{task.id}"
  data-task={task.id}
  data-ready={ready || undefined}
  data-over={over || skipped || undefined}
>
  <h3 id="task-{task.id}">
    {task.title[lang]}
    <small>{done ? `✓ ${helped ? m.solvedWithHelp : m.solved}` : over ? m.watched : ''}</small>
  </h3>
  {#if task.expect}
    <Prediction
      prediction={task.expect}
      seed={task.id}
      {lang}
      chosen={expected}
      {over}
      disabled={!ready}
      onchoose={choose}
    />
  {/if}
  {#if begun}
    <p>{@html rich(task.text[lang])}</p>
    {#if !task.challenge}
      <ol class="steps">
        {#each task.goal.steps as s, i (i)}
          <li
            class:on={i < steps}
            class:next={mine && i === steps}
            aria-current={mine && i === steps ? 'step' : undefined}
          >
            <span class="sign" aria-hidden="true"
              >{i < steps ? '✓' : setback?.final && i === steps ? '✕' : ''}</span
            >
            <span>{@html rich(s.say?.[lang] ?? '')}</span>
            {#if i < steps}
              <span class="sr">({m.stepDone})</span>
            {/if}
          </li>
        {/each}
      </ol>
    {/if}
    {#if mine && page.rewound}
      <p class="again" role="alert">{m.rewound}</p>
    {:else if setback}
      <p class="again setback" role={setback.final ? 'alert' : 'status'}>
        {@html rich(explanation)}
        <button type="button" onclick={() => page.goBack()}>{m.goBack}</button>
      </p>
    {:else if mine && !page.showing && !page.plays && task.goal.steps[steps]?.pause}
      <p class="quiet" role="status">{m.paused}</p>
    {/if}
    {#if mine && steps === 0 && !over && !page.showing && !page.plain && !knowsStage}
      <p class="quiet">{m.howTo}</p>
    {/if}
    {#if mine && page.stuck && !setback}
      <p class="again" role="status">{m.stuck}</p>
    {/if}
    {#if mine && page.waiting}
      {@const { done: waited, all } = page.waiting}
      <p class="waiting">
        <label
          ><progress max={all} value={waited}></progress>
          {m.waited((waited / 1e9).toFixed(1), all / 1e9)}</label
        >
      </p>
    {/if}
    {#if mine && !page.showing && page.again}
      <p class="again" role="status">{m.startedOver}</p>
    {/if}
  {/if}
  {#if task.challenge && own}
    <div class="solutions">
      {#each [
        [m.yourSolution(count(own.score)), own.lines],
        [m.ourSolution(count(ours.score)), ours.lines],
      ] as const as [head, lines] (head)}
        <div>
          <h4>{head}</h4>
          <ol>
            {#each lines as line, i (i)}
              <li>{plainAction(bm, line)}</li>
            {/each}
          </ol>
        </div>
      {/each}
    </div>
  {/if}
  <div class="row" data-pagefind-ignore>
    {#if begun && !(mine && page.plain && steps === 0 && !page.rewound)}
      <button
        type="button"
        class="main"
        disabled={!ready}
        onclick={() => (fresh && page.session ? page.start() : page.begin(task, false))}
      >
        {over || (mine && !fresh) ? m.again : m.start}
      </button>
    {/if}
    <details>
      <summary>{m.help}</summary>
      <p>{@html rich(task.hint[lang])}</p>
      {#if mine && knowsStage && !page.plain}
        <p>{m.howTo}</p>
      {/if}
      <div class="row">
        {#if mine && begun && !page.won && !page.rewound && !setback?.final}
          <button type="button" disabled={page.helping} onclick={() => page.help()}>{m.nextAction}</button>
        {/if}
        <button type="button" disabled={!ready} onclick={() => page.begin(task, true)}>
          {m.showSolution}
        </button>
      </div>
    </details>
    {#if !over && !skipped}
      <button type="button" class="skip" disabled={!ready} onclick={skip}>{m.skip}</button>
    {/if}
  </div>
  {#if mine && page.showing}
    <p class="quiet">{m.solving}</p>
  {/if}
  {#if mine && page.trouble}
    <p role="alert">{m.solutionFailed(page.trouble)}</p>
  {/if}
</section>
