<script lang="ts">
  // The layout of the exercise page, the lab pages and the bug clinic. It has three resizable panes: the task's
  // text, the editor and the cluster. A navigation bar leads to the other exercises, lab parts or cases.
  import { onMount, type Snippet, tick } from 'svelte';
  import type { ClassValue } from 'svelte/elements';
  import { focusText } from '../base/focusText.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Panes } from './panes.svelte.ts';
  import Splitter from './Splitter.svelte';
  import './codingLayout.css';

  interface Props {
    class: ClassValue;
    /**
     * Values to set as data-* attributes on the root element. They are passed as one prop, because spreading
     * attributes would add 2 kB of Svelte's runtime to every page.
     */
    data: Record<string, string | number>;
    lang: Lang;
    panes: Panes;
    /** The entries of the navigation bar, in order. An empty list hides the bar. */
    navItems: { name: string; href: string; title: string }[];
    /** The accessible label of the navigation drop-down, such as "Step" or "Part". */
    itemLabel: string;
    /** The name of the entry in `navItems` that is open. */
    currentItem: string;
    /** Called when the learner picks an entry in the drop-down. By default, the browser follows the entry's link. */
    onopen?: (name: string) => void;
    /** The pane to hide, if any. The pane stays mounted, so it keeps its state. */
    hiddenPane?: 'write' | undefined;
    /** The content of the text pane. */
    text: Snippet;
    /** The content of the editor pane. */
    write: Snippet;
    /** The content of the cluster pane. */
    cluster: Snippet;
  }
  let {
    lang,
    panes,
    navItems,
    itemLabel,
    currentItem,
    onopen,
    hiddenPane,
    text,
    write,
    cluster,
    class: className,
    data,
  }: Props = $props();

  // These texts aren't in messages.ts, because the bug clinic shows this layout before it loads messages.ts and the
  // editor.
  const TEXTS = {
    en: {
      panes: 'Task and cluster',
      resize: { left: 'Width of the left pane', right: 'Width of the right pane' },
      pane: { text: 'Task', cluster: 'Cluster' },
      previous: 'Previous',
      following: 'Next',
    },
    zh: {
      panes: '任务与集群',
      resize: { left: '左侧窗格的宽度', right: '右侧窗格的宽度' },
      pane: { text: '任务', cluster: '集群' },
      previous: '上一个',
      following: '下一个',
    },
  };
  const m = $derived(TEXTS[lang]);
  const [previousItem, nextItem] = $derived(
    [-1, 1].map((offset) => navItems[navItems.findIndex((item) => item.name === currentItem) + offset]),
  );
  /** The selected tab. On a narrow screen, the text and the cluster are two tabs that share one area. */
  let pane = $state<'text' | 'cluster'>('text');
  let layout: HTMLElement;
  let textPane = $state<HTMLElement>();
  let clusterPane = $state<HTMLElement>();
  const leftPane = $derived(panes.columns === 3 && !hiddenPane ? 'text' : 'side');

  onMount(() => panes.load());

  $effect(() => {
    Object.assign(layout.dataset, data);
  });

  /** Brings a pane into view. */
  export function showPane(wanted: typeof pane): void {
    pane = wanted;
    layout.scrollTo(0, 0);
    if (wanted === 'cluster') {
      panes.expand(leftPane === 'side' ? 'side' : 'cluster');
      return;
    }

    textPane!.scrollTo(0, 0);

    // If a button such as "Next" has opened the text, the learner reads on at its heading. A button in the old text,
    // such as "Skip the rewrite", is about to disappear.
    if (document.activeElement?.matches('.now, .next, .stops > a, .desk > .text :is(a, button)'))
      void tick().then(() => focusText(textPane!.querySelector('h2')));
  }

  function openItem(index: number): void {
    if (onopen) onopen(navItems[index]!.name);
    else location.assign(navItems[index]!.href);
  }
</script>

<svelte:window onresize={() => panes.countColumns()} />

<div
  class={[
    ['desk', className],
    {
      'no-left': !hiddenPane && panes.isCollapsed(leftPane),
      'no-right': !hiddenPane && panes.isCollapsed('cluster'),
    },
  ]}
  style:--left={panes.sizeOf(leftPane)}
  style:--right={panes.sizeOf('cluster')}
  data-pane={pane}
  data-without={hiddenPane}
  bind:this={layout}
>
  {#if navItems.length > 0}
    <nav class="stops" aria-label="{m.previous} / {m.following}">
      <a class="btn" href={previousItem?.href} aria-label={previousItem && m.previous}>←</a>
      <select
        aria-label={itemLabel}
        autocomplete="off"
        value={currentItem}
        onchange={(e) => openItem(e.currentTarget.selectedIndex)}
      >
        {#each navItems as item (item.name)}
          <option value={item.name}>{item.title}</option>
        {/each}
      </select>
      <a class="btn" href={nextItem?.href} aria-label={nextItem && m.following}>→</a>
    </nav>
  {/if}
  <div class="panes" role="tablist" aria-label={m.panes}>
    {#each ['text', 'cluster'] as const as id (id)}
      <button type="button" role="tab" aria-selected={pane === id} onclick={() => (pane = id)}>
        {m.pane[id]}
      </button>
    {/each}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <section class="text" tabindex="0" aria-label={m.pane.text} bind:this={textPane}>{@render text()}</section>
  <Splitter
    {panes}
    name={leftPane}
    label={m.resize.left}
    side="left"
    pane={pane === 'cluster' && panes.columns === 2 && !hiddenPane ? clusterPane : textPane}
    collapsible={!hiddenPane}
  />
  <div class="write">{@render write()}</div>
  {#if leftPane === 'text'}
    <Splitter {panes} name="cluster" label={m.resize.right} side="right" pane={clusterPane} />
  {/if}
  <div class="cluster" bind:this={clusterPane}>{@render cluster()}</div>
</div>
