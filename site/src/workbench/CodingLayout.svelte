<script lang="ts">
  // The layout of the steps, the labs and the clinic: a text, the code and a cluster, side by side.
  import { type Snippet, tick } from 'svelte';
  import type { ClassValue } from 'svelte/elements';
  import type { Lang } from '../base/lang.ts';
  import './codingLayout.css';

  interface Props {
    class: ClassValue;
    /** The page's state, as data attributes. Spreading them would add 2 kB of Svelte to every page. */
    data: Record<string, string | number>;
    lang: Lang;
    /** The places of this kind, in order, and the word for one of them. */
    navItems: { name: string; href: string; title: string }[];
    itemLabel: string;
    /** The name of the open one. */
    currentItem: string;
    /** Opens a stop without following its link. */
    onopen?: (name: string) => void;
    /** A pane that is hidden. It keeps its state. */
    hiddenPane?: 'write' | 'cluster' | undefined;
    text: Snippet;
    write: Snippet;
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

  // These aren't in messages.ts, because the clinic loads that file only with its editor.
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
  /** With little room, the text and the cluster take turns. */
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
    // The link that has led here is about to go, so the new text gets the keyboard focus.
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
