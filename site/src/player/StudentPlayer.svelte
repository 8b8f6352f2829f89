<script lang="ts">
  // A Player for a recorded run of a student's code, used by the HTML replay, the lab pages and the bug clinic. Once
  // the run's payloads are decoded, the first tab shows ServerDetails instead of the log table.
  import type { Snippet } from 'svelte';
  import type { FailureLabel } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import type { DecodedRun } from './decodedRun.ts';
  import type { ClusterState, Model } from './model.ts';
  import Player from './Player.svelte';
  import { reportMessages } from './reportMessages.ts';
  import ServerDetails from './ServerDetails.svelte';
  import type { Variables } from './variables.ts';
  import type { PanelTab } from './view.ts';

  interface Props {
    model: Model;
    run: DecodedRun | undefined;
    variables: Variables | undefined;
    lang: Lang;
    /** The playback position in virtual ns. */
    time: number;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** The open tab of the details panel. */
    view: PanelTab;
    /** The ID of the selected node, or -1 if none is selected. */
    selected?: number;
    /** Whether the player takes the height of its container. */
    fill?: boolean;
    /** Whether to show the details panel. */
    details?: boolean;
    /** A toolbar that overlays the top of the cluster view. */
    tools?: Snippet;
    /** The grader's labels for the nodes that a failure is about. */
    labels?: readonly FailureLabel[] | undefined;
  }
  let {
    model,
    run,
    variables,
    lang,
    time = $bindable(),
    at = $bindable(),
    view = $bindable(),
    selected = $bindable(-1),
    fill = false,
    details = $bindable(true),
    tools,
    labels,
  }: Props = $props();

  let player: Player | undefined = $state();
  let selectedMessage = $state(0);

  // Open the details panel when the user selects a server or a message, because only that panel describes them.
  $effect(() => {
    if (selected >= 0 || selectedMessage > 0) details = true;
  });

  /** Pauses, and shows the state just after the record with the given number. */
  export function goToRecord(record: number): void {
    player?.goToRecord(record);
  }
</script>

{#key model}
  {#key lang}
    <Player
      bind:this={player}
      {model}
      {lang}
      {fill}
      {details}
      {tools}
      {labels}
      bind:time
      bind:at
      bind:view
      bind:selected
      bind:selectedMessage
      panel={run && { label: reportMessages(lang).servers, body: servers }}
    />
  {/key}
{/key}

{#snippet servers(state: ClusterState, n: number)}
  {#if run}
    <ServerDetails
      {model}
      {run}
      {variables}
      {lang}
      {state}
      at={n}
      {selected}
      {selectedMessage}
      ongo={goToRecord}
    />
  {/if}
{/snippet}
