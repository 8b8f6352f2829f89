<script lang="ts">
  // One run of a cluster, recorded or live: the stage, the dock with its clock, and
  // the panel. The parts know one moment each; only the player knows the clock.
  import { onMount, type Snippet, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import ClusterView from './ClusterView.svelte';
  import DeferredRender from './DeferredRender.svelte';
  import DetailsPanel from './DetailsPanel.svelte';
  import { describeRecord, messageText, nodeName } from './describe.ts';
  import { playerMessages } from './messages.ts';
  import type { ClusterState, Mark, MarkKind, Model } from './model.ts';
  import PlaybackBar from './PlaybackBar.svelte';
  import { eventCaption, keyEventsOf, nextEventIndex, Pacer } from './playback.ts';
  import { Role } from './trace.ts';
  import type { PanelTab, PickedItem } from './view.ts';
  import './tokens.css';
  import './player.css';

  /** What makes a live cluster go on. Both append to the model. */
  export interface LiveSource {
    /** Runs the cluster up to virtual time t, or as far as it gets in a frame. */
    advance(t: number): Promise<void>;
    /** It goes no further. */
    readonly ended: boolean;
  }

  interface Props {
    model: Model;
    lang: Lang;
    live?: LiveSource | undefined;
    playing?: boolean;
    /** Stops once nothing more happens. */
    pauseWhenIdle?: boolean;
    /** Plays up to this moment, ns. */
    until?: number;
    /** On the way there, it doesn't stop at each event. */
    fastForward?: boolean;
    /** The moment shown, ns. */
    time?: number;
    /** How many records have happened at the moment shown. */
    at?: number;
    /** Nothing that was ever shown lies ahead of the moment shown. */
    atLatest?: boolean;
    selected?: number;
    selectedMessage?: number;
    ondrag?: ((from: number, to: number) => void) | undefined;
    onpartition?: ((groups: [number[], number[]]) => void) | undefined;
    onpick?: ((picked: PickedItem) => void) | undefined;
    /** What can be done to what is selected. */
    actions?: Snippet | undefined;
    /** Shown over the stage, at its top. */
    tools?: Snippet | undefined;
    /** Shown instead of a caption. */
    customCaption?: Snippet | undefined;
    /** Shown instead of the logs, which a student's servers do not show: with a name, from the state after the first `at` records. */
    panel?: { label: string; body: Snippet<[ClusterState, number]> } | undefined;
    /** Opens with this view in the panel. */
    view?: PanelTab;
    /** Fills its container. Otherwise the player has a height of its choice. */
    fill?: boolean;
    /** The panel is shown. */
    details?: boolean;
  }
  let {
    model,
    lang,
    live,
    playing = $bindable(false),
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
    view = $bindable('logs'),
    fill = false,
    details = true,
  }: Props = $props();

  // A message that is chosen is told in the panel.
  $effect(() => {
    if (panel && selectedMessage > 0) view = 'logs';
  });

  const m = $derived(playerMessages(lang));
  let version = $state(0);
  let follow = $state<{ index: number; term: number } | null>(null);
  let followTerm = $state(0);
  let reducedMotion = $state(false);
  /** How it plays: beat by beat, or to scale, as virtual seconds a second. */
  let pace = $state('normal');
  /** Said in the dock instead of the last beat. */
  let statusText = $state('');
  /** The latest moment that was shown. */
  // svelte-ignore state_referenced_locally
  let furthestTime = $state(model.end);
  const pacer = new Pacer();
  /** It has stopped by itself, after so many rounds in which nothing happened. */
  let pausedForIdle = false;
  let idleRounds = 0;
  /** More records can come. */
  const canGrow = (): boolean => live !== undefined && !live.ended;

  const rewriteCount = $derived.by(() => {
    void version;
    return model.rewriteCount;
  });
  /** While an action forks the history, `at` can be past the last record. */
  const clampedAt = $derived.by(() => {
    void version;
    return Math.min(at, model.count);
  });
  // A live cluster runs ahead all the time. That changes nothing about what has happened.
  const cluster = $derived.by(() => {
    void rewriteCount;
    return model.stateAfter(clampedAt);
  });
  const keyEvents = $derived.by(() => {
    void version;
    return keyEventsOf(model);
  });
  const pastEventCount = $derived(nextEventIndex(keyEvents, at));
  /** How many beats were shown. */
  const revealedEventCount = $derived(
    live
      ? Math.max(pastEventCount, nextEventIndex(keyEvents, model.countAt(furthestTime)))
      : keyEvents.length,
  );
  const revealedEvents = $derived.by(() => {
    void rewriteCount;
    return untrack(() => keyEvents).slice(0, revealedEventCount); // what is ahead of them may change
  });
  /** The moment of a failure, unless the page tells it. */
  const violation = $derived(
    model.hasInferredState ? undefined : revealedEvents.find((k) => k.kind === 'broken'),
  );

  /** The stage's inset for one row of tools, and the greatest height of such a row, px. */
  const INSET = 30;
  const TOOL_ROW_HEIGHT = 44;
  let overlayRect = $state<DOMRectReadOnly>();
  /** The cluster moves down if the failure's banner needs further rows. */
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

  export function seek(t: number): void {
    onpick?.({ message: 0 });
    time = Math.min(Math.max(t, model.start), Math.max(model.end, 0));
    at = model.countAt(time);
    statusText = '';
    pacer.reset();
  }

  /** Shows the moment after record number i. */
  export function goToRecord(i: number): void {
    const r = model.record(i);
    if (!r) return;
    version = model.version;
    playing = false;
    at = i + 1;
    time = r.t;
    statusText = model.markAt(i) ? '' : describeRecord(m, model, r, i);
    pacer.reset();
    pausedForIdle = false;
    onpick?.({ record: i });
  }

  /** The value of `at` for which the viewer has opened the failure's reason, or -1. */
  let reasonOpenAt = $state(-1);

  /** Goes to a failure. If news hides the caption, this also opens or closes the reason below the banner. */
  function showFailure(failure: Mark): void {
    const wasOpen = reasonOpenAt === at;
    goToRecord(failure.at);
    reasonOpenAt = wasOpen ? -1 : at;
  }

  /** Shows the present of a model that was changed from outside. */
  export function refresh(): void {
    version = model.version;
    at = Math.min(at, model.count);
    time = Math.min(time, model.end);
    furthestTime = time;
    statusText = '';
    pacer.reset();
  }

  /** Plays on, unless the viewer has paused. */
  export function resumeIfIdle(): void {
    if (pausedForIdle) playing = true;
    idleRounds = 0;
  }

  /** Goes to the next beat, also to one of a kind; a live cluster runs there. */
  async function jumpToEvent(step: 1 | -1, matches: (k: Mark) => boolean = () => true): Promise<void> {
    playing = false;
    const find = (): Mark | undefined => {
      const all = keyEventsOf(model);
      const i = nextEventIndex(all, at);
      return step > 0 ? all.slice(i).find(matches) : all.slice(0, Math.max(0, i - 1)).findLast(matches);
    };
    const limit = time + (model.hasInferredState ? 5e9 : 30e9); // a student's servers take much longer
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

  /** One record on or back, for those who want to see everything. */
  async function stepRecord(step: 1 | -1): Promise<void> {
    while (step > 0 && at >= model.count && live && canGrow() && model.end < time + 10e9)
      await live.advance(model.end + 1e7);
    version = model.version;
    goToRecord(step > 0 ? at : Math.max(model.first, at - 2));
  }

  function selectServer(i: number): void {
    selected = i;
    selectedMessage = 0;
  }

  /** A message is acted on while it is under way, so time stops. */
  function selectMessage(id: number): void {
    selectedMessage = id;
    onpick?.({ message: id });
    if (id === 0) return;
    selected = -1;
    playing = false;
  }

  /** Selects the messages under way one after another. */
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

  onMount(() => {
    const query = matchMedia('(prefers-reduced-motion: reduce)');
    const onchange = () => (reducedMotion = query.matches);
    onchange();
    query.addEventListener('change', onchange);
    return () => query.removeEventListener('change', onchange);
  });

  $effect(() => {
    if (!playing) return;
    let last = performance.now();
    const tick = (now: number) => {
      handle = requestAnimationFrame(tick);
      version = model.version;
      advancePlayback(Math.min(now - last, 100));
      last = now;
    };
    let handle = requestAnimationFrame(tick);
    return () => cancelAnimationFrame(handle);
  });

  let simulating = false;
  /** The cluster runs ahead up to t while the clock goes on. */
  function simulateUpTo(t: number): void {
    if (!live || simulating) return;
    simulating = true;
    void live.advance(t).finally(() => (simulating = false));
  }

  /** Moves the moment shown on by ms of real time. */
  function advancePlayback(ms: number): void {
    const stopTime = time < until ? until : Infinity;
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
      // A deposed leader may not know it yet.
      const terms = cluster.nodes.map((n) => (n.up && n.full && n.role === Role.Leader ? n.term : 0));
      const highestTerm = Math.max(...terms);
      const leader = nodeName(model, terms.indexOf(highestTerm));
      statusText = highestTerm === 0 ? '' : model.graded ? m.leads(leader, highestTerm) : m.idle(leader);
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
    ({ at, time } = next);
    const keyEvent = keyEvents[nextEventIndex(keyEvents, at) - 1];
    if (at > before && keyEvent && keyEvent.at >= before) {
      const { what, why } = eventCaption(m, model, keyEvent);
      pacer.waitForCaption(what.length + (keyEvent.kind === 'broken' ? why.length : 0));
    }
    // Without a leader, a long timeout may still run out.
    if (pauseWhenIdle && idle && !pacer.idle && (statusText !== '' || ++idleRounds > 1)) {
      playing = false;
      pausedForIdle = true;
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
  const jumpKinds = $derived<MarkKind[]>([
    ...COMMON_JUMP_KINDS,
    ...(model.violatingOperations.size > 0 ? ['witness' as const] : []),
    ...(model.run ? ['fault' as const, 'note' as const] : []),
    ...(model.run?.shards.length ? ['configuration' as const] : []),
  ]);
</script>

<div class="raftlab-frame" class:fill>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
  <section
    class="raftlab-player not-content"
    class:fill
    class:details
    class:grouped={model.groupSize > 0}
    aria-label={m.player}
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
        {reducedMotion}
        paused={!playing}
        {selected}
        {selectedMessage}
        {follow}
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
          {@const { what, why } = eventCaption(m, model, violation)}
          <p class="broken" role="alert">
            <button type="button" onclick={() => showFailure(violation)}>
              ✸
              <span>{m.brokenBanner(what, Math.round((model.failedAt ?? violation.t) / 1e6))}</span>
            </button>
          </p>
          {#if customCaption && reasonOpenAt === at}
            <p class="reason" role="status"><b>{what}{m.stop}</b> {why}</p>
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
      onjump={(kind) =>
        void jumpToEvent(1, (k) => k.kind === kind || (kind === 'client' && k.kind === 'witness'))}
      onpace={(p) => {
        pace = p;
        pacer.reset();
      }}
    />
  </section>
</div>
