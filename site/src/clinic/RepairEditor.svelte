<script lang="ts">
  // The editor of a bug clinic case, shown by CasePage. The learner edits only the buggy function. The test button
  // compiles that function with the rest of the server, and runs the case's test.
  import { onMount, tick, untrack } from 'svelte';
  import archive from '../../../labs/clinic/server/server.txtar?raw';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';
  import EditorPane from '../workbench/EditorPane.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import { parseTxtar } from '../workbench/txtar.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import type { Case, Fix, PassedRepair } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import { extractBuggyFunction, withImports } from './serverSource.ts';

  interface Props {
    lang: Lang;
    /** The case's name. */
    name: string;
    clinicCase: Case;
    /** The proposed fix that the learner chose, if any. Each new value replaces the editor's text. */
    chosen: { fix: Fix } | null;
    onpass: (repair: PassedRepair) => void;
    onfail: () => void;
  }
  let { lang, name, clinicCase, chosen, onpass, onfail }: Props = $props();

  const m = $derived(clinicMessages(lang));
  const cm = $derived(codeMessages(lang));
  // svelte-ignore state_referenced_locally
  const file = `raft/${name}.go`;
  // svelte-ignore state_referenced_locally
  const { server, code: buggyCode } = extractBuggyFunction(clinicCase, parseTxtar(archive));
  let code = $state(buggyCode);
  /** Counts the edits of `code`. */
  let version = $state(0);
  let editorPane: EditorPane;
  let errorText = $state('');
  const files = (): Files => ({ ...server, [file]: withImports(server, code) });

  // svelte-ignore state_referenced_locally
  const workbench = new Workbench({
    lang,
    source: () => ({ files: files(), version, lab: 'raft', raft: '' }),
    write: (_, text) => {
      code = text;
      errorText = '';
      version++;
    },
    run: () => void runTest(),
    showError: (text) => (errorText = text),
  });
  const { downloads, grading } = workbench;
  const passed = $derived(grading.verdict?.result.status === 'passed');
  const failure = $derived(grading.outcomes.find((o) => o?.failure)?.failure);
  /** Whether the code is unchanged since it was graded. */
  const verdictIsCurrent = $derived(grading.graded?.version === version);
  /** The proposed fix that the editor's code matches exactly, if any. Its explanation appears with the verdict. */
  const matchingFix = $derived(clinicCase.fixes.find((f) => code === withFix(f.code)));

  /** Returns the buggy function with its wrong lines replaced by `text`. */
  function withFix(text: string): string {
    return buggyCode.replace(`${clinicCase.broken}\n`, () => `${text}\n`);
  }

  async function runTest(): Promise<void> {
    if (!downloads.workerPool || grading.phase) return;

    errorText = '';
    const finished = await workbench.grade({ lang, run: `^${clinicCase.test}$` });
    if (!finished) errorText = cm.cancelled;

    if (passed) onpass({ verdict: grading.verdict!, workerPool: downloads.workerPool });
    else if (grading.verdict) onfail();
  }

  onMount(() => {
    workbench.showFile(file, code);
    // If no fix is chosen, the learner opened the editor with the button "Show the code". That button has now
    // disappeared, so move the focus to the editor.
    if (!chosen) workbench.editor.goToLine(1);
  });

  // Whenever the learner chooses a fix, apply it to the code and move the cursor to the first replaced line.
  $effect(() => {
    if (!chosen) return;
    untrack(() => {
      workbench.editor.replace(withFix(chosen.fix.code));
      workbench.editor.goToLine(buggyCode.split(`${clinicCase.broken}\n`)[0]!.split('\n').length, false);
    });
  });

  // After a keyboard user chooses a fix, move the focus to the test button. A disabled button cannot take the focus,
  // so wait until the grader's web workers are ready, which enables the button.
  $effect(() => {
    if (chosen && downloads.workerPool && document.activeElement?.matches('button.choice:focus-visible'))
      void tick().then(() => editorPane.focusButton());
  });
</script>

<EditorPane bind:this={editorPane} {workbench} label={passed && verdictIsCurrent ? '' : m.test}>
  {#snippet bar()}
    <span>{workbench.downloadStatus || clinicCase.file}</span>
    <button type="button" class="btn aside" onclick={() => workbench.editor.replace(buggyCode)}>
      {m.reset}
    </button>
  {/snippet}
  <div role="status">
    {#if errorText}
      <p class="told">{errorText}</p>
    {/if}
    {#if grading.verdict && verdictIsCurrent && !grading.phase}
      <div
        class="card"
        class:passed
        class:wrong={!passed}
        data-verdict={passed ? 'passed' : 'failed'}
        {@attach (card) => card.scrollIntoView({ block: 'nearest' })}
      >
        <h2>{passed ? m.passes : m.stillFails}</h2>
        {#if failure}
          <p>{simplifyMessage(failure.message[lang])}</p>
        {/if}
        {#if matchingFix}
          <p>{@html renderInlineMarkdown(matchingFix.why[lang])}</p>
        {/if}
      </div>
    {/if}
  </div>
</EditorPane>
