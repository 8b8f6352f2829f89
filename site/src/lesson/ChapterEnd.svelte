<script lang="ts">
  // Offers a backup in the last lesson of a chapter. It is a separate island, so its code loads only when needed.
  import type { Lang } from '../base/lang.ts';
  import BackupOffer from '../progress/BackupOffer.svelte';
  import { saveBackup } from '../progress/saveBackup.ts';

  let { lang }: { lang: Lang } = $props();
</script>

<BackupOffer {lang} onsave={() => saveBackup(lang)} />
