<script lang="ts">
  // A failure next to the player of its run, for the pages without an editor: the HTML replay, the checkout page and
  // /run/. A lab page puts the same components into its panes. If the run passed, or is a shared trace without a
  // report, the player takes the whole width.
  import { type Snippet, tick, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { findCauseRecord, findViolation, markCause } from './cause.ts';
  import type { Failure } from './decodedRun.ts';
  import FailureEvidence from './FailureEvidence.svelte';
  import FailureView from './FailureView.svelte';
  import type { Model } from './model.ts';
  import StudentPlayer from './StudentPlayer.svelte';
  import type { PanelTab } from './view.ts';

  interface Props {
    lang: Lang;
    failure?: Failure | undefined;
    /** The run's model. Until there is one, `placeholder` takes the place of the player. */
    model: Model | undefined;
    placeholder?: Snippet;
    /** The record at which to open. The default is the cause of the failure, or else the violation. */
    firstRecord?: number | undefined;
    /** The playback position in virtual ns, and as the number of records played. */
    time?: number;
    at?: number;
    /** Precedes the failure. */
    heading?: Snippet | undefined;
    /** The page's buttons, which follow the failure's opening. */
    actions?: Snippet | undefined;
    // FailureView describes the remaining props.
    searching?: boolean;
    omitsHints?: boolean;
    ongo?: (file: string, line: number) => void;
  }
  let {
    lang,
    failure,
    model,
    placeholder,
    firstRecord,
    time = $bindable(0),
    at = $bindable(0),
    heading,
    actions,
    searching = false,
    omitsHints = false,
    ongo,
  }: Props = $props();

  let player: StudentPlayer | undefined = $state();
  let stage: HTMLElement;
  let view = $state<PanelTab>('logs');
  let selected = $state(-1);
  /** The mistakes that a shared trace names. Their captions name no server, so labels on the stage point to them. */
  const sharedCauses = $derived(failure || !model ? [] : model.marks.filter((k) => k.cause));
  const labels = $derived(
    failure ? failure.labels : sharedCauses.map((k) => ({ time: k.t, node: k.node, lines: [k.cause!] })),
  );

  function open(run: Model): void {
    run.failedAt = failure?.time;
    run.stuckOperation = failure?.stuckOperation;
    const start = failure ? markCause(run, failure) : (sharedCauses[0]?.at ?? findViolation(run));
    const record = firstRecord ?? start ?? -1;
    time = run.record(record)?.t ?? 0;
    at = record + 1;
    const node = run.record(start ?? -1)?.node ?? -1;
    const hasHistory = failure ? failure.history : run.marks.some((k) => k.kind === 'witness');
    // Selecting a client would hide the other clients' part of the history.
    selected = hasHistory && node >= run.servers ? -1 : node;
    if (firstRecord === undefined) view = hasHistory ? 'clients' : 'events';
  }
  $effect.pre(() => {
    if (model) untrack(() => open(model));
  });

  /** Shows the state just after the record with the given number. On a phone, that takes scrolling. */
  export async function goToRecord(record: number, caption = ''): Promise<void> {
    player?.goToRecord(record, caption);

    // The new caption decides the height of the playback bar. If the bar and the cluster don't both fit, the bar wins.
    await tick();
    for (const part of ['.scene', '.dock']) stage.querySelector(part)?.scrollIntoView({ block: 'nearest' });
  }
</script>

<div class="replay not-content">
  <div class={['halves', { failed: failure }]}>
    <div class="explanation">
      {#if failure}
        {@render heading?.()}
        <FailureView
          {lang}
          {failure}
          {searching}
          {omitsHints}
          {ongo}
          onmoment={model && ((cause) => goToRecord(findCauseRecord(model, failure, cause)))}
        >
          {@render actions?.()}
          <FailureEvidence {lang} {failure} {searching} {ongo} {model} {time} onrecord={goToRecord} />
        </FailureView>
      {:else}
        {@render actions?.()}
      {/if}
    </div>
    <div class="playback" bind:this={stage}>
      {#if model}
        <StudentPlayer bind:this={player} {model} {labels} {lang} bind:time bind:at bind:view bind:selected />
      {:else}
        <div class="placeholder">{@render placeholder?.()}</div>
      {/if}
    </div>
  </div>
</div>

<style>
  .replay {
    --height: var(--stage-height, calc(100dvh - 6rem));
    /* The playback bar takes the rest. */
    --scene-height: min(var(--height) - 8rem, 28rem);
    container-type: inline-size;
    font-size: var(--s2);
    line-height: 1.45;
  }
  .halves {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    column-gap: 1.2rem;
    align-items: start;
  }
  .placeholder {
    display: grid;
    gap: 0.5rem;
    place-content: center;
    min-block-size: var(--scene-height);
    padding: 1rem;
    background: var(--sunk);
  }
  .explanation :global(.failure > .actions button),
  .placeholder :global(button) {
    padding: 0.2rem 0.6rem;
    color: inherit;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font: inherit;
    cursor: pointer;
  }
  /* The text scrolls on its own, so that the stage stays in view while the reader clicks through the events. */
  @container (width >= 52rem) {
    .failed {
      grid-template-columns: minmax(0, 9fr) minmax(0, 11fr);
    }
    .failed .explanation {
      position: sticky;
      inset-block-start: var(--stage-top, 0.5rem);
      max-block-size: var(--height);
      overflow: auto;
      padding-inline: 3px;
      /* A shadow at the bottom edge shows that there is more to scroll to. */
      background:
        linear-gradient(transparent, var(--page) 40%) bottom / 100% 1.5rem no-repeat local,
        linear-gradient(transparent, var(--line)) bottom / 100% 0.6rem no-repeat;
    }
  }
  /* In a single column, the stage goes between the opening and the evidence. */
  @container (width < 52rem) {
    .halves {
      --scene-height: 24rem;
    }
    .explanation,
    .explanation > :global(.failure) {
      display: contents;
    }
    .explanation :global(.evidence) {
      order: 1;
    }
  }
</style>
