<script lang="ts">
  // Shows a line of the tested code in its file. The student changes the code in their own editor.
  import type { Lang } from '../base/lang.ts';
  import { mountReader } from '../workbench/editor.ts';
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
  const uid = $props.id();
  const m = $derived(checkoutMessages(lang));

  function show(box: HTMLElement): (() => void) | undefined {
    // The text can scroll to the line only once the dialog has a size.
    box.closest('dialog')!.showModal();
    return text === undefined ? undefined : mountReader(box, file, text, line);
  }
</script>

<dialog aria-label="{file}:{line}" closedby="any" {onclose}>
  <form method="dialog">
    <p id={uid}><b>{file}:{line}</b> <span>{text === undefined ? m.notYourFile : m.readOnly}</span></p>
    <!-- When the dialog opens, Orca speaks only this button, which has the focus. -->
    <button type="submit" class="btn" aria-describedby={uid}>{m.close}</button>
  </form>
  <div {@attach show}></div>
</dialog>

<style>
  /* The dialog covers the stage, and leaves the explanation readable. */
  dialog[open] {
    --code-size: 0.85rem;
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    inline-size: min(100%, max(54%, 40rem));
    max-inline-size: none;
    block-size: 100dvh;
    max-block-size: none;
    margin: 0 0 0 auto;
    padding: 0;
    color: var(--ink);
    background: var(--page);
    border: 0;
    border-inline-start: 1px solid var(--edge);
  }
  form {
    display: flex;
    gap: 1rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.5rem 1rem;
    background: var(--sunk);
  }
  b {
    overflow-wrap: anywhere;
  }
  span {
    display: block;
    color: var(--quiet);
    font-size: var(--s1);
  }
  button {
    flex: none;
  }
</style>
