<script lang="ts">
  // The items of an EditorMenu that save a backup, and that lead to the page for opening one.
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { backupMessages } from '../lesson/backupMessages.ts';

  let { lang, onsave }: { lang: Lang; onsave: () => void } = $props();

  const m = $derived(backupMessages(lang));
</script>

<button type="button" onclick={onsave}>{m.save}</button>
<a href={href(lang, 'lessons/#keep-progress')}>{m.open}</a>
