<script lang="ts">
  // Shows a grading of a checkout: the verdict, and tabs for the tests, the problems, one run and the text report.
  import Announce from '../base/Announce.svelte';
  import { announceVerdict } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import ProblemHeading from '../workbench/ProblemHeading.svelte';
  import ProblemList from '../workbench/ProblemList.svelte';
  import RunLog from '../workbench/RunLog.svelte';
  import { logOfRun } from '../workbench/runLog.ts';
  import { spokenError, spokenFirstProblem, spokenSentences } from '../workbench/spokenVerdict.ts';
  import TestReplay from '../workbench/TestReplay.svelte';
  import { countLabel, formatPoints, shownRunOf, stoppedEarly } from '../workbench/testRows.ts';
  import { checkoutMessages } from './messages.ts';
  import type { ReportLink } from './reportLinks.ts';
  import SourceDialog from './SourceDialog.svelte';
  import type { CheckoutSession } from './session.svelte.ts';
  import TestTable from './TestTable.svelte';
  import TextReport from './TextReport.svelte';

  let { lang, session }: { lang: Lang; session: CheckoutSession } = $props();
  const m = $derived(checkoutMessages(lang));
  const { grading, rows, analysis, report, races, files, standing } = $derived(session);
  const { verdict, outcomes, earlyRun } = $derived(grading);
  const problems = $derived(races?.problems ?? analysis?.problems ?? []);

  type Tab = keyof typeof m.tabs;
  // The student's choices last for one grading.
  let chosenTab = $derived<Tab | undefined>(void grading);
  let chosenTest = $derived<string | undefined>(void grading);

  /** The index of the displayed run, or -1. By default, it is the failure that the report explains. */
  const index = $derived.by(() => {
    const ran = rows.filter(({ status }) => status !== 'skipped');
    const row =
      ran.find(({ name }) => name === chosenTest) ??
      (analysis && (ran.find(({ name }) => name === analysis.test) ?? ran[0]));
    if (row) return shownRunOf(row);
    return session.busy ? earlyRun : -1;
  });
  const run = $derived(grading.runs[index]);
  const name = $derived(run ? `${run.part}/${run.test}` : '');
  const failure = $derived(outcomes[index]?.failure);
  const isReported = $derived(analysis?.test === name);
  const withCause = $derived.by(() => {
    if (isReported) return Promise.resolve(analysis!.failure);
    // Once the tests have ended, the analysis is about to explain a failure, so start no second search.
    if (!analysis && session.busy) return failure && grading.earlyCause?.(index);
    return failure && (verdict?.withCause(index) ?? Promise.resolve(failure));
  });

  /** The recording and the log wait for the analysis, which may choose another run. */
  const program = $derived(analysis || !session.busy ? verdict : undefined);

  const available = $derived<Record<Tab, unknown>>({
    tests: true,
    problems: problems.length,
    replay: outcomes[index],
    prints: outcomes[index] && verdict,
    report,
  });
  /** After an edit, the student still needs the explanation of a failure or of a data race. */
  const showsResults = $derived(
    standing === 'current' ||
      (standing === 'edited' && (verdict?.result.status !== 'passed' || problems.length > 0)),
  );
  const tabs = $derived<Tab[]>(
    showsResults ? (Object.keys(available) as Tab[]).filter((t) => available[t]) : ['tests'],
  );
  /** Set while the student debugs with prints, which then stay on the screen from one grading to the next. */
  let readsPrints = $state(false);
  const tab = $derived.by(() => {
    const wanted: (Tab | false | undefined)[] = [
      chosenTab,
      readsPrints && 'prints',
      failure && 'replay',
      'report',
    ];
    return wanted.find((t) => t && tabs.includes(t)) || 'tests';
  });
  /** The last run that the tab "Replay" has shown. A run is recorded only then, and keeps its place afterwards. */
  let replayed = $state.raw<typeof run>();
  $effect(() => {
    if (tab === 'replay') replayed = run;
  });

  // The session reports the errors that aren't about the student's code.
  $effect(() => {
    if (grading.error?.problems.length) announceVerdict(spokenError(lang, grading.error));
  });

  let opened = $state.raw<{ file: string; line: number }>();
  let panel: HTMLElement;

  function ongo(file: string, line: number): void {
    opened = { file, line };
  }

  function showTab(wanted: Tab): void {
    chosenTab = wanted;
    readsPrints = wanted === 'prints';
  }

  /** Switches tabs for a button that disappears with the old tab. */
  function jumpTo(wanted: Tab, test = chosenTest): void {
    chosenTest = test;
    showTab(wanted);
    panel.focus({ preventScroll: true });
    panel.closest('.results')!.scrollIntoView();
  }

  function follow(link: ReportLink): unknown {
    switch (link.kind) {
      case 'line':
        return ongo(link.file, link.line);
      case 'test':
        return session.repeat(link.test, link.seed);
      case 'replay':
        return jumpTo('replay', link.test);
      case 'prints':
        return available.prints && jumpTo('prints', link.test);
      case 'races':
        return races?.races.length && jumpTo('problems');
      case 'part':
        return session.run({ ...session.lastSelection!, parts: [link.part] });
      case 'reference':
        session.choose({ onReference: true });
        return session.run();
      case 'seeds':
        session.seeds = link.seeds;
        return session.run();
      case 'rest':
        return session.runRest();
      default:
        return undefined;
    }
  }
</script>

{#if verdict}
  {const { result } = $derived(verdict)}
  <Announce
    text={spokenSentences(lang, countLabel(m, result), result.status === 'not graded' && m.notGraded)}
    isVerdict
  />
  <Announce text={spokenFirstProblem(lang, analysis?.problems ?? [])} />
{/if}
{#if standing === 'edited'}
  <p class="remark edited">{m.stale}</p>
{:else if verdict && standing === 'current'}
  {const { result } = $derived(verdict)}
  {const ranParts = $derived(session.lastSelection?.parts ?? [])}
  <div class="strip verdict" data-status={result.status}>
    <h2>{countLabel(m, result)}</h2>
    {#if stoppedEarly(result)}
      <button type="button" class="btn" onclick={() => session.runRest()}>{m.runRest}</button>
      <p class="remark">{m.stoppedWhy}</p>
    {:else}
      <p>
        {result.status === 'not graded'
          ? m.notGraded
          : m.points(formatPoints(result.points), formatPoints(result.max))}
      </p>
    {/if}
    <!-- A command in the report can run just one of the chosen parts. -->
    {#if ranParts.length > 0 && ranParts[0] !== session.choice.part}
      <p class="remark">{m.onlyPart(ranParts[0]!)}</p>
    {/if}
    {#if result.raft === 'reference'}
      <p class="remark">{m.onCore}</p>
    {/if}
  </div>
{/if}

<div class="strip tabs">
  {#each tabs as t (t)}
    <button type="button" data-tab={t} aria-pressed={t === tab} onclick={() => showTab(t)}>
      {m.tabs[t]}
    </button>
  {/each}
  {#if run && (tab === 'replay' || tab === 'prints')}
    <p class="remark shown">
      <b>{rows.find((row) => row.name === name)?.result?.mitName}</b>
      {name}, {m.seedNo(run.seed)}
    </p>
  {/if}
</div>

<section aria-label={m.tabs[tab]} tabindex="-1" bind:this={panel}>
  {#if tab === 'tests'}
    <TestTable
      {lang}
      {session}
      onshow={(test) => jumpTo('replay', test)}
      onrun={(test) => {
        session.chooseTest(test);
        void session.run();
      }}
    />
  {:else if tab === 'prints'}
    {#key run}
      {const shown = $derived({ name, index, outcome: outcomes[index]! })}
      <div class="prints">
        {#if program}
          <RunLog {lang} source={logOfRun(program, shown, { lang, shownFailure: withCause })} />
        {:else}
          <p>{m.analyzing}…</p>
        {/if}
      </div>
    {/key}
  {:else if tab === 'problems'}
    {@render list('')}
  {:else if tab === 'report'}
    <TextReport
      {lang}
      write={report}
      files={Object.keys(files)}
      parts={verdict?.result.parts.map((part) => part.name) ?? []}
      onfollow={follow}
      onerror={(e) => session.showError(e)}
    />
  {/if}
  {#if run && run === replayed && outcomes[index]}
    <div hidden={tab !== 'replay'}>
      {#key run}
        <TestReplay
          {lang}
          {failure}
          {withCause}
          pool={session.pool}
          {program}
          {run}
          {ongo}
          {heading}
          {actions}
        />
      {/key}
    </div>
  {/if}
</section>

{#snippet list(shownTest: string)}
  <ProblemList
    {lang}
    {problems}
    {shownTest}
    busy={session.busy}
    {ongo}
    onshow={(test) => jumpTo('replay', test)}
    onrun={(test, seed) => session.repeat(test, seed)}
  />
{/snippet}

{#snippet heading()}
  <ProblemHeading {lang} {problems} test={name} />
{/snippet}

{#snippet actions()}
  <div class="strip repeat">
    <button type="button" class="btn" onclick={() => session.repeat(name, run!.seed)}>{m.repeat}</button>
  </div>
  {#if failure}
    {@render list(name)}
  {/if}
{/snippet}

{#if opened}
  <SourceDialog {lang} {...opened} text={files[opened.file]} onclose={() => (opened = undefined)} />
{/if}

<style>
  .verdict h2 {
    margin: 0;
    font-size: var(--s3);
    letter-spacing: 0;
  }
  [data-status="failed"] h2 {
    color: var(--broken);
  }
  .tabs {
    box-shadow: inset 0 -1px var(--line);
  }
  .tabs button {
    min-block-size: 32px;
    padding: 0 0.4rem;
    color: var(--quiet);
    background: none;
    border: 0;
    border-block-end: 3px solid transparent;
    font-weight: 650;
    cursor: pointer;
  }
  .tabs [aria-pressed="true"] {
    color: var(--ink);
    border-color: var(--ink);
  }
  .repeat {
    margin-block: 0.4rem;
  }
  .prints {
    block-size: max(20rem, var(--stage-height));
  }
  .shown {
    margin-inline-start: auto;
  }
  section {
    outline: none;
  }
</style>
