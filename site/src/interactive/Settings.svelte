<script lang="ts">
  // The settings section of ClusterMenu: sliders and switches that change the configuration of a running cluster.
  import { DEFAULT_SETTINGS, SWITCHES } from './defaultSettings.ts';
  import type { InteractiveMessages } from './messages.ts';

  interface Props {
    m: InteractiveMessages;
    /** The kind of cluster, such as "raft" or "lock". It determines which settings are offered. */
    kind: string;
    servers: number;
    clients: number;
    /** The settings at the playhead, by name. For example, "electionMs" may map to ["150", "300"]. */
    settings: ReadonlyMap<string, string[]>;
    /** Called with the action that applies a change, such as "set loss 0.1". */
    onset: (line: string) => void;
  }
  let { m, kind, servers, clients, settings, onset }: Props = $props();

  /** Returns the value of a setting. For a range, i selects the minimum (0) or the maximum (1). */
  const textOf = (name: string, i = 0): string => settings.get(name)?.[i] ?? DEFAULT_SETTINGS[name]![i]!;
  const numberOf = (name: string, i = 0): number => Number(textOf(name, i));

  /** The slider that is being dragged, and the value under its thumb. The value takes effect on release. */
  let dragged = $state<{ name: string; i: number; value: number }>();
  function endDrag(): void {
    dragged = undefined;
  }
  /** Returns the number to show next to a slider. */
  const shownNumber = (name: string, i = 0): number =>
    dragged?.name === name && dragged.i === i ? dragged.value : numberOf(name, i);

  const RANGES: { name: string; max: number; step: number; raftOnly: boolean }[] = [
    { name: 'electionMs', max: 2000, step: 5, raftOnly: true },
    { name: 'latencyMs', max: 500, step: 1, raftOnly: false },
  ];

  /** Sets a range's minimum (i = 0) or maximum (i = 1) to v. The other end moves too if the two would cross. */
  function setRangeEnd(name: string, i: number, v: number): void {
    const ends = [numberOf(name, 0), numberOf(name, 1)];
    ends[i] = v;
    if (i === 0) ends[1] = Math.max(v, ends[1]!);
    else ends[0] = Math.min(v, ends[0]!);

    // The minimum election timeout must be longer than the heartbeat interval.
    if (name === 'electionMs') ends[0] = Math.max(ends[0]!, numberOf('heartbeatMs') + 1);
    ends[1] = Math.max(ends[0]!, ends[1]!);
    onset(`set ${name} ${ends[0]} ${ends[1]}`);
  }
</script>

<!-- A drag that ends where it began fires no change event. -->
<svelte:window onpointerup={endDrag} onpointercancel={endDrag} />

{#snippet choice(name: string, values: string[])}
  <label class="setting">
    <span>{m.set[name]}</span>
    <select value={textOf(name)} onchange={(e) => onset(`set ${name} ${e.currentTarget.value}`)}>
      {#each values as value (value)}
        <option {value}>{m.choices[value]}</option>
      {/each}
    </select>
  </label>
{/snippet}

<div class="settings" onchange={endDrag}>
  {#each RANGES as r (r.name)}
    {#if kind === 'raft' || !r.raftOnly}
      <div class="setting">
        <span>{m.set[r.name]}</span>
        {#each [m.least, m.most] as end, i (i)}
          <label>
            {end}
            <input
              type="range"
              min={r.name === 'electionMs' ? 10 : 0}
              max={r.max}
              step={r.step}
              value={numberOf(r.name, i)}
              aria-label="{m.set[r.name]}, {end}"
              aria-valuetext="{numberOf(r.name, i)} {m.ms}"
              oninput={(e) => (dragged = { name: r.name, i, value: e.currentTarget.valueAsNumber })}
              onchange={(e) => setRangeEnd(r.name, i, Number(e.currentTarget.value))}
            >
            <span class="value" aria-hidden="true">{shownNumber(r.name, i)} {m.ms}</span>
          </label>
        {/each}
      </div>
    {/if}
  {/each}
  {#if kind === 'raft'}
    <label class="setting">
      <span>{m.set['heartbeatMs']}</span>
      <input
        type="range"
        min="1"
        max={Math.min(5000, Math.max(2, numberOf('electionMs') - 1))}
        value={numberOf('heartbeatMs')}
        aria-valuetext="{numberOf('heartbeatMs')} {m.ms}"
        oninput={(e) => (dragged = { name: 'heartbeatMs', i: 0, value: e.currentTarget.valueAsNumber })}
        onchange={(e) => onset(`set heartbeatMs ${e.currentTarget.value}`)}
      >
      <span class="value" aria-hidden="true">{shownNumber('heartbeatMs')} {m.ms}</span>
    </label>
  {/if}
  <label class="setting">
    <span>{m.set['loss']}</span>
    <input
      type="range"
      min="0"
      max="0.9"
      step="0.05"
      value={numberOf('loss')}
      aria-valuetext="{Math.round(numberOf('loss') * 100)} %"
      oninput={(e) => (dragged = { name: 'loss', i: 0, value: e.currentTarget.valueAsNumber })}
      onchange={(e) => onset(`set loss ${e.currentTarget.value}`)}
    >
    <span class="value" aria-hidden="true">{Math.round(shownNumber('loss') * 100)} %</span>
  </label>
  {#if kind === 'raft'}
    <label class="setting">
      <span>{m.set['maxPending']}</span>
      <input
        type="number"
        min="0"
        max="1000"
        value={numberOf('maxPending')}
        onchange={(e) => onset(`set maxPending ${Number(e.currentTarget.value) || 0}`)}
      >
    </label>
    {#if settings.has('members')}
      <label class="setting">
        <span>{m.set['members']}</span>
        <!--
          Use a drop-down list. A number input would pass 4 on its way from 3 to 5, and so start an unwanted
          membership change.
        -->
        <select value={numberOf('members')} onchange={(e) => onset(`set members ${e.currentTarget.value}`)}>
          {#each { length: servers } as _, i (i)}
            <option value={i + 1}>{i + 1}</option>
          {/each}
        </select>
      </label>
    {/if}
    {#if clients > 0}
      {@render choice('reads', ['log', 'index', 'leader', 'any'])}
    {/if}
    <div class="switches">
      {#each SWITCHES as name (name)}
        <label>
          <input
            type="checkbox"
            checked={textOf(name) === 'true'}
            onchange={(e) => onset(`set ${name} ${e.currentTarget.checked}`)}
          >
          {m.set[name]}
        </label>
      {/each}
    </div>
  {:else if kind === 'lock'}
    {@render choice('policy', ['waitForBoth', 'goOnAlone'])}
  {/if}
</div>

<style>
  .settings {
    display: grid;
    gap: 0.5rem;
    padding-top: 0.4rem;
  }
  .setting {
    display: grid;
    grid-template-columns: minmax(9rem, 13rem) minmax(0, 1fr) 4rem;
    gap: 0.3rem 0.8rem;
    align-items: center;
  }
  /* Each end of a range gets a whole row, because a task may ask for 150 ms on a scale that goes up to 2000. */
  .setting label {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: 2.2rem minmax(0, 1fr) 4rem;
    gap: 0.8rem;
    align-items: center;
    white-space: nowrap;
  }
  select {
    grid-column: span 2;
  }
  .value {
    text-align: end;
    white-space: nowrap;
  }
  .setting input[type="range"] {
    width: 100%;
    min-width: 5rem;
  }
  .switches {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem 1.2rem;
  }
  input[type="number"] {
    width: 6rem;
    padding: 0.3rem;
    border: 1px solid var(--line);
    border-radius: 5px;
    background: var(--plate);
    color: var(--ink);
  }
  @container (max-width: 40rem) {
    .setting {
      grid-template-columns: minmax(0, 1fr) 4rem;
    }
    .setting > span {
      grid-column: 1 / -1;
    }
  }
</style>
