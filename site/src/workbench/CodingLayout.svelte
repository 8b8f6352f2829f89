<script lang="ts">
  // The layout of the exercise page, the lab pages and the bug clinic. It has three panes side by side: the task's
  // text, the editor and the cluster. A navigation bar leads to the other exercises, lab parts or cases.
  import { type Snippet, tick } from 'svelte';
  import type { ClassValue } from 'svelte/elements';
  import type { Lang } from '../base/lang.ts';
  import './codingLayout.css';

  interface Props {
    class: ClassValue;
    /**
     * Values to set as data-* attributes on the root element. They are passed as one prop, because spreading
     * attributes would add 2 kB of Svelte's runtime to every page.
     */
    data: Record<string, string | number>;
    lang: Lang;
    /** The entries of the navigation bar, in order. An empty list hides the bar. */
    navItems: { name: string; href: string; title: string }[];
    /** The accessible label of the navigation drop-down, such as "Step" or "Part". */
    itemLabel: string;
    /** The name of the entry in `navItems` that is open. */
    currentItem: string;
    /** Called when the learner picks an entry in the drop-down. By default, the browser follows the entry's link. */
    onopen?: (name: string) => void;
    /** The pane to hide, if any. The pane stays mounted, so it keeps its state. */
    hiddenPane?: 'write' | 'cluster' | undefined;
    /** The content of the text pane. */
    text: Snippet;
    /** The content of the editor pane. */
    write: Snippet;
    /** The content of the cluster pane. */
    cluster: Snippet;
  }
  let {
    lang,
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
      pane: { text: 'Task', cluster: 'Cluster' },
      previous: 'Previous',
      following: 'Next',
    },
    zh: {
      panes: '任务与集群',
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
  let textPane: HTMLElement;

  $effect(() => {
    Object.assign(layout.dataset, data);
  });

  /** Brings a pane into view. */
  export function showPane(wanted: typeof pane): void {
    pane = wanted;
    layout.scrollTo(0, 0);
    if (wanted !== 'text') return;

    textPane.scrollTo(0, 0);

    // If a button such as "Next" has the keyboard focus, that button is about to be removed. Move the focus to the new
    // text.
    if (document.activeElement?.matches('.now, .next'))
      void tick().then(() => textPane.focus({ preventScroll: true }));
  }

  function openItem(index: number): void {
    if (onopen) onopen(navItems[index]!.name);
    else location.assign(navItems[index]!.href);
  }
</script>

<div class={['desk', className]} data-pane={pane} data-without={hiddenPane} bind:this={layout}>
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
  <div class="write">{@render write()}</div>
  <div class="cluster">{@render cluster()}</div>
</div>
