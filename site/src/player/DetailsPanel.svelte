<script lang="ts">
  // The player's side panel. Its tabs show the logs, the space-time diagram, the events, the clients' operations and
  // the shards. The legend is below them.
  import type { Snippet } from 'svelte';
  import EventList from './EventList.svelte';
  import { VIOLATION_MARKER } from './format.ts';
  import Legend from './Legend.svelte';
  import LogTable from './LogTable.svelte';
  import type { PlayerMessages } from './messages.ts';
  import type { ClusterState, Model } from './model.ts';
  import ShardTable from './ShardTable.svelte';
  import { getStage } from './stage.ts';
  import type { PanelTab } from './view.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    state: ClusterState;
    /** The playback position in virtual ns. */
    time: number;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** Counts the model's changes. The model is not reactive, so reading this prop is what triggers updates. */
    version: number;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** The open tab of the details panel. */
    view: PanelTab;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** The term that the user chose to highlight, or 0. */
    followTerm: number;
    /**
     * Content to show in the first tab instead of the log table. It is used for a student's servers, which don't
     * report their logs.
     */
    panel?: { label: string; body: Snippet<[ClusterState, number]> } | undefined;
    /** The page's advice on what to do next. It stands above the tabs. */
    hint?: Snippet | undefined;
    /** Moves the player to just after the record with the given number. */
    ongo: (record: number) => void;
    /** Moves the player to time t, in ns. */
    onseek: (t: number) => void;
    /** Goes to the next (1) or previous (-1) of the client operations that demonstrate the violation. */
    onjumpviolating: (step: 1 | -1) => void;
  }
  let {
    m,
    model,
    state: cluster,
    time,
    at,
    version,
    selected,
    view = $bindable(),
    follow = $bindable(),
    followTerm = $bindable(),
    panel,
    hint,
    ongo,
    onseek,
    onjumpviolating,
  }: Props = $props();

  const uid = $props.id();
  let root: HTMLElement;
  /** Whether to show only the client operations that demonstrate the violation. */
  let onlyViolating = $state(false);
  const stage = getStage();
  /** The zoom, in steps of 0.1, at which the space-time diagram reaches back to time 0. */
  const zoomForWholeRun = $derived(Math.ceil(10 * Math.log10(time / 0.8e6)) / 10);
  const defaultZoom = $derived(stage?.showsWholeRun ? Math.max(2.8, Math.min(4.5, zoomForWholeRun)) : 2.8);
  /** The zoom that the user chose, or null. */
  let chosenZoom = $state<number | null>(null);
  /** The base-10 logarithm of the space-time diagram's time span in ms. For example, 3 shows one second. */
  const zoom = $derived(chosenZoom ?? defaultZoom);

  const greatestTerm = $derived(Math.max(0, ...cluster.nodes.map((n) => n.term)));
  /** The term that the "Follow term" button offers: the selected server's term, or else the highest one. */
  const termToFollow = $derived(cluster.nodes[selected]?.term || greatestTerm);
  const hasShards = $derived((model.run?.shards.length ?? 0) > 0);
  const tabs = $derived([
    ['logs', panel?.label ?? m.logs],
    ...(panel && model.hasLogs ? [['entries', m.logs] as const] : []),
    ['spacetime', m.spaceTime],
    ['events', m.events],
    ...(model.clients > 0 ? [['clients', m.history] as const] : []),
    ...(hasShards ? [['shards', m.shards] as const] : []),
  ] as const);

  /**
   * Moves the player to the last client operation involved in the violation, and zooms the space-time diagram so that
   * all operations involved are visible.
   */
  function zoomToViolatingOperations(): void {
    const all = [...model.violatingOperations.values()];
    const last = model.marks.findLast((k) => k.kind === 'witness');
    if (!last) return;

    const from = Math.min(...all.map((o) => o.call));
    chosenZoom = Math.min(4.5, Math.max(1, Math.log10(((last.t - from) * 1.4) / 1e6)));
    ongo(last.at);
  }

  function onTabKeyDown(e: KeyboardEvent): void {
    const step = e.key === 'ArrowRight' ? 1 : e.key === 'ArrowLeft' ? -1 : 0;
    if (step === 0) return;
    e.preventDefault();
    e.stopPropagation();

    const i = tabs.findIndex(([id]) => id === view);
    view = tabs[(i + step + tabs.length) % tabs.length]![0];
    root.querySelector<HTMLElement>(`[role=tab][data-view=${view}]`)?.focus();
  }
</script>

<div class="side" bind:this={root}>
  {@render hint?.()}
  <div class="tabs" role="tablist" aria-label={m.player}>
    {#each tabs as [id, label] (id)}
      <button
        type="button"
        role="tab"
        id="{uid}-tab-{id}"
        data-view={id}
        aria-selected={view === id}
        aria-controls="{uid}-panel"
        tabindex={view === id ? 0 : -1}
        onclick={() => (view = id)}
        onkeydown={onTabKeyDown}
      >
        {label}
      </button>
    {/each}
  </div>
  {#if follow || followTerm > 0}
    <p class="following">
      {follow ? m.following(follow.index, follow.term) : m.followingTerm(followTerm)}
      <button
        type="button"
        onclick={() => {
          follow = null;
          followTerm = 0;
        }}
      >
        {m.stopFollowing}
      </button>
    </p>
  {:else if greatestTerm > 0 && (view === 'spacetime' || view === 'events')}
    <p class="following">
      <button type="button" onclick={() => (followTerm = termToFollow)}>{m.followTerm(termToFollow)}</button>
    </p>
  {/if}
  {#if model.violatingOperations.size > 0 && (view === 'clients' || view === 'spacetime')}
    <p class="following witness-bar">
      <span>{VIOLATION_MARKER} {m.witness}</span>
      <button type="button" aria-pressed={onlyViolating} onclick={() => (onlyViolating = !onlyViolating)}>
        {m.witnessOnly(model.violatingOperations.size)}
      </button>
      {#if view === 'spacetime'}
        <button type="button" onclick={zoomToViolatingOperations}>{m.witnessFit}</button>
      {/if}
      <button
        type="button"
        aria-label={m.witnessBefore}
        title={m.witnessBefore}
        onclick={() => onjumpviolating(-1)}
      >
        ← {VIOLATION_MARKER}
      </button>
      <button
        type="button"
        aria-label={m.witnessAfter}
        title={m.witnessAfter}
        onclick={() => onjumpviolating(1)}
      >
        {VIOLATION_MARKER} →
      </button>
    </p>
  {/if}
  <div class="panel {view}" role="tabpanel" id="{uid}-panel" aria-labelledby="{uid}-tab-{view}">
    {#if view === 'logs' && panel}
      {@render panel.body(cluster, at)}
    {:else if view === 'logs' || view === 'entries'}
      <LogTable
        {m}
        {model}
        state={cluster}
        {follow}
        onfollow={(f) => {
          follow = f;
          followTerm = 0;
        }}
      />
    {:else if view === 'spacetime'}
      <!-- The two diagrams load on demand, because they are large and most visits never open them. -->
      {#await import('./SpaceTime.svelte') then { default: SpaceTime }}
        <SpaceTime
          {m}
          {model}
          t={time}
          {version}
          {selected}
          {follow}
          {followTerm}
          {onlyViolating}
          bind:zoom={() => zoom, (value) => (chosenZoom = value)}
          {onseek}
        />
      {/await}
    {:else if view === 'clients'}
      {#await import('./ClientHistory.svelte') then { default: ClientHistory }}
        <ClientHistory {m} {model} t={time} {at} {version} {selected} {onlyViolating} {ongo} />
      {/await}
    {:else if view === 'shards'}
      <ShardTable {m} shardState={model.run?.shardsBefore(at)} served={model.groupSize > 0} />
    {:else}
      <EventList {m} {model} {at} {version} {selected} {follow} {followTerm} {ongo} />
    {/if}
  </div>
  <Legend {m} {model} state={cluster} />
</div>
