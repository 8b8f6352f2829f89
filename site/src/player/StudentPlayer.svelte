<script lang="ts">
  // A Player for a recorded run of a student's code, used by the HTML replay, the lab pages and the bug clinic. Once
  // the run's payloads are decoded, the first tab shows ServerDetails instead of the log table.
  import type { ComponentProps } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { ClusterState, Model } from './model.ts';
  import Player from './Player.svelte';
  import { reportMessages } from './reportMessages.ts';
  import ServerDetails from './ServerDetails.svelte';
  import type { PanelTab } from './view.ts';

  interface Props extends Pick<ComponentProps<typeof Player>, 'fill' | 'tools' | 'labels'> {
    model: Model;
    lang: Lang;
    /** The playback position in virtual ns. */
    time: number;
    /** The number of trace records (simulator events) played so far. */
    at: number;
    /** The open tab of the details panel. */
    view: PanelTab;
    /** The ID of the selected node, or -1 if none is selected. */
    selected?: number;
    /** Whether to show the details panel. */
    details?: boolean;
  }
  let {
    model,
    lang,
    time = $bindable(),
    at = $bindable(),
    view = $bindable(),
    selected = $bindable(-1),
    details = $bindable(true),
    ...playerProps
  }: Props = $props();

  const variables = $derived(model.run?.variables);
  let player: Player | undefined = $state();
  let selectedMessage = $state(0);

  // Open the details panel when the user selects a server or a message, because only that panel describes them.
  $effect(() => {
    if (selected >= 0 || selectedMessage > 0) details = true;
  });

  /** Pauses, and shows the state just after the record with the given number. Player describes `caption`. */
  export function goToRecord(record: number, caption = ''): void {
    player?.goToRecord(record, caption);
  }
</script>

{#key model}
  {#key lang}
    <Player
      bind:this={player}
      {model}
      {lang}
      {details}
      {...playerProps}
      bind:time
      bind:at
      bind:view
      bind:selected
      bind:selectedMessage
      panel={model.run && { label: reportMessages(lang).servers, body: servers }}
    />
  {/key}
{/key}

{#snippet servers(state: ClusterState, n: number)}
  <ServerDetails {model} {variables} {lang} {state} at={n} {selected} {selectedMessage} ongo={goToRecord} />
{/snippet}
