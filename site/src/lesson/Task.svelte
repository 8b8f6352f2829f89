<script lang="ts">
  // A task in a lesson's text. The learner first predicts an outcome, and then follows a checklist in the cluster view
  // to find out. A challenge is a task with neither a prediction nor a checklist. This component only displays the
  // task; `lessonState` runs and checks it.
  //
  // The text after a task gives away the outcome. lesson.css hides that text until the attribute data-over is set,
  // which happens when the task is solved, watched or skipped.
  import { onMount } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import { actionTextWithRoles, interactiveMessages } from '../interactive/messages.ts';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { scoreReferenceSolution } from './challengeScore.ts';
  import { explainMistake } from './explainMistake.ts';
  import { plainText } from './inlineMarkdown.ts';
  import { renderRichText } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import Prediction from './Prediction.svelte';
  import type { Task } from './scenarios.ts';
  import { defaultValueOf, hasControl, settingOf } from './settingScales.ts';
  import { lessonState } from './state.svelte.ts';
  import TaskControl from './TaskControl.svelte';

  interface Props {
    /** The lesson's name. */
    lesson: string;
    task: Task;
    lang: Lang;
  }
  let { lesson, task, lang }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const interactiveText = $derived(interactiveMessages(lang));
  let ready = $state(false);
  onMount(() => {
    ready = true;
  });

  /** Whether the cluster view is set up for this task. */
  const active = $derived(ready && lessonState.task?.id === task.id);
  const done = $derived(ready && storedProgress.isDone(lesson, task.id));
  /** Whether the learner has seen the outcome, by solving the task or by watching its solution. */
  const revealed = $derived(done || (ready && lessonState.watchedTasks.has(task.id)));
  const skipped = $derived(ready && lessonState.skippedTasks.has(task.id));
  const predictedChoice = $derived(ready ? lessonState.predictions.get(task.id) : undefined);
  /**
   * Whether the instructions are visible. They stay hidden until the learner makes a prediction. The prerendered HTML
   * always includes them.
   */
  const unlocked = $derived(predictedChoice !== undefined || revealed || !task.expect || !ready);
  const subgoals = $derived(active ? lessonState.subgoals : task.goal.steps);
  /** The number of completed checklist items, which is also the index of the current item. */
  const completed = $derived(active ? lessonState.completedSubgoals : done ? task.goal.steps.length : 0);
  const helped = $derived(ready && lessonState.helpedTasks.has(task.id));

  /** A solved challenge shows the learner's solution next to the reference solution. */
  const learnerSolution = $derived(ready ? lessonState.solutions.get(task.id) : undefined);
  const referenceSolution = $derived(scoreReferenceSolution(task));
  const formatScore = $derived(m.counts[task.counts ?? 'action']);
  /** Whether the task is active, but its cluster has not started to run. */
  const awaitsStart = $derived(active && !lessonState.started && !lessonState.playing);

  /**
   * Whether the learner has solved anything after lesson 0, and so needs no introduction to the controls. Lesson 0
   * doesn't count, because it hides most controls. The ID of a solved task or question starts with its lesson's
   * number.
   */
  const knowsControls = $derived([...storedProgress.done].some((id) => Number.parseInt(id, 10) > 0));

  const mistake = $derived(
    active && !lessonState.showingSolution && !lessonState.goalReached ? lessonState.mistake : null,
  );
  const explanation = $derived(mistake ? explainMistake(mistake, subgoals[completed]!, lang) : '');

  /** Whether the learner made the prediction here, rather than before a reload. */
  let hasJustPredicted = $state(false);
  /** Whether the learner has begun the task. It is silent until then. */
  const isRunning = $derived(active && (lessonState.started || hasJustPredicted));
  /** What a screen reader says as the task advances. The focus moves to the cluster, past the visible instructions. */
  const announcement = $derived.by(() => {
    if (!isRunning || !unlocked || lessonState.narrating) return '';
    const item = task.challenge ? '' : (subgoals[completed]?.say?.[lang] ?? '');
    return completed === 0 ? `${task.text[lang]} ${item}` : item;
  });

  let box: HTMLElement;
  const showParts = (...selectors: string[]): void =>
    void showAnswer(() => selectors.map((selector) => box.querySelector(selector)));

  // A phone shows only a few lines of the text. So follow the checklist, and any message about a setback.
  $effect(() => {
    if (!active || lessonState.showingSolution || lessonState.goalReached) return;
    // Each value is read, so that a change of any of them reruns the effect.
    const news = [completed, explanation, lessonState.stuck, lessonState.goalRestarted];
    if (news.some(Boolean)) showParts('.next', '.again');
  });

  // At the end, return to the prediction's verdict, which is above the checklist. A challenge compares the solutions.
  $effect(() => {
    if (active && lessonState.goalReached) showParts('.solutions', '.expected', '.expected b:last-of-type');
  });

  function skip(): void {
    // The pressed button is about to disappear, so move the focus to the task.
    box.focus({ preventScroll: true });
    lessonState.skippedTasks = new Set(lessonState.skippedTasks).add(task.id);
  }

  /** Records the learner's prediction, which reveals the checklist. The task gets taller, so scroll it into view. */
  function choose(choice: number): void {
    hasJustPredicted = true;
    lessonState.recordPrediction(task, choice);
    void showAnswer(() => [box, box.querySelector('.next')]);
  }
</script>

<section
  bind:this={box}
  class={['task not-content', { done, mine: active, challenge: task.challenge }]}
  tabindex="-1"
  aria-labelledby="task-{task.id}"
  data-task={task.id}
  data-ready={ready || undefined}
  data-over={revealed || skipped || undefined}
>
  <h3 id="task-{task.id}">
    {task.title[lang]}
    <small>{done ? `✓ ${helped ? m.solvedWithHelp : m.solved}` : revealed ? m.watched : ''}</small>
  </h3>
  {#if task.expect}
    <Prediction
      prediction={task.expect}
      seed={task.id}
      {lang}
      chosen={predictedChoice}
      {revealed}
      disabled={!ready}
      onchoose={choose}
    />
  {/if}
  <Announce text={plainText(announcement)} />
  {#if unlocked}
    <p>{@html renderRichText(task.text[lang])}</p>
    {#if !task.challenge}
      <ol class="steps">
        {#each subgoals as s, i (i)}
          {const setting = $derived(settingOf(s))}
          <li
            class={{ on: i < completed, next: active && i === completed }}
            aria-current={active && i === completed ? 'step' : undefined}
          >
            <span class="sign" aria-hidden="true"
              >{i < completed ? '✓' : mistake?.final && i === completed ? '✕' : ''}</span
            >
            <span class="item">{@html renderRichText(s.say?.[lang] ?? '')}</span>
            {#if i < completed}
              <span class="sr-only">({m.stepDone})</span>
            {/if}
            {#if setting && active && lessonState.session}
              {const { servers } = $derived(lessonState.session.model)}
              {#if hasControl(s, servers)}
                <TaskControl
                  {setting}
                  value={lessonState.settings[setting] ?? defaultValueOf(setting, servers)}
                  {servers}
                  {lang}
                />
              {:else if i === completed}
                <span class="quiet where">{m.settingsInMenu}</span>
              {/if}
            {/if}
          </li>
        {/each}
      </ol>
    {/if}
    {#if active && lessonState.rewound}
      <p class="again">{m.rewound}</p>
      <Announce text={m.rewound} />
    {:else if mistake}
      <Announce text={plainText(explanation)} isVerdict />
      <p class="again setback">
        {@html renderRichText(explanation)}
        <button type="button" onclick={() => lessonState.undoMistake()}>{m.goBack}</button>
      </p>
    {:else if active &&
      !lessonState.showingSolution &&
      !lessonState.playing &&
      task.goal.steps[completed]?.pause}
      <p class="quiet">{m.paused}</p>
      <Announce text={isRunning ? m.paused : ''} />
    {/if}
    {#if active &&
      completed === 0 &&
      !revealed &&
      !lessonState.showingSolution &&
      !lessonState.minimalControls &&
      !knowsControls &&
      !settingOf(subgoals[0]!)}
      <p class="quiet">{m.howTo}</p>
    {/if}
    {#if active && lessonState.stuck && !mistake}
      <p class="again">{m.stuck}</p>
      <Announce text={m.stuck} />
    {/if}
    {#if active && lessonState.waitProgress}
      {const { done: waited, all } = $derived(lessonState.waitProgress)}
      <p class="waiting">
        <!-- Some screen readers announce each change of a progress bar. -->
        <label
          ><progress max={all} value={waited} aria-hidden="true"></progress>
          {m.waited((waited / 1e9).toFixed(1), all / 1e9)}</label
        >
      </p>
    {/if}
    {#if active && !lessonState.showingSolution && lessonState.goalRestarted}
      <p class="again">{m.startedOver}</p>
      <Announce text={m.startedOver} />
    {/if}
  {/if}
  {#if task.challenge && learnerSolution}
    <div class="solutions">
      {#each [
        [m.yourSolution(formatScore(learnerSolution.score)), learnerSolution.lines],
        [m.ourSolution(formatScore(referenceSolution.score)), referenceSolution.lines],
      ] as const as [head, lines] (head)}
        <div>
          <h4>{head}</h4>
          <ol>
            {#each lines as line, i (i)}
              <li>{actionTextWithRoles(interactiveText, line)}</li>
            {/each}
          </ol>
        </div>
      {/each}
    </div>
  {/if}
  <div class="row" data-pagefind-ignore>
    {#if unlocked && !(active && lessonState.minimalControls && completed === 0 && !lessonState.rewound)}
      <button
        type="button"
        class="main"
        disabled={!ready}
        onclick={() =>
          awaitsStart && lessonState.session ? lessonState.start() : lessonState.restartTask(task, false)}
      >
        {revealed || (active && !awaitsStart) ? m.again : m.start}
      </button>
    {/if}
    <details>
      <summary>{m.help}</summary>
      <p>{@html renderRichText(task.hint[lang])}</p>
      {#if active && knowsControls && !lessonState.minimalControls}
        <p>{m.howTo}</p>
      {/if}
      <div class="row">
        {#if active && unlocked && !lessonState.goalReached && !lessonState.rewound && !mistake?.final}
          <button
            type="button"
            disabled={lessonState.helpRequested}
            onclick={() => lessonState.requestHelp()}
          >
            {m.nextAction}
          </button>
        {/if}
        <button type="button" disabled={!ready} onclick={() => lessonState.restartTask(task, true)}>
          {m.showSolution}
        </button>
      </div>
    </details>
    {#if !revealed && !skipped}
      <button type="button" class="skip" disabled={!ready} onclick={skip}>{m.skip}</button>
    {/if}
  </div>
  {#if active && lessonState.showingSolution}
    <p class="quiet">{m.solving}</p>
  {/if}
  {#if active && lessonState.solutionError}
    {const text = $derived(m.solutionFailed(interactiveText.refusals[lessonState.solutionError]))}
    <p>{text}</p>
    <Announce {text} />
  {/if}
</section>

<style>
  /* A setting's control goes on a second line of its item. */
  .steps li {
    flex-wrap: wrap;
  }
  .item {
    flex: 1;
  }
  .where {
    flex-basis: 100%;
  }
</style>
