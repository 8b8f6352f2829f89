<script lang="ts">
  // Says why progress is not kept, if it isn't.
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { lessonState } from './state.svelte.ts';

  let { lang }: { lang: Lang } = $props();
</script>

{#if lessonState.storageError}
  <p role="status">{lessonMessages(lang).notKept[lessonState.storageError]}</p>
{/if}
