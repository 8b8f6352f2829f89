<script module lang="ts">
  export interface NameRequest {
    label: string;
    value: string;
    /** Acts on the name, or returns the reason why the name is refused. */
    accept(name: string): Promise<string | undefined>;
  }
</script>

<script lang="ts">
  // A box at the top of the editor that asks for the name of a file or an identifier.
  import { announce } from '../base/announce.ts';
  import type { CodeMessages } from '../workbench/messages.ts';

  let { m, request, onclose }: { m: CodeMessages; request: NameRequest; onclose: () => void } = $props();

  const uid = $props.id();
  let form: HTMLFormElement;
  let input: HTMLInputElement;
  let error = $state<string>();
  let busy = false;

  // Select the name without its folder and its extension. Wait until the menu has closed, which also moves the focus.
  $effect(() => {
    const { value } = request;
    const timer = setTimeout(() => {
      input.focus();
      input.setSelectionRange(value.lastIndexOf('/') + 1, value.replace(/\.\w+$/, '').length);
    });
    return () => clearTimeout(timer);
  });

  async function submit(e: SubmitEvent): Promise<void> {
    e.preventDefault();
    if (busy) return;

    busy = true;
    error = await request.accept(input.value.trim()).catch(String);
    busy = false;
    if (error) announce(error);
    else onclose();
  }
</script>

<svelte:window
  onkeydown={(e) => e.key === 'Escape' && onclose()}
  onpointerdown={(e) => !form.contains(e.target as Node) && onclose()}
/>

<form class="floating" bind:this={form} onsubmit={submit}>
  <label>
    {request.label}
    <input
      bind:this={input}
      value={request.value}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      aria-describedby={uid}
      aria-invalid={Boolean(error)}
      oninput={() => (error = undefined)}
    >
  </label>
  <p id={uid} class={{ error }}>{error ?? m.nameKeys}</p>
</form>

<style>
  form {
    z-index: 300;
    inset: calc(100% + 6px) 0.75rem auto;
    max-inline-size: 26rem;
    margin-inline: auto;
    padding: 0.6rem 0.75rem;
  }
  input {
    --ring-offset: -1px;
    inline-size: 100%;
    margin-block: 0.4rem;
    padding: 0.3rem 0.5rem;
    color: inherit;
    background: var(--page);
    border: 1px solid var(--edge);
    border-radius: 6px;
    font: 1rem var(--mono);
  }
  p {
    color: var(--quiet);
  }
  .error {
    color: var(--broken);
  }
</style>
