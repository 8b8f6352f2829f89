<script lang="ts">
  // A position in the student's code, such as raft/raft.go:12. It is a link if the page can show the code.
  interface Props {
    file: string;
    line: number;
    ongo: ((file: string, line: number) => void) | undefined;
  }
  let { file, line, ongo }: Props = $props();
</script>

{#if ongo}
  <button type="button" class="link mono-link place" onclick={() => ongo(file, line)}>{file}:{line}</button>
{:else}
  <code class="place">{file}:{line}</code>
{/if}

<style>
  button {
    font-size: inherit;
    text-align: start;
  }
</style>
