<script lang="ts">
  // Warns the learner if their progress can't be saved in this browser. Otherwise it renders nothing.
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { lessonState } from './state.svelte.ts';

  let { lang }: { lang: Lang } = $props();
</script>

{#if lessonState.storageError}
  <p role="status">{lessonMessages(lang).notKept[lessonState.storageError]}</p>
{/if}
