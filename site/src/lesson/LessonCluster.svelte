<script lang="ts">
  // The cluster view next to a lesson's text. It shows the simulated cluster of `lessonState` in a LessonStage, and
  // adds the subtitles of stories, which are narrated animations, and the success message of a solved task.
  //
  // During a task, it also moves the keyboard focus to the control that the learner needs next.
  import { onMount, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { LoadError } from '../base/fetchFile.ts';
  import { focusText } from '../base/focusText.ts';
  import type { Lang } from '../base/lang.ts';
  import type InteractivePlayer from '../interactive/InteractivePlayer.svelte';
  import { interactiveMessages } from '../interactive/messages.ts';
  import { playerMessages } from '../player/messages.ts';
  import { GO_BACK_SELECTOR, READ_ON_SELECTOR, selectorForAction, TaskFocus } from './focus.ts';
  import { plainText, renderInlineMarkdown } from './inlineMarkdown.ts';
  import type LessonStage from './LessonStage.svelte';
  import { highlightMentionedNodes } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import { BLOCK_SELECTOR } from './presenter.ts';
  import Subtitle from './Subtitle.svelte';
  import { type Lesson, quickActionsFor } from './scenarios.ts';
  import { lessonState } from './state.svelte.ts';
  import { prefersReducedMotion } from './storyPlayer.svelte.ts';

  interface Props {
    /** The name of the lesson's folder. */
    name: string;
    lesson: Lesson;
    /** The narration of each story as a list of sentences. The keys are the same as in Lesson.scripts. */
    stories: Record<string, string[]>;
    lang: Lang;
  }
  let { name, lesson, stories, lang }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const interactiveText = $derived(interactiveMessages(lang));
  /** The player component, or null until its code is loaded. */
  let View = $state.raw<typeof LessonStage | null>(null);
  let playerError = $state('');
  let player: InteractivePlayer | undefined = $state();
  let ready = $state(false);
  /** The ID of the task whose success message the learner closed with "Read on", or ''. */
  let dismissedTaskId = $state('');
  /** The index of the node whose menu is open, or -1. */
  let selected = $state(-1);

  /** The tab of the details panel that the lesson asks to open, such as 'spacetime', or undefined. */
  const view = $derived(
    ready ? (lessonState.scenario?.view ?? (lessonState.scenario?.logs ? 'logs' : undefined)) : undefined,
  );
  /** Whether the details panel is open. The "Details" button overrides this value until `view` changes. */
  let details = $derived(view !== undefined && innerWidth >= 1200);
  const narrating = $derived(ready && lessonState.narrating);

  const hasLogs = $derived(ready && lessonState.scenario?.script[0] === 'kind raft');

  $effect.pre(() => {
    if (!lessonState.session) selected = -1;
  });

  $effect(() => {
    const { session, story } = lessonState;
    if (!player || !session) return;
    untrack(() => story?.attach(session.model, (t) => player?.pauseAt(t)));
  });

  // Pause the story when the learner opens a node's menu or starts the player.
  $effect(() => {
    if (selected >= 0 || lessonState.playing) untrack(() => lessonState.story?.pause());
  });

  onMount(() => {
    lessonState.open(name, lesson);
    lessonState.playerControls = {
      act: async (line) => player?.act(line),
      undo: async () => player?.undo(),
      pauseAt: (t) => player?.pauseAt(t),
    };
    ready = true;
    void Promise.all([
      import('./LessonStage.svelte'),
      // lessonState imports this file too, and the player can't start without it.
      import('../cluster/session.ts'),
    ]).then(
      ([playerModule]) => {
        View = playerModule.default;
      },
      () => {
        playerError = new LoadError('JavaScript').message;
      },
    );
  });

  /** Closes the success message, and scrolls to the text after the task. If no text follows, presses "Next". */
  function readOn(task: string): void {
    const blocks = [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
    const nextBlock = blocks[blocks.findIndex((block) => block.dataset['task'] === task) + 1];
    if (!nextBlock) {
      dismissedTaskId = task;
      document.querySelector<HTMLElement>('.scenes .next')?.click();
      return;
    }

    // Orca doesn't speak the new focus if the pressed button disappears in the same frame.
    requestAnimationFrame(() => setTimeout(() => (dismissedTaskId = task)));
    focusText(nextBlock);
    nextBlock.scrollIntoView({ behavior: prefersReducedMotion() ? 'auto' : 'smooth', block: 'start' });
  }

  /**
   * The shortcuts in a node's menu while no task is active. The only one is forcing an election timeout, and it is
   * offered only if a task of this lesson uses it.
   */
  const defaultQuickActions = $derived(
    lesson.tasks
      .flatMap(quickActionsFor)
      .filter((line) => line === 'timeOut *')
      .slice(0, 1),
  );

  /** The task whose success message is showing, or null. */
  const solvedTask = $derived(
    ready && lessonState.goalReached && lessonState.task && lessonState.task.id !== dismissedTaskId
      ? lessonState.task
      : null,
  );
  $effect(() => {
    if (!lessonState.goalReached) dismissedTaskId = '';
  });

  const focus = new TaskFocus();
  /** The selector of the control that the task needs next, or ''. */
  const focusTarget = $derived.by(() => {
    if (solvedTask) return READ_ON_SELECTOR;

    const isSolving =
      ready &&
      lessonState.session &&
      lessonState.started &&
      !lessonState.showingSolution &&
      lessonState.isUnlocked(lessonState.task);
    if (!isSolving) return '';

    if (lessonState.mistake?.final) return GO_BACK_SELECTOR;
    return lessonState.acceptedAction && selectorForAction(lessonState.acceptedAction);
  });

  /** The number of actions on the task's checklist that the learner has completed. */
  const completedActions = $derived(
    lessonState.task?.goal.steps.slice(0, lessonState.completedSubgoals).filter((s) => s.do).length ?? 0,
  );
  // Close the node's menu after each action of the checklist, because the menu would hide the action's effect.
  $effect(() => {
    if (completedActions === 0) return;
    untrack(() => {
      if (selected < 0) return;
      focus.moveTo(`.lesson-stage [data-node="${selected}"]`);
      selected = -1;
    });
  });

  $effect(() => {
    // Reading suggestedAction makes this effect rerun when the learner presses "Show the next action". The focus then
    // moves from that button back to the control that the task needs.
    void lessonState.suggestedAction;
    if (focusTarget) focus.moveTo(focusTarget);
    return () => focus.cancel();
  });
</script>

<svelte:window onkeydowncapture={(e) => focus.onKey(e)} onpointerdowncapture={() => focus.onPointer()} />
<svelte:document onpointerover={highlightMentionedNodes} onfocusin={highlightMentionedNodes} />

{#if solvedTask}
  {const { title, text } = $derived(solvedTask.won)}
  <Announce text="{title[lang]}{playerMessages(lang).stop} {plainText(text[lang])}" isVerdict />
{/if}

{#snippet subtitle()}
  {#if lessonState.story}
    <Subtitle
      story={lessonState.story}
      sentences={stories[lessonState.story.name]!}
      {lang}
      {hasLogs}
      tools={lessonState.minimalControls || lesson.calm ? undefined : leadingTools}
    />
  {/if}
{/snippet}

{#snippet success()}
  {#if solvedTask}
    <div class="won">
      <div>
        <h2>{solvedTask.won.title[lang]}</h2>
        <p>{@html renderInlineMarkdown(solvedTask.won.text[lang])}</p>
      </div>
      <button type="button" class="main" onclick={() => readOn(solvedTask.id)}>{m.readOn}</button>
    </div>
  {/if}
{/snippet}

{#snippet leadingTools()}
  <button type="button" aria-pressed={details} onclick={() => (details = !details)}>{m.logs}</button>
{/snippet}

<div
  class={[
    'lesson-stage not-content',
    { narrating, calm: lesson.calm, plain: ready && lessonState.minimalControls },
  ]}
  role="group"
  aria-label={m.cluster}
  data-pagefind-ignore
  data-cluster={ready && lessonState.session && View ? 'on' : undefined}
  data-of={ready ? (lessonState.task?.id ?? '') : undefined}
>
  {#if ready && (playerError || lessonState.clusterError)}
    <p class="notice" role="alert">
      {lessonState.clusterError === 'no-wasm'
        ? interactiveText.noWasm
        : interactiveText.failed(playerError || lessonState.clusterError)}
    </p>
  {:else if ready && lessonState.session && View}
    {#key lessonState.session}
      <View
        bind:player
        scenario={lessonState.scenario!}
        story={lessonState.story}
        narration={narrating ? stories[lessonState.story!.name] : undefined}
        session={lessonState.session}
        onact={() => lessonState.onAction()}
        {lang}
        details={details && !lessonState.minimalControls}
        {leadingTools}
        view={view ?? 'logs'}
        minimalControls={lessonState.minimalControls}
        startTime={lessonState.story && lessonState.story.time < lessonState.story.end
          ? lessonState.story.time
          : undefined}
        bind:selected
        suggestedAction={lessonState.suggestedAction}
        until={Math.min(lessonState.pauseTime, lessonState.waitProgress?.end ?? Infinity)}
        taskRuns={lessonState.task !== null &&
          lessonState.started &&
          !lessonState.goalReached &&
          !lessonState.minimalControls}
        fastForward={lessonState.helpRequested || lessonState.waitProgress !== null}
        quickActions={lessonState.task ? quickActionsFor(lessonState.task) : defaultQuickActions}
        customCaption={narrating
          ? subtitle
          : solvedTask && !lessonState.viewingBeforeGoal
            ? success
            : undefined}
        bind:playing={lessonState.playing}
        onplayhead={(at, time) => lessonState.setPlayhead(at, time)}
      />
    {/key}
  {:else}
    <p class="loading" data-loading={View ? undefined : ''}>{interactiveText.loading}</p>
  {/if}
</div>
