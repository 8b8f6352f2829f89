<script lang="ts">
  // Warns the learner if their progress can't be saved in this browser. Otherwise it renders nothing.
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { storedProgress } from './storedProgress.svelte.ts';

  let { lang }: { lang: Lang } = $props();
</script>

{#if storedProgress.storageError}
  <p role="status">{lessonMessages(lang).notKept[storedProgress.storageError]}</p>
{/if}
