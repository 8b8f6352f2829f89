<script lang="ts">
  // The cluster view next to a lesson's text. It shows the simulated cluster of `lessonState` in the playground's
  // InteractivePlayer, and adds:
  //
  // - subtitles for stories, which are narrated animations
  // - a larger picture, with labels on what the current sentence is about (see player/stage.ts)
  // - cards next to the nodes, with details such as "voted for: S0"
  // - the success message of a solved task
  //
  // During a task, it also moves the keyboard focus to the control that the learner needs next.
  import { onMount, untrack } from 'svelte';
  import { LoadError } from '../base/fetchFile.ts';
  import type { Lang } from '../base/lang.ts';
  import { provideStage } from '../player/stage.ts';
  import type InteractivePlayer from '../playground/InteractivePlayer.svelte';
  import { playgroundMessages } from '../playground/messages.ts';
  import { GO_BACK_SELECTOR, READ_ON_SELECTOR, selectorForAction, TaskFocus } from './focus.ts';
  import { renderInlineMarkdown } from './inlineMarkdown.ts';
  import { highlightMentionedNodes } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import { nextIndexes } from './nextIndexes.ts';
  import { NodeCards } from './nodeCards.ts';
  import { BLOCK_SELECTOR } from './presenter.ts';
  import Subtitle from './Subtitle.svelte';
  import { type Lesson, quickActionsFor } from './scenarios.ts';
  import type { SentenceSpotlight } from './spotlight.ts';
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
  const playgroundText = $derived(playgroundMessages(lang));
  /** The player component, or null until its code is loaded. */
  let View = $state.raw<typeof InteractivePlayer | null>(null);
  /** The class that chooses the labels, or null until it is loaded together with the player. */
  let Spotlight = $state.raw<typeof SentenceSpotlight | null>(null);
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
  /** The index of the sentence that is being narrated, or -1. */
  const sentence = $derived(narrating ? (lessonState.story?.current ?? -1) : -1);
  const spotlight = $derived.by(() => {
    const { session, story } = lessonState;
    if (!Spotlight || !session || !story || sentence < 0) return null;
    const text = stories[story.name]![sentence]!;
    const claims = story.sentences[sentence]!.shows?.['network'] ?? '';
    return new Spotlight(session.model, { text, claims, ...story.spanOf(sentence) }, lang);
  });
  provideStage({
    get hasLogs() {
      return hasLogs;
    },
    // The task after a story may ask the learner to compare what happens with the story.
    get showsWholeRun() {
      return lessonState.story !== null;
    },
    spotlight: (state) => spotlight?.at(state) ?? null,
    nextIndexes(state) {
      const { session, scenario } = lessonState;
      return session && scenario?.draws?.includes('nextIndex') ? nextIndexes(session.model, state) : [];
    },
  });

  // Tell a new session's model how to compute the card next to each node. This must happen before the player draws the
  // session.
  $effect.pre(() => {
    const { session, scenario } = lessonState;
    if (!session) {
      selected = -1;
      return;
    }

    const cardKinds = scenario?.draws ?? [];
    const cards = new NodeCards(session.model, (t) => session.settings(t), lang);
    session.model.card = (node, state, t) => cards.card(cardKinds, node, state, t);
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
      import('../playground/InteractivePlayer.svelte'),
      import('./spotlight.ts'),
      // lessonState imports this file too, and the player can't start without it.
      import('../cluster/session.ts'),
    ]).then(
      ([playerModule, spotlightModule]) => {
        Spotlight = spotlightModule.SentenceSpotlight;
        View = playerModule.default;
      },
      () => {
        playerError = new LoadError('JavaScript').message;
      },
    );
  });

  /** Closes the success message, and scrolls to the text after the task. If no text follows, presses "Next". */
  function readOn(task: string): void {
    dismissedTaskId = task;
    const blocks = [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
    const nextBlock = blocks[blocks.findIndex((block) => block.dataset['task'] === task) + 1];
    if (!nextBlock) {
      document.querySelector<HTMLElement>('.scenes .next')?.click();
      return;
    }

    nextBlock.tabIndex = -1;
    nextBlock.focus({ preventScroll: true });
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
    <div class="won" role="status">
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
  class="lesson-stage not-content"
  class:narrating
  class:calm={lesson.calm}
  class:plain={ready && lessonState.minimalControls}
  role="group"
  aria-label={m.cluster}
  data-pagefind-ignore
  data-cluster={ready && lessonState.session && View ? 'on' : undefined}
  data-of={ready ? (lessonState.task?.id ?? '') : undefined}
>
  {#if ready && (playerError || lessonState.clusterError)}
    <p class="notice" role="alert">
      {lessonState.clusterError === 'no-wasm'
        ? playgroundText.noWasm
        : playgroundText.failed(playerError || lessonState.clusterError)}
    </p>
  {:else if ready && lessonState.session && View}
    {#key lessonState.session}
      <View
        bind:this={player}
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
    <p class="loading" data-loading={View ? undefined : ''}>{playgroundText.loading}</p>
  {/if}
</div>
