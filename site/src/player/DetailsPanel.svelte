<script lang="ts">
  // What the stage has no room for, in tabs: logs, space-time, events, clients.
  import type { Snippet } from 'svelte';
  import ClientHistory from './ClientHistory.svelte';
  import EventList from './EventList.svelte';
  import { VIOLATION_MARKER } from './format.ts';
  import Legend from './Legend.svelte';
  import LogTable from './LogTable.svelte';
  import type { PlayerMessages } from './messages.ts';
  import type { ClusterState, Model } from './model.ts';
  import ShardTable from './ShardTable.svelte';
  import SpaceTime from './SpaceTime.svelte';
  import type { PanelTab } from './view.ts';

  interface Props {
    m: PlayerMessages;
    model: Model;
    state: ClusterState;
    time: number;
    at: number;
    version: number;
    selected: number;
    view: PanelTab;
    follow: { index: number; term: number } | null;
    followTerm: number;
    /** Shown instead of the logs, which a student's servers do not show. */
    panel?: { label: string; body: Snippet<[ClusterState, number]> } | undefined;
    ongo: (record: number) => void;
    onseek: (t: number) => void;
    /** Goes to the operation that shows how a property broke, next before or after. */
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
    ongo,
    onseek,
    onjumpviolating,
  }: Props = $props();

  const uid = $props.id();
  let root: HTMLElement;
  /** Of the clients' operations only those that show how the property broke. */
  let onlyViolating = $state(false);
  /** log10 of the space-time diagram's width in ms. */
  let zoom = $state(2.8);

  const greatestTerm = $derived(Math.max(0, ...cluster.nodes.map((n) => n.term)));
  /** The term that can be followed: the selected server's, if it has one. */
  const termToFollow = $derived(cluster.nodes[selected]?.term || greatestTerm);
  const hasShards = $derived((model.run?.shards.length ?? 0) > 0);
  const tabs = $derived([
    ['logs', panel?.label ?? m.logs],
    ...(model.hasInferredState ? [['entries', m.logs] as const] : []),
    ['spacetime', m.spaceTime],
    ['events', m.events],
    ...(model.clients > 0 ? [['clients', m.history] as const] : []),
    ...(hasShards ? [['shards', m.shards] as const] : []),
  ] as const);

  /** Shows all operations of the witness in the diagram, at the moment of the last one. */
  function zoomToViolatingOperations(): void {
    const all = [...model.violatingOperations.values()];
    const last = model.marks.findLast((k) => k.kind === 'witness');
    if (!last) return;
    const from = Math.min(...all.map((o) => o.call));
    zoom = Math.min(4.5, Math.max(1, Math.log10(((last.t - from) * 1.4) / 1e6)));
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
      <SpaceTime
        {m}
        {model}
        t={time}
        {version}
        {selected}
        {follow}
        {followTerm}
        {onlyViolating}
        bind:zoom
        {onseek}
      />
    {:else if view === 'clients'}
      <ClientHistory {m} {model} t={time} {at} {version} {selected} {onlyViolating} {ongo} />
    {:else if view === 'shards'}
      <ShardTable {m} shardState={model.run?.shardsBefore(at)} served={model.groupSize > 0} />
    {:else}
      <EventList {m} {model} {at} {version} {selected} {follow} {followTerm} {ongo} />
    {/if}
  </div>
  <Legend {m} {model} state={cluster} />
</div>
