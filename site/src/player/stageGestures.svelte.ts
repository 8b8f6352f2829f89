// Interprets the user's input on a ClusterView: a click, a drag from one node to another, or a line through the
// cluster. Points are in the layout's coordinates.
import type { Point } from './geometry.ts';
import type { Layout } from './layout.ts';

/** The view that receives the gestures. */
interface Surface {
  svg: SVGSVGElement;
  layout: Layout;
  /** Returns the action for a click on `target` at p. */
  clickAction(target: Element, p: Point): () => void;
  ondrag: ((from: number, to: number) => void) | undefined;
  onpartition: ((groups: [number[], number[]]) => void) | undefined;
}

/** A shorter movement counts as a click. */
const MIN_DRAG_PX = 25;

export class StageGestures {
  /** The drag in progress. `from` is the node at which it started, or -1 if it started on the background. */
  drag = $state<{ from: number; start: Point; now: Point } | null>(null);

  /**
   * The action to run if the current press turns out to be a click. It is chosen when the pointer goes down, because a
   * message may move away before the pointer is released.
   */
  private pendingClick: (() => void) | null = null;
  private readonly surface: () => Surface;

  constructor(surface: () => Surface) {
    this.surface = surface;
  }

  press(e: PointerEvent): void {
    if (e.button !== 0) return;
    const { layout, clickAction } = this.surface();
    const p = this.positionOf(e);
    this.pendingClick = clickAction(e.target as Element, p);

    const from = nodeAt(layout, p);
    // A touch on the background scrolls the page instead of starting a drag.
    if (from < 0 && e.pointerType === 'touch') return;
    this.drag = { from, start: p, now: p };
  }

  move(e: PointerEvent): void {
    if (this.drag) this.drag.now = this.positionOf(e);
  }

  release(e: PointerEvent): void {
    const { drag, pendingClick } = this;
    this.cancel();
    if (!drag) {
      pendingClick?.();
      return;
    }

    const { layout, ondrag, onpartition } = this.surface();
    const p = this.positionOf(e);
    if (Math.hypot(p.x - drag.start.x, p.y - drag.start.y) * layout.zoom < MIN_DRAG_PX) {
      pendingClick?.();
      return;
    }

    if (drag.from >= 0) {
      const to = nodeAt(layout, p);
      if (to >= 0 && to !== drag.from) ondrag?.(drag.from, to);
      return;
    }

    const groups = divideNodes(layout, drag.start, p);
    if (groups[0].length > 0 && groups[1].length > 0) onpartition?.(groups);
  }

  cancel(): void {
    this.drag = null;
    this.pendingClick = null;
  }

  private positionOf(e: PointerEvent): Point {
    const { svg, layout } = this.surface();
    const box = svg.getBoundingClientRect();
    return { x: (e.clientX - box.left) / layout.zoom, y: (e.clientY - box.top) / layout.zoom };
  }
}

const nodeAt = ({ positions, radius }: Layout, p: Point): number =>
  positions.findIndex((s) => Math.hypot(s.x - p.x, s.y - p.y) < radius + 8);

/** Returns the nodes on either side of the line through a and b. */
function divideNodes({ positions }: Layout, a: Point, b: Point): [number[], number[]] {
  // The sign of the cross product tells on which side of the line a node lies.
  const side = (q: Point): number => (b.x - a.x) * (q.y - a.y) - (b.y - a.y) * (q.x - a.x);
  const groups: [number[], number[]] = [[], []];
  for (const [i, q] of positions.entries()) groups[side(q) < 0 ? 0 : 1].push(i);
  return groups;
}

/** Handles clicks that come from assistive technology (`detail` is 0). StageGestures handles ordinary clicks. */
export function onSyntheticClick(e: MouseEvent, act: () => void): void {
  e.stopPropagation();
  if (e.detail === 0) act();
}

export function onActivationKey(e: KeyboardEvent, act: () => void): void {
  if (e.key === 'Enter' || e.key === ' ') {
    e.preventDefault();
    e.stopPropagation();
    act();
  }
}
