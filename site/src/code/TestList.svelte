<script lang="ts">
  // Lists the tests and the problems on a lab page, and shows the failure of the selected test. Selecting a test also
  // loads its run into the cluster pane.
  import { untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import type { Lab, ReportProblem } from '../grader/api.ts';
  import type { Grading } from '../workbench/grading.svelte.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import ProblemHeading from '../workbench/ProblemHeading.svelte';
  import ProblemList from '../workbench/ProblemList.svelte';
  import { logOfRun } from '../workbench/runLog.ts';
  import {
    formatPoints,
    hasOutcome,
    isFailure,
    replaysOnRequest,
    shownRunOf,
    statusLabel,
    stoppedEarly,
    testRows,
  } from '../workbench/testRows.ts';
  import TestFailure, { type FailureActions } from './TestFailure.svelte';

  interface Props extends FailureActions {
    lang: Lang;
    grading: Grading;
    lab: Lab | undefined;
    problems: ReportProblem[];
    /** Whether the code was edited after the grading. */
    stale: boolean;
    /**
     * Whether to show the list and the failure's details. Otherwise, only the failure's cause and hints are shown.
     */
    expanded: boolean;
  }
  let { lang, grading, lab, problems, stale, expanded, oncause, ongo, onrun, controller, onmoment }: Props =
    $props();
  const { runs, outcomes, traces, verdict, earlyCause, earlyRun } = $derived(grading);
  /** The titles of the lab's tests, by full name ("part/test"). */
  const titles = $derived(
    new Map<string, string>(
      lab?.parts.flatMap((p) => p.tests.map((t) => [`${p.name}/${t.name}`, t.title[lang]] as const)),
    ),
  );
  const m = $derived(codeMessages(lang));

  const rows = $derived(testRows(runs, outcomes, verdict?.result));
  const showsPoints = $derived(verdict && !stale && !stoppedEarly(verdict.result));

  /** The name of the test that the learner clicked, or ''. */
  let chosenName = $state('');
  /** The first problem's best example. If it arrives after an edit, the learner keeps the failure that they work on. */
  let exampleName = $state<string>();
  $effect.pre(() => {
    if (!stale) exampleName = problems.find(isFailure)?.tests[0];
  });
  const shownRow = $derived(
    rows.find((r) => r.name === chosenName && r.status !== 'skipped') ??
      rows.find((r) => r.name === exampleName) ??
      rows.find((r) => r.failedRun >= 0 && r.firstRun <= earlyRun && earlyRun < r.firstRun + r.total) ??
      rows.find((r) => r.failedRun >= 0) ??
      (rows.length === 1 ? rows[0] : undefined),
  );
  const shownName = $derived(shownRow?.name);
  let listOpen = $state(false);
  let explanation: HTMLElement;

  function choose(test: string): void {
    // Choosing the same test again brings its run back.
    if (test === shownName) showInCluster();
    chosenName = test;
    explanation.focus({ preventScroll: true });
    void showAnswer(() => [explanation, explanation.firstElementChild]);
  }

  /**
   * Loads the selected test's run into the cluster pane. Without a selection, the pane returns to the live cluster.
   */
  function showInCluster(): void {
    if (!verdict) return;

    listOpen = false;
    const index = shownRow && shownRunOf(shownRow);
    if (index === undefined) void controller?.leaveTest();
    else
      void controller?.showTest(verdict, { name: shownRow!.name, index, outcome: verdict.outcomes[index]! });
  }

  $effect(() => {
    // This effect also runs when the cluster becomes available, and when another test is selected.
    void controller;
    void shownName;
    if (!verdict) return;
    untrack(() =>
      replaysOnRequest(failure) && !chosenName ? void controller?.leaveTest() : showInCluster(),
    );
  });
  const failure = $derived(shownRow && outcomes[shownRow.failedRun]?.failure);
  const log = $derived.by(() => {
    // A log says nothing about code that is not written yet.
    if (!verdict || !shownRow || !hasOutcome(shownRow) || failure?.unfinished) return undefined;

    const index = shownRunOf(shownRow);
    const run = { name: shownRow.name, index, outcome: verdict.outcomes[index]! };
    return logOfRun(verdict, run, { lang, shownFailure: failure && verdict.withCause(index) });
  });
</script>

<details class="tests" hidden={!expanded} bind:open={listOpen}>
  <summary>{m.allTests}{shownRow ? m.showing(shownRow.name) : ''}</summary>
  <ul>
    {#each rows as row (row.name)}
      {const { status } = $derived(row)}
      {const isEarlier = $derived(stale && hasOutcome(row))}
      <li data-test={row.name} data-status={isEarlier ? undefined : status}>
        <span class="mark {isEarlier ? 'earlier' : status}">
          {isEarlier ? m.earlier(statusLabel(m, row)) : statusLabel(m, row)}
        </span>
        {#if hasOutcome(row)}
          <button
            class="link"
            title={m.watchTest}
            aria-pressed={row === shownRow}
            onclick={() => choose(row.name)}
          >
            {row.name}
          </button>
        {:else}
          <code>{row.name}</code>
        {/if}
        <span class="title">{titles.get(row.name)}</span>
        {#if showsPoints && row.result?.max}
          {const points = $derived(status === 'ungraded' ? '?' : formatPoints(row.result.points))}
          <span>{m.pointsPart(points, formatPoints(row.result.max))}</span>
        {/if}
      </li>
    {/each}
  </ul>
</details>
<div class="explained" tabindex="-1" bind:this={explanation}>
  <ProblemHeading {lang} {problems} test={shownName} />
  {#if shownRow && failure}
    {#key failure}
      <TestFailure
        {lang}
        name={shownRow.name}
        seeded={titles.has(shownRow.name)}
        {failure}
        {expanded}
        withCause={(verdict?.withCause ?? earlyCause)?.(shownRow.failedRun)}
        trace={verdict && traces.get(shownRow.failedRun)}
        {ongo}
        {onrun}
        {controller}
        {onmoment}
        {oncause}
        onwatch={showInCluster}
      />
    {/key}
  {/if}
  {#if log && (failure || expanded)}
    <div class="actions"><LogButton {lang} source={log} looksLikeLink /></div>
  {/if}
</div>
<ProblemList {lang} {problems} shownTest={shownName} busy={!grading.races} {ongo} onshow={choose} {onrun} />

<style>
  .explained {
    outline: none;
  }
  .actions {
    margin-block: 0.35rem;
  }
  .mark.failed {
    color: var(--broken);
  }
  summary {
    margin-block-end: 0.4rem;
    font-size: var(--s1);
  }
  ul {
    margin: 0.4rem 0;
    padding: 0;
    list-style: none;
    font-size: var(--s1);
  }
  li {
    display: flex;
    gap: 0.75rem;
    align-items: baseline;
    padding: 0.15rem 0;
    border-block-start: 1px solid var(--line);
  }
  .mark {
    min-inline-size: 2.5rem;
    font-weight: 650;
  }
  .mark.earlier {
    color: var(--quiet);
    font-weight: inherit;
    white-space: nowrap;
  }
  button {
    min-block-size: 24px;
    overflow-wrap: anywhere;
  }
  .title {
    flex: 1;
    min-inline-size: 0;
    overflow: hidden;
    color: var(--quiet);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
