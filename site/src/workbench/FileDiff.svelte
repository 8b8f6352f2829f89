<script lang="ts">
  // The changes to one file, in a DiffDialog.
  import type { Lang } from '../base/lang.ts';
  import { mountDiff } from './editor.ts';
  import { versionMessages } from './versionMessages.ts';

  interface Props {
    lang: Lang;
    name: string;
    /** The text in the version or the skeleton, or undefined if the file didn't exist. */
    before: string | undefined;
    /** The current text, or undefined if the file was removed. */
    after: string | undefined;
    /** Whether the changes are unfolded at first. */
    open: boolean;
    /** Restores this file. If undefined, the button is hidden. */
    onrestore: (() => void) | undefined;
  }
  let { lang, name, before, after, open, onrestore }: Props = $props();

  const m = $derived(versionMessages(lang));
</script>

<details bind:open>
  <summary><b>{name}</b> {before === undefined ? m.added : after === undefined ? m.removed : ''}</summary>
  {#if open}
    <div {@attach (parent) => mountDiff(parent, name, before ?? '', after ?? '', m.unchanged)}></div>
    {#if onrestore}
      <button type="button" class="btn" onclick={onrestore}>{m.restoreFile}</button>
    {/if}
  {/if}
</details>

<style>
  details {
    --code-size: var(--s1);
    margin-block-start: 0.75rem;
    overflow: hidden;
    border: 1px solid var(--line);
    border-radius: 8px;
    font-size: var(--s1);
  }
  summary {
    padding: 0.5rem 0.75rem;
    background: var(--sunk);
    outline-offset: -2px;
  }
  button {
    margin: 0.5rem;
  }
  div :global {
    .cm-editor .cm-content :is(.cm-line, .cm-deletedLine) {
      position: relative;
      padding-inline-start: 2.5ch;
      text-indent: 0;
    }
    .cm-editor .cm-content .cm-changedLine {
      background: var(--added);
    }
    .cm-editor .cm-deletedChunk {
      padding: 0;
      background: var(--broken-soft);
    }
    /* CodeMirror's tint would leave comments with too little contrast. */
    .cm-editor .cm-content .cm-deletedText {
      background: linear-gradient(var(--broken) 0 0) bottom / 100% 2px no-repeat;
    }
    /* Many fonts lack CodeMirror's symbol. */
    .cm-collapsedLines::before,
    .cm-collapsedLines::after {
      content: "⋯";
    }
    /* The signs tell the two kinds of lines apart without color. */
    :is(.cm-changedLine, .cm-deletedLine)::before {
      position: absolute;
      inset-inline-start: 0.5ch;
      content: "+";
    }
    .cm-deletedLine::before {
      content: "−";
    }
  }
</style>
