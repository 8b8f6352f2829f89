<script lang="ts">
  // Says why progress is not kept, if it isn't.
  import type { Lang } from '../base/lang.ts';
  import { lessonMessages } from './messages.ts';
  import { page } from './state.svelte.ts';

  let { lang }: { lang: Lang } = $props();
</script>

{#if page.notKept}
  <p role="status">{lessonMessages(lang).notKept[page.notKept]}</p>
{/if}
