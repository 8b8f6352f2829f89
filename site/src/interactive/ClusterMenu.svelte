<script lang="ts">
  // The "⋯" menu in the toolbar of InteractivePlayer. It contains the less common controls for the whole cluster: the
  // settings, partitions and individual links, the status of the safety properties, and the user's past actions.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { groupActions } from '../cluster/isolation.ts';
  import type { LiveSession } from '../cluster/session.ts';
  import { formatMilliseconds, nodeName } from '../player/describe.ts';
  import { Kind } from '../player/trace.ts';
  import { actionText, type InteractiveMessages } from './messages.ts';
  import chineseNames from './propertyNames.zh.json';
  import Settings from './Settings.svelte';

  interface Props {
    m: InteractiveMessages;
    lang: Lang;
    session: LiveSession;
    /** The cluster's settings at the playhead, by name. */
    settings: ReadonlyMap<string, string[]>;
    /** The cut links at the playhead, as in ClusterState. */
    cut: Uint8Array;
    /**
     * Counts the session's changes. The session is not reactive, so derived values read this counter to stay current.
     */
    version: number;
    /** Performs an action, such as "cut S0 S1". */
    act: (line: string) => Promise<void>;
    /** Partitions the network into two groups of node IDs. */
    partition: (groups: [number[], number[]]) => void;
    /** Moves the playhead to time t, in virtual nanoseconds. */
    onseek: (t: number) => void;
    /** Extra content for the top of the menu. */
    menuItems?: Snippet | undefined;
  }
  let { m, lang, session, settings, cut, version, act, partition, onseek, menuItems }: Props = $props();

  // The inputs of the network section: the two ends of a link, and each node's side of a partition.
  let from = $state(0);
  let to = $state(1);
  const inFirstGroup = $state<boolean[]>([]);

  const model = $derived(session.model);
  const kind = $derived(session.initialScript.kind);
  const name = (i: number): string => nodeName(model, i);
  const nodes = $derived(Array.from({ length: model.nodes }, (_, i) => i));
  const isCut = $derived(cut[from * model.nodes + to] === 1);
  const firstGroup = $derived(nodes.filter((i) => inFirstGroup[i]));
  const secondGroup = $derived(nodes.filter((i) => !inFirstGroup[i]));
  const userActions = $derived.by(() => {
    void version;
    return groupActions(session.userActions);
  });

  /** The five properties in Figure 3 of the Raft paper, plus the rule that a server votes only once per term. */
  /** The keys are the properties that the playground checks. `make reports` generates the file. */
  const CHINESE_NAMES: Record<string, string> = chineseNames;
  const properties = $derived(
    Object.keys(CHINESE_NAMES).filter((property) => property !== 'Fresh Reads' || model.clients > 0),
  );
  /** The time of each violated property's first violation, by property name. */
  const violationTimes = $derived.by(() => {
    void version;
    const times = new Map<string, number>();
    for (const k of model.marks) {
      const r = k.kind === 'broken' ? model.record(k.at) : undefined;
      if (r?.kind === Kind.Violation && !times.has(r.name)) times.set(r.name, r.t);
    }
    return times;
  });

  /** Whether the menu is open. A closed menu does not render its content, so it costs no time during playback. */
  let open = $state(false);
  /** The history lists only this many of the most recent actions. */
  const MAX_LISTED_ACTIONS = 30;
</script>

<details class="menu" bind:open>
  <summary aria-label={m.tools} title={m.tools}>⋯</summary>
  {#if open}
    <div class="sheet">
      {@render menuItems?.()}
      {#if kind !== 'program'}
        <details>
          <summary>{m.settings}</summary>
          <Settings {m} {kind} servers={model.servers} clients={model.clients} {settings} onset={act} />
        </details>
      {/if}
      <details>
        <summary>{m.network}</summary>
        <fieldset class="row">
          <legend>{m.split}</legend>
          <span>{m.splitHelp}</span>
          {#each nodes as i (i)}
            <label><input type="checkbox" bind:checked={inFirstGroup[i]}> {name(i)}</label>
          {/each}
          <button
            type="button"
            disabled={firstGroup.length === 0 || secondGroup.length === 0}
            onclick={() => partition([firstGroup, secondGroup])}
          >
            {m.split}
          </button>
        </fieldset>
        <fieldset class="row">
          <legend>{m.cut}</legend>
          <label>
            {m.from}
            <select bind:value={from}>
              {#each nodes as i (i)}
                <option value={i}>{name(i)}</option>
              {/each}
            </select>
          </label>
          <label>
            {m.to}
            <select bind:value={to}>
              {#each nodes as i (i)}
                <option value={i}>{name(i)}</option>
              {/each}
            </select>
          </label>
          <!-- One button has both jobs, so that it keeps the keyboard focus. -->
          <button
            type="button"
            disabled={from === to}
            onclick={() => act(`${isCut ? 'heal' : 'cut'} ${name(from)} ${name(to)}`)}
          >
            {isCut ? m.healOne : m.cut}
          </button>
        </fieldset>
      </details>
      {#if kind === 'raft'}
        <details open={violationTimes.size > 0}>
          <summary>{m.properties}{violationTimes.size > 0 ? ` ✸ ${violationTimes.size}` : ' ✓'}</summary>
          <ul>
            {#each properties as p (p)}
              {const violationTime = $derived(violationTimes.get(p))}
              <li class={{ bad: violationTime !== undefined }}>
                {violationTime === undefined ? '✓' : '✸'} {lang === 'zh' ? CHINESE_NAMES[p] : p}:
                {violationTime === undefined ? m.holds : m.broke(formatMilliseconds(violationTime))}
              </li>
            {/each}
          </ul>
        </details>
      {/if}
      <details>
        <summary>{m.history}{userActions.length > 0 ? ` (${userActions.length})` : ''}</summary>
        {#if userActions.length === 0}
          <p>{m.nothingDone}</p>
        {:else}
          <ol class="history">
            {#each userActions.slice(-MAX_LISTED_ACTIONS) as a, i (i)}
              <li>
                <button type="button" onclick={() => onseek(a.at)}>{formatMilliseconds(a.at)} {m.ms}</button>
                {actionText(m, a.line)}
              </li>
            {/each}
          </ol>
        {/if}
      </details>
    </div>
  {/if}
</details>

<style>
  .menu > summary {
    display: grid;
    place-items: center;
    min-block-size: 36px;
    min-inline-size: 44px;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font-weight: 700;
    list-style: none;
  }
  .menu > summary::-webkit-details-marker {
    display: none;
  }
  /* The sheet starts at the edge of the toolbar. If it started at its button, it would leave a narrow window. */
  .sheet {
    position: absolute;
    z-index: 5;
    inset-block-start: calc(100% + 6px);
    inset-inline-start: 0;
    display: grid;
    gap: 0.5rem;
    inline-size: min(36rem, 100%);
    max-block-size: 60vh;
    overflow: auto;
    padding: 0.8rem;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 14px;
    box-shadow: 0 12px 36px rgb(12 24 29 / 0.2);
  }
  summary {
    font-weight: 600;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem 0.7rem;
    align-items: center;
    margin: 0.4rem 0 0;
    border: 1px solid var(--line);
    border-radius: 8px;
  }
  ul,
  ol {
    display: grid;
    gap: 0.2rem;
    margin: 0.3rem 0 0;
    padding: 0;
    list-style: none;
  }
  .bad {
    color: var(--broken);
    font-weight: 700;
  }
</style>
