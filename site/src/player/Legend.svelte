<script lang="ts">
  // The legend at the bottom of the details panel. It explains the symbols that the cluster view currently shows.
  import { termColourIndex, VIOLATION_MARKER } from './format.ts';
  import { type LegendItem, visibleLegendItems } from './legendItems.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { ClusterState, Model } from './model.ts';
  import { Role } from './trace.ts';

  let { m, model, state: cluster }: { m: PlayerMessages; model: Model; state: ClusterState } = $props();

  /** The symbols have the colour of this term, like most of the servers. */
  const highestTerm = $derived(Math.max(0, ...cluster.nodes.map((n) => n.term)));
  const hasGroups = $derived(model.groupSize > 0);
  const names: Record<LegendItem, string | undefined> = $derived({
    follower: m.roles[Role.Follower],
    leader: m.roles[Role.Leader],
    candidate: m.roles[Role.Candidate],
    preCandidate: m.roles[Role.PreCandidate],
    down: m.down,
    committed: m.entryCommitted,
    uncommitted: m.entryOpen,
    heartbeat: m.heartbeat,
    ballot: m.ballot,
    vote: m.vote,
    refusal: m.refusal,
  });
</script>

<ul class="legend t{termColourIndex(highestTerm)}" aria-label={m.legend}>
  {#each visibleLegendItems(model, cluster) as item (item)}
    <li>
      <svg viewBox="-13 -13 26 26" aria-hidden="true">
        {#if item === 'follower' || item === 'down'}
          <circle class={item === 'down' ? 'down' : 'full'} r="9" />
        {:else if item === 'leader'}
          <path class="full" d="M-11 -9L-5 -4L0 -11L5 -4L11 -9L9 10L-9 10Z" />
        {:else if item === 'candidate' || item === 'preCandidate'}
          <path class={item === 'candidate' ? 'full' : 'open'} d="M0 -11L11 0L0 11L-11 0Z" />
        {:else if item === 'committed' || item === 'uncommitted'}
          <rect
            class={item === 'committed' ? 'full' : 'open'}
            x="-10"
            y="-10"
            width="20"
            height="20"
            rx="4"
          />
        {:else if item === 'vote'}
          <circle class="full" r="6" />
        {:else if item === 'heartbeat'}
          <circle class="open" r="5" />
        {:else if item === 'ballot'}
          <circle class="open" r="9" />
          <text y="4.5">?</text>
        {:else}
          <circle class="open" r="9" />
          <path class="open" d="M-4 4L4 -4" />
        {/if}
      </svg>
      {names[item]}
    </li>
  {/each}
  {#if hasGroups}
    {#each ['serves', 'waits', 'extra'] as const as part (part)}
      <li>
        <svg viewBox="-13 -13 26 26" aria-hidden="true">
          <rect class="shard {part}" x="-8" y="-9" width="16" height="18" rx="3" />
        </svg>{m.shardSigns[part]}
      </li>
    {/each}
    <li class="long">{m.fromZeroInGroup}</li>
  {/if}
  {#if model.violatingOperations.size > 0}
    <li class="long">{VIOLATION_MARKER} {m.witnessOf}</li>
  {/if}
</ul>

<style>
  .legend {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 1rem;
    margin: auto 0 0;
    padding: 0.6rem 1rem;
    list-style: none;
    background: var(--sunk);
    border-block-start: 1px solid var(--line);
    color: var(--quiet);
    font-size: var(--s1);
  }
  .legend:not(:has(li)) {
    display: none;
  }
  li {
    display: flex;
    align-items: center;
    gap: 0.4rem;
  }
  .long {
    flex-basis: 100%;
  }
  svg {
    inline-size: 24px;
    flex: none;
  }
  .full {
    fill: var(--t);
  }
  .open {
    fill: var(--plate);
    stroke: var(--t);
    stroke-width: 2.5;
  }
  rect.open {
    fill: color-mix(in srgb, var(--t) 20%, var(--plate));
  }
  .shard {
    fill: var(--plate);
    stroke: var(--edge);
    stroke-width: 1.5;
  }
  .serves {
    fill: var(--ink);
  }
  .waits {
    stroke-dasharray: 3 2;
  }
  .extra {
    fill: var(--now);
  }
  text {
    fill: var(--ink);
    font-size: 12px;
    font-weight: 750;
    text-anchor: middle;
  }
  .down {
    fill: none;
    stroke: var(--edge);
    stroke-width: 2;
  }
</style>
