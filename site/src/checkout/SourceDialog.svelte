<script lang="ts">
  // Shows a line of the tested code in its file. The student changes the code in their own editor.
  import type { Lang } from '../base/lang.ts';
  import { mountReader } from '../workbench/editor.ts';
  import { toShownText } from '../workbench/fileContents.ts';
  import SideDialog from '../workbench/SideDialog.svelte';
  import { checkoutMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    file: string;
    line: number;
    /** The file's text, or undefined if the file is not the student's. */
    text: string | undefined;
    onclose(): void;
  }
  let { lang, file, line, text, onclose }: Props = $props();
  const m = $derived(checkoutMessages(lang));
</script>

<SideDialog
  title="{file}:{line}"
  remark={text === undefined ? m.notYourFile : m.readOnly}
  closeLabel={m.close}
  {onclose}
>
  {#if text !== undefined}
    <div {@attach (box) => mountReader(box, file, toShownText(text), line)}></div>
  {/if}
</SideDialog>
