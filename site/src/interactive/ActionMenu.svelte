<script lang="ts">
  // The menu that InteractivePlayer shows next to the selected server, client or message. Common actions are always
  // visible, and the "⋯" button reveals the others.
  //
  // Each button passes a line such as "crash S1" to the callback `act`. The Go package internal/sim/action defines the
  // syntax of these lines. An action takes effect at the playhead, which is the virtual time on display.
  import { isolationLines, reconnectionLines } from '../cluster/isolation.ts';
  import type { LiveSession } from '../cluster/session.ts';
  import { formatBytes, messageText, nodeName } from '../player/describe.ts';
  import type { ClusterState } from '../player/model.ts';
  import { actionButtonText, actionText, type InteractiveMessages } from './messages.ts';
  import {
    findArgumentRefusal,
    findDelayRefusal,
    findPauseRefusal,
    findProposalRefusal,
    findStateRefusal,
    MAX_COMMANDS,
    MAX_DELAY_MS,
    MAX_PAUSE_MS,
    type Refusal,
  } from './refusals.ts';

  interface Props {
    m: InteractiveMessages;
    session: LiveSession;
    /** The cluster's state at the playhead. */
    state: ClusterState;
    /** The cluster's settings at the playhead, by name. */
    settings: ReadonlyMap<string, string[]>;
    /** The playhead, which is the virtual time on display, in nanoseconds. */
    time: number;
    /** The ID of the selected node, or -1. IDs from model.servers up are clients. */
    selected: number;
    /** The ID of the selected message, or 0. */
    selectedMessage: number;
    /**
     * The suggested next action for the selected node, or ''. While there is a suggestion, the other actions are
     * hidden until the user clicks the "⋯" button.
     */
    suggestedAction: string;
    /** Actions that get their own button, such as "propose * 1 a". A * stands for the selected server. */
    quickActions: readonly string[];
    /** Whether a server's menu begins with a field for any command. Otherwise, the "⋯" button reveals that field. */
    showsProposalField: boolean;
    /** Whether a server's menu is reduced to crashing and restarting. */
    minimalControls: boolean;
    /** Whether the actions behind the "⋯" button are visible. */
    expanded: boolean;
    act: (line: string) => Promise<void>;
    /** Tells the user why a disabled button does nothing. */
    refuse: (reason: Refusal) => void;
  }
  let {
    m,
    session,
    state: cluster,
    settings,
    time,
    selected,
    selectedMessage,
    suggestedAction,
    quickActions,
    showsProposalField,
    minimalControls,
    expanded = $bindable(),
    act,
    refuse,
  }: Props = $props();

  const commandOf = (line: string): string => line.split(' ').slice(3).join(' ');
  const proposedCommands = $derived.by(() => {
    // session.actions is not reactive, so depend on the cluster's state, which changes with every action.
    void cluster;
    return new Set(
      session.actions.flatMap((a) => (a.line.startsWith('propose ') ? [commandOf(a.line)] : [])),
    );
  });
  /** A command that wasn't proposed yet, so that two leaders' entries look different. */
  const unusedCommand = $derived([...'xyzuvw'].find((c) => !proposedCommands.has(c)) ?? 'x');

  // The values of the menu's input fields. An empty number field is null.
  let command = $derived(unusedCommand);
  let commandCount = $state<number | null>(1);
  let delayMs = $state<number | null>(50);
  let key = $state('x');
  let clientValue = $state('1');
  /** The name of the server that a client contacts first, or '' to let the client choose. */
  let firstServer = $state('');
  let pauseMs = $state<number | null>(100);

  const model = $derived(session.model);
  const kind = $derived(session.initialScript.kind);
  const name = (i: number): string => nodeName(model, i);
  const selectedName = $derived(name(selected));
  const node = $derived(cluster.nodes[selected]);
  /** Whether the regular crash or restart button already performs the suggested action. */
  const suggestsCrashOrRestart = $derived(
    suggestedAction === `crash ${selectedName}` || suggestedAction === `restart ${selectedName}`,
  );

  /** The quickActions that apply to the selected node, with * replaced by the node's name. */
  const availableActions = $derived.by(() => {
    const lines = quickActions.flatMap((line) => {
      const [verb, target, ...rest] = line.split(' ');
      if (target !== (selected < model.servers ? '*' : selectedName)) return [];
      return node?.up || selected >= model.servers ? [[verb, selectedName, ...rest].join(' ')] : [];
    });

    // Offer only one "propose" action at a time. Choose the first command that the user has not proposed yet. If all
    // commands were proposed, choose the last command.
    const proposals = lines.filter((line) => line.startsWith('propose '));
    const nextProposal = proposals.find((line) => !proposedCommands.has(commandOf(line))) ?? proposals.at(-1);
    return lines.filter((line) => line === nextProposal || !proposals.includes(line));
  });

  const quickProposal = $derived(availableActions.find((line) => line.startsWith('propose ')));
  const takesProposals = $derived(
    node?.up && (kind === 'raft' || (kind === 'program' && model.clients === 0)),
  );

  const isCut = (from: number, to: number): boolean => cluster.cut[from * model.nodes + to] === 1;
  const otherNodes = $derived([...cluster.nodes.keys()].filter((i) => i !== selected));
  /** The IDs of the nodes whose link with the selected node is cut in at least one direction. */
  const unreachableNodes = $derived(otherNodes.filter((i) => isCut(selected, i) || isCut(i, selected)));
  const unreachableClients = $derived(unreachableNodes.filter((i) => i >= model.servers).map(name));
  // The menu cuts only links between servers, so that a client can still write to a leader that is cut off.
  const reachesServer = $derived(otherNodes.some((i) => i < model.servers && !isCut(selected, i)));
  const hearsServer = $derived(otherNodes.some((i) => i < model.servers && !isCut(i, selected)));
  /** The selected message, if it is in flight at the playhead. */
  const flight = $derived(selectedMessage > 0 ? cluster.flights.get(selectedMessage) : undefined);

  /**
   * The operations that a client can send to this kind of cluster. The collapsed menu shows at most the first two.
   */
  const operations = $derived.by(() => {
    if (kind === 'program')
      return /lock/.test(settings.get('lab')![0]!) ? ['acquire', 'release'] : ['append', 'get', 'put'];
    if (kind === 'lock') return ['lock', 'unlock'];
    if (kind !== 'raft') {
      return [
        { mapreduce: 'job', gfs: 'read', vmft: 'request' }[settings.get('variant')?.[0] ?? ''] ?? 'job',
      ];
    }
    return [
      'put',
      'get',
      ...(settings.has('sessions') ? ['add'] : []),
      'lock',
      'unlock',
      ...(settings.has('leaseMs') ? ['write'] : []),
    ];
  });

  /** The selected client's operation that has no result yet, if any. */
  const pendingOperation = $derived(
    [...cluster.operations.values()].find((o) => o.client === selected && !o.result),
  );
  /**
   * Whether the selected client is sending requests automatically at the playhead. The action "work C1 100" starts
   * such requests, with pauses of 100 ms, and "work C1 0" stops them.
   */
  const hasWorkload = $derived.by(() => {
    // session.actions is not reactive, so depend on the cluster's state, which changes with every action.
    void cluster;
    const last = session.actions.findLast((a) => a.at <= time && a.line.startsWith(`work ${selectedName} `));
    return last !== undefined && !last.line.endsWith(' 0');
  });

  /** Returns the fields that a client's operation takes, in the order in which its action lists them. */
  function argumentsOf(op: string): { key?: string; value?: string } {
    if (op === 'put' || op === 'add' || op === 'append') return { key, value: clientValue };
    if (op === 'write') return { value: clientValue };
    return op === 'get' || op === 'read' ? { key } : {};
  }
</script>

<!--
  A button that is disabled while its action can't work. It uses aria-disabled, so that it keeps the keyboard focus, and
  a press can give the reason. `knownRefusal` is a reason that the caller has found, such as an empty field.
-->
{#snippet actionButton(label: string, line: string, knownRefusal?: Refusal)}
  {const refusal = $derived(findStateRefusal(line, selected, cluster) ?? knownRefusal)}
  <button
    type="button"
    aria-disabled={refusal && true}
    onclick={() => (refusal ? refuse(refusal) : act(line))}
  >
    {label}
  </button>
{/snippet}

{#snippet operationButton(op: string)}
  {const args = $derived(argumentsOf(op))}
  {@render actionButton(
    m.operations[op] ?? op,
    ['client', selectedName, op, firstServer || '-', ...Object.values(args)].join(' '),
    findArgumentRefusal(args),
  )}
{/snippet}

{#snippet expandButton()}
  <button
    type="button"
    aria-expanded={expanded}
    aria-label={m.more}
    title={m.more}
    onclick={() => (expanded = !expanded)}
  >
    ⋯
  </button>
{/snippet}

{#snippet crashOrRestartButton()}
  {#if node?.up}
    <button
      type="button"
      class={{ now: suggestsCrashOrRestart }}
      onclick={() => act(`crash ${selectedName}`)}
    >
      {m.crash}
    </button>
  {:else}
    <button
      type="button"
      class={{ now: suggestsCrashOrRestart }}
      onclick={() => act(`restart ${selectedName}`)}
    >
      {m.restart}
    </button>
  {/if}
{/snippet}

<!-- A form, so that Enter in a field proposes. It is `novalidate`, because `refuse` explains an invalid field. -->
{#snippet proposalForm()}
  {const count = $derived(expanded ? commandCount : 1)}
  {const refusal = $derived(findProposalRefusal(command, count))}
  <form
    class="group"
    novalidate
    onsubmit={(e) => {
      e.preventDefault();
      if (refusal) refuse(refusal);
      else void act(`propose ${selectedName} ${count} ${command}`);
    }}
  >
    <button type="submit" aria-disabled={refusal && true}>{m.propose}</button>
    <input
      class="short"
      aria-label={m.value}
      bind:value={command}
      maxlength="40"
      autocapitalize="off"
      autocomplete="off"
    >
    {#if expanded}
      <label>
        × <input class="short" type="number" min="1" max={MAX_COMMANDS} bind:value={commandCount}>
        <span class="sr-only">{m.times}</span>
      </label>
    {/if}
  </form>
{/snippet}

{#snippet quickButtons()}
  {#each availableActions.filter((line) => line !== quickProposal) as line (line)}
    {@render actionButton(actionButtonText(m, line), line)}
  {/each}
{/snippet}

<div class="actions" data-panel="target">
  {#if suggestedAction && !(expanded && suggestsCrashOrRestart)}
    <button type="button" class="now" onclick={() => act(suggestedAction)}>
      {actionText(m, suggestedAction)}
    </button>
  {/if}
  {#if suggestedAction && !expanded}
    {@render expandButton()}
  {:else if selectedMessage > 0}
    {#if flight}
      <b
        >{m.message(
          `${name(flight.from)} → ${name(flight.to)} ${model.graded ? flight.method : messageText(flight.method, flight.body)}`,
        )}</b
      >
      <button type="button" onclick={() => act(`dropMessage ${selectedMessage}`)}>{m.drop}</button>
      {@render actionButton(m.delay, `delayMessage ${selectedMessage} ${delayMs}`, findDelayRefusal(delayMs))}
      {@render actionButton(
        m.duplicate,
        `duplicateMessage ${selectedMessage} ${delayMs}`,
        findDelayRefusal(delayMs),
      )}
      <label><input type="number" min="0" max={MAX_DELAY_MS} bind:value={delayMs}> {m.ms}</label>
    {:else}
      <span>{m.refusals.messageGone}</span>
    {/if}
  {:else if selected >= model.servers}
    {@render quickButtons()}
    {#if availableActions.length === 0}
      {#each operations.slice(0, 2) as op (op)}
        {@render operationButton(op)}
      {/each}
    {/if}
    {#if operations.includes('get') || operations.includes('read')}
      {@render expandButton()}
      {#if expanded}
        {#each operations.slice(availableActions.length === 0 ? 2 : 0) as op (op)}
          {@render operationButton(op)}
        {/each}
        <label>{m.key} <input class="short" bind:value={key}></label>
        {#if operations.includes('put')}
          <label>{m.value} <input class="short" bind:value={clientValue}></label>
        {/if}
        {#if kind === 'raft'}
          <label>
            {m.askFirst}
            <select bind:value={firstServer}>
              <option value="">{m.askAsKnown}</option>
              {#each { length: model.servers } as _, i (i)}
                <option value={name(i)}>{name(i)}</option>
              {/each}
            </select>
          </label>
          {#if hasWorkload}
            <button type="button" onclick={() => act(`work ${selectedName} 0`)}>{m.rest}</button>
          {:else}
            {@render actionButton(m.work, `work ${selectedName} ${pauseMs}`, findPauseRefusal(pauseMs))}
            <label
              >{m.everyMs}
              <input class="short" type="number" min="1" max={MAX_PAUSE_MS} bind:value={pauseMs}></label
            >
          {/if}
        {/if}
      {/if}
    {/if}
    {#if pendingOperation}
      <span class="hint"
        >{m.waits(
          `${m.operations[pendingOperation.name] ?? pendingOperation.name} ${formatBytes(pendingOperation.argument)}`,
        )}</span
      >
    {/if}
  {:else if minimalControls}
    {@render crashOrRestartButton()}
  {:else}
    {#if takesProposals && showsProposalField}
      {@render proposalForm()}
    {:else if quickProposal}
      {@render actionButton(actionButtonText(m, quickProposal), quickProposal)}
    {/if}
    {@render crashOrRestartButton()}
    {#if reachesServer || hearsServer}
      <button type="button" onclick={() => act(isolationLines(selectedName))}>{m.isolate}</button>
    {/if}
    {#if unreachableNodes.length > 0}
      <button type="button" onclick={() => act(reconnectionLines(selectedName, unreachableClients))}>
        {m.heal}
      </button>
    {/if}
    {@render quickButtons()}
    {@render expandButton()}
    {#if expanded}
      {#if kind === 'raft' && node?.up && !availableActions.includes(`timeOut ${selectedName}`)}
        {@render actionButton(m.timeOut, `timeOut ${selectedName}`)}
      {/if}
      {#if takesProposals && !showsProposalField}
        {@render proposalForm()}
      {/if}
      {@render actionButton(
        m.muffle,
        `cut ${selectedName} all`,
        reachesServer ? undefined : 'linksUnchanged',
      )}
      {@render actionButton(m.deafen, `cut all ${selectedName}`, hearsServer ? undefined : 'linksUnchanged')}
      {#if node?.up}
        <select
          aria-label={m.crashAfter}
          value=""
          onchange={(e) => {
            const point = e.currentTarget.value;
            e.currentTarget.value = '';
            void act(`crash ${selectedName} ${point}`);
          }}
        >
          <option value="" disabled>{m.crashAfter}</option>
          {#each Object.entries(m.crashPoints) as [point, label] (point)}
            <option value={point}>{label}</option>
          {/each}
        </select>
      {/if}
    {/if}
  {/if}
</div>

<style>
  .actions,
  .group {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
    align-items: center;
  }
  /* A long menu scrolls, so that it fits below the servers. The cluster view sets --menu-height. */
  .actions {
    box-sizing: border-box;
    max-block-size: var(--menu-height);
    margin: -5px;
    padding: 5px;
    overflow-y: auto;
  }
  /* On a phone, this height leaves the third row partly visible, as a hint that there is more. */
  @container (max-width: 30rem) {
    .actions {
      max-block-size: min(7rem, var(--menu-height, 7rem));
    }
  }
  .hint {
    padding-inline: 0.4rem;
    color: var(--quiet);
  }
  label {
    font-size: var(--s1);
    white-space: nowrap;
  }
  input {
    inline-size: 4.5rem;
    min-block-size: 36px;
    padding: 0.2rem 0.4rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
  }
  .short {
    box-sizing: border-box;
    inline-size: 3.6rem;
  }
</style>
