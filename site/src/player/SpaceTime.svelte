<script lang="ts">
  // The space-time diagram: a line for each node, time to the right, a stroke
  // for each message. Drawn on a canvas, since there may be thousands; the
  // event list tells the same to those who cannot see it.
  import { formatBytes, formatMilliseconds, nodeName, operationText } from './describe.ts';
  import { messageLetter, termColourIndex, VIOLATION_MARKER } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { Model } from './model.ts';
  import { decodeRaftMessage } from './raftMessage.ts';
  import { isReply, Kind, MsgKind, Role } from './trace.ts';

  interface Props {
    m: PlayerMessages;
    model: Model;
    t: number;
    version: number;
    selected: number;
    follow: { index: number; term: number } | null;
    followTerm: number;
    /** Of the clients' operations only those that show how the property broke. */
    onlyViolating: boolean;
    /** log10 of the width in ms. */
    zoom: number;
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

  const width = $derived(10 ** zoom * 1e6);
  let canvas: HTMLCanvasElement | undefined = $state();
  let size = $state(600);
  const ROW = 46;
  const LEFT = 34;
  const TOP = 22;
  const height = $derived(TOP + model.nodes * ROW);

  const from = $derived(Math.max(0, t - width * 0.8));
  const x = (time: number) => LEFT + ((time - from) / width) * (size - LEFT);
  const y = (node: number) => TOP + ROW * (node + 0.5);

  /** Drawing more strokes than this helps nobody. */
  const MOST = 6000;

  function draw(c: CanvasRenderingContext2D, css: CSSStyleDeclaration): void {
    const colour = (name: string) => css.getPropertyValue(name).trim();
    const ink = colour('--rl-ink');
    const quiet = colour('--rl-quiet');
    const bad = colour('--rl-bad');
    const accent = colour('--rl-accent');
    const ground = colour('--rl-ground');
    const until = from + width;
    c.clearRect(0, 0, size, height);
    c.font = '12px sans-serif';
    c.textBaseline = 'middle';

    // Grid: a round number of ms apart.
    const step =
      [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000].find(
        (s) => (s * 1e6 * (size - LEFT)) / width > 70,
      ) ?? 50000;
    c.strokeStyle = colour('--rl-line');
    c.fillStyle = colour('--rl-quiet-text');
    c.textAlign = 'center';
    for (let ms = Math.ceil(from / 1e6 / step) * step; ms * 1e6 <= until; ms += step) {
      c.beginPath();
      c.moveTo(x(ms * 1e6), TOP - 4);
      c.lineTo(x(ms * 1e6), height);
      c.stroke();
      c.fillText(`${ms}`, x(ms * 1e6), 9);
    }

    // Each node's line, from the state at the window's left edge on.
    const first = Math.max(model.first, model.countAt(from));
    const last = model.countAt(until);
    const skip = Math.max(1, Math.ceil((last - first) / (MOST * 6)));
    const start = model.stateAfter(first);
    const rows = start.nodes.map((n) => ({ up: n.up, role: n.role, term: n.term, since: from }));
    const flying = new Map<
      number,
      { from: number; sent: number; method: string; body: Uint8Array; reply: boolean; term: number }
    >();
    for (const f of start.flights.values())
      flying.set(f.id, {
        from: f.from,
        sent: f.sent,
        method: f.method,
        body: f.body,
        reply: f.kind === MsgKind.Reply,
        term: model.run?.termOf(f.record) ?? 0,
      });

    const segment = (node: number, end: number) => {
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
    const stroke = (id: number, to: number, at: number, lost: boolean) => {
      const f = flying.get(id);
      if (!f) return;
      const body = decodeRaftMessage(f.method, f.body);
      const entry = follow && body && body.entryTerms[follow.index - body.index - 1] === follow.term;
      const term = body?.term ?? f.term;
      const strong = entry || (followTerm > 0 && term === followTerm);
      const dim =
        (follow !== null && !entry) ||
        (followTerm > 0 && !strong) ||
        (selected >= 0 && f.from !== selected && to !== selected);
      c.globalAlpha = dim ? 0.15 : 1;
      c.strokeStyle = lost ? bad : term > 0 ? colour(`--t${termColourIndex(term)}`) : ink;
      c.lineWidth = strong ? 3 : 1.2;
      c.setLineDash(f.reply || f.method.endsWith('Reply') ? [4, 3] : []);
      let x1 = x(at);
      let y1 = y(to);
      if (lost && at - f.sent < width / 500) {
        // lost at once: a short stub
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
      } else if (width < 8e7 && x1 > LEFT) {
        c.fillStyle = ink;
        c.fillText(
          messageLetter(f.method, body?.entryTerms.length ?? 0),
          (x(f.sent) + x1) / 2 + 7,
          (y(f.from) + y1) / 2,
        );
      }
      c.globalAlpha = 1;
    };

    // What each client waits for, as a bar from its request to its answer.
    for (const o of model.history) {
      if (o.invoked > until || Math.min(o.returned, model.end) < from) continue;
      const witness = model.violatingOperations.has(o.id);
      if (onlyViolating && !witness) continue;
      const x0 = Math.max(LEFT, x(o.invoked));
      const w = Math.max(2, x(Math.min(o.returned, model.end, until)) - x0);
      const row = y(o.client);
      const otherSelected = selected >= 0 && selected !== o.client;
      const outsideWitness = model.violatingOperations.size > 0 && !witness;
      c.globalAlpha = otherSelected || outsideWitness ? 0.35 : 1;
      c.fillStyle = colour('--rl-sunk');
      c.strokeStyle = witness ? colour('--rl-witness') : accent;
      c.lineWidth = witness ? 3 : 1;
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
        `${operationText(model, o)}${o.result ? ` → ${formatBytes(o.result) || m.emptyValue}` : ''}`,
        x0 + 4,
        row + 13,
      );
      c.restore();
      if (witness) {
        c.fillStyle = colour('--rl-witness');
        c.font = '13px sans-serif';
        c.textAlign = 'center';
        c.fillText(VIOLATION_MARKER, x0 + w / 2, row - 11);
        c.font = '12px sans-serif';
      }
      c.globalAlpha = 1;
    }

    const dots: [number, number, string][] = [];
    let drawn = 0;
    for (let at = first; at < last; at++) {
      const r = model.record(at)!;
      switch (r.kind) {
        case Kind.Send:
          if (at % skip === 0)
            flying.set(r.id, {
              from: r.node,
              sent: r.t,
              method: r.name,
              body: r.data,
              reply: isReply(r),
              term: model.run?.termOf(at) ?? 0,
            });
          break;
        case Kind.Receive:
          if (drawn++ < MOST) stroke(r.id, r.node, r.t, false);
          break;
        case Kind.Drop:
          if (drawn++ < MOST) stroke(r.id, r.peer, r.t, true);
          break;
        case Kind.Boot:
        case Kind.Crash:
        case Kind.Fault:
        case Kind.Observe: {
          const row = rows[r.node];
          if (!row) break;
          segment(r.node, r.t);
          if (r.kind === Kind.Observe) {
            row.role = r.status!.role;
            row.term = r.status!.term;
          } else {
            row.up = r.kind === Kind.Boot;
            row.role = Role.Unknown;
            dots.push([r.t, r.node, row.up ? '▲' : '✖']);
          }
          break;
        }
        case Kind.Apply:
          dots.push([r.t, r.node, '•']);
          break;
        case Kind.Request:
          dots.push([r.t, r.node, '▼']);
          break;
        case Kind.Invoke:
          dots.push([r.t, r.peer, '▼']);
          break;
        case Kind.Print:
        case Kind.Note:
          if (model.run) dots.push([r.t, r.node, '✎']);
          break;
        case Kind.Return:
          dots.push([r.t, r.peer, '✓']);
          break;
        case Kind.Violation:
          dots.push([r.t, Math.max(0, r.node), '✸']);
          break;
      }
    }
    const known = Math.min(until, model.end);
    for (const node of rows.keys()) segment(node, known);
    // What is under way at the edge of the known has not arrived yet.
    for (const [t2, node, sign] of dots) {
      c.fillStyle = sign === '✖' || sign === '✸' ? bad : ink;
      c.font = sign === '•' ? '18px sans-serif' : '13px sans-serif';
      c.fillText(sign, x(t2), y(node) - (sign === '•' ? 0 : 11));
    }

    // The present moment, and the names.
    c.strokeStyle = accent;
    c.lineWidth = 2;
    c.beginPath();
    c.moveTo(x(t), TOP - 8);
    c.lineTo(x(t), height);
    c.stroke();
    c.fillStyle = ground;
    c.fillRect(0, 0, LEFT - 2, height);
    c.textAlign = 'start';
    c.font = 'bold 13px sans-serif';
    for (let i = 0; i < model.nodes; i++) {
      c.fillStyle = i === selected ? accent : ink;
      c.fillText(nodeName(model, i), 4, y(i));
    }
    c.fillStyle = quiet;
  }

  $effect(() => {
    void version;
    void [t, width, selected, follow, followTerm, onlyViolating, size, height];
    if (!canvas) return;
    const scale = devicePixelRatio || 1;
    canvas.width = size * scale;
    canvas.height = height * scale;
    const c = canvas.getContext('2d');
    if (!c) return;
    c.scale(scale, scale);
    draw(c, getComputedStyle(canvas));
  });

  function seek(e: MouseEvent): void {
    const box = canvas!.getBoundingClientRect();
    const px = ((e.clientX - box.left) / box.width) * size;
    if (px > LEFT) onseek(Math.max(0, from + ((px - LEFT) / (size - LEFT)) * width));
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
    aria-valuetext={m.timeValue(formatMilliseconds(width))}
  >
  <output>{m.timeValue((width / 1e6).toFixed(0))}</output>
</label>
<div bind:clientWidth={size}>
  <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions, a11y_no_interactive_element_to_noninteractive_role -->
  <canvas
    bind:this={canvas}
    style:height="{height}px"
    role="img"
    aria-label={m.spaceTime}
    onclick={seek}
  ></canvas>
</div>

<style>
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
