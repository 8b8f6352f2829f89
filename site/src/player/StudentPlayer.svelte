<script lang="ts">
  // The player with a student's run. Its first view shows what the servers hold,
  // once that is decoded.
  import type { Snippet } from 'svelte';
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
    time: number;
    at: number;
    view: PanelTab;
    selected?: number;
    /** Fills its container. */
    fill?: boolean;
    /** See Player for these. */
    details?: boolean;
    tools?: Snippet;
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
  }: Props = $props();

  let player: Player | undefined = $state();
  let selectedMessage = $state(0);

  // Only the panel says something about a selected server or message.
  $effect(() => {
    if (selected >= 0 || selectedMessage > 0) details = true;
  });

  /** Shows the moment after a record. */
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
