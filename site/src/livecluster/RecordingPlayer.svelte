<script lang="ts">
  // Plays the recording of a scene once, and then shows its result as ProgramPlayer does.
  // Put it into {#key recording}.
  import { type Snippet, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import Player from '../player/Player.svelte';
  import { Kind } from '../player/trace.ts';
  import { type GuidedScenario, resolveAliases } from './guidedScenario.svelte.ts';
  import { liveClusterMessages } from './messages.ts';
  import { ProgramModel } from './model.ts';
  import type { Recording } from './recording.ts';
  import ScenarioPrompt from './ScenarioPrompt.svelte';
  import './livecluster.css';

  interface Props {
    lang: Lang;
    scenario: GuidedScenario;
    recording: Recording;
    /** Shown above the picture. */
    tools: Snippet;
  }
  let { lang, scenario, recording, tools }: Props = $props();

  /** How long a run without messages plays, in real ms. The player's own pace would skip its timers. */
  const SILENT_RUN_MS = 5000;

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const { cast: serverMapping, begin, end, records } = recording;
  const model = new ProgramModel(serverMapping.length, 0);
  model.append(records, end);
  const hasMessages = records.some((r) => r.kind === Kind.Send);

  let time = $state(end);
  let at = $state(model.countAt(end));
  let playing = $state(false);
  let width = $state(0);
  /** On a small screen, the stage waits behind a tab. */
  const visible = $derived(width > 0);
  /** A run without events has no captions to show first. */
  const showsResult = $derived(time >= end || model.marks.length === 0);
  let frame = 0;

  function seek(t: number): void {
    time = Math.min(t, end);
    at = model.countAt(time);
  }

  function play(): void {
    seek(begin);
    if (hasMessages) playing = true;
    else playAtConstantSpeed();
  }

  function playAtConstantSpeed(): void {
    const start = performance.now();
    const move = (): void => {
      seek(begin + ((end - begin) * (performance.now() - start)) / SILENT_RUN_MS);
      if (time < end) frame = requestAnimationFrame(move);
    };
    cancelAnimationFrame(frame);
    move();
  }

  $effect(() => {
    if (visible && !matchMedia('(prefers-reduced-motion: reduce)').matches) untrack(play);
    return () => cancelAnimationFrame(frame);
  });
  // The recording runs past the scene's end, because drawing a message needs its arrival time.
  $effect(() => {
    if (!playing || time < end) return;
    playing = false;
    seek(end);
  });
</script>

{#snippet result()}
  <ScenarioPrompt kind="problem" text={resolveAliases(scenario.resultText![lang], serverMapping)}>
    <button type="button" onclick={play}>{m.replay}</button>
  </ScenarioPrompt>
{/snippet}

<div class="recorded-stage calm" bind:clientWidth={width}>
  <Player
    {model}
    {lang}
    {tools}
    fill
    details={false}
    until={end}
    customCaption={showsResult ? result : undefined}
    bind:playing
    bind:time
    bind:at
  />
</div>

<style>
  div {
    block-size: 100%;
  }
  /* A recording takes no gestures. */
  div :global(.stage *) {
    pointer-events: none;
  }
</style>
