<script lang="ts">
  // The collapsible list of the editor's keyboard shortcuts, in the menu of a lab page.
  import { type CodeMessages, MODIFIER_KEY } from '../workbench/messages.ts';

  let { m }: { m: CodeMessages } = $props();

  const keys = $derived({
    [`${MODIFIER_KEY}+Enter`]: m.keyRun,
    [`${MODIFIER_KEY}+S`]: m.keyFormat,
    [`${MODIFIER_KEY}+F`]: m.keyFind,
    [`${MODIFIER_KEY}+Z`]: m.keyUndo,
    [`${MODIFIER_KEY}+/`]: m.keyComment,
    'Ctrl+Space': m.keyComplete,
    F12: m.keyDefine,
    F2: m.keyRename,
    F8: m.keyNext,
    'Esc, Tab': m.keyLeave,
  });
</script>

<details>
  <summary>{m.keys}</summary>
  {#each Object.entries(keys) as [key, description] (key)}
    <p><kbd>{key}</kbd> {description}</p>
  {/each}
</details>

<style>
  details {
    padding: 0.5rem 0.6rem;
  }
  kbd {
    display: inline-block;
    inline-size: 11ch;
  }
</style>
