<script lang="ts">
  // The function with the bug in an editor, and the grader that tests it.
  import { onMount, untrack } from 'svelte';
  import archive from '../../../labs/clinic/server/server.txtar?raw';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { inline } from '../lesson/inline.ts';
  import { messages } from '../player/messages.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Problems from '../workbench/Problems.svelte';
  import { parseTxtar } from '../workbench/txtar.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import type { Case, Fix } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import { split, withImports } from './server.ts';

  interface Props {
    lang: Lang;
    name: string;
    c: Case;
    /** Goes into the editor. */
    chosen: { fix: Fix } | null;
    onpass: () => void;
  }
  let { lang, name, c, chosen, onpass }: Props = $props();

  const m = $derived(clinicMessages(lang));
  const cm = $derived(codeMessages(lang));
  // svelte-ignore state_referenced_locally
  const file = `raft/${name}.go`;
  // svelte-ignore state_referenced_locally
  const { server, code: broken } = split(c, parseTxtar(archive));
  let code = $state(broken);
  let version = $state(0);
  let told = $state('');
  const files = (): Files => ({ ...server, [file]: withImports(server, code) });

  let place: HTMLElement;
  // svelte-ignore state_referenced_locally
  const bench = new Workbench({
    lang,
    source: () => ({ files: files(), version, lab: 'raft', raft: '' }),
    write: (_, text) => {
      code = text;
      told = '';
      version++;
    },
    run: () => void test(),
    tell: (text) => (told = text),
  });
  const { downloads, grading, checker, lacks } = bench;
  const passed = $derived(grading.verdict?.result.status === 'passed');
  const failure = $derived(grading.outcomes.find((o) => o?.failure)?.failure);
  /** The change that was graded, if it is one of the case's. */
  const known = $derived(
    c.fixes.find((f) => grading.graded?.version === version && code === withFix(f.code)),
  );

  function withFix(text: string): string {
    return broken.replace(`${c.broken}\n`, () => `${text}\n`);
  }

  async function test(): Promise<void> {
    if (!downloads.studio || grading.stage) return;
    told = '';
    if (!(await bench.grade({ lang, run: `^${c.test}$` }))) told = cm.cancelled;
    if (passed) onpass();
  }

  onMount(() => {
    const close = bench.mount(place);
    bench.show(file, code);
    return close;
  });
  $effect(() => {
    if (chosen) untrack(() => bench.editor.replace(withFix(chosen.fix.code)));
  });
</script>

<div class="repair" data-ready={downloads.studio ? 'yes' : undefined}>
  <div class="editor" bind:this={place}></div>
  <Problems
    {lang}
    problems={checker.problems}
    findings={[]}
    fixes={[]}
    onfix={() => undefined}
    ongo={(_, line) => bench.editor.go(line)}
  />
  <div class="row">
    {#if grading.stage}
      <button type="button" class="btn" onclick={() => downloads.studio?.cancel()}>{m.cancel}</button>
      <span role="status">{m.testing(grading.doing)}</span>
    {:else}
      <button type="button" class="btn main" disabled={!downloads.studio} onclick={() => void test()}>
        {m.test}
      </button>
      <button type="button" class="btn" onclick={() => bench.editor.replace(broken)}>{m.reset}</button>
      <span>{bench.loading}</span>
    {/if}
  </div>
  {#if lacks.length > 0}
    <p role="alert">{cm.missing(lacks.join(', '))}</p>
  {/if}
  {#if downloads.error || told}
    <p role="alert">{downloads.error || told}</p>
  {/if}
  {#if grading.trouble}
    <p role="alert"><strong>{grading.trouble.head}</strong> {grading.trouble.text}</p>
  {:else if grading.verdict && !grading.stage}
    <div role="status" data-verdict={passed ? 'passed' : 'failed'}>
      <p>
        <strong>{passed ? m.passes : m.stillFails}</strong>
        {#if failure}
          {messages(lang).properties[failure.property] ?? failure.property}: {failure.message[lang]}
        {/if}
      </p>
      {#if known}
        <p>{@html inline(known.why[lang])}</p>
      {/if}
    </div>
  {/if}
</div>

<style>
  .repair {
    display: flex;
    flex-direction: column;
    gap: 0.6rem;
    block-size: 100%;
    padding-block-end: 0.6rem;
    background: var(--page);
  }
  .editor {
    flex: 1;
    min-block-size: 12rem;
    overflow: hidden;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.6rem;
    align-items: center;
  }
  .row,
  p {
    margin: 0;
    padding-inline: 1rem;
  }
  .repair :global(.link) {
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
</style>
