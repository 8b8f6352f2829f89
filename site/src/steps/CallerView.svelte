<script lang="ts">
  // Shows the function that calls the open exercise's function, read-only and with the calls marked.
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import { findCaller } from './caller.ts';
  import type { Exercise } from './exercises.ts';
  import { exerciseMessages } from './messages.ts';

  let { lang, exercise, files }: { lang: Lang; exercise: Exercise; files: Files } = $props();

  const t = $derived(exerciseMessages(lang));
  const caller = $derived(findCaller(exercise, files));

  /** Scrolls a long caller to its first call, without scrolling the page. */
  function showFirstCall(code: HTMLElement): void {
    const call = code.querySelector<HTMLElement>('.call')!;
    code.scrollTop = call.offsetTop - (code.clientHeight - call.clientHeight) / 2;
  }
</script>

{#if caller}
  <section class="caller">
    <h3>
      {@html renderInlineMarkdown(
        t.calledBy(exercise.caller, exercise.method, caller.file.replace('raft/', '')),
      )}
    </h3>
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="lines" tabindex="0" role="group" aria-label={exercise.caller} {@attach showFirstCall}>
      {#each caller.lines as { number, text, isCall } (number)}
        <div class={{ call: isCall }}>
          <span aria-hidden="true">{number}</span>
          <svelte:element this={isCall ? 'mark' : 'span'}>{text}</svelte:element>
        </div>
      {/each}
    </div>
  </section>
{/if}

<style>
  /* The caller takes only the height that the editor and the result leave free. */
  .caller {
    display: flex;
    flex: 1 1 0;
    flex-direction: column;
    min-block-size: 0;
    overflow: hidden;
    background: var(--sunk);
    border-block-start: 1px solid var(--line);
  }
  /* Next to a result whose height the learner chose, the caller keeps a part of the editor's room. */
  :global(.result.sized) + .caller {
    order: -2;
  }
  h3 {
    padding: 0.4rem 0.75rem;
    font-size: var(--s1);
    font-weight: 400;
  }
  .lines {
    position: relative;
    overflow: auto;
    font-family: var(--mono);
    font-size: 0.78rem;
    line-height: 1.5;
    tab-size: 2;
    outline-offset: -2px;
  }
  .lines > div {
    display: grid;
    grid-template-columns: 3rem minmax(0, 1fr);
  }
  .lines > div > :first-child {
    padding-inline-end: 0.8rem;
    color: var(--quiet);
    text-align: end;
    user-select: none;
  }
  .lines > div > :last-child {
    padding-inline-start: 6ch;
    color: inherit;
    background: none;
    text-indent: -6ch;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .call {
    background: var(--now-soft);
    box-shadow: inset 3px 0 var(--now);
    font-weight: 650;
  }
  /* On a phone, the whole page scrolls. */
  @media (max-width: 36rem) {
    .caller {
      flex: none;
      max-block-size: 20rem;
    }
  }
</style>
