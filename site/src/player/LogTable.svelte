<script lang="ts">
  // The "Logs" tab of the details panel: a table with one row per server and one column per log index. The rows are
  // grouped by network partition.
  import { localEntryText, nodeName } from './describe.ts';
  import { termColour, termTextColour } from './format.ts';
  import { findSides } from './layout.ts';
  import type { PlayerMessages } from './messages.ts';
  import { type ClusterState, type Model, shownCommit } from './model.ts';
  import { Role } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    state: ClusterState;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** Called when the user clicks an entry to highlight it, or with null when the highlight is removed. */
    onfollow: (entry: { index: number; term: number } | null) => void;
  }
  let { m, model, state: cluster, follow, onfollow }: Props = $props();

  let width = $state(420);
  /** The number of entries that fit into a row. An entry takes 54 px, and the other columns take 95 px. */
  const columnCount = $derived(Math.min(7, Math.max(3, Math.floor((width - 95) / 54))));
  const servers = $derived(cluster.nodes.slice(0, model.servers));
  const lastIndexes = $derived(servers.map((n) => n.base + n.log.length));
  const highestIndex = $derived(Math.max(0, ...lastIndexes));
  /** The last log index on the current page of the table, or null to keep showing the newest entries. */
  let pageEnd = $state<number | null>(null);
  /**
   * The log indexes to show as columns. While the table shows the newest entries, it also has columns for the last
   * entries of shorter logs, so that the rows of lagging servers aren't empty.
   */
  const indexes = $derived.by(() => {
    const end = Math.min(pageEnd ?? highestIndex, highestIndex);
    const shown = new Set<number>();
    if (pageEnd === null)
      for (const i of [...new Set(lastIndexes)].sort((a, b) => b - a).slice(0, 4)) shown.add(i);
    for (let i = end; i > 0 && shown.size < columnCount; i--) shown.add(i);
    return [...shown].filter((i) => i > 0).sort((a, b) => a - b);
  });
  const partitions = $derived(findSides(model.servers, (a, b) => cluster.cut[a * model.nodes + b] === 1));

  /** Returns the ID of the partition's leader with the highest term, or -1 if it has no leader. */
  function leaderOf(partition: number[]): number {
    const leaders = partition.filter((i) => servers[i]!.up && servers[i]!.role === Role.Leader);
    return leaders.sort((a, b) => servers[b]!.term - servers[a]!.term)[0] ?? -1;
  }

  /** Returns a text such as "2 of 3". Only running members count, because only they can form a majority. */
  function describeSize(partition: number[], leader: number): string {
    const deciders = leader < 0 ? partition : [leader];
    const members =
      Math.max(0, ...deciders.flatMap((i) => model.members(i, servers[i]!))) || model.initialMembers;
    return m.groupOf(partition.filter((i) => i < members && servers[i]!.up).length, members);
  }

  function movePage(by: number): void {
    const to = (pageEnd ?? highestIndex) + by;
    pageEnd = to >= highestIndex ? null : Math.max(columnCount, to);
  }
</script>

{#if highestIndex === 0}
  <p class="none">{m.noLogs}</p>
{:else}
  <div class="frame" bind:clientWidth={width}>
    <table>
      <thead>
        <tr>
          <th scope="col">{m.server}</th>
          {#each indexes as index (index)}
            <th scope="col"><span class="sr-only">{m.index} </span>{index}</th>
          {/each}
          <th scope="col" class="match" title={m.matchTitle}>{m.match}</th>
        </tr>
      </thead>
      <tbody>
        {#each partitions as partition (partition[0])}
          {const leader = $derived(leaderOf(partition))}
          <tr>
            <td class="group" colspan={indexes.length + 2}>
              <b>{describeSize(partition, leader)}</b>
              {leader < 0 ? m.noLeader : m.ledBy(nodeName(model, leader), servers[leader]!.term)}
            </td>
          </tr>
          {#each partition as i (i)}
            {const n = $derived(servers[i]!)}
            <tr class={{ down: !n.up }}>
              <th scope="row">{nodeName(model, i)}{n.up && n.role === Role.Leader ? ' ♛' : ''}</th>
              {#each indexes as index (index)}
                {const e = $derived(n.log[index - n.base - 1])}
                <td>
                  {#if e?.term === 0}
                    <span class="gone" title={m.unread}>?</span>
                  {:else if e}
                    {const command = $derived(localEntryText(m, model, e.data) || '∅')}
                    {const committed = $derived(index <= shownCommit(n))}
                    {const applied = $derived(n.up && index <= n.applied)}
                    {const followed = $derived(follow?.index === index && follow.term === e.term)}
                    <button
                      type="button"
                      class={{ open: !committed, followed }}
                      style:--term={termColour(e.term)}
                      style:--on-term={termTextColour(e.term)}
                      aria-pressed={followed}
                      aria-label="{m.entry(index, e.term, `${command} ${m.termShort(e.term)}`)}, {applied
                        ? m.entryApplied
                        : committed
                          ? m.entryCommitted
                          : m.entryOpen}"
                      title={m.entry(index, e.term, localEntryText(m, model, e.data))}
                      onclick={() => onfollow(followed ? null : { index, term: e.term })}
                    >
                      <b>{command}</b> <span>{m.termShort(e.term)}</span>
                    </button>
                  {:else if index <= n.base}
                    <span class="gone" title={m.compacted(n.base)}>≡</span>
                  {/if}
                </td>
              {/each}
              <td class="match">
                {leader >= 0 && i !== leader ? cluster.match[leader * model.nodes + i] || '' : ''}
              </td>
            </tr>
          {/each}
        {/each}
      </tbody>
    </table>
  </div>
  {#if highestIndex > columnCount}
    <p class="pages">
      <button
        type="button"
        disabled={(pageEnd ?? highestIndex) <= columnCount}
        onclick={() => movePage(-columnCount)}
      >
        ← {m.earlier}
      </button>
      <button type="button" disabled={pageEnd === null} onclick={() => movePage(columnCount)}>
        {m.later} →
      </button>
    </p>
  {/if}
{/if}

<style>
  .frame {
    position: relative;
    overflow-x: auto;
  }
  .group {
    padding: 0.5rem 0 0.1rem;
    font-weight: 400;
    text-align: start;
    color: var(--quiet);
  }
  .group b {
    color: var(--ink);
  }
  .match {
    color: var(--quiet);
    font-weight: 500;
  }
  table {
    border-collapse: separate;
    border-spacing: 3px;
    font-size: 0.8rem;
  }
  th,
  td {
    padding: 0;
    text-align: center;
    font-weight: 600;
  }
  th[scope="row"] {
    padding-inline-end: 0.4rem;
    white-space: nowrap;
    text-align: start;
  }
  td:not(.group, .match) {
    min-width: 3.1rem;
    height: 2.3rem;
  }
  td button {
    background: var(--term);
    color: var(--on-term);
    position: relative;
    width: 100%;
    min-width: 3.1rem;
    max-width: 5.5rem;
    height: 2.3rem;
    padding: 1px 3px;
    border: 2px solid var(--term);
    border-radius: 3px;
    cursor: pointer;
    font: inherit;
    line-height: 1.1;
    display: block;
    overflow: hidden;
  }
  td button span {
    font-size: 0.7rem;
  }
  td button > * {
    display: block;
    white-space: nowrap;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  td button.open {
    background: var(--plate);
    color: var(--ink);
  }
  td button.followed {
    outline: 3px solid var(--now);
    outline-offset: 1px;
  }
  .gone {
    color: var(--quiet);
  }
  .down th {
    text-decoration: line-through;
  }
  .down button {
    filter: grayscale(1);
  }
  .pages {
    display: flex;
    justify-content: space-between;
    margin: 0.3rem 0 0;
  }
  .none {
    color: var(--quiet);
  }
  @media (forced-colors: active) {
    /* An entry's fill shows its term, and whether it is committed. */
    td button {
      forced-color-adjust: none;
    }
  }
</style>
