<script lang="ts">
  // Shows a decoded Go value as an indented tree. ServerDetails uses it for messages and saved states.
  import { formatValue, type Plain } from './decodedRun.ts';
  import ValueTree from './ValueTree.svelte';

  interface Props {
    /**
     * The value has one of four forms. In the last three, `t` is the name of the Go type.
     * - A scalar is a string.
     * - A struct lists its fields in `f`.
     * - A map lists its key/value pairs in `m`.
     * - A list has its length in `n`, and its last elements in `e`.
     */
    value: Plain;
    /** The label before the value, such as a field name or a map key. */
    name?: string;
  }
  let { value, name = '' }: Props = $props();
  const type = $derived(typeof value === 'string' ? '' : (value.t ?? ''));
</script>

{#if typeof value === 'string'}
  <div class="row">
    {#if name}
      <b>{name}</b>
    {/if} <span>{value || '""'}</span>
  </div>
{:else if 'f' in value}
  <div class="row">
    {#if name}
      <b>{name}</b>
    {/if} <i>{type}</i>
  </div>
  <div class="in">
    {#each value.f as [field, v] (field)}
      <ValueTree name={field} value={v} />
    {/each}
  </div>
{:else if 'm' in value}
  <div class="row">
    {#if name}
      <b>{name}</b>
    {/if} <i>{type}</i> <span>{value.m.length}×</span>
  </div>
  <div class="in">
    {#each value.m as [k, v], i (i)}
      <ValueTree name={formatValue(k, 40)} value={v} />
    {/each}
  </div>
{:else}
  <div class="row">
    {#if name}
      <b>{name}</b>
    {/if} <i>{type}</i> <span>{value.n === 0 ? '[]' : `${value.n}×`}</span>
  </div>
  {#if value.n > 0}
    <div class="in list">
      {#if value.n > value.e.length}
        <div class="row"><i>… {value.n - value.e.length}</i></div>
      {/if}
      {#each value.e as v, i (i)}
        <div class="row"><b>[{value.n - value.e.length + i}]</b> <span>{formatValue(v)}</span></div>
      {/each}
    </div>
  {/if}
{/if}

<style>
  .row {
    overflow-wrap: anywhere;
  }
  .in {
    margin-inline-start: 1rem;
    border-inline-start: 1px solid var(--line);
    padding-inline-start: 0.5rem;
  }
  .list {
    max-height: 14rem;
    overflow-y: auto;
  }
  b {
    font-weight: 600;
    margin-inline-end: 0.3rem;
  }
  i {
    color: var(--quiet);
    font-style: normal;
  }
  span {
    font-family: ui-monospace, monospace;
  }
</style>
