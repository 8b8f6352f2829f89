<script lang="ts">
  // The editor of a bug clinic case, shown by CasePage. The learner edits only the buggy function. The test button
  // compiles that function with the rest of the server, and starts a RepairCheck.
  import { onMount, tick, untrack } from 'svelte';
  import en from '../../../labs/clinic/server/names.txt?raw';
  import zh from '../../../labs/clinic/server/names.zh.txt?raw';
  import archive from '../../../labs/clinic/server/server.txtar?raw';
  import shortArchive from '../../../labs/clinic/server/short.txtar?raw';
  import Announce from '../base/Announce.svelte';
  import type { Opening, Print } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Failure, Files } from '../grader/api.ts';
  import { CancelledError } from '../grader/workerClient.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { BriefFailure } from '../player/decodedRun.ts';
  import FailureView from '../player/FailureView.svelte';
  import { formatSeconds } from '../player/format.ts';
  import { reportMessages } from '../player/reportMessages.ts';
  import { bareFailure } from '../workbench/bareFailure.ts';
  import EditorPane from '../workbench/EditorPane.svelte';
  import { keepOrAsk, keepRun } from '../workbench/keepVersion.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import type { Panes } from '../workbench/panes.svelte.ts';
  import RepairVersions from '../workbench/RepairVersions.svelte';
  import { logOfRun } from '../workbench/runLog.ts';
  import { spokenFailure, spokenSentences } from '../workbench/spokenVerdict.ts';
  import { StoredRepair } from '../workbench/storedRepair.svelte.ts';
  import { parseTxtar } from '../workbench/txtar.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import type { Case, CaseFix, CheckedRepair } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import { RepairCheck } from './repairCheck.svelte.ts';
  import { extractBuggyFunction, withImports } from './serverSource.ts';

  interface Props {
    lang: Lang;
    panes: Panes;
    /** The case's name. */
    name: string;
    clinicCase: Case;
    /** The proposed fix that the learner chose, if any. Each new value replaces the editor's text. */
    chosen: { fix: CaseFix } | null;
    /** The line that the learner wants to edit, if any. Each new value moves the focus there. */
    wanted: { line: number } | null;
    /** Called whenever the last check's result changes, or whether it is about the editor's code. */
    onchecked: (repair: CheckedRepair | undefined, isCurrent: boolean) => void;
  }
  let { lang, panes, name, clinicCase, chosen, wanted, onchecked }: Props = $props();

  const m = $derived(clinicMessages(lang));
  const cm = $derived(codeMessages(lang));
  // svelte-ignore state_referenced_locally
  const file = `raft/${name}.go`;
  // svelte-ignore state_referenced_locally
  const { server, code: buggyCode } = extractBuggyFunction(
    clinicCase,
    parseTxtar(archive),
    { en, zh }[lang],
    parseTxtar(shortArchive)[name],
  );
  // svelte-ignore state_referenced_locally
  const stored = new StoredRepair(name, buggyCode);
  const { code } = $derived(stored);
  /** Counts the edits of `code`. */
  let version = $state(0);
  let editorPane: EditorPane;
  let errorText = $state('');
  const files = (): Files => ({ ...server, [file]: withImports(server, code) });

  // svelte-ignore state_referenced_locally
  const workbench = new Workbench({
    lang,
    source: () => ({ files: files(), version, lab: 'raft', raft: '' }),
    selection: () => name,
    write: (_, text) => {
      stored.write(text);
      markChanged();
    },
    run: () => void runTest(),
    shownName: (path) => (path === file ? clinicCase.file : path),
    showError: (text) => (errorText = text),
  });
  const { downloads, grading } = workbench;
  // svelte-ignore state_referenced_locally
  const check: RepairCheck = new RepairCheck(workbench, clinicCase, file);
  const { result } = $derived(check);
  const isCurrent = $derived(workbench.standing === 'current');
  const repaired = $derived(isCurrent && result?.repaired);
  /** The first failure of the case's own test. */
  const ownFailure = $derived(grading.outcomes.find((o) => o?.failure)?.failure);
  /** The proposed fix that the editor's code matches exactly, if any. Its explanation appears with the verdict. */
  const matchingFix = $derived(clinicCase.fixes.find((f) => code === withFix(f.code)));

  function markChanged(): void {
    errorText = '';
    version++;
    check.stop();
  }

  function showStoredCode(): void {
    markChanged();
    workbench.showFile(file, code);
    workbench.checker.schedule();
  }

  /** Returns the buggy function with its wrong lines replaced by `text`. */
  function withFix(text: string): string {
    return buggyCode.replace(`${clinicCase.broken}\n`, () => `${text}\n`);
  }

  async function runTest(): Promise<void> {
    if (!downloads.workerPool || grading.phase) return;

    errorText = '';
    try {
      await check.run(files(), lang, keepRun(stored.snapshot, clinicCase.test));
    } catch (e) {
      errorText = e instanceof CancelledError ? cm.cancelled : String(e);
    }
  }

  /** Replaces the editor's text. Code that the learner wrote is saved as a version first. */
  async function replaceCode(text: string, reason: 'reset' | 'edit'): Promise<void> {
    const isOwn = code !== buggyCode && !matchingFix;
    if (!isOwn || (await keepOrAsk(() => stored.snapshot, reason, lang))) workbench.editor.replace(text);
  }

  /** Keeps only the notes, the mistakes and the first hint of a failure, and gives its lines the editor's file name. */
  function inEditor({
    opening: { message, notes = [], cause, code, also = [], proven = false },
    hints,
  }: Failure): BriefFailure {
    const renamed = (quotes: Opening['code'] = []) =>
      quotes.map((q) => ({ ...q, lines: q.lines.map((line) => ({ ...line, file: clinicCase.file })) }));
    return {
      opening: {
        message,
        notes,
        proven,
        code: renamed(code),
        also: also.map((further) => ({ cause: further.cause, code: renamed(further.code) })),
        ...(cause && { cause }),
        ...(hints?.[0] && !cause?.what && { conclusion: hints[0] }),
      },
    };
  }

  /** The grader quotes only the learner's file, but the server may have stopped in a hidden one. */
  function highlight({ opening: { line, ...rest } }: Failure): void {
    workbench.highlightFailure(line?.file === file ? { ...rest, line } : rest);
  }

  onMount(() => {
    workbench.showFile(file, code);
    workbench.restoreCursor();
    return () => check.stop();
  });

  $effect(() => {
    const [repair, current] = [result, result !== undefined && isCurrent];
    untrack(() => onchecked(repair, current));
  });

  $effect(() => {
    if (wanted) untrack(() => workbench.editor.goToLine(wanted.line));
  });

  // Whenever the learner chooses a fix, apply it to the code and move the cursor to the first replaced line.
  $effect(() => {
    if (!chosen) return;
    void untrack(async () => {
      await replaceCode(withFix(chosen.fix.code), 'edit');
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

<EditorPane bind:this={editorPane} {workbench} {panes} label={repaired ? '' : m.test}>
  {#snippet bar()}
    <span>{workbench.downloadStatus || clinicCase.file}</span>
    <button type="button" class="btn aside" onclick={() => replaceCode(buggyCode, 'reset')}>
      {m.reset}
    </button>
    <RepairVersions
      {lang}
      repair={stored}
      onrestore={(text) => workbench.editor.replace(text)}
      onload={showStoredCode}
    />
  {/snippet}
  {#snippet notices()}
    {#if stored.hasUnsavedEdits}
      <p class="told bad">{cm.repairNotSaved}</p>
      <Announce text={cm.repairNotSaved} />
    {/if}
    {#if errorText}
      <p class="told">{errorText}</p>
      <Announce text={errorText} />
    {/if}
  {/snippet}
  <div>
    {#if check.progress !== undefined}
      <Announce text={spokenSentences(lang, m.ownTestPasses, m.checkingOthers)} isVerdict />
      <div class="card" data-verdict="pending">
        <h2>{m.ownTestPasses}</h2>
        <!-- Some screen readers announce each change of a progress bar. -->
        <p><progress value={check.progress} aria-hidden="true"></progress> {m.checkingOthers}</p>
      </div>
    {:else if check.searching && ownFailure}
      <div class="card wrong" data-verdict="searching">
        <h2>{m.stillFails}</h2>
        <FailureView {lang} failure={bareFailure(ownFailure)} searching />
      </div>
    {:else if result?.verdict.failed}
      {const { headline } = $derived(result.verdict)}
      {const { part, name: test, failure } = $derived(result.verdict.failed)}
      <Announce text={spokenFailure(lang, headline[lang], inEditor(failure).opening)} isVerdict />
      <div class={['card', { wrong: isCurrent }]} data-verdict={isCurrent ? 'failed' : 'edited'}>
        {#if isCurrent}
          <h2>{headline[lang]} <code>{part}/{test}</code></h2>
          {@render fixExplanation()}
        {:else}
          <p class="edited">{cm.stale}</p>
        {/if}
        <FailureView
          {lang}
          failure={inEditor(failure)}
          ongo={(_, line) => workbench.editor.goToLine(line)}
          oncause={() => highlight(failure)}
        />
        {#if failure.prints}
          {@render prints(failure.prints)}
        {/if}
        {@render logButton(result)}
      </div>
    {:else if result}
      <Announce text={result.verdict.headline[lang]} isVerdict />
      {#if isCurrent}
        <div class="card passed" data-verdict="passed">
          <h2>{result.verdict.headline[lang]}</h2>
          {@render fixExplanation()}
          {@render logButton(result)}
        </div>
      {/if}
    {:else if ownFailure && grading.verdict && !grading.phase}
      <!-- An edit has stopped the search for the cause. The learner still needs the failure. -->
      <div class={['card', { wrong: isCurrent }]} data-verdict={isCurrent ? 'unexplained' : 'edited'}>
        {#if isCurrent}
          <h2>{m.stillFails}</h2>
        {:else}
          <p class="edited">{cm.stale}</p>
        {/if}
        {const index = $derived(grading.outcomes.findIndex((o) => o?.failure))}
        {const run = $derived({ name: clinicCase.test, index, outcome: grading.outcomes[index]! })}
        <FailureView {lang} failure={bareFailure(ownFailure)} />
        {@render logButton({ program: grading.verdict, run })}
      </div>
    {/if}
  </div>
</EditorPane>

{#snippet prints(lines: Print[])}
  {const title = $derived(reportMessages(lang).prints)}
  <details open>
    <summary>{title}</summary>
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre
      tabindex="0"
      role="group"
      aria-label={title}
    >{lines.map((p) => `${formatSeconds(p.time)} s  S${p.server}  ${p.text}`).join('\n')}</pre>
  </details>
{/snippet}

{#snippet logButton({ program, run }: Pick<CheckedRepair, 'program' | 'run'>)}
  {const source = $derived(logOfRun(program, run, { lang, onlyFile: { path: file, name: clinicCase.file } }))}
  <div class="actions"><LogButton {lang} {source} /></div>
{/snippet}

{#snippet fixExplanation()}
  {#if matchingFix}
    <p>{@html renderInlineMarkdown(matchingFix.why[lang])}</p>
  {/if}
{/snippet}

<style>
  pre {
    overflow: auto;
    font-size: var(--s1);
  }
</style>
