<script lang="ts">
  // The second step of a case, in which the learner finds the first forbidden event. Opening an event shows its facts,
  // and only a further button submits it as the answer.
  import type { Lang } from '../base/lang.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { CaseEvent, Study } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import { reveal } from './reveal.ts';

  interface Props {
    lang: Lang;
    study: Study;
    /** Whether the learner has found the event, now or in an earlier visit. */
    found: boolean;
    onlook: (event: CaseEvent) => void;
    onfound: () => void;
  }
  let { lang, study, found, onlook, onfound }: Props = $props();

  const m = $derived(clinicMessages(lang));
  /** The index of the open event, or -1. */
  let open = $state(-1);
  /** The indexes of the wrong events that the learner has submitted. */
  const tried = $state<number[]>([]);
  let root: HTMLElement;

  function toggle(i: number): void {
    open = open === i ? -1 : i;
    if (open < 0) return;
    onlook(study.events[i]!);
    void reveal(() => root.querySelector('.facts'));
  }

  function submit(i: number): void {
    if (i === study.answer) {
      onfound();
      void reveal(() => root.querySelector('.moment'));
    } else {
      tried.push(i);
      void reveal(() => root.querySelector('.response'));
    }
  }
</script>

<!-- In the text's font, the spaces of a list such as [1 1 1] are hard to see. -->
{#snippet withLists(text: string)}
  {#each text.split(/(\[[\d ]+\])/) as piece, i (i)}
    {#if i % 2 === 1}
      <code>{piece}</code>
    {:else}
      {piece}
    {/if}
  {/each}
{/snippet}

<div bind:this={root}>
  <p>{m.moment}</p>
  <ol>
    {#each study.events as event, i (i)}
      {const isAnswer = $derived(i === study.answer)}
      <li class={{ right: found && isAnswer, wrong: tried.includes(i) }}>
        <button type="button" class="event" aria-expanded={open === i} onclick={() => toggle(i)}>
          <span class="time">{Math.round(event.time / 1e6)} ms</span>
          <span>
            {event.what[lang]}
            {#if found && isAnswer}
              <b>✓ {m.forbidden}</b>
            {:else if tried.includes(i)}
              <b>✗ {m.wrong}</b>
            {/if}
          </span>
        </button>
        {#if open === i}
          <div class="details">
            <p class="facts" tabindex="-1">
              {@render withLists(event.facts.map((fact) => fact[lang]).join(m.between))}
            </p>
            {#if !isAnswer && (found || tried.includes(i))}
              <p class="response" tabindex="-1">{@render withLists(event.response[lang])}</p>
            {:else if !found}
              <button type="button" class="submit" onclick={() => submit(i)}>{m.submit}</button>
            {/if}
          </div>
        {/if}
      </li>
    {/each}
  </ol>
  {#if found}
    <p class="moment" tabindex="-1">
      <b>{m.right}</b>
      {@html renderInlineMarkdown(study.events[study.answer]!.response[lang])}
    </p>
  {/if}
</div>

<style>
  ol {
    margin: 0.6rem 0;
    padding: 0;
  }
  li {
    display: block;
    margin-block-end: 0.3rem;
    border-inline-start: 3px solid transparent;
    padding-inline-start: 0.3rem;
    scroll-margin-block: 0.3rem;
  }
  .right {
    border-color: var(--ink);
  }
  .wrong {
    border-color: var(--broken);
  }
  ol li button.event {
    display: flex;
    gap: 0.6rem;
    align-items: baseline;
    inline-size: 100%;
    padding-inline: 0.5rem;
    font-weight: 400;
    text-align: start;
  }
  ol li button.event[aria-expanded="true"] {
    border-color: var(--ink);
    background: var(--sunk);
  }
  .event b {
    white-space: nowrap;
  }
  .time {
    flex: none;
    min-inline-size: 7ch;
    color: var(--quiet);
    font-variant-numeric: tabular-nums;
    text-align: end;
  }
  .details {
    padding: 0.1rem 0.5rem 0.4rem;
  }
  .details p {
    margin-block: 0.4rem;
  }
  .response {
    font-weight: 600;
  }
</style>
