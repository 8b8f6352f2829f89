<script lang="ts">
  // Shows a position in the learner's code as part of a test report. A position with a line number, such as
  // raft/raft.go:12, is a link into the editor. Any other position is plain text.
  interface Props {
    position: string;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
  }
  let { position, ongo }: Props = $props();
  const match = $derived(/^(.+):(\d+)$/.exec(position));
</script>

{#if match}
  <button type="button" onclick={() => ongo(match[1]!, Number(match[2]))}>{position}</button>
{:else}
  <code>{position}</code>
{/if}

<style>
  button {
    min-block-size: 24px;
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font-family: var(--mono);
    font-size: inherit;
    text-decoration: underline;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
</style>
