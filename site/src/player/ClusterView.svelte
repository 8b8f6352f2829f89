<script lang="ts">
  // The player's picture of the cluster at one point in time: the nodes, the messages in flight and the cut links. It
  // also handles clicks and drags on them. layout.ts computes the geometry.
  //
  // The picture looks like an island in water, which explains the CSS names. The nodes are on a "plate" with a darker
  // "lip" as its edge, and "channels" of water separate the network partitions.
  import { type Snippet, untrack } from 'svelte';
  import DeferredRender from './DeferredRender.svelte';
  import { formatBytes, messageText, nodeName, noteText, operationText } from './describe.ts';
  import { groupName, groupNumber } from './groups.ts';
  import {
    COMPACT_HEIGHT,
    COMPACT_WIDTH,
    computeLayout,
    messagePath,
    type Point,
    positionPopover,
  } from './layout.ts';
  import MessageIcon from './MessageIcon.svelte';
  import type { PlayerMessages } from './messages.ts';
  import { type ClusterState, type InFlightMessage, type Model, type NodeState, timerLeft } from './model.ts';
  import NodeCard from './NodeCard.svelte';
  import ServerGroup from './ServerGroup.svelte';
  import ServerIcon from './ServerIcon.svelte';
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
  const cards = $derived(cluster.nodes.map((_, i) => model.card(i, cluster, t)));

  // Each ClusterState has a new `cut` array, even if no link changed. The layout depends on this string instead of the
  // array, so that it is not recomputed after every record.
  const cutsKey = $derived(cluster.cut.join(''));
  const layout = $derived.by(() => {
    void cutsKey;
    return computeLayout(
      servers,
      model.clients,
      untrack(() => cluster.cut),
      width,
      height,
      inset > 0 && (width < COMPACT_WIDTH || height < COMPACT_HEIGHT)
        ? inset + (width < COMPACT_WIDTH ? 24 : 12)
        : inset,
      model.groupSize,
    );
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

  /**
   * Returns the points of the polyline that shows a link. The line curves around the servers in between, which would
   * otherwise seem to be part of the link.
   */
  function linkPoints(from: number, to: number): string {
    const path = messagePath(layout, from, to, servers);
    const between = Array.from({ length: 17 }, (_, i) => path(i / 16));
    return [layout.positions[from]!, ...between, layout.positions[to]!].map((p) => `${p.x},${p.y}`).join(' ');
  }

  /** Returns the description of node i for screen readers. */
  function describeNode(i: number, n: NodeState): string {
    const name = nodeName(model, i);
    if (i >= servers) return `${name}: ${describeLastOperation(i)}`;

    let role: string;
    if (n.incarnation === 0) role = m.notStarted;
    else if (!n.up) role = m.down;
    else role = (n.printed.length === 0 && noteText(m, model, n)) || (m.roles[n.role] ?? '') || m.running;

    const parts = [`${name}: ${role}`];
    if (model.groupSize > 0) parts.push(groupName(m, groupNumber(Math.floor(i / model.groupSize))));
    if (n.observed || n.term > 0) parts.push(`${m.term} ${n.term}`);
    if (n.up && n.full) {
      if (n.vote >= 0) parts.push(m.votedFor(nodeName(model, n.vote)));
      parts.push(m.entries(n.base + n.log.length, n.commit));
    }
    return parts.join(', ');
  }

  function describeLastOperation(client: number): string {
    let text = '';
    for (const o of cluster.operations.values()) {
      if (o.client !== client) continue;
      text = `${operationText(model, o)} ${o.result ? `→ ${formatBytes(o.result) || '∅'}` : '…'}`;
    }
    return text;
  }

  function clientCaption(client: number): string {
    const text = describeLastOperation(client);
    return text.length <= layout.clientTextLength ? text : `${text.slice(0, layout.clientTextLength - 1)}…`;
  }

  /** The drag in progress. `from` is the node at which it started, or -1 if it started on the background. */
  let drag = $state<{ from: number; start: Point; now: Point } | null>(null);

  function pointerPosition(e: PointerEvent): Point {
    const box = svg!.getBoundingClientRect();
    return { x: e.clientX - box.left, y: e.clientY - box.top };
  }

  const nodeAt = (p: Point): number =>
    layout.positions.findIndex((s) => Math.hypot(s.x - p.x, s.y - p.y) < layout.radius + 8);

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

  /**
   * The action to run if the current press turns out to be a click. It is chosen when the pointer goes down, because a
   * message may move away before the pointer is released.
   */
  let pendingClick: (() => void) | null = null;

  /** Deselects the message or node, which closes its menu. A click on the background calls this. */
  function clearSelection(): void {
    if (selectedMessage > 0) onmessage(selectedMessage);
    else if (selected >= 0) onserver(selected);
  }

  function onPointerDown(e: PointerEvent): void {
    if (e.button !== 0) return;
    const { node, message } =
      (e.target as Element).closest<SVGElement>('[data-node], [data-message]')?.dataset ?? {};
    const p = pointerPosition(e);
    const id = message ? messageAt(p) : 0;
    pendingClick = node ? () => onserver(Number(node)) : message ? () => onmessage(id) : clearSelection;

    const from = nodeAt(p);
    // A touch on the background scrolls the page instead of starting a drag.
    if (from < 0 && e.pointerType === 'touch') return;
    drag = { from, start: p, now: p };
  }

  function onPointerMove(e: PointerEvent): void {
    if (drag) drag.now = pointerPosition(e);
  }

  function onPointerUp(e: PointerEvent): void {
    const click = pendingClick;
    pendingClick = null;
    if (!drag) {
      click?.();
      return;
    }

    const d = drag;
    drag = null;
    const p = pointerPosition(e);
    // A movement of less than 25 px counts as a click.
    if (Math.hypot(p.x - d.start.x, p.y - d.start.y) < 25) {
      click?.();
      return;
    }

    if (d.from >= 0) {
      const to = nodeAt(p);
      if (to >= 0 && to !== d.from) ondrag?.(d.from, to);
      return;
    }

    // The user drew a line across the background. The sign of the cross product tells on which side of the line a node
    // lies.
    const side = (q: Point) => (p.x - d.start.x) * (q.y - d.start.y) - (p.y - d.start.y) * (q.x - d.start.x);
    const groups: [number[], number[]] = [[], []];
    for (const [i, q] of layout.positions.entries()) groups[side(q) < 0 ? 0 : 1].push(i);
    if (groups[0].length > 0 && groups[1].length > 0) onpartition?.(groups);
  }

  /** Handles clicks that come from assistive technology (`detail` is 0). onPointerUp handles ordinary clicks. */
  function onSyntheticClick(e: MouseEvent, act: () => void): void {
    e.stopPropagation();
    if (e.detail === 0) act();
  }

  function onActivationKey(e: KeyboardEvent, act: () => void): void {
    if (e.key === 'Enter' || e.key === ' ') {
      e.preventDefault();
      e.stopPropagation();
      act();
    }
  }

  /**
   * The coordinates of the selected message or node. For a node, this value stays the same object during playback.
   * Svelte therefore doesn't repeat the slow call of positionPopover below.
   */
  const anchor = $derived.by(() => {
    const f = cluster.flights.get(selectedMessage);
    return f ? locateMessage(f).at : layout.positions[selected];
  });
  /** The centre of the action menu, or null if nothing is selected. */
  const popoverPosition = $derived.by(() => {
    if (!anchor) return null;
    const box = popoverSize?.[0];
    const size = { x: Math.min(box?.inlineSize ?? 200, width), y: box?.blockSize ?? 48 };
    return positionPopover(layout, anchor, size, model.servers);
  });
</script>

<svelte:window
  onpointerup={onPointerUp}
  onpointercancel={() => {
    drag = null;
    pendingClick = null;
  }}
  onpointermove={drag ? onPointerMove : undefined}
/>

<div class="stage" class:still={reducedMotion} bind:contentRect={containerRect}>
  {#if width > 0 && height > 0}
    <DeferredRender>
      <svg
        bind:this={svg}
        {width}
        {height}
        viewBox="0 0 {width} {height}"
        role="group"
        aria-label={m.ring}
        onpointerdown={onPointerDown}
      >
        <defs>
          <marker
            id="{uid}-arrow"
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerWidth="7"
            markerHeight="7"
            orient="auto"
          >
            <path d="M0 0L8 4L0 8z" class="arrow-head" />
          </marker>
        </defs>
        {#key layout.bounds}
          {@const { x, y, width: w, height: h } = layout.bounds}
          {@const r =
            layout.groupAreas.length > 0 ? 22 : Math.min(width < COMPACT_WIDTH ? 30 : 44, w / 2, h / 2)}
          <clipPath id="{uid}-land"><rect {x} {y} width={w} height={h + 6} rx={r} /></clipPath>
          <rect class="lip" {x} y={y + 6} width={w} height={h} rx={r} />
          <rect class="plate" {x} {y} width={w} height={h} rx={r} />
        {/key}
        {#each layout.groupAreas as area, i (i)}
          <ServerGroup {m} {area} index={i} shardState={model.run?.shardsBefore(cluster.at)} />
        {/each}
        {#if layout.partitionBorders.length > 0}
          <g clip-path="url(#{uid}-land)" style:--wide="{width < COMPACT_WIDTH ? 12 : 20}px">
            {#each ['shore', 'channel'] as kind (kind)}
              {#each layout.partitionBorders as [a, b], i (i)}
                <line class={kind} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
              {/each}
            {/each}
            {#each ['pier', 'bridge'] as kind (kind)}
              {#each layout.crossBorderLinks as [i, j] (`${i}-${j}`)}
                <polyline class={kind} points={linkPoints(i, j)} />
              {/each}
            {/each}
          </g>
        {/if}
        {#each layout.cutLinks as [i, j] (`${i}-${j}`)}
          {@const middle = messagePath(layout, i, j, servers)(0.5)}
          <polyline class="gap" points={linkPoints(i, j)} />
          <path class="cross" d="M{middle.x - 6} {middle.y - 6}l12 12m0 -12l-12 12" />
        {/each}
        {#each layout.oneWayLinks as [i, j] (`${i}-${j}`)}
          {@const path = messagePath(layout, i, j, servers)}
          <line
            class="arrow"
            x1={path(0.2).x}
            y1={path(0.2).y}
            x2={path(0.85).x}
            y2={path(0.85).y}
            marker-end="url(#{uid}-arrow)"
          />
        {/each}

        {#each cluster.nodes as n, i (i)}
          {@const p = layout.positions[i]!}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <g
            class="node"
            class:client={i >= servers}
            class:down={i < servers && !n.up}
            class:leader={n.up && n.role === Role.Leader}
            class:candidate={n.up && (n.role === Role.Candidate || n.role === Role.PreCandidate)}
            class:selected={selected === i}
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
            {#if i < servers}
              <DeferredRender>
                <ServerIcon
                  {m}
                  node={n}
                  name={nodeName(model, i)}
                  radius={layout.radius}
                  timer={timerLeft(n, t)}
                  tallies={talliesOf(model, cluster, i)}
                  capacity={layout.logCells}
                  note={noteText(m, model, n)}
                  {follow}
                />
              </DeferredRender>
            {:else}
              <rect class="body" x="-23" y="-17" width="46" height="34" rx="8" />
              <text class="name" y="6">{nodeName(model, i)}</text>
              <text class="say" y="33">{clientCaption(i)}</text>
            {/if}
          </g>
          {#if cards[i]?.length}
            <g transform="translate({p.x} {p.y})">
              <NodeCard
                lines={cards[i]}
                edgeDistances={[p.x - layout.bounds.x, layout.bounds.x + layout.bounds.width - p.x]}
                radius={i < servers ? layout.radius : 21}
                small={layout.radius < 25}
              />
            </g>
          {/if}
        {/each}

        <!-- The messages have their own SVG group, so that adding or removing a message restyles only this group. -->
        <g>
          {#each lostMessages as g (g.at)}
            <g class="lost" aria-hidden="true">
              <line x1={g.from.x} y1={g.from.y} x2={g.p.x} y2={g.p.y} />
              <path d="M{g.p.x - 5} {g.p.y - 5}l10 10m0 -10l-10 10" />
            </g>
          {/each}
          {#each cluster.flights.values() as f (f.id)}
            {@const p = locateMessage(f)}
            <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
            <g
              class="message"
              class:selected={selectedMessage === f.id}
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
                edgeDistances={[p.at.x, width - p.at.x]}
              />
            </g>
          {/each}
        </g>
        {#if drag}
          <line class="slice" x1={drag.start.x} y1={drag.start.y} x2={drag.now.x} y2={drag.now.y} />
        {/if}
      </svg>
    </DeferredRender>
    {#if actions && popoverPosition}
      <DeferredRender>
        <div
          class="pop"
          style:left="{popoverPosition.x}px"
          style:top="{popoverPosition.y}px"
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
    user-select: none;
    touch-action: pan-y;
  }
  .lip {
    fill: var(--lip);
  }
  .plate {
    fill: var(--plate);
    stroke: var(--lip);
  }
  .shore,
  .channel {
    stroke: var(--lip);
    stroke-width: var(--wide);
    stroke-linecap: round;
  }
  /*
   * A partition border consists of two lines, with .channel on top of .shore. Shifting .channel down reveals a strip
   * of .shore, which looks like the lower edge of the plate.
   */
  .channel {
    stroke: var(--water);
    transform: translateY(6px);
  }
  .pier {
    fill: none;
    stroke: var(--lip);
    stroke-width: 18px;
  }
  .bridge {
    fill: none;
    stroke: var(--plate);
    stroke-width: 14px;
  }
  .cross {
    stroke: var(--ink);
    stroke-width: 2.5;
    stroke-linecap: round;
  }
  .gap {
    fill: none;
    stroke: var(--edge);
    stroke-width: 2;
    stroke-dasharray: 3 9;
  }
  .arrow {
    stroke: var(--ink);
    stroke-width: 2.5;
  }
  .arrow-head {
    fill: var(--ink);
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
    position: absolute;
    z-index: 2;
    inline-size: max-content;
    max-inline-size: min(24rem, 96%);
    transform: translate(-50%, -50%);
    padding: 5px;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 11px;
    box-shadow: 0 6px 20px rgb(12 24 29 / 0.16);
  }
</style>
