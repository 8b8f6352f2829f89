<script lang="ts">
  // Shows one run of the learner's program, on the coding pages and in the bug clinic. It wraps InteractivePlayer and
  // adds three things:
  // - notes above the cluster, such as a violated property or the first event that an edit changed;
  // - the prompts and the result of a guided scenario, which is an exercise's scripted sequence of faults;
  // - links from events to the lines of code that caused them.
  //
  // Times are virtual nanoseconds. The component reads `activeRun` only once, so wrap it in {#key activeRun}.
  import { onMount, type Snippet, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  import InteractivePlayer from '../interactive/InteractivePlayer.svelte';
  import { markCause, quotedCodeByRecord } from '../player/cause.ts';
  import { describeRecord } from '../player/describe.ts';
  import { asSentence } from '../player/format.ts';
  import { playerMessages } from '../player/messages.ts';
  import type { ClusterState } from '../player/model.ts';
  import { reportMessages } from '../player/reportMessages.ts';
  import ServerDetails from '../player/ServerDetails.svelte';
  import { Kind } from '../player/trace.ts';
  import type { PickedItem } from '../player/view.ts';
  import type { ClusterController, ClusterRun } from './controller.svelte.ts';
  import { liveClusterMessages } from './messages.ts';
  import type { CodeHighlight } from './model.ts';
  import ScenarioPrompt from './ScenarioPrompt.svelte';
  import VariablePicker from './VariablePicker.svelte';
  import './livecluster.css';

  interface Props {
    controller: ClusterController;
    activeRun: ClusterRun;
    lang: Lang;
    /** The buttons to show when the learner completes a guided scenario. */
    nextButtons?: Snippet | undefined;
    /** Replaces the buttons "Take over from here" and "Back to your cluster" while a test is shown. */
    testTools?: Snippet;
    /**
     * Called with the lines to highlight in the editor, or with undefined to clear the highlight. `codeRequested` is
     * true if the learner clicked a link to the code, and false if they only selected an event or a message.
     */
    onhighlight?: (highlight: CodeHighlight | undefined, codeRequested: boolean) => void;
  }
  let { controller, activeRun, lang, nextButtons, testTools, onhighlight }: Props = $props();

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const { session, engine, model, test, runner } = activeRun;
  /** The "Propose" actions for a cluster without clients. Each command is one letter, so that it fits a log cell. */
  const quickActions =
    model.clients > 0 ? [] : [...'abcdefghijklmnopqrstuvwxyz'].map((c) => `propose * 1 ${c}`);

  let player: InteractivePlayer;
  // svelte-ignore state_referenced_locally
  let playing = $state(activeRun.autoplay && !prefersReducedMotion.current);
  /**
   * The first event of the run that changed because of the learner's last code edit, or null if no event changed. It
   * appears as a note above the cluster until the next action.
   */
  // svelte-ignore state_referenced_locally
  let difference = $state.raw(controller.scenarioRequest ? undefined : activeRun.difference);
  let detailsOpen = $state(false);
  let selected = $state(-1);
  let selectedMessage = $state(0);
  /** The number of records up to the playhead. */
  let at = $state(0);
  /** Counts the session's changes. The model is not reactive, so derived values read this counter to stay current. */
  let version = $state(0);
  // `servers` and `seed` are the inputs of the form that starts a new cluster.
  let servers = $state(Math.min(model.servers, 7));
  let seed = $state(1);

  const initialActions = session.actions;
  onMount(() =>
    session.subscribe(() => {
      version++;
      if (session.actions !== initialActions) difference = undefined;
    }),
  );
  $effect(() => {
    if (playing) untrack(() => onhighlight?.(undefined, false));
  });

  /**
   * Whether a guided scenario is on track. It is off track if the learner performed an unexpected action ('left'), or
   * if the cluster did not reach an expected state ('missed').
   */
  const followsScenario = $derived(
    runner !== undefined && runner.state !== 'left' && runner.state !== 'missed',
  );
  /** A guided scenario hides the undo buttons and the timeline until the learner interacts with the cluster. */
  const controlsHidden = $derived(runner !== undefined && !controller.userInteracted);

  /** Records a click or key press as an interaction with the cluster, unless it is inside the scenario's prompt. */
  function noteInteraction(e: Event): void {
    if (!(e.target as Element).closest('.prompt')) controller.userInteracted = true;
  }

  /**
   * The time at which the guided scenario shows its next prompt or its result, or Infinity if there is nothing to
   * show.
   */
  const promptTime = $derived(
    followsScenario &&
      runner!.scenario.resultText &&
      runner!.state !== 'running' &&
      runner!.scenario === controller.scenarioRequest?.scenario &&
      runner!.interactive === controller.scenarioRequest.interactive
      ? runner!.pauseTime
      : Infinity,
  );
  /** With reduced motion, a guided scenario opens at the prompt to which it would have played. */
  // svelte-ignore state_referenced_locally
  const startTime =
    activeRun.autoplay && !playing && promptTime < Infinity ? promptTime : activeRun.startTime;
  const showsPrompt = $derived(
    runner?.interactive ? controller.time >= promptTime : controller.time === promptTime,
  );
  /**
   * The number of the server that the visible prompt asks the learner to act on. The styles below highlight that
   * server. If the prompt has a second action that is a crash or a restart, no server is highlighted.
   */
  const promptTarget = $derived(
    showsPrompt
      ? /^(?:crash|restart|propose|cut) S(\d)(?!.*\n(?:crash|restart))/.exec(
          runner!.pendingPrompt?.lines ?? '',
        )?.[1]
      : undefined,
  );

  /**
   * Whether the playhead was before promptTime when the effect below last ran. The effect pauses only at the moment
   * when the playhead reaches promptTime. Otherwise, it would pause again as soon as the learner pressed play.
   */
  let wasBeforePrompt = false;
  $effect(() => {
    if (wasBeforePrompt && controller.time >= promptTime && playing) untrack(() => seek(promptTime));
    wasBeforePrompt = controller.time < promptTime;
  });

  /** Pauses at the last record up to time t, without highlighting that record's code. */
  function seek(t: number): void {
    seekRecord(Math.max(0, model.countAt(t) - 1));
  }

  function seekRecord(record: number): void {
    seeking = true;
    player.goToRecord(record);
    seeking = false;
  }
  /** True while the function seekRecord moves the player. highlightPicked then ignores the player's onpick callback. */
  let seeking = false;

  const explained = $derived(
    controller.explanation?.of === test?.outcome.failure ? controller.explanation?.explained : undefined,
  );
  $effect(() => {
    if (!explained) return;
    untrack(() => {
      model.quotedCode = quotedCodeByRecord(model, explained);
      const record = markCause(model, explained);
      // A learner who has started to explore the run keeps their place.
      if (record >= 0 && !playing && controller.time === startTime) seekRecord(record);
    });
  });

  /** Whether the learner has continued or replayed the guided scenario. The pressed button takes the focus away. */
  let isScenarioStarted = $state(false);
  const tell = (text: string): void => player?.tell(text);

  /**
   * Continues the guided scenario. The callback `run` simulates up to the next prompt or the result. Playback then
   * starts at the time `from`.
   */
  async function continueScenario(from: number, run: () => Promise<void>): Promise<void> {
    isScenarioStarted = true;
    playing = false;
    await run();
    seek(from);
    playing = from < promptTime;
  }

  function acceptPrompt(): void {
    void continueScenario(promptTime, () => runner!.acceptPrompt());
  }

  function onUserAction(): void {
    controller.userInteracted = true;
    if (runner?.pendingPrompt) void continueScenario(session.actions.at(-1)!.at, () => runner.onUserAction());
    else void runner?.onUserAction();
  }

  function replay(): void {
    isScenarioStarted = true;
    seek(runner!.firstPromptTime ?? 0);
    playing = true;
  }

  /** The problems to report above the cluster: violations ('broken') and program failures like panics ('fault'). */
  const problemMarks = $derived.by(() => {
    void version;
    // Omit the violations during a guided scenario, because the scenario's own text describes them.
    return test
      ? []
      : model.marks.filter((k) => (k.kind === 'broken' && !followsScenario) || k.kind === 'fault');
  });
  const violation = $derived(problemMarks.find((k) => k.kind === 'broken' && k.t <= controller.time));
  /** The problem to report at the playhead: the latest program failure, or else the first violation. */
  const problem = $derived(problemMarks.findLast((k) => k.kind === 'fault' && k.at < at) ?? violation);
  /** The record index of the server step that caused the problem, or -1. */
  const problemStep = $derived(problem ? model.findLastStep(problem.at, problem.node, problem.t) : -1);

  /** The grader's detailed report on `violation`, or null until the grader has replayed the scenario. */
  let failure = $state.raw<Failure | null>(null);
  $effect(() => {
    const checkedViolation = violation;
    failure = null;
    if (!checkedViolation) return;

    controller.checkScenario().then(
      (f) => {
        if (checkedViolation !== violation) return;
        failure = f;
        if (f) tell(asSentence(f.message[lang]));
      },
      // If the replay fails, the note still names the violated property.
      () => undefined,
    );
  });

  /**
   * Reports whether the run has a record of the given kind. The check of `version` is always true. It only makes
   * Svelte call the function again when the records change.
   */
  const hasRecord = (kind: number): boolean => version >= 0 && model.records.some((r) => r.kind === kind);

  /**
   * The next piece of Raft state to ask the learner about, as in "Which field is the log?". Questions wait until the
   * cluster view needs the answer, which is after the first message is sent. The question about the snapshot index
   * also waits until a snapshot is saved (`r.more`). The election timer is only a decoration, so it is never asked
   * about.
   */
  const unassignedMeaning = $derived(
    controller.meanings.find(({ open, name }) => {
      if (!open || name === 'timer' || !hasRecord(Kind.Send)) return false;
      return name !== 'snapshot' || model.records.some((r) => r.more.length > 0);
    }),
  );

  /** The source text of the line that the test is executing at the playhead. */
  const testLine = $derived.by(() => {
    const line = model.run.testLineBefore(at);
    return line && model.lines[`${line.file}:${line.line}`];
  });

  /**
   * Moves the playhead to just after a record, and highlights the code that ran there. If the parameter `field` names
   * a variable, the highlight centers on the line that changed the variable.
   */
  export function goToRecord(record: number, field = '', codeRequested = false): void {
    player.goToRecord(record);
    if (model.record(record)?.step) onhighlight?.(model.highlightAt(record, field), codeRequested);
  }

  export function pause(): void {
    playing = false;
  }

  /** Highlights the code behind the event or message that the learner selected in the player. */
  async function highlightPicked(picked: PickedItem): Promise<void> {
    if (seeking) return;

    let step = -1;
    if ('record' in picked) {
      const { node, t } = model.record(picked.record)!;
      step = model.findLastStep(picked.record, node, t);
    } else if (picked.message > 0) {
      // The message may still be in flight. If so, simulate 300 ms ahead to find the step that handles it.
      if (model.findHandlerStep(picked.message, at) < 0) await session.runTo(controller.time + 3e8);
      step = model.findHandlerStep(picked.message, at);
    }
    onhighlight?.(model.highlightAt(step), false);
  }
</script>

{#snippet sourceLink(step: number)}
  {const main = $derived(model.highlightAt(step)?.main)}
  {#if main}
    <button type="button" class="link mono-link" onclick={() => goToRecord(step, '', true)}>
      {main.file}:{main.from}
    </button>
  {/if}
{/snippet}

{#snippet leadingTools()}
  {#if test && testTools}
    {@render testTools()}
  {:else if test}
    <button type="button" onclick={() => controller.forkFromTest()}>{m.takeOver}</button>
    <button type="button" onclick={() => controller.leaveTest()}>{m.leave}</button>
  {:else if controller.scenarioRequest && !followsScenario}
    <button type="button" onclick={() => controller.playGuidedScenario(controller.scenarioRequest!)}>
      {m.again}
    </button>
  {/if}
  <button type="button" aria-pressed={detailsOpen} onclick={() => (detailsOpen = !detailsOpen)}>
    {m.details}
  </button>
{/snippet}

{#snippet scenarioCaption()}
  {const { pendingPrompt, scenario, interactive } = $derived(runner!)}
  {#if pendingPrompt}
    <ScenarioPrompt {tell} kind="question" text={runner!.resolveAliases(pendingPrompt.text[lang])}>
      <button type="button" class="now" onclick={acceptPrompt}>
        {runner!.resolveAliases(pendingPrompt.button[lang])}
      </button>
    </ScenarioPrompt>
  {:else if interactive}
    <ScenarioPrompt
      {tell}
      kind="won"
      title={scenario.title?.[lang]}
      text={runner!.resolveAliases(scenario.resultText![lang])}
      spoken={runner!.spokenResult(lang)}
    >
      {@render nextButtons?.()}
    </ScenarioPrompt>
  {:else}
    <ScenarioPrompt {tell} kind="problem" text={runner!.resolveAliases(scenario.resultText![lang])}>
      <button type="button" onclick={replay}>{m.replay}</button>
    </ScenarioPrompt>
  {/if}
{/snippet}

{#snippet menuItems()}
  <p class="row">
    <button
      type="button"
      onclick={async () => download('story.star', await controller.exportScenario(), 'text/plain')}
    >
      {m.save}
    </button>
    <span>{m.saveHelp} <code>grade replay story.star</code></span>
  </p>
  <form
    class="row"
    onsubmit={(e) => {
      e.preventDefault();
      void controller.restart(servers, seed);
    }}
  >
    <button type="submit">{m.restart}</button>
    <label>{m.servers} <input type="number" min="1" max="7" required bind:value={servers}></label>
    <label>{m.seed} <input type="number" min="1" max="999999" required bind:value={seed}></label>
  </form>
  {#if controller.meanings.length > 0}
    <details>
      <summary>{m.variables}</summary>
      {#each controller.meanings as meaning (meaning.name)}
        <VariablePicker
          {m}
          {meaning}
          onanswer={(option) => controller.assignVariable(meaning.name, option)}
        />
      {/each}
    </details>
  {/if}
{/snippet}

{#snippet body(state: ClusterState, n: number)}
  {#if testLine && !controller.scenarioRequest}
    <p class="test">{m.testLine} <code>{testLine}</code></p>
  {/if}
  <ServerDetails
    {model}
    variables={model.variables}
    {lang}
    {state}
    at={n}
    {selected}
    {selectedMessage}
    ongo={goToRecord}
  />
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (the handlers only observe the controls inside) -->
<div
  class={['program-stage', { calm: controlsHidden }]}
  onclickcapture={noteInteraction}
  onkeydowncapture={noteInteraction}
  role="group"
  aria-label={m.label}
  inert={controller.pendingChanges > 0 || controller.error !== ''}
  data-test={test?.name}
  data-scene={runner?.state}
  data-aim={promptTarget}
>
  <div class="notes">
    {#if difference}
      {const { t, old, now, step } = $derived(difference)}
      <p class="difference">
        <b>{m.differs((t / 1e9).toFixed(3))}</b>
        {old && m.gone(old)}
        {now && m.fresh(now)}
        {#if step >= 0}
          {@render sourceLink(step)}
        {:else}
          <button type="button" class="link mono-link" onclick={() => goToRecord(model.countAt(t) - 1)}>
            {m.showIt}
          </button>
        {/if}
      </p>
    {:else if !test &&
      !controller.scenarioRequest &&
      !problem &&
      version > 0 &&
      controller.time > 1e9 &&
      !hasRecord(Kind.Send)}
      <p>{m.quiet}</p>
    {:else if difference === null}
      <p class="same">{m.same}</p>
    {/if}
    {#if problem}
      <p class="trouble">
        {#if failure?.time === problem.t}
          {asSentence(failure.message[lang])}
          {#if failure.property === 'Durable Term' && !hasRecord(Kind.Save)}
            <b>{m.needsDisk}</b>
          {/if}
        {:else}
          {describeRecord(playerMessages(lang), model, model.record(problem.at)!, problem.at)}
        {/if}
        {@render sourceLink(problemStep)}
      </p>
    {/if}
    {#if unassignedMeaning}
      <div class="question">
        <VariablePicker
          {m}
          meaning={unassignedMeaning}
          onanswer={(option) => controller.assignVariable(unassignedMeaning.name, option)}
        />
      </div>
    {/if}
  </div>
  <InteractivePlayer
    bind:this={player}
    {session}
    {lang}
    details={detailsOpen}
    showUndo={!controlsHidden}
    {quickActions}
    {leadingTools}
    {menuItems}
    {startTime}
    taskRuns={isScenarioStarted && followsScenario}
    pauseWhenIdle={!test && controller.time >= (promptTime < Infinity ? promptTime : 0)}
    until={promptTime}
    customCaption={showsPrompt ? scenarioCaption : undefined}
    onact={onUserAction}
    labels={explained?.labels}
    locked={test !== undefined}
    view={model.violatingOperations.size > 0 ? 'clients' : 'logs'}
    panel={{ label: reportMessages(lang).servers, body }}
    bind:playing
    bind:selected
    bind:selectedMessage
    onpick={highlightPicked}
    onplayhead={(n, time) => {
      at = n;
      controller.time = time;
      if (!test) void engine.prepareForActionAt(time);
    }}
  />
</div>

<style>
  .program-stage {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    block-size: 100%;
  }
  [inert] {
    opacity: 0.6;
  }
  [data-aim="0"] :global([data-node="0"] .halo),
  [data-aim="1"] :global([data-node="1"] .halo),
  [data-aim="2"] :global([data-node="2"] .halo),
  [data-aim="3"] :global([data-node="3"] .halo),
  [data-aim="4"] :global([data-node="4"] .halo) {
    fill: var(--now-soft);
  }
  .notes {
    max-block-size: 7rem;
    overflow: auto;
    font-size: var(--s1);
    line-height: 1.4;
  }
  .notes > * {
    padding: 0.25rem 0.75rem;
    overflow-wrap: anywhere;
  }
  .difference,
  .question {
    background: var(--now-soft);
  }
  .trouble {
    color: var(--broken);
  }
  .trouble::first-letter {
    text-transform: uppercase;
  }
  .trouble b {
    display: block;
    color: var(--ink);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.6rem;
    align-items: center;
  }
  input {
    inline-size: 4rem;
  }
  summary {
    font-weight: 600;
  }
  .test {
    font-size: var(--s1);
  }
  .program-stage :global(.tools .menu .sheet) {
    max-block-size: 17rem;
  }
</style>
