<script lang="ts">
  // The player's picture of the cluster at one point in time: the nodes, the messages in flight and the cut links.
  // stageLayout.ts and layout.ts compute the geometry, and stageGestures.svelte.ts interprets clicks and drags.
  import { type Snippet, untrack } from 'svelte';
  import DeferredRender from './DeferredRender.svelte';
  import {
    localOperationText,
    messageText,
    nodeName,
    noteText,
    resultText,
    serverCaption,
  } from './describe.ts';
  import { operationCard } from './failureLabels.ts';
  import type { Point } from './geometry.ts';
  import { groupName, groupNumber } from './groups.ts';
  import { COMPACT_WIDTH, heightBelowServers, messagePath, positionPopover } from './layout.ts';
  import MessageArrow from './MessageArrow.svelte';
  import MessageIcon from './MessageIcon.svelte';
  import type { PlayerMessages } from './messages.ts';
  import {
    type ClusterState,
    fullRingOf,
    type InFlightMessage,
    type Model,
    type NodeState,
    shownCommit,
    timerLeft,
  } from './model.ts';
  import NetworkView from './NetworkView.svelte';
  import ServerGroup from './ServerGroup.svelte';
  import ServerIcon from './ServerIcon.svelte';
  import StageActor from './StageActor.svelte';
  import StageLabels from './StageLabels.svelte';
  import StageLog from './StageLog.svelte';
  import StagePointers from './StagePointers.svelte';
  import StageScenery from './StageScenery.svelte';
  import { sceneryBoxes, sceneryFontSize } from './scenery.ts';
  import { describeCuts } from './spoken.ts';
  import { getStage, type Spotlight } from './stage.ts';
  import { onActivationKey, onSyntheticClick, StageGestures } from './stageGestures.svelte.ts';
  import { placeLabels } from './stageLabels.ts';
  import { computeStageLayout, fitNote, ROW, stageSizes } from './stageLayout.ts';
  import { alignedIndexes, alignLog, describeLog, layOutLog } from './stageLog.ts';
  import { talliesOf } from './tallies.ts';
  import { Kind, Role } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    state: ClusterState;
    /** The playback position in virtual ns. */
    t: number;
    /** How long a lost message stays visible, in virtual ns. */
    lostMessageNs: number;
    reducedMotion: boolean;
    /** Whether the playback is paused. Messages can then be focused with the keyboard. */
    paused: boolean;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** The ID of the selected message, or 0 if none is selected. */
    selectedMessage: number;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** The entries and labels that show a failure, or null. */
    failure: Spotlight | null;
    /** Called to toggle the selection of a server or client. */
    onserver: (node: number) => void;
    /** Called to toggle the selection of a message. */
    onmessage: (id: number) => void;
    /** Called when the user drags one node onto another. */
    ondrag?: ((from: number, to: number) => void) | undefined;
    /** Called when the user draws a line through the cluster, with the nodes on either side. */
    onpartition?: ((groups: [number[], number[]]) => void) | undefined;
    /** The height that is reserved at the top for the toolbar and the failure banner, in px. */
    inset?: number;
    /** The menu of actions for the selected node or message. It appears in a popover next to the selection. */
    actions?: Snippet | undefined;
  }
  let {
    m,
    model,
    state: cluster,
    t,
    lostMessageNs,
    reducedMotion,
    paused,
    selected,
    selectedMessage,
    follow,
    failure,
    onserver,
    onmessage,
    ondrag,
    onpartition,
    inset = 0,
    actions,
  }: Props = $props();

  const uid = $props.id();
  // These sizes come from a ResizeObserver, because reading an element's size would force a synchronous layout.
  let containerRect = $state<DOMRectReadOnly>();
  let popoverSize = $state<ResizeObserverSize[]>();
  const width = $derived(Math.round(containerRect?.width ?? 0));
  const height = $derived(Math.round(containerRect?.height ?? 0));
  let svg: SVGSVGElement | undefined = $state();
  const servers = $derived(model.servers);
  const cards = $derived(
    cluster.nodes.map((_, i) => [...model.card(i, cluster, t), ...operationCard(m, model, i, t)]),
  );

  const stage = getStage();
  const narration = $derived(stage?.spotlight(cluster) ?? null);
  const spotlight = $derived(narration ?? failure);
  const nextIndexes = $derived(stage?.nextIndexes(cluster) ?? []);
  /** The height to keep free for the toolbar, in px. A phone has larger buttons, and hides them during a story. */
  const toolbarHeight = $derived.by(() => {
    if (inset === 0) return 0;
    if (width < COMPACT_WIDTH) return narration ? 0 : inset + 24;
    return inset + 12;
  });

  // Each ClusterState has a new `cut` array, even if no link changed. The layout depends on this string instead of the
  // array, so that it is not recomputed after every record.
  const cutsKey = $derived(cluster.cut.join(''));
  const layout = $derived.by(() => {
    void cutsKey;
    const cuts = untrack(() => cluster.cut);
    const view = { width, height, inset: toolbarHeight };
    return (
      stage?.layOut(cuts, view) ??
      computeStageLayout(servers, model.clients, cuts, view, model.hasLogs, model.groupSize)
    );
  });
  /** The cut links of each node, for screen readers. */
  const cutTexts = $derived.by(() => {
    void cutsKey;
    const { nodes, cut } = untrack(() => cluster);
    return nodes.map((_, i) => describeCuts(m, model, cut, i));
  });
  const aligned = $derived(layout.arrangement === 'rows');
  const scenery = $derived(stage?.scenery(cluster, t, layout) ?? {});

  /** The pairs of running servers whose link works in both directions. */
  const links = $derived.by(() => {
    if (layout.arrangement !== 'ring' || model.groupSize > 0) return [];
    const running = [...Array(servers).keys()].filter((i) => cluster.nodes[i]!.up);
    const works = (from: number, to: number): boolean => !cluster.cut[from * model.nodes + to];
    return running.flatMap((i) =>
      running.filter((j) => i < j && works(i, j) && works(j, i)).map((j): [number, number] => [i, j]),
    );
  });

  /** The properties of each server's StageLog. */
  const stageLogs = $derived(
    cluster.nodes.slice(0, servers).map((n, i) => {
      const lit = spotlight?.slots.filter((s) => s.node === i).map((s) => s.index) ?? [];
      if (follow && n.log[follow.index - n.base - 1]?.term === follow.term) lit.push(follow.index);
      const nextIndex = nextIndexes.find((s) => s.node === i)?.index;
      const note = noteText(m, model, n);
      const through = Math.max(nextIndex ?? 0, ...lit);
      return {
        row: aligned
          ? alignLog(m, n, through, alignedIndexes(cluster.nodes, layout.logWidth))
          : layOutLog(m, n, through, layout.logWidth, stageSizes(layout.radius), lit),
        aligned,
        commit: shownCommit(n),
        radius: layout.radius,
        above: layout.logsAbove[i]!,
        lit,
        nextIndex,
        note: serverCaption(m, n, n.printed.length > 0 ? fitNote(note, layout) : note),
      };
    }),
  );

  const fullRing = $derived(fullRingOf(cluster));

  const isExplaining = $derived(Boolean(narration || failure?.events.length));
  /** The label of a failure's cause stays while the run goes on, and the messages still matter then. */
  const fadesMessages = $derived(isExplaining && t >= (model.failedAt ?? 0));
  const hasLabels = $derived(isExplaining || cards.some((c) => c.length > 0));
  /** Everything that is drawn at each node. */
  const contents = $derived(
    cards.map((card, i) => ({
      // A card's bar moves in every frame, but takes no extra room.
      card: card.map(({ label, value }) => ({ label, value })),
      cardAbove: model.graded,
      dots: talliesOf(model, cluster, i).reduce((sum, tally) => sum + tally.of, 0),
      log: stageLogs[i]?.row,
      note: stageLogs[i]?.note ?? clientCaption(i),
    })),
  );
  const notes = $derived(contents.map((c) => c.note));
  const reserved = $derived(sceneryBoxes(layout, scenery, notes));
  // Placing the labels is slow, and its inputs are new objects in every frame. So it depends on this string instead.
  const placementKey = $derived(JSON.stringify([contents, spotlight, reserved]));
  const placement = $derived.by(() => {
    if (!hasLabels) return null;
    void placementKey;
    const [nodes, labelled, boxes] = untrack(() => [contents, spotlight, reserved] as const);
    return placeLabels(layout, servers, nodes, labelled, boxes);
  });

  /**
   * Only one message at a time can be reached with the Tab key. If no message is selected, that is the first message
   * in flight. The M key cycles through all messages.
   */
  const tabbableMessage = $derived(selectedMessage > 0 ? undefined : cluster.flights.values().next().value);

  /**
   * Returns the coordinates at which to draw a message (`at`). A short line is drawn behind the message, and `trail`
   * is the far end of that line, relative to the message.
   */
  function locateMessage(f: InFlightMessage): { at: Point; trail: Point } {
    // Depend on the cluster's state, because a user's action can change the message's arrival time.
    void cluster;
    const delivery = model.nextDelivery(f.id, t);
    // The message moves from the sender (0) to the receiver (1). If its arrival time is not known yet, assume a delay
    // of 20 ms, and stop short of the receiver.
    let fraction = 0.5;
    if (!reducedMotion)
      fraction = delivery
        ? (t - f.sent) / Math.max(1, delivery.t - f.sent)
        : Math.min(0.9, (t - f.sent) / 2e7);
    fraction = Math.min(1, Math.max(0, fraction));

    const path = messagePath(layout, f.from, f.to, servers);
    const at = path(fraction);
    const from = path(Math.max(0, fraction - 0.2));
    return { at, trail: { x: Math.round(from.x - at.x), y: Math.round(from.y - at.y) } };
  }

  // The recently lost messages, which are drawn as crosses. They are read from the records, because a message that is
  // dropped as it is sent never appears in flight.
  const lostMessages = $derived.by(() => {
    if (narration) return [];
    const list: { p: Point; from: Point; at: number }[] = [];
    for (let at = cluster.at - 1; at >= model.first && list.length < 30; at--) {
      const r = model.record(at)!;
      if (r.t < t - lostMessageNs) break;
      if (r.kind !== Kind.Drop || !layout.positions[r.node] || !layout.positions[r.peer]) continue;
      const path = messagePath(layout, r.node, r.peer, servers);
      list.push({ p: path(0.4), from: path(0), at });
    }
    return list;
  });

  /** Returns the description of node i for screen readers. */
  function describeNode(i: number, n: NodeState): string {
    const name = nodeName(model, i);
    if (i >= servers) return [`${name}: ${describeLastOperation(i)}`, ...cutTexts[i]!].join(', ');

    let role: string;
    if (n.incarnation === 0) role = m.notStarted;
    else if (!n.up) role = m.down;
    else role = (n.printed.length === 0 && noteText(m, model, n)) || (m.roles[n.role] ?? '') || m.running;

    const parts = [`${name}: ${role}`];
    if (n.frozen) parts.push(m.frozen);
    if (model.groupSize > 0)
      parts.push(groupName(m, groupNumber(Math.floor(i / model.groupSize), model.run?.shards)));
    if (n.observed || n.term > 0) parts.push(`${m.term} ${n.term}`);
    if (n.up && n.full && n.vote >= 0) parts.push(m.votedFor(nodeName(model, n.vote)));
    parts.push(...cutTexts[i]!);
    if (n.full || n.logRead) parts.push(describeLog(m, n));
    for (const event of failure?.events ?? []) if (event.node === i) parts.push(event.lines.join(' '));
    const nextIndex = stageLogs[i]?.nextIndex;
    if (nextIndex !== undefined) parts.push(`nextIndex ${nextIndex}`);
    return parts.join(', ');
  }

  function describeLastOperation(client: number): string {
    let text = '';
    for (const o of cluster.operations.values()) {
      if (o.client !== client) continue;
      const result = o.result ? `→ ${resultText(m, model, o.name, o.result) || '∅'}` : '…';
      text = `${localOperationText(m, model, o)} ${result}`;
    }
    return text;
  }

  function clientCaption(client: number): string {
    // Once an operation of the violation has begun, its card matters more than any other operation.
    if (model.violatingOperations.size > 0 && cards.some((card) => card.length > 0)) return '';
    const failedClient = cluster.operations.get(model.stuckOperation ?? -1)?.client ?? failure?.client;
    if (failedClient !== undefined && failedClient !== client) return '';

    const text = describeLastOperation(client);
    // A test's operations have capitals and brackets, which are wider than the letters in the lessons.
    const room = Math.floor(layout.clientTextLength * (model.graded ? 0.8 : 1));
    return text.length <= room ? text : `${text.slice(0, room - 1)}…`;
  }

  /**
   * Returns the ID of the message nearest to p. Messages can overlap, so the element that receives a click is not
   * always the message that the user meant.
   */
  function messageAt(p: Point): number {
    const distance = ({ at }: { at: Point }): number => Math.hypot(at.x - p.x, at.y - p.y);
    return (
      [...cluster.flights.values()].sort((a, b) => distance(locateMessage(a)) - distance(locateMessage(b)))[0]
        ?.id ?? 0
    );
  }

  /** Deselects the message or node, which closes its menu. A click on the background calls this. */
  function clearSelection(): void {
    if (selectedMessage > 0) onmessage(selectedMessage);
    else if (selected >= 0) onserver(selected);
  }

  function clickAction(target: Element, p: Point): () => void {
    const { node, message } = target.closest<SVGElement>('[data-node], [data-message]')?.dataset ?? {};
    if (node) return () => onserver(Number(node));
    if (!message) return clearSelection;
    const id = messageAt(p);
    return () => onmessage(id);
  }

  const gestures = new StageGestures(() => ({ svg: svg!, layout, clickAction, ondrag, onpartition }));
  const { drag } = $derived(gestures);

  /**
   * The coordinates of the selected message or node. For a node, this value stays the same object during playback.
   * Svelte therefore doesn't repeat the slow call of positionPopover below.
   */
  const anchor = $derived.by(() => {
    const f = cluster.flights.get(selectedMessage);
    return f ? locateMessage(f).at : layout.positions[selected];
  });
  /** The height of a row of buttons and a part of the next, which shows that the menu scrolls, in px. */
  const MIN_MENU_HEIGHT = 64;
  const MENU_BORDERS = 2;
  /**
   * The height at which the menu begins to scroll, so that it needn't cover a server. A lesson has no such limit,
   * because it may arrange its servers down to the bottom of the view.
   */
  const menuHeight = $derived.by(() => {
    if (stage) return undefined;
    const free = Math.floor(heightBelowServers(layout, servers) * layout.zoom) - MENU_BORDERS;
    return `${Math.max(MIN_MENU_HEIGHT, free)}px`;
  });
  /** The centre of the action menu, or null if nothing is selected. */
  const popoverPosition = $derived.by(() => {
    if (!anchor) return null;
    const box = popoverSize?.[0];
    const size = { x: Math.min(box?.inlineSize ?? 200, width), y: box?.blockSize ?? 48 };
    const { zoom } = layout;
    const centre = positionPopover(layout, anchor, { x: size.x / zoom, y: size.y / zoom }, model.servers);
    return { x: centre.x * zoom, y: centre.y * zoom };
  });
</script>

<svelte:window
  onpointerup={(e) => gestures.release(e)}
  onpointercancel={() => gestures.cancel()}
  onpointermove={drag ? (e) => gestures.move(e) : undefined}
/>

<div class={['stage', { still: reducedMotion }]} bind:contentRect={containerRect}>
  {#if width > 0 && height > 0}
    <DeferredRender>
      <svg
        bind:this={svg}
        {width}
        {height}
        viewBox="0 0 {layout.width} {layout.height}"
        role="group"
        aria-label={m.ring}
        onpointerdown={(e) => gestures.press(e)}
      >
        <NetworkView {layout} {servers} {links}>
          {#each layout.groupAreas as area, i (i)}
            {const number = $derived(groupNumber(i, model.run?.shards))}
            <ServerGroup {m} {area} {number} shardState={model.run?.shardsBefore(cluster.at)} />
          {/each}
        </NetworkView>
        <StageScenery {scenery} radius={layout.radius} />
        {#each spotlight?.messages ?? [] as { id, from, to, term, lost } (id)}
          <MessageArrow path={messagePath(layout, from, to, servers)} {term} {lost} />
        {/each}

        {#each cluster.nodes as n, i (i)}
          {const p = $derived(layout.positions[i]!)}
          {const actor = $derived(scenery.actors?.[i])}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <g
            class={[
              'node',
              {
                client: i >= servers,
                down: i < servers && !n.up,
                leader: n.up && n.role === Role.Leader,
                candidate: n.up && (n.role === Role.Candidate || n.role === Role.PreCandidate),
                selected: selected === i,
              },
            ]}
            data-node={i}
            data-name={nodeName(model, i)}
            style:transform="translate({p.x}px, {p.y}px)"
            role="button"
            tabindex="0"
            aria-pressed={selected === i}
            aria-describedby="{uid}-{i}"
            onclick={(e) => onSyntheticClick(e, () => onserver(i))}
            onkeydown={(e) => onActivationKey(e, () => onserver(i))}
          >
            {#if actor}
              <StageActor
                {actor}
                name={nodeName(model, i)}
                note={notes[i]!}
                fontSize={sceneryFontSize(layout)}
                {t}
              />
            {:else if i < servers}
              <DeferredRender>
                <ServerIcon
                  {m}
                  node={n}
                  name={nodeName(model, i)}
                  radius={layout.radius}
                  timer={timerLeft(n, t, fullRing)}
                  tallies={talliesOf(model, cluster, i)}
                  talliesX={aligned ? ROW.logStart + stageLogs[i]!.row.width + 8 : undefined}
                />
                <StageLog {m} {...stageLogs[i]!} wrongIndex={scenery.wrongIndexes?.[i]} />
              </DeferredRender>
            {:else}
              <rect class="body" x="-23" y="-17" width="46" height="34" rx="8" />
              <text class="name" y="6">{nodeName(model, i)}</text>
              <text class="say" y="33">{clientCaption(i)}</text>
            {/if}
          </g>
        {/each}

        {#if placement}
          <StagePointers pointers={placement.pointers} />
        {/if}

        <!-- The messages have their own SVG group, so that adding or removing a message restyles only this group. -->
        <g>
          {#each lostMessages as g (g.at)}
            <g class="lost" aria-hidden="true">
              <line x1={g.from.x} y1={g.from.y} x2={g.p.x} y2={g.p.y} />
              <path d="M{g.p.x - 5} {g.p.y - 5}l10 10m0 -10l-10 10" />
            </g>
          {/each}
          {#each cluster.flights.values() as f (f.id)}
            {const p = $derived(locateMessage(f))}
            {const labelled = $derived(spotlight?.messages.some((s) => s.id === f.id) ?? false)}
            <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
            <g
              class={['message', { selected: selectedMessage === f.id, aside: fadesMessages && !labelled }]}
              transform="translate({p.at.x} {p.at.y})"
              data-message={f.id}
              role="button"
              tabindex={(reducedMotion || paused) && (selectedMessage === f.id || f === tabbableMessage)
                ? 0
                : -1}
              aria-label="{nodeName(model, f.from)} → {nodeName(model, f.to)} {messageText(
                f.method,
                f.body,
                model.run?.formatPayload(f.record),
              )}"
              onclick={(e) => onSyntheticClick(e, () => onmessage(f.id))}
              onkeydown={(e) => onActivationKey(e, () => onmessage(f.id))}
            >
              <circle class="hit" r="22" />
              <MessageIcon
                {m}
                flight={f}
                client={f.from >= servers || f.to >= servers}
                summary={model.run?.summarizeMessage(f.record)}
                trail={p.trail}
                edgeDistances={[p.at.x, layout.width - p.at.x]}
                {labelled}
              />
            </g>
          {/each}
        </g>
        {#if placement}
          <StageLabels {placement} {cards} />
        {/if}
        {#if drag}
          <line class="slice" x1={drag.start.x} y1={drag.start.y} x2={drag.now.x} y2={drag.now.y} />
        {/if}
      </svg>
    </DeferredRender>
    {#if actions && popoverPosition}
      <DeferredRender>
        <div
          class="pop floating"
          style:left="{popoverPosition.x}px"
          style:top="{popoverPosition.y}px"
          style:--menu-height={menuHeight}
          bind:borderBoxSize={popoverSize}
        >
          {@render actions()}
        </div>
      </DeferredRender>
    {/if}
  {/if}
</div>
<!-- The descriptions of the nodes for screen readers. -->
<div hidden>
  {#each cluster.nodes as n, i (i)}
    <span id="{uid}-{i}"
      >{[describeNode(i, n), ...cards[i]!.map((c) => `${c.label} ${c.value}`)].join(', ')}</span
    >
  {/each}
</div>

<style>
  .stage {
    position: relative;
    min-width: 0;
    min-height: 0;
    block-size: 100%;
    background: var(--water);
    overflow: hidden;
  }
  svg {
    position: absolute;
    inset: 0;
    font-family: var(--sans);
    -webkit-user-select: none;
    user-select: none;
    touch-action: pan-y;
  }
  .node {
    cursor: pointer;
    outline: none;
    touch-action: none;
  }
  .client {
    transition: transform 500ms var(--move);
  }
  .still .client {
    transition: none;
  }
  .client text {
    text-anchor: middle;
    fill: var(--ink);
  }
  .client .body {
    fill: var(--plate);
    stroke: var(--ink);
    stroke-width: 2;
  }
  .client .name {
    font-size: 16px;
    font-weight: 750;
  }
  .client .say {
    font-size: 13px;
  }
  .node:is(.selected, :focus-visible) :global(.halo) {
    fill: var(--now-soft);
  }
  .node:focus-visible :global(.halo) {
    stroke: var(--ink);
    stroke-width: 2;
    stroke-dasharray: 2 5;
  }
  .client:is(.selected, :focus-visible) .body {
    stroke-width: 4;
  }
  .message {
    cursor: pointer;
    outline: none;
  }
  .aside:not(.selected, :focus-visible) {
    opacity: 0.3;
  }
  .hit {
    fill: transparent;
  }
  .message:is(.selected, :focus-visible) .hit {
    stroke: var(--ink);
    stroke-width: 2;
    r: 15px;
  }
  .lost line {
    stroke: var(--quiet);
    stroke-width: 1.6;
    stroke-dasharray: 2 6;
    stroke-linecap: round;
  }
  .lost path {
    stroke: var(--quiet);
    stroke-width: 2.6;
    stroke-linecap: round;
  }
  .slice {
    stroke: var(--ink);
    stroke-width: 3;
    stroke-dasharray: 8 6;
  }
  .pop {
    z-index: 2;
    inline-size: max-content;
    max-inline-size: min(32rem, 96%);
    transform: translate(-50%, -50%);
    padding: 5px;
  }
</style>
