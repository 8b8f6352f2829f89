<script lang="ts">
  // Warns the learner if their progress can't be saved in this browser. Otherwise it renders nothing.
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { storageWarnings } from './storageWarnings.ts';
  import { storedProgress } from './storedProgress.svelte.ts';

  let { lang }: { lang: Lang } = $props();
</script>

{#if storedProgress.storageError}
  {const warning = $derived(storageWarnings(lang)[storedProgress.storageError])}
  <p>{warning}</p>
  <Announce text={warning} />
{/if}
