<script lang="ts">
  // Reminds the learner to save a backup, at the end of a chapter.
  import type { Lang } from '../base/lang.ts';
  import { backupMessages } from './backupMessages.ts';

  let { lang, onsave }: { lang: Lang; onsave: () => void } = $props();

  const m = $derived(backupMessages(lang));
</script>

<p>{m.offer} <button type="button" onclick={onsave}>{m.save}</button></p>

<style>
  p {
    font-size: var(--s2);
  }
  button {
    min-block-size: 24px;
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font-weight: 650;
    text-decoration: underline;
    cursor: pointer;
  }
  @media print {
    p {
      display: none;
    }
  }
</style>
