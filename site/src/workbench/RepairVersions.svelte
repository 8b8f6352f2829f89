<script lang="ts">
  // Connects a StoredRepair to the page. It shows the repair's versions, follows the edits of other tabs, and asks
  // before the learner leaves with unsaved edits.
  import type { Lang } from '../base/lang.ts';
  import { REPAIR_FILE } from '../storage/repairs.ts';
  import type { StoredRepair } from './storedRepair.svelte.ts';
  import Versions from './Versions.svelte';

  interface Props {
    lang: Lang;
    repair: StoredRepair;
    /** Puts a text into the editor. */
    onreplace: (code: string) => void;
  }
  let { lang, repair, onreplace }: Props = $props();

  function sync(): void {
    repair.sync();
    onreplace(repair.code);
  }
</script>

<svelte:window
  onstorage={sync}
  onpageshow={sync}
  onbeforeunload={(e) => {
    sync();
    if (repair.hasUnsavedEdits) e.preventDefault();
  }}
/>

<Versions
  {lang}
  current={repair.snapshot}
  titleOf={(test) => test}
  onrestore={(files) => onreplace(files[REPAIR_FILE]!)}
/>
