<script lang="ts">
  // Plays a recording of an exercise's guided scenario once, and then shows the scenario's result text. It stands in
  // for ProgramPlayer until the learner's own code runs. The component reads `recording` only once, so wrap it in
  // {#key recording}.
  import { type Snippet, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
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
    /** The content of the toolbar above the cluster view. */
    tools: Snippet;
  }
  let { lang, scenario, recording, tools }: Props = $props();

  /**
   * The real time that the playback takes if the recording contains no messages. Only the servers' timers move in that
   * case. The player would skip over them as idle time, so it plays at a constant speed instead.
   */
  const SILENT_RUN_MS = 5000;

  const m = $derived(liveClusterMessages(lang));
  // svelte-ignore state_referenced_locally
  const { cast: serverMapping, begin, end, records } = recording;
  const model = new ProgramModel(serverMapping.length, 0);
  model.append(records, end);
  const hasMessages = records.some((r) => r.kind === Kind.Send);
  const pace = hasMessages ? 'normal' : String((end - begin) / (SILENT_RUN_MS * 1e6));

  let player: Player | undefined = $state();
  /** The playhead, which is the virtual time on display, in nanoseconds. */
  let time = $state(end);
  /** The number of records up to the playhead. */
  let at = $state(model.countAt(end));
  let playing = $state(false);
  let width = $state(0);
  /** On a small screen, the cluster is in a tab that may be hidden. Playback starts when it becomes visible. */
  const visible = $derived(width > 0);
  /**
   * Whether to show the result text. It normally appears at the end. If the run has no notable events, there are no
   * other captions, so the result text is visible from the start.
   */
  const showsResult = $derived(time >= end || model.marks.length === 0);
  /** Whether the learner has asked for the playback. */
  let isRequested = $state(false);

  function seek(t: number): void {
    player?.seek(Math.min(t, end));
  }

  function play(): void {
    seek(begin);
    playing = true;
  }

  function replay(): void {
    isRequested = true;
    play();
  }

  function setPlaying(value: boolean): void {
    if (value && time >= end) play();
    else playing = value;
  }

  $effect(() => {
    if (visible && !prefersReducedMotion.current) untrack(play);
  });

  // Stop at the scenario's end. The recording is longer than the scenario, because the player needs the arrival times
  // of the messages that are still in flight at the end.
  $effect(() => {
    if (!playing || time < end) return;
    playing = false;
    seek(end);
  });
</script>

{#snippet result()}
  <ScenarioPrompt
    kind="problem"
    text={resolveAliases(scenario.resultText![lang], serverMapping)}
    tell={(text) => player?.tell(text)}
  >
    <button type="button" onclick={replay}>{m.replay}</button>
  </ScenarioPrompt>
{/snippet}

<div class="recorded-stage calm" bind:clientWidth={width}>
  <Player
    bind:this={player}
    {model}
    {lang}
    {tools}
    fill
    details={false}
    until={end}
    {pace}
    taskRuns={isRequested}
    customCaption={showsResult ? result : undefined}
    bind:playing={() => playing, setPlaying}
    bind:time
    bind:at
  />
</div>

<style>
  div {
    block-size: 100%;
  }
  /* The learner cannot act on a recording, so the cluster view ignores the pointer. */
  div :global(.stage *) {
    pointer-events: none;
  }
</style>
