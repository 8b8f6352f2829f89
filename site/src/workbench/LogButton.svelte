<script lang="ts">
  // A button that opens the log of a whole run in a dialog.
  import type { Lang } from '../base/lang.ts';
  import { logMessages } from './logMessages.ts';
  import type { LogSource } from './runLog.ts';
  import SideDialog from './SideDialog.svelte';

  let {
    lang,
    source,
    looksLikeLink = false,
  }: { lang: Lang; source: LogSource; looksLikeLink?: boolean } = $props();
  const m = $derived(logMessages(lang));
  let isOpen = $state(false);
</script>

<button type="button" class={{ link: looksLikeLink }} aria-haspopup="dialog" onclick={() => (isOpen = true)}>
  {m.wholeLog}
</button>
{#if isOpen}
  <SideDialog title={m.wholeLog} closeLabel={m.close} onclose={() => (isOpen = false)}>
    <div class="content">
      <!-- The log needs CodeMirror, which a case of the clinic doesn't load at first. -->
      {#await import('./RunLog.svelte') then { default: RunLog }}
        <RunLog {lang} {source} />
      {/await}
    </div>
  </SideDialog>
{/if}

<style>
  .link {
    min-block-size: 24px;
  }
  .content {
    padding: 0.5rem;
  }
</style>
