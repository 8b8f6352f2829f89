<script lang="ts">
  // The function with the bug in an editor, and the grader that tests it.
  import { onMount, untrack } from 'svelte';
  import archive from '../../../labs/clinic/server/server.txtar?raw';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { inline } from '../lesson/inline.ts';
  import { messages } from '../player/messages.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import { plain } from '../workbench/plain.ts';
  import { parseTxtar } from '../workbench/txtar.ts';
  import Writing from '../workbench/Writing.svelte';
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
  const { downloads, grading } = bench;
  const passed = $derived(grading.verdict?.result.status === 'passed');
  const failure = $derived(grading.outcomes.find((o) => o?.failure)?.failure);
  /** The editor has the code that was graded. */
  const fresh = $derived(grading.graded?.version === version);
  /** The change that was graded, if it is one of the case's. */
  const known = $derived(c.fixes.find((f) => code === withFix(f.code)));

  function withFix(text: string): string {
    return broken.replace(`${c.broken}\n`, () => `${text}\n`);
  }

  async function test(): Promise<void> {
    if (!downloads.studio || grading.stage) return;
    told = '';
    if (!(await bench.grade({ lang, run: `^${c.test}$` }))) told = cm.cancelled;
    if (passed) onpass();
  }

  onMount(() => bench.show(file, code));
  $effect(() => {
    if (!chosen) return;
    untrack(() => {
      bench.editor.replace(withFix(chosen.fix.code));
      bench.editor.go(broken.split(`${c.broken}\n`)[0]!.split('\n').length, false);
    });
  });
</script>

<Writing {bench} label={passed && fresh ? '' : m.test}>
  {#snippet bar()}
    <span>{bench.loading || c.file}</span>
    <button type="button" class="btn aside" onclick={() => bench.editor.replace(broken)}>{m.reset}</button>
  {/snippet}
  <div role="status">
    {#if told}
      <p class="told">{told}</p>
    {/if}
    {#if grading.verdict && fresh && !grading.stage}
      <div
        class="card"
        class:passed
        class:wrong={!passed}
        data-verdict={passed ? 'passed' : 'failed'}
        {@attach (card) => card.scrollIntoView({ block: 'nearest' })}
      >
        <h2>{passed ? m.passes : m.stillFails}</h2>
        {#if failure}
          <p>
            {messages(lang).properties[failure.property] ?? failure.property}: {plain(failure.message[lang])}
          </p>
        {/if}
        {#if known}
          <p>{@html inline(known.why[lang])}</p>
        {/if}
      </div>
    {/if}
  </div>
</Writing>
