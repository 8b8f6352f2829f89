<script lang="ts">
  // The hints for a repair, one per click. The last hint offers three changes, of which one is right.
  import type { Lang } from '../base/lang.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { Text } from '../lesson/scenarios.ts';
  import { type CaseFix, reindent } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import { reveal } from './reveal.ts';

  interface Props {
    lang: Lang;
    /** The hints before the last one. */
    hints: Text[];
    fixes: CaseFix[];
    chosen: CaseFix | undefined;
    onchoose: (fix: CaseFix) => void;
  }
  let { lang, hints, fixes, chosen, onchoose }: Props = $props();

  const m = $derived(clinicMessages(lang));
  let shown = $state(0);
  let root: HTMLElement;

  function showNext(): void {
    shown++;
    void reveal(() => root.querySelectorAll<HTMLElement>('.hint')[shown - 1]);
  }
</script>

<div bind:this={root}>
  {#each hints.slice(0, shown) as hint, i (i)}
    <p class="hint" tabindex="-1"><b>{m.hint(i + 1)}</b> {@html renderInlineMarkdown(hint[lang])}</p>
  {/each}
  {#if shown <= hints.length}
    <button type="button" class="next-hint" onclick={showNext}>
      {shown < hints.length ? m.nextHint : m.lastHint}
    </button>
  {:else}
    <p class="hint last" tabindex="-1"><b>{m.hint(shown)}</b> {m.choose}</p>
    {#each fixes as fix, i (i)}
      <button
        type="button"
        class="choice"
        aria-pressed={chosen === fix}
        aria-label="{m.change(i + 1)}: {reindent(fix.code)}"
        onclick={() => onchoose(fix)}
      >
        <pre>{reindent(fix.code)}</pre>
      </button>
    {/each}
  {/if}
</div>

<style>
  div {
    margin-block-start: 0.6rem;
  }
  .hint {
    margin-block: 0 0.5rem;
    padding: 0.35rem 0.6rem;
    background: var(--now-soft);
    scroll-margin-block: 3.5rem;
  }
  .last {
    scroll-margin-block-end: 12rem;
  }
  div button.choice[type] {
    display: block;
    inline-size: 100%;
    margin-block-end: 0.5rem;
    padding-block: 0.55rem;
    font-weight: 400;
    text-align: start;
  }
  div button.choice[aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--sunk);
  }
  pre {
    font-family: var(--mono);
    font-size: var(--s1);
    line-height: 1.4;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
