<script lang="ts">
  // The dialog "Compare with the skeleton", which shows the learner's changes to one file. It is read-only.
  import type { Lang } from '../base/lang.ts';
  import DiffDialog from '../workbench/DiffDialog.svelte';
  import FileDiff from '../workbench/FileDiff.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import { versionMessages } from '../workbench/versionMessages.ts';

  interface Props {
    lang: Lang;
    name: string;
    /** The file's text in the skeleton, or undefined if the learner added the file. */
    before: string | undefined;
    after: string | undefined;
    onclose: () => void;
  }
  let { lang, name, before, after, onclose }: Props = $props();

  const m = $derived(versionMessages(lang));
</script>

<DiffDialog {lang} title={codeMessages(lang).compare} {onclose}>
  <section>
    {#if before === after}
      <p>{m.sameAsSkeleton(name)}</p>
    {:else}
      <p class="legend"><del>{m.onlySkeleton}</del> <ins>{m.onlyNow}</ins></p>
      <FileDiff {lang} {name} {before} {after} open onrestore={undefined} />
    {/if}
  </section>
</DiffDialog>

<style>
  section {
    grid-area: 2 / 1 / -1 / -1;
    overflow: auto;
    padding: 0.75rem 1rem;
  }
</style>
