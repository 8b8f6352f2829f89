<script lang="ts">
  // The "Shards" tab of the details panel. For each shard, it lists the owning group, and the groups that actually
  // serve the shard at the playback position. A row is highlighted if the serving groups differ from the owner.
  import type { ShardStep } from '../base/go.d.ts';
  import type { PlayerMessages } from './messages.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    /** The current placement of the shards, if known. */
    shardState: ShardStep | undefined;
    /** Whether to show the "Served by" column. It is false if the run consists of the shard controller alone. */
    served: boolean;
  }
  let { m, shardState, served }: Props = $props();

  const name = (group: number): string => (group > 0 ? m.group(group) : m.noGroup);
</script>

<table>
  <caption>
    {m.configuration(shardState?.config ?? 0)}
  </caption>
  <thead>
    <tr>
      <th scope="col">{m.shard}</th>
      <th scope="col">{m.belongsTo}</th>
      {#if served}
        <th scope="col">{m.servedBy}</th>
      {/if}
    </tr>
  </thead>
  <tbody>
    {#each shardState?.groups as group, shard (shard)}
      {const serving = $derived(shardState!.serving[shard]!)}
      <tr class={{ moving: served && String(serving) !== String(group || '') }}>
        <th scope="row">{shard}</th>
        <td>{name(group)}</td>
        {#if served}
          <td>{serving.map(name).join(', ') || m.noGroup}</td>
        {/if}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    inline-size: 100%;
    border-collapse: collapse;
  }
  caption {
    padding-block-end: 0.3rem;
    font-weight: 700;
    text-align: start;
  }
  caption::first-letter {
    text-transform: uppercase;
  }
  th,
  td {
    padding: 0.2rem 0.5rem;
    border-block-end: 1px solid var(--line);
    text-align: start;
  }
  .moving {
    background: var(--now-soft);
  }
  @media (forced-colors: active) {
    .moving {
      outline: 2px solid Highlight;
      outline-offset: -2px;
    }
  }
</style>
