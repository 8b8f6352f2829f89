<script lang="ts">
  // The bar at the bottom of an article's figure. It has a switch for one of Raft's rules, or a task's question with a
  // button. Next to that is a hint. The closing sentence replaces it when the variant has played to its end.
  import type { Lang } from '../base/lang.ts';
  import { articleMessages } from './articleMessages.ts';
  import type { VariantText } from './articleText.ts';
  import { renderRichText } from './mentions.ts';

  interface Props {
    lang: Lang;
    variant: VariantText;
    hasSwitch: boolean;
    /** Whether the figure shows its variant. For a switch, this means that the rule is off. */
    isActive: boolean;
    hasEnded: boolean;
    ontoggle: () => void;
  }
  let { lang, variant, hasSwitch, isActive, hasEnded, ontoggle }: Props = $props();

  const uid = $props.id();
  const m = $derived(articleMessages(lang));
  const hints = $derived(hasSwitch ? [m.whileOn, m.whileOff] : [m.beforeTask, m.duringTask]);
  const remark = $derived(hasEnded ? variant.outcome : hints[Number(isActive)]!);
</script>

<div class={['variant', { off: hasSwitch && isActive, ended: hasEnded }]}>
  {#if hasSwitch}
    <button type="button" class="choice" role="switch" aria-checked={!isActive} onclick={ontoggle}>
      <span class="track" aria-hidden="true">{isActive ? m.off : m.on}</span>
      <span class="title"><small>{m.rule}</small> <span>{@html renderRichText(variant.title)}</span></span>
    </button>
  {:else}
    <div class="choice">
      <button type="button" class="btn" aria-describedby={uid} onclick={ontoggle}>
        {isActive ? m.undoTask : m.findOut}
      </button>
      <p class="title" id={uid}><small>{variant.label}</small> {@html renderRichText(variant.title)}</p>
    </div>
  {/if}
  <!-- All remarks share one cell, which is as high as the longest one. -->
  <div class="remarks">
    <p class="remark">{@html renderRichText(remark)}</p>
    {#each [...hints, variant.outcome] as other (other)}
      <p class="spacer">{@html renderRichText(other)}</p>
    {/each}
  </div>
</div>

<style>
  .variant {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(22rem, 100%), 1fr));
    gap: 0.1rem 1.5rem;
    align-items: center;
    padding: 0.5rem 1rem;
    background: var(--page);
    border-block-start: 1px solid var(--line);
  }
  .off.ended {
    background: var(--broken-soft);
  }
  .ended:not(.off) {
    background: var(--now-soft);
  }
  .choice {
    display: flex;
    gap: 0.8rem;
    align-items: center;
    min-block-size: 44px;
    padding: 0;
    color: var(--ink);
    background: none;
    border: 0;
    text-align: start;
  }
  button {
    cursor: pointer;
  }
  .btn {
    flex: none;
    min-inline-size: 5.6rem;
    border: 2px solid var(--ink);
  }
  .title {
    font-size: var(--s3);
    font-weight: 700;
    line-height: 1.2;
  }
  small {
    display: block;
    color: var(--quiet);
    font-size: var(--s1);
    font-weight: 550;
  }
  .off .title > span {
    text-decoration: line-through 1.5px var(--broken);
  }
  .track {
    position: relative;
    flex: none;
    inline-size: 4.5rem;
    padding-inline: 0.75rem;
    color: var(--on-ink);
    background: var(--ink);
    border-radius: 1.1rem;
    font-weight: 700;
    line-height: 2.2rem;
    /* Without this, a high-contrast theme would remove the colours that form the switch. */
    forced-color-adjust: none;
  }
  .off .track {
    color: var(--page);
    background: var(--broken);
    text-align: end;
  }
  /* The knob. */
  .track::after {
    content: "";
    position: absolute;
    inset: 0.25rem auto 0.25rem 0.25rem;
    inline-size: 1.7rem;
    background: var(--page);
    border-radius: 50%;
    translate: 2.3rem;
    @media (prefers-reduced-motion: no-preference) {
      transition: translate 180ms var(--move);
    }
  }
  .off .track::after {
    translate: 0;
  }
  .remarks {
    display: grid;
    align-items: center;
  }
  .remarks > p {
    grid-area: 1 / 1;
  }
  .remark {
    color: var(--quiet);
  }
  .ended .remark,
  .spacer {
    color: var(--ink);
    font-weight: 600;
  }
  .spacer {
    visibility: hidden;
  }
  @media (width < 50rem) {
    .variant {
      padding: 0.3rem 0.75rem;
    }
    .title {
      font-size: var(--s2);
    }
    small {
      display: inline;
      margin-inline-end: 0.25em;
    }
    .remarks {
      font-size: 0.875rem;
      line-height: 1.3;
    }
  }
</style>
