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
  let reached = $state(model.end);
  const pacer = new Pacer();
  /** It has stopped by itself, after so many rounds in which nothing happened. */
  let rested = false;
  let rounds = 0;
  /** More records can come. */
  const grows = (): boolean => live !== undefined && !live.ended;

  const rewritten = $derived.by(() => {
    void version;
    return model.rewriteCount;
  });
  /** While an action forks the history, `at` can be past the last record. */
  const known = $derived.by(() => {
    void version;
    return Math.min(at, model.count);
  });
  // A live cluster runs ahead all the time. That changes nothing about what has happened.
  const cluster = $derived.by(() => {
    void rewritten;
    return model.stateAfter(known);
  });
  const keyEvents = $derived.by(() => {
    void version;
    return keyEventsOf(model);
  });
  const pastEventCount = $derived(nextEventIndex(keyEvents, at));
  /** How many beats were shown. */
  const shown = $derived(
    live ? Math.max(pastEventCount, nextEventIndex(keyEvents, model.countAt(reached))) : keyEvents.length,
  );
  const seen = $derived.by(() => {
    void rewritten;
    return untrack(() => keyEvents).slice(0, shown); // what is ahead of them may change
  });
  /** The moment of a failure, unless the page tells it. */
  const broken = $derived(model.hasInferredState ? undefined : seen.find((k) => k.kind === 'broken'));

  /** The stage's inset for one row of tools, and the greatest height of such a row, px. */
  const INSET = 30;
  const ROW = 44;
  let overlay = $state<DOMRectReadOnly>();
  /** The cluster moves down if the failure's banner needs further rows. */
  const inset = $derived.by(() => {
    if (broken) return INSET + Math.max(0, Math.ceil(overlay?.height ?? 0) - ROW);
    return tools ? INSET : 0;
  });

  $effect(() => {
    if (time > reached) reached = time;
  });
  $effect(() => {
    atLatest = time >= reached;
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
    rested = false;
    onpick?.({ record: i });
  }

  /** The value of `at` for which the viewer has opened the failure's reason, or -1. */
  let reasonAt = $state(-1);

  /** Goes to a failure. If news hides the caption, this also opens or closes the reason below the banner. */
  function showFailure(failure: Mark): void {
    const wasOpen = reasonAt === at;
    goToRecord(failure.at);
    reasonAt = wasOpen ? -1 : at;
  }

  /** Shows the present of a model that was changed from outside. */
  export function refresh(): void {
    version = model.version;
    at = Math.min(at, model.count);
    time = Math.min(time, model.end);
    reached = time;
    statusText = '';
    pacer.reset();
  }

  /** Plays on, unless the viewer has paused. */
  export function resumeIfIdle(): void {
    if (rested) playing = true;
    rounds = 0;
  }

  /** Goes to the next beat, also to one of a kind; a live cluster runs there. */
  async function jump(step: 1 | -1, wanted: (k: Mark) => boolean = () => true): Promise<void> {
    playing = false;
    const find = (): Mark | undefined => {
      const all = keyEventsOf(model);
      const i = nextEventIndex(all, at);
      return step > 0 ? all.slice(i).find(wanted) : all.slice(0, Math.max(0, i - 1)).findLast(wanted);
    };
    const limit = time + (model.hasInferredState ? 5e9 : 30e9); // a student's servers take much longer
    let mark = find();
    while (!mark && step > 0 && live && grows() && model.end < limit) {
      await live.advance(model.end + 2e8);
      mark = find();
    }
    version = model.version;
    if (mark) goToRecord(mark.at);
    else if (step < 0) seek(model.start);
    else if (live) seek(model.end);
  }

  /** One record on or back, for those who want to see everything. */
  async function record(step: 1 | -1): Promise<void> {
    while (step > 0 && at >= model.count && live && grows() && model.end < time + 10e9)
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
  function nextMessage(): void {
    const all = [...cluster.flights.values()];
    const f = all[(all.findIndex((g) => g.id === selectedMessage) + 1) % Math.max(1, all.length)];
    selectMessage(f?.id ?? 0);
    statusText = f
      ? `${nodeName(model, f.from)} → ${nodeName(model, f.to)} ${messageText(f.method, f.body, model.run?.formatPayload(f.record))}`
      : m.noMessages;
  }

  function play(): void {
    if (!playing && !grows() && at >= model.count) seek(model.start);
    playing = !playing;
    rested = false;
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
      move(Math.min(now - last, 100));
      last = now;
    };
    let handle = requestAnimationFrame(tick);
    return () => cancelAnimationFrame(handle);
  });

  let busy = false;
  /** The cluster runs ahead up to t while the clock goes on. */
  function ahead(t: number): void {
    if (!live || busy) return;
    busy = true;
    void live.advance(t).finally(() => (busy = false));
  }

  /** Moves the moment shown on by ms of real time. */
  function move(ms: number): void {
    const stop = time < until ? until : Infinity;
    const scale = Math.max(fastForward && stop < Infinity ? 1 : 0, Number(pace) || 0);
    if (scale > 0) {
      pacer.reset();
      const due = Math.min(time + ms * 1e6 * scale, stop);
      if (due > model.end) ahead(due + 5e7 * scale);
      time = Math.min(due, model.end);
      at = Math.max(at, model.countAt(time));
      if (!grows() && time >= model.end) playing = false;
      return;
    }
    pacer.pace = { slow: 0.5, fast: 4 }[pace] ?? 1;
    if (!pacer.planNext(model, keyEvents, at, time, grows())) {
      if (grows()) ahead(model.end + 1e8);
      else playing = false;
      return;
    }
    const idle = pacer.idle;
    if (idle) {
      // A deposed leader may not know it yet.
      const terms = cluster.nodes.map((n) => (n.up && n.full && n.role === Role.Leader ? n.term : 0));
      const newest = Math.max(...terms);
      const leader = nodeName(model, terms.indexOf(newest));
      statusText = newest === 0 ? '' : model.graded ? m.leads(leader, newest) : m.idle(leader);
    } else {
      statusText = '';
      rounds = 0;
    }
    const before = at;
    const next = pacer.advance(model, at, time, ms);
    if (next.time > stop) {
      pacer.reset();
      time = stop;
      at = Math.max(before, model.countAt(stop));
      return;
    }
    ({ at, time } = next);
    const keyEvent = keyEvents[nextEventIndex(keyEvents, at) - 1];
    if (at > before && keyEvent && keyEvent.at >= before) {
      const { what, why } = eventCaption(m, model, keyEvent);
      pacer.waitForCaption(what.length + (keyEvent.kind === 'broken' ? why.length : 0));
    }
    // Without a leader, a long timeout may still run out.
    if (pauseWhenIdle && idle && !pacer.idle && (statusText !== '' || ++rounds > 1)) {
      playing = false;
      rested = true;
    }
  }

  function key(e: KeyboardEvent): void {
    const target = e.target as HTMLElement;
    if (e.ctrlKey || e.metaKey || e.altKey || target.closest('input:not([type=range]), select, textarea'))
      return;
    const onButton = target.closest('button, [role=button], input, summary') !== null;
    const onRange = target.closest('input') !== null;
    const actions: Record<string, () => void> = {
      l: () => (view = 'logs'),
      s: () => (view = 'spacetime'),
      e: () => (view = 'events'),
      ...(model.clients > 0 ? { c: () => (view = 'clients') } : {}),
      m: nextMessage,
      Escape: () => {
        selected = -1;
        selectedMessage = 0;
        follow = null;
        followTerm = 0;
      },
    };
    if (!onButton) actions[' '] = play;
    if (!onRange) {
      actions['ArrowRight'] = () => void (e.shiftKey ? record(1) : jump(1));
      actions['ArrowLeft'] = () => void (e.shiftKey ? record(-1) : jump(-1));
      actions['Home'] = () => seek(model.start);
      actions['End'] = () => seek(live ? reached : model.end);
    }
    for (let i = 0; i < model.servers; i++) actions[String(i + model.firstServer)] = () => selectServer(i);
    const act = actions[e.key.length === 1 ? e.key.toLowerCase() : e.key];
    if (!act) return;
    e.preventDefault();
    act();
  }

  const JUMPS: MarkKind[] = [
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
    ...JUMPS,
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
    onkeydown={key}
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
      <div class="over" bind:contentRect={overlay}>
        {@render tools?.()}
        {#if broken}
          {@const { what, why } = eventCaption(m, model, broken)}
          <p class="broken" role="alert">
            <button type="button" onclick={() => showFailure(broken)}>
              ✸
              <span>{m.brokenBanner(what, Math.round((model.failedAt ?? broken.t) / 1e6))}</span>
            </button>
          </p>
          {#if customCaption && reasonAt === at}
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
          onjumpviolating={(step) => void jump(step, (k) => k.kind === 'witness')}
        />
      </DeferredRender>
    {/if}
    <PlaybackBar
      {m}
      {model}
      keyEvents={seen}
      {pastEventCount}
      {time}
      {playing}
      {pace}
      {statusText}
      {customCaption}
      {jumpKinds}
      onplay={play}
      onstep={(by) => void jump(by)}
      ongo={(i) => {
        playing = false;
        if (seen[i]) goToRecord(seen[i].at);
        else seek(model.start);
      }}
      onjump={(kind) => void jump(1, (k) => k.kind === kind || (kind === 'client' && k.kind === 'witness'))}
      onpace={(p) => {
        pace = p;
        pacer.reset();
      }}
    />
  </section>
</div>
