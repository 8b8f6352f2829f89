<script lang="ts">
  // The "Space-time" tab of the details panel. Time runs to the right, each node is a horizontal line, and each
  // message is a line from its sender to its receiver. The diagram uses a canvas, because there can be thousands of
  // messages. A screen reader gets the servers' lines as sentences, and finds the messages in the event list.
  import { formatMilliseconds, localOperationText, nodeName, resultText } from './describe.ts';
  import { messageLetter, termColourIndex, VIOLATION_MARKER } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import { type Model, sentMessage } from './model.ts';
  import { decodeRaftMessage } from './raftMessage.ts';
  import { describeServerLines } from './spaceTimeText.ts';
  import { Kind, MsgKind, Role } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    model: Model;
    /** The playback position in virtual ns. */
    t: number;
    /** Counts the model's changes. The model is not reactive, so reading this prop is what triggers updates. */
    version: number;
    /** The ID of the selected node, or -1 if none is selected. */
    selected: number;
    /** The log entry that the user chose to highlight, or null. */
    follow: { index: number; term: number } | null;
    /** The term that the user chose to highlight, or 0. */
    followTerm: number;
    /** Whether to show only the client operations that demonstrate the violation. */
    onlyViolating: boolean;
    /** The base-10 logarithm of the visible time span in ms. For example, 3 shows one second. */
    zoom: number;
    /** Moves the player to time t, in ns. */
    onseek: (t: number) => void;
  }
  let {
    m,
    model,
    t,
    version,
    selected,
    follow,
    followTerm,
    onlyViolating,
    zoom = $bindable(),
    onseek,
  }: Props = $props();

  const windowNs = $derived(10 ** zoom * 1e6);
  let canvas: HTMLCanvasElement | undefined = $state();
  let canvasWidth = $state(600);
  const ROW_HEIGHT = 46;
  /** The width of the left margin, which contains the nodes' names, in px. */
  const LEFT = 34;
  /** The height of the top margin, which contains the time labels, in px. */
  const TOP = 22;
  const height = $derived(TOP + model.nodes * ROW_HEIGHT);

  /** The time at the diagram's left edge. The playback position is drawn at 80% of the width. */
  const windowStart = $derived(Math.max(0, t - windowNs * 0.8));
  const x = (time: number) => LEFT + ((time - windowStart) / windowNs) * (canvasWidth - LEFT);
  const y = (node: number) => TOP + ROW_HEIGHT * (node + 0.5);

  const serverLines = $derived.by(() => {
    void version;
    const first = Math.max(model.first, model.countAt(windowStart));
    return describeServerLines(m, model, first, model.countAt(windowStart + windowNs));
  });

  /** The maximum number of messages to draw. More would be unreadable. */
  const MAX_MESSAGES = 6000;

  function draw(c: CanvasRenderingContext2D, css: CSSStyleDeclaration): void {
    const colour = (name: string) => css.getPropertyValue(name).trim();
    const ink = colour('--ink');
    const bad = colour('--broken');
    const ground = colour('--plate');
    const windowEnd = windowStart + windowNs;

    c.clearRect(0, 0, canvasWidth, height);
    c.font = '12px sans-serif';
    c.textBaseline = 'middle';

    // Draw the grid lines at the smallest round interval that keeps them more than 70 px apart.
    const gridMs =
      [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000].find(
        (s) => (s * 1e6 * (canvasWidth - LEFT)) / windowNs > 70,
      ) ?? 50000;
    c.strokeStyle = colour('--line');
    c.fillStyle = colour('--quiet');
    c.textAlign = 'center';
    for (let ms = Math.ceil(windowStart / 1e6 / gridMs) * gridMs; ms * 1e6 <= windowEnd; ms += gridMs) {
      c.beginPath();
      c.moveTo(x(ms * 1e6), TOP - 4);
      c.lineTo(x(ms * 1e6), height);
      c.stroke();
      c.fillText(`${ms}`, x(ms * 1e6), 9);
    }

    // Start from the state of the nodes and messages at the left edge of the visible time span.
    const first = Math.max(model.first, model.countAt(windowStart));
    const last = model.countAt(windowEnd);
    const sampleInterval = Math.max(1, Math.ceil((last - first) / (MAX_MESSAGES * 6)));
    const start = model.stateAfter(first);
    const rows = start.nodes.map((n) => ({ up: n.up, role: n.role, term: n.term, since: windowStart }));
    const sentMessages = new Map(start.flights);

    /** Draws a node's line up to time `end`. The colour shows the term, and the thickness shows the role. */
    const extendNodeLine = (node: number, end: number) => {
      const r = rows[node];
      if (!r) return;
      if (r.up) {
        c.strokeStyle = r.term > 0 ? colour(`--t${termColourIndex(r.term)}`) : ink;
        c.lineWidth =
          r.role === Role.Leader ? 7 : r.role === Role.Candidate || r.role === Role.PreCandidate ? 4 : 2;
        c.setLineDash(r.role === Role.Candidate || r.role === Role.PreCandidate ? [5, 3] : []);
        c.beginPath();
        c.moveTo(x(r.since), y(node));
        c.lineTo(x(end), y(node));
        c.stroke();
        c.setLineDash([]);
      }
      r.since = end;
    };

    /** Draws the line of message `id`, addressed to node `to`. The parameter `at` is the time of arrival or loss. */
    const drawMessage = (id: number, to: number, at: number, lost: boolean) => {
      const f = sentMessages.get(id);
      if (!f) return;
      const body = decodeRaftMessage(f.method, f.body);
      const carriesFollowedEntry =
        follow && body && body.entryTerms[follow.index - body.index - 1] === follow.term;
      const term = body?.term ?? model.run?.termOf(f.record) ?? 0;
      const highlighted = carriesFollowedEntry || (followTerm > 0 && term === followTerm);
      const dim =
        (follow !== null && !carriesFollowedEntry) ||
        (followTerm > 0 && !highlighted) ||
        (selected >= 0 && f.from !== selected && to !== selected);

      c.globalAlpha = dim ? 0.15 : 1;
      c.strokeStyle = lost ? bad : term > 0 ? colour(`--t${termColourIndex(term)}`) : ink;
      c.lineWidth = highlighted ? 3 : 1.2;
      c.setLineDash(f.kind === MsgKind.Reply || f.method.endsWith('Reply') ? [4, 3] : []);

      let x1 = x(at);
      let y1 = y(to);
      if (lost && at - f.sent < windowNs / 500) {
        // The message was lost right after it was sent, so draw only a short stub.
        x1 = x(f.sent) + 8;
        y1 = y(f.from) + (y(to) - y(f.from)) * 0.3;
      }
      c.beginPath();
      c.moveTo(x(f.sent), y(f.from));
      c.lineTo(x1, y1);
      c.stroke();
      c.setLineDash([]);

      if (lost) {
        c.fillStyle = bad;
        c.fillText('✕', x1, y1);
      } else if (windowNs < 8e7 && x1 > LEFT) {
        c.fillStyle = ink;
        c.fillText(
          messageLetter(f.method, body?.entryTerms.length ?? 0),
          (x(f.sent) + x1) / 2 + 7,
          (y(f.from) + y1) / 2,
        );
      }
      c.globalAlpha = 1;
    };

    // Draw each client operation as a bar from its call to its return.
    for (const o of model.history) {
      if (o.invoked > windowEnd || Math.min(o.returned, model.end) < windowStart) continue;
      const violating = model.violatingOperations.has(o.id);
      if (onlyViolating && !violating) continue;
      const x0 = Math.max(LEFT, x(o.invoked));
      const w = Math.max(2, x(Math.min(o.returned, model.end, windowEnd)) - x0);
      const row = y(o.client);
      const otherSelected = selected >= 0 && selected !== o.client;
      const unrelatedToViolation = model.violatingOperations.size > 0 && !violating;
      c.globalAlpha = otherSelected || unrelatedToViolation ? 0.35 : 1;

      c.fillStyle = colour('--sunk');
      c.strokeStyle = violating ? colour('--rl-witness') : ink;
      c.lineWidth = violating ? 3 : 1;
      c.setLineDash(o.returned > model.end ? [4, 3] : []);
      c.fillRect(x0, row + 5, w, 16);
      c.strokeRect(x0, row + 5, w, 16);
      c.setLineDash([]);

      c.save();
      c.beginPath();
      c.rect(x0, row + 4, w, 18);
      c.clip();
      c.fillStyle = ink;
      c.textAlign = 'start';
      c.fillText(
        `${localOperationText(m, model, o)}${o.result ? ` → ${resultText(m, model, o.name, o.result) || m.emptyValue}` : ''}`,
        x0 + 4,
        row + 13,
      );
      c.restore();

      if (violating) {
        c.fillStyle = colour('--rl-witness');
        c.font = '13px sans-serif';
        c.textAlign = 'center';
        c.fillText(VIOLATION_MARKER, x0 + w / 2, row - 11);
        c.font = '12px sans-serif';
      }
      c.globalAlpha = 1;
    }

    // Replay the visible records. Their symbols are collected as [time, node, symbol], and drawn on top afterwards.
    const symbols: [number, number, string][] = [];
    let drawn = 0;
    for (let at = first; at < last; at++) {
      const r = model.record(at)!;
      switch (r.kind) {
        case Kind.Send:
          if (at % sampleInterval === 0) sentMessages.set(r.id, sentMessage(r, at));
          break;
        case Kind.Receive:
          if (drawn < MAX_MESSAGES) drawMessage(r.id, r.node, r.t, false);
          drawn++;
          break;
        case Kind.Drop:
          if (drawn < MAX_MESSAGES) drawMessage(r.id, r.peer, r.t, true);
          drawn++;
          break;
        case Kind.Boot:
        case Kind.Crash:
        case Kind.Fault:
        case Kind.Observe: {
          const row = rows[r.node];
          if (!row) break;
          extendNodeLine(r.node, r.t);
          if (r.kind === Kind.Observe) {
            row.role = r.status!.role;
            row.term = r.status!.term;
          } else {
            row.up = r.kind === Kind.Boot;
            row.role = Role.Unknown;
            symbols.push([r.t, r.node, row.up ? '▲' : '✖']);
          }
          break;
        }
        case Kind.Freeze:
          symbols.push([r.t, r.node, '‖']);
          break;
        case Kind.Thaw:
          symbols.push([r.t, r.node, '▷']);
          break;
        case Kind.Apply:
          symbols.push([r.t, r.node, '•']);
          break;
        case Kind.Request:
          symbols.push([r.t, r.node, '▼']);
          break;
        case Kind.Invoke:
          symbols.push([r.t, r.peer, '▼']);
          break;
        case Kind.Print:
        case Kind.Note:
          if (model.run) symbols.push([r.t, r.node, '✎']);
          break;
        case Kind.Return:
          symbols.push([r.t, r.peer, '✓']);
          break;
        case Kind.Violation:
          symbols.push([r.t, Math.max(0, r.node), '✸']);
          break;
      }
    }

    // Extend each node's line to the end of the diagram. Messages that are still in flight there are not drawn.
    const lineEnd = Math.min(windowEnd, model.end);
    for (const node of rows.keys()) extendNodeLine(node, lineEnd);
    for (const [t2, node, symbol] of symbols) {
      c.fillStyle = symbol === '✖' || symbol === '✸' ? bad : ink;
      c.font = symbol === '•' ? '18px sans-serif' : '13px sans-serif';
      c.fillText(symbol, x(t2), y(node) - (symbol === '•' ? 0 : 11));
    }

    // Draw the playback position and the nodes' names.
    c.strokeStyle = ink;
    c.lineWidth = 2;
    c.beginPath();
    c.moveTo(x(t), TOP - 8);
    c.lineTo(x(t), height);
    c.stroke();
    c.fillStyle = ground;
    c.fillRect(0, 0, LEFT - 2, height);
    c.textAlign = 'start';
    c.font = 'bold 13px sans-serif';
    c.fillStyle = ink;
    for (let i = 0; i < model.nodes; i++) c.fillText(nodeName(model, i), 4, y(i));
  }

  $effect(() => {
    void version;
    void [t, windowNs, selected, follow, followTerm, onlyViolating, canvasWidth, height];
    if (!canvas) return;
    const scale = devicePixelRatio || 1;
    canvas.width = canvasWidth * scale;
    canvas.height = height * scale;
    const c = canvas.getContext('2d');
    if (!c) return;
    c.scale(scale, scale);
    draw(c, getComputedStyle(canvas));
  });

  function seek(e: MouseEvent): void {
    const box = canvas!.getBoundingClientRect();
    const px = ((e.clientX - box.left) / box.width) * canvasWidth;
    if (px > LEFT) onseek(Math.max(0, windowStart + ((px - LEFT) / (canvasWidth - LEFT)) * windowNs));
  }
</script>

<label class="zoom">
  {m.window}
  <input
    type="range"
    min="1"
    max="4.5"
    step="0.05"
    bind:value={zoom}
    aria-valuetext={m.timeValue(formatMilliseconds(windowNs))}
  >
  <span aria-hidden="true">{m.timeValue((windowNs / 1e6).toFixed(0))}</span>
</label>
<div class="diagram" bind:clientWidth={canvasWidth}>
  <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions, a11y_no_interactive_element_to_noninteractive_role -->
  <canvas
    bind:this={canvas}
    style:height="{height}px"
    role="img"
    aria-label={m.spaceTime}
    onclick={seek}
  ></canvas>
  <ul class="sr-only">
    {#each serverLines as line, i (i)}
      <li>{line}</li>
    {/each}
  </ul>
</div>

<style>
  .diagram {
    position: relative;
  }
  canvas {
    width: 100%;
    display: block;
    cursor: crosshair;
  }
  .zoom {
    display: flex;
    gap: 0.5rem;
    align-items: center;
    font-size: 0.85rem;
    margin-bottom: 0.3rem;
    flex-wrap: wrap;
  }
  input {
    flex: 1;
    min-width: 6rem;
  }
</style>
