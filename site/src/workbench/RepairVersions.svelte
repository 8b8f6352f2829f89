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
    /** Puts a version's text into the editor. */
    onrestore: (code: string) => void;
    /** Called after the repair has changed to the text that another tab stored. */
    onload: () => void;
  }
  let { lang, repair, onrestore, onload }: Props = $props();

  function sync(): void {
    const before = repair.code;
    repair.sync();
    if (repair.code !== before) onload();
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
  onrestore={(files) => onrestore(files[REPAIR_FILE]!)}
/>
