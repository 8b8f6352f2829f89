<script lang="ts">
  // The draggable edge of a pane, with the keys of ARIA's window splitter. A double click restores the default size.
  // Libraries such as paneforge give each pane a percentage. Here, the result is as tall as its content by default,
  // and the style sheet rearranges the panes for narrow windows.
  import type { PaneName, Panes } from './panes.svelte.ts';

  interface Props {
    panes: Panes;
    name: PaneName;
    label: string;
    /** The side of the splitter that the pane is on. */
    side: 'left' | 'right' | 'below';
    /** The pane's element, which is a sibling of the splitter. */
    pane: HTMLElement | undefined;
    collapsible?: boolean;
  }
  let { panes, name, label, side, pane, collapsible = true }: Props = $props();

  /** Sizes are in percent of the parent. */
  const MIN = 16;
  const MAX = 70;
  const KEY_STEP = 3;

  const isRow = $derived(side === 'below');
  const direction = $derived(side === 'left' ? 1 : -1);
  let size = $state(0);
  let dragStart: { size: number; position: number } | undefined;

  const lengthOf = (e: HTMLElement): number => (isRow ? e.offsetHeight : e.offsetWidth);
  const toPercent = (pixels: number): number => (100 * pixels) / (lengthOf(pane!.parentElement!) || 1);
  const positionOf = (e: PointerEvent): number => direction * toPercent(isRow ? e.clientY : e.clientX);

  /** Returns the pane's size. Below a short function, that includes the free room down to the parent's edge. */
  function measure(): number {
    const { top, width } = pane!.getBoundingClientRect();
    return toPercent(isRow ? pane!.parentElement!.getBoundingClientRect().bottom - top : width);
  }

  $effect(() => {
    const observer = new ResizeObserver(() => (size = Math.round(measure())));
    if (pane) observer.observe(pane);
    return () => observer.disconnect();
  });

  function resize(to: number): void {
    panes.update(name, { size: Math.min(MAX, Math.max(MIN, to)), collapsed: false });
  }

  function startDrag(e: PointerEvent & { currentTarget: HTMLElement }): void {
    if (e.button !== 0) return;
    e.preventDefault();
    e.currentTarget.setPointerCapture(e.pointerId);
    dragStart = { size: measure(), position: positionOf(e) };
  }

  function drag(e: PointerEvent): void {
    if (!dragStart) return;
    const to = dragStart.size + positionOf(e) - dragStart.position;
    if (to > MIN / 2 || !collapsible) resize(to);
    else panes.update(name, { size: dragStart.size < MIN ? undefined : dragStart.size, collapsed: true });
  }

  function onkeydown(e: KeyboardEvent): void {
    if (e.ctrlKey || e.metaKey || e.altKey) return;

    if (e.key === (isRow ? 'ArrowDown' : 'ArrowRight')) resize(measure() + direction * KEY_STEP);
    else if (e.key === (isRow ? 'ArrowUp' : 'ArrowLeft')) resize(measure() - direction * KEY_STEP);
    else if (e.key === 'Home') resize(MIN);
    else if (e.key === 'End') resize(MAX);
    else if (e.key === 'Enter' && collapsible) panes.toggle(name);
    else return;
    e.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<div
  class="splitter"
  data-side={side}
  role="separator"
  tabindex="0"
  aria-label={label}
  aria-orientation={isRow ? 'horizontal' : 'vertical'}
  aria-valuenow={size}
  onpointerdown={startDrag}
  onpointermove={drag}
  onlostpointercapture={() => (dragStart = undefined)}
  ondblclick={() => panes.update(name, { size: undefined, collapsed: false })}
  {onkeydown}
></div>
