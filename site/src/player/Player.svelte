<script lang="ts">
  // Plays one run of a cluster, either recorded or still running. This is the main component of the folder. The
  // playground, the lessons, the coding pages and the HTML replay of `grade view` all use it.
  //
  // The files of the folder fit together as follows:
  // - trace.ts decodes the simulator's records, one for each event of the run.
  // - model.ts reconstructs the cluster's state after any record. For a student's code, decodedRun.ts and variables.ts
  //   add the contents of messages and variables. recordedRun.ts puts them together for a finished run.
  // - playback.ts paces the playback by key events, such as elections, because messages are too fast to see.
  // - narrator.ts paces the speech for screen readers, and spoken.ts words it.
  // - ClusterView draws the cluster, PlaybackBar the caption and the timeline, and DetailsPanel the tabs.
  // - StudentPlayer adds a tab with the state of a student's servers.
  // - Replay puts FailureView and FailureEvidence next to that player. Report and embed.ts form the HTML replay.
  //
  // Only this component advances the playback. Its children just draw the current position, which consists of a
  // virtual time (`time`) and a number of records (`at`). Both are needed, because many records share one time.
  //
  // This folder may import only from ../base. Both folders are also bundled into grader/report/player/player.html.
  // That file is committed, so run `make player` after changing either folder.
  import { onDestroy, type Snippet, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { announce } from '../base/announce.ts';
  import type { FailureLabel } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import ClusterView from './ClusterView.svelte';
  import DeferredRender from './DeferredRender.svelte';
  import DetailsPanel from './DetailsPanel.svelte';
  import { describeRecord, messageText, nodeName } from './describe.ts';
  import { locateLabels } from './failureLabels.ts';
  import { failureSpotlight, findLogEvidence } from './failureSpotlight.ts';
  import { playerMessages } from './messages.ts';
  import type { ClusterState, Mark, MarkKind, Model } from './model.ts';
  import { Narrator } from './narrator.ts';
  import PlaybackBar from './PlaybackBar.svelte';
  import {
    eventCaption,
    frameDuration,
    idleCaption,
    isOfKind,
    keyEventsOf,
    nextEventIndex,
    Pacer,
  } from './playback.ts';
  import { spokenCaption } from './spoken.ts';
  import { getStage, type Spotlight } from './stage.ts';
  import type { PanelTab, PickedItem } from './view.ts';
  import './tokens.css';
  import './player.css';

  /** A running cluster, which appends records to the model on demand. */
  export interface LiveSource {
    /** Simulates up to virtual time t, in ns. The call may stop earlier, so that it fits into an animation frame. */
    advance(t: number): Promise<void>;
    /** Whether the run is over, so that no more records will come. */
    readonly ended: boolean;
  }

  interface Props {
    model: Model;
    lang: Lang;
    /** The source of further records. Absent for a recorded run. */
    live?: LiveSource | undefined;
    playing?: boolean;
    /**
     * The playback speed. 'slow', 'normal' and 'fast' pause at each key event. A number, such as '0.1', selects a
     * constant speed in virtual seconds per real second.
     */
    pace?: string;
    /** Whether a task that the learner has started is running. The player then speaks even without the focus. */
    taskRuns?: boolean;
    /** Whether to pause automatically when the cluster becomes idle. */
    pauseWhenIdle?: boolean;
    /**
     * A virtual time, in ns, at which the embedding page wants to pause. Playback advances in jumps, and the player
     * shortens one jump to land exactly on this time.
     */
    until?: number;
    /** Whether to play at real-time speed or faster, without pausing at key events, up to the time `until`. */
    fastForward?: boolean;
    /** The playback position in virtual ns. */
    time?: number;
    /** The number of trace records (simulator events) played so far. */
    at?: number;
    /** Set by the player: true at the furthest position played so far, and false after the user rewinds. */
    atLatest?: boolean;
    /** The ID of the selected node, or -1 if none is selected. */
    selected?: number;
    /** The ID of the selected message, or 0 if none is selected. */
    selectedMessage?: number;
    /** Called when the user drags one node onto another. */
    ondrag?: ((from: number, to: number) => void) | undefined;
    /** Called when the user draws a line through the cluster, with the nodes on either side. */
    onpartition?: ((groups: [number[], number[]]) => void) | undefined;
    /** Called when a record or a message is selected, or the selection is cleared. */
    onpick?: ((picked: PickedItem) => void) | undefined;
    /** The menu of actions for the selected node or message. */
    actions?: Snippet | undefined;
    /** A toolbar that overlays the top of the cluster view. */
    tools?: Snippet | undefined;
    /** Replaces the caption below the cluster view. */
    customCaption?: Snippet | undefined;
    /**
     * Content to show in the first tab instead of the log table. It is used for a student's servers, which don't
     * report their logs. The snippet `body` receives the cluster's state and the number of records played.
     */
    panel?: { label: string; body: Snippet<[ClusterState, number]> } | undefined;
    /** Advice on what to do next. It stands in the details panel, so that the cluster stays in place when it appears. */
    hint?: Snippet | undefined;
    /** The open tab of the details panel. */
    view?: PanelTab;
    /** Whether the player takes the height of its container instead of its default height. */
    fill?: boolean;
    /** Whether to show the details panel. */
    details?: boolean;
    /** The grader's labels for the nodes that a failure is about. */
    labels?: readonly FailureLabel[] | undefined;
  }
  let {
    model,
    lang,
    live,
    playing = $bindable(false),
    pace = $bindable('normal'),
    taskRuns = false,
    pauseWhenIdle = false,
    until = Infinity,
    fastForward = false,
    time = $bindable(0),
    at = $bindable(0),
    atLatest = $bindable(true),
    selected = $bindable(-1),
    selectedMessage = $bindable(0),
    ondrag,
    onpartition,
    onpick,
    actions,
    tools,
    customCaption,
    panel,
    hint,
    view = $bindable('logs'),
    fill = false,
    details = true,
    labels,
  }: Props = $props();

  // If the prop `panel` fills the first tab ('logs'), that tab shows the selected message's contents. Open the tab
  // when the user selects a message.
  $effect(() => {
    if (panel && selectedMessage > 0) view = 'logs';
  });

  const m = $derived(playerMessages(lang));
  /** A reactive copy of model.version. The model is not reactive, so `void version` subscribes to its changes. */
  let version = $state(0);
  /** The log entry that the views highlight, or null. */
  let follow = $state<{ index: number; term: number } | null>(null);
  /** The term that the views highlight, or 0. */
  let followTerm = $state(0);
  /** If not empty, this text replaces the caption of the latest key event. */
  let statusText = $state('');
  /** The furthest playback position so far, in ns. */
  // svelte-ignore state_referenced_locally
  let furthestTime = $state(model.end);
  const pacer = new Pacer();
  const stage = getStage();
  /** Whether the player paused itself because the cluster was idle. */
  let pausedForIdle = false;
  /**
   * The number of consecutive idle rounds in which the cluster had no leader. An idle round is a stretch of playback
   * without a key event.
   */
  let idleRounds = 0;
  /** Reports whether the cluster can still produce records. */
  const canGrow = (): boolean => live !== undefined && !live.ended;

  const rewriteCount = $derived.by(() => {
    void version;
    return model.rewriteCount;
  });
  /**
   * The prop `at`, limited to the number of records. If the user rewinds and then acts, the later records are removed,
   * so the prop can briefly be too large.
   */
  const clampedAt = $derived.by(() => {
    void version;
    return Math.min(at, model.count);
  });
  // The cluster's state at the playback position. Appending records doesn't affect this state, but removing records
  // can. The value therefore depends on rewriteCount, which counts only the removals, rather than on `version`.
  const cluster = $derived.by(() => {
    void rewriteCount;
    return model.stateAfter(clampedAt);
  });
  const keyEvents = $derived.by(() => {
    void version;
    return keyEventsOf(model);
  });
  const pastEventCount = $derived(nextEventIndex(keyEvents, at));
  const currentEvent = $derived(keyEvents[pastEventCount - 1]);
  /**
   * The number of key events on the timeline. For a running cluster, the simulation is ahead of the playback, and the
   * timeline omits the events that were not played yet.
   */
  const revealedEventCount = $derived(
    live
      ? Math.max(pastEventCount, nextEventIndex(keyEvents, model.countAt(furthestTime)))
      : keyEvents.length,
  );
  /** A second change of the network at the same time replaces this event, and leaves the count as it is. */
  const lastRevealedEvent = $derived(keyEvents[revealedEventCount - 1]);
  const revealedEvents = $derived.by(() => {
    void lastRevealedEvent;
    void rewriteCount;
    // Don't track keyEvents, because it also changes when the simulation appends events that aren't shown yet.
    return untrack(() => keyEvents).slice(0, revealedEventCount);
  });
  /**
   * The violation to show in the failure banner. The live cluster of the coding pages (hasInferredState) gets no
   * banner, because those pages report failures themselves.
   */
  const violation = $derived(
    model.hasInferredState ? undefined : revealedEvents.find((k) => k.kind === 'broken'),
  );

  /**
   * The violation whose entries light up. A test has at most one, and shows it throughout once the page has named the
   * failure. A cluster that runs on shows a violation until the next key event.
   */
  const litViolation = $derived.by(() => {
    if (model.failureMessage || model.failedAt !== undefined)
      return keyEvents.find((k) => k.kind === 'broken');
    return keyEvents.findLast((k) => k.kind === 'broken' && k.at < at && k.t === currentEvent?.t);
  });
  const evidence = $derived(litViolation && findLogEvidence(m, model, litViolation.at));
  const nodeLabels = $derived(locateLabels(model, labels ?? [], lang));
  const failure = $derived.by((): Spotlight | null => {
    const inLogs = evidence ? failureSpotlight(evidence, model, cluster, cluster.t >= litViolation!.t) : null;
    // Each node gets only the most important label that is due. A label comes first at its own moment, because one
    // server may have made several mistakes.
    const due = nodeLabels
      .filter((label) => label.time <= time)
      .sort((a, b) => Number(b.time === time) - Number(a.time === time));
    const shown = due.filter((label) => label === due.find(({ node }) => node === label.node));
    if (shown.length === 0) return inLogs;
    return {
      messages: [],
      slots: inLogs?.slots ?? [],
      events: [...(inLogs?.events ?? []), ...shown],
      client: nodeLabels.find((label) => label.client !== undefined)?.client,
    };
  });

  /** The space that the cluster view reserves at its top for one row of tools, in px. */
  const INSET = 30;
  /** The maximum height of one row of tools, in px. */
  const TOOL_ROW_HEIGHT = 44;
  let overlayRect = $state<DOMRectReadOnly>();
  /** The space reserved above the cluster, in px. It grows if the failure banner wraps into more rows. */
  const inset = $derived.by(() => {
    if (violation) return INSET + Math.max(0, Math.ceil(overlayRect?.height ?? 0) - TOOL_ROW_HEIGHT);
    return tools ? INSET : 0;
  });

  $effect(() => {
    if (time > furthestTime) furthestTime = time;
  });
  $effect(() => {
    atLatest = time >= furthestTime;
  });

  let root: HTMLElement | undefined = $state();

  /** Reports whether the learner attends to this cluster. A learner who types never does. */
  function isListening(): boolean {
    const focused = document.activeElement;
    if (!focused || focused.matches(':read-write')) return false;
    return taskRuns || (root?.contains(focused) ?? false);
  }
  const narrator = new Narrator(isListening, announce);
  onDestroy(() => narrator.close());

  /** Speaks the page's news about this cluster, if the learner attends to it. */
  export function tell(text: string): void {
    narrator.tellNow(text);
  }

  /** The kinds of events that are spoken late rather than skipped, if speech can't keep up with the playback. */
  const MAJOR_KINDS: MarkKind[] = ['elected', 'committed', 'crash', 'restart', 'network', 'broken', 'fault'];

  function speakEvent(keyEvent: Mark): void {
    const text = spokenCaption(m, model, keyEvent, playing);
    speakCaption(text, MAJOR_KINDS.includes(keyEvent.kind) ? keyEvent.kind : '');
  }

  function speakCaption(text: string, topic = ''): void {
    // In a paused player, only the learner changes the caption, so they also set the pace.
    if (playing) narrator.tell(text, topic);
    else narrator.tellNow(text, topic);
  }

  /** Events aren't spoken while `customCaption` tells the story instead. */
  const isSpeaking = $derived(!customCaption);
  /** The event of the previous caption. It returns after an idle period, but is no longer news. */
  let previousEvent: Mark | undefined;
  /** The caption and the banner with which the player opens are not news. */
  let hasOpened = false;
  $effect(() => {
    void [statusText, currentEvent];
    untrack(() => {
      const isNewEvent = currentEvent !== previousEvent;
      previousEvent = currentEvent;
      if (!hasOpened || !isSpeaking) return;

      if (!playing && statusText) speakCaption(statusText);
      else if (currentEvent && (isNewEvent || !playing)) speakEvent(currentEvent);
      else if (!playing) speakCaption(m.begin + m.stop);
      else if (pacer.idle) speakCaption(statusText);
    });
  });
  $effect(() => {
    void violation;
    untrack(() => {
      if (hasOpened && violation && isSpeaking) speakEvent(violation);
    });
    hasOpened = true;
  });

  /** Moves the playback position to time t, in ns. */
  export function seek(t: number): void {
    onpick?.({ message: 0 });
    time = Math.min(Math.max(t, model.start), Math.max(model.end, 0));
    at = model.countAt(time);
    statusText = '';
    pacer.reset();
  }

  /**
   * Pauses, and shows the state just after record number i. If a page lists whole steps of a server, it passes a step's
   * last record, which may be about something else. It should then also pass its own sentence as the `caption`.
   */
  export function goToRecord(i: number, caption = ''): void {
    const r = model.record(i);
    if (!r) return;

    version = model.version;
    playing = false;
    at = i + 1;
    time = r.t;
    // A mark isn't enough: if it is no key event, the playback bar would describe an earlier event.
    const isKeyEvent = keyEvents[nextEventIndex(keyEvents, i)]?.at === i;
    statusText = caption || (isKeyEvent ? '' : describeRecord(m, model, r, i));
    pacer.reset();
    pausedForIdle = false;
    onpick?.({ record: i });
  }

  /**
   * The playback position, in records, at which the user opened the failure's explanation, or -1. The explanation is
   * visible only at that position.
   */
  let reasonOpenAt = $state(-1);

  /**
   * Moves the player to a failure. Normally the caption then explains the failure. If the page replaced the caption
   * with customCaption, this function toggles a box with the explanation below the banner instead.
   */
  function showFailure(mark: Mark): void {
    const wasOpen = reasonOpenAt === at;
    goToRecord(mark.at);
    reasonOpenAt = wasOpen ? -1 : at;
    if (!wasOpen) speakEvent(mark);
  }

  /** Updates the player after the page changed the model, and resets furthestTime to the playback position. */
  export function refresh(): void {
    version = model.version;
    at = Math.min(at, model.count);
    time = Math.min(time, model.end);
    furthestTime = time;
    statusText = '';
    pacer.reset();
  }

  /** Resumes the playback if it paused because the cluster was idle. A pause by the user stays in effect. */
  export function resumeIfIdle(): void {
    if (pausedForIdle) playing = true;
    idleRounds = 0;
  }

  /**
   * Goes to the next (`step` 1) or previous (`step` -1) key event for which `matches` returns true. If necessary, a
   * running cluster is simulated further to find the event.
   */
  async function jumpToEvent(step: 1 | -1, matches: (k: Mark) => boolean = () => true): Promise<void> {
    playing = false;
    const find = (): Mark | undefined => {
      const all = keyEventsOf(model);
      const i = nextEventIndex(all, at);
      return step > 0 ? all.slice(i).find(matches) : all.slice(0, Math.max(0, i - 1)).findLast(matches);
    };

    // Search at most 30 virtual seconds ahead, or 5 for a student's servers, which are much slower to simulate.
    const limit = time + (model.hasInferredState ? 5e9 : 30e9);
    let mark = find();
    while (!mark && step > 0 && live && canGrow() && model.end < limit) {
      await live.advance(model.end + 2e8);
      mark = find();
    }

    version = model.version;
    if (mark) goToRecord(mark.at);
    else if (step < 0) seek(model.start);
    else if (live) seek(model.end);
  }

  /** Moves forward (`step` 1) or back (`step` -1) by a single record. */
  async function stepRecord(step: 1 | -1): Promise<void> {
    // After the last record, simulate 10 ms at a time until another record appears, for at most 10 virtual seconds.
    while (step > 0 && at >= model.count && live && canGrow() && model.end < time + 10e9)
      await live.advance(model.end + 1e7);
    version = model.version;
    goToRecord(step > 0 ? at : Math.max(model.first, at - 2));
  }

  function selectServer(i: number): void {
    selected = i;
    selectedMessage = 0;
  }

  /** Selects a message, or none if `id` is 0. The playback pauses, so that the message stays in flight. */
  function selectMessage(id: number): void {
    selectedMessage = id;
    onpick?.({ message: id });
    if (id === 0) return;
    selected = -1;
    playing = false;
  }

  /** Selects the next message in flight, wrapping around after the last one. */
  function selectNextMessage(): void {
    const all = [...cluster.flights.values()];
    const f = all[(all.findIndex((g) => g.id === selectedMessage) + 1) % Math.max(1, all.length)];
    selectMessage(f?.id ?? 0);
    statusText = f
      ? `${nodeName(model, f.from)} → ${nodeName(model, f.to)} ${messageText(f.method, f.body, model.run?.formatPayload(f.record))}`
      : m.noMessages;
  }

  function togglePlaying(): void {
    if (!playing && !canGrow() && at >= model.count) seek(model.start);
    playing = !playing;
    pausedForIdle = false;
    if (playing) statusText = '';
  }

  $effect(() => {
    if (!playing) return;
    let last = performance.now();
    const tick = (now: number) => {
      handle = requestAnimationFrame(tick);
      version = model.version;
      advancePlayback(frameDuration(last, now));
      last = now;
    };
    let handle = requestAnimationFrame(tick);
    return () => cancelAnimationFrame(handle);
  });

  let simulating = false;
  /** Starts simulating up to time t in the background, unless a simulation is already in progress. */
  function simulateUpTo(t: number): void {
    if (!live || simulating) return;
    simulating = true;
    void live.advance(t).finally(() => (simulating = false));
  }

  /** Advances the playback by `ms` of real time. It is called in every animation frame. */
  function advancePlayback(ms: number): void {
    const stopTime = time < until ? until : Infinity;
    // `scale` is the number of virtual seconds per real second, or 0 if key events set the pace.
    const scale = Math.max(fastForward && stopTime < Infinity ? 1 : 0, Number(pace) || 0);
    if (scale > 0) {
      pacer.reset();
      const targetTime = Math.min(time + ms * 1e6 * scale, stopTime);
      if (targetTime > model.end) simulateUpTo(targetTime + 5e7 * scale);
      time = Math.min(targetTime, model.end);
      at = Math.max(at, model.countAt(time));
      if (!canGrow() && time >= model.end) playing = false;
      return;
    }

    pacer.pace = { slow: 0.5, fast: 4 }[pace] ?? 1;
    if (!pacer.planNext(model, keyEvents, at, time, canGrow())) {
      if (canGrow()) simulateUpTo(model.end + 1e8);
      else playing = false;
      return;
    }

    const idle = pacer.idle;
    if (idle) {
      statusText = idleCaption(m, model, cluster);
    } else {
      statusText = '';
      idleRounds = 0;
    }

    const before = at;
    const next = pacer.advance(model, at, time, ms);
    if (next.time > stopTime) {
      pacer.reset();
      time = stopTime;
      at = Math.max(before, model.countAt(stopTime));
      return;
    }
    at = next.at;
    time = next.time;

    const keyEvent = keyEvents[nextEventIndex(keyEvents, at) - 1];
    if (at > before && keyEvent && keyEvent.at >= before) {
      const { what, why } = eventCaption(m, model, keyEvent);
      pacer.waitForCaption(what.length + (keyEvent.kind === 'broken' ? why.length : 0));
    }

    // Pause after one stretch of playback without a key event (an idle round). If the cluster has no leader, play a
    // second round first, because a long election timeout may still expire.
    const idleRoundEnded = idle && !pacer.idle;
    if (pauseWhenIdle && idleRoundEnded) {
      const hasLeader = statusText !== '';
      if (!hasLeader) idleRounds++;
      if (hasLeader || idleRounds > 1) {
        playing = false;
        pausedForIdle = true;
      }
    }
  }

  function onKeyDown(e: KeyboardEvent): void {
    const target = e.target as HTMLElement;
    if (e.ctrlKey || e.metaKey || e.altKey || target.closest('input:not([type=range]), select, textarea'))
      return;

    const onButton = target.closest('button, [role=button], input, summary') !== null;
    const onRange = target.closest('input') !== null;
    const shortcuts: Record<string, () => void> = {
      l: () => (view = 'logs'),
      s: () => (view = 'spacetime'),
      e: () => (view = 'events'),
      ...(model.clients > 0 ? { c: () => (view = 'clients') } : {}),
      m: selectNextMessage,
      Escape: () => {
        selected = -1;
        selectedMessage = 0;
        follow = null;
        followTerm = 0;
      },
    };
    if (!onButton) shortcuts[' '] = togglePlaying;
    if (!onRange) {
      shortcuts['ArrowRight'] = () => void (e.shiftKey ? stepRecord(1) : jumpToEvent(1));
      shortcuts['ArrowLeft'] = () => void (e.shiftKey ? stepRecord(-1) : jumpToEvent(-1));
      shortcuts['Home'] = () => seek(model.start);
      shortcuts['End'] = () => seek(live ? furthestTime : model.end);
    }
    for (let i = 0; i < model.servers; i++) shortcuts[String(i + model.firstServer)] = () => selectServer(i);

    const act = shortcuts[e.key.length === 1 ? e.key.toLowerCase() : e.key];
    if (!act) return;
    e.preventDefault();
    act();
  }

  const COMMON_JUMP_KINDS: MarkKind[] = [
    'elected',
    'campaign',
    'committed',
    'broken',
    'crash',
    'restart',
    'network',
    'client',
    'request',
  ];
  /** The kinds of events that the "Jump to the next…" menu offers. */
  const jumpKinds = $derived<MarkKind[]>([
    ...COMMON_JUMP_KINDS,
    ...(model.graded ? [] : ['steppedDown' as const, 'replaced' as const]),
    ...(model.violatingOperations.size > 0 ? ['witness' as const] : []),
    ...(model.run ? ['fault' as const, 'note' as const] : []),
    ...(model.run?.shards.length ? ['configuration' as const] : []),
  ]);
</script>

<div class={['raftlab-frame', { fill }]}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
  <section
    bind:this={root}
    class={['raftlab-player not-content', { fill, details, grouped: model.groupSize > 0 }]}
    aria-label={stage?.label ?? m.player}
    tabindex="0"
    onkeydown={onKeyDown}
  >
    <div class="scene">
      <ClusterView
        {m}
        {model}
        state={cluster}
        t={time}
        lostMessageNs={4e7}
        reducedMotion={prefersReducedMotion.current}
        paused={!playing}
        {selected}
        {selectedMessage}
        {follow}
        {failure}
        {actions}
        {inset}
        onserver={(i) => selectServer(selected === i ? -1 : i)}
        onmessage={(id) => selectMessage(selectedMessage === id ? 0 : id)}
        {ondrag}
        {onpartition}
      />
      <div class="over" bind:contentRect={overlayRect}>
        {@render tools?.()}
        {#if violation}
          {const { what, why } = $derived(eventCaption(m, model, violation))}
          <p class="broken">
            <button type="button" onclick={() => showFailure(violation)}>
              ✸
              <span>{m.brokenBanner(what, Math.round(violation.t / 1e6))}</span>
            </button>
          </p>
          {#if customCaption && reasonOpenAt === at}
            <p class="reason"><b>{what}{m.stop}</b> {why}</p>
          {/if}
        {/if}
      </div>
    </div>
    {#if details}
      <DeferredRender>
        <DetailsPanel
          {m}
          {model}
          state={cluster}
          {time}
          {at}
          {version}
          {selected}
          bind:view
          bind:follow
          bind:followTerm
          {panel}
          {hint}
          ongo={goToRecord}
          onseek={(t) => {
            playing = false;
            seek(t);
          }}
          onjumpviolating={(step) => void jumpToEvent(step, (k) => k.kind === 'witness')}
        />
      </DeferredRender>
    {/if}
    <PlaybackBar
      {m}
      {model}
      keyEvents={revealedEvents}
      {pastEventCount}
      {time}
      {playing}
      {pace}
      {statusText}
      {customCaption}
      {jumpKinds}
      onplay={togglePlaying}
      onstep={(by) => void jumpToEvent(by)}
      ongo={(i) => {
        playing = false;
        if (revealedEvents[i]) goToRecord(revealedEvents[i].at);
        else seek(model.start);
      }}
      onjump={(kind) => void jumpToEvent(1, (k) => isOfKind(model, k, kind))}
      onpace={(p) => {
        pace = p;
        pacer.reset();
      }}
    />
  </section>
</div>
