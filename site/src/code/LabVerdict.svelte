<script lang="ts">
  // The test results below the editor of a lab page. By default, it shows the number of passed tests and the list of
  // problems. "Full report" adds the list of tests, the failure's details and a button to save a submission.
  import Announce from '../base/Announce.svelte';
  import { announce } from '../base/announce.ts';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Finding, Lab, Review } from '../grader/api.ts';
  import BackupOffer from '../progress/BackupOffer.svelte';
  import type { Grading } from '../workbench/grading.svelte.ts';
  import { nextPage, partOfPage } from '../workbench/labs.ts';
  import type { CodeMessages } from '../workbench/messages.ts';
  import { spokenFirstProblem, spokenSentences } from '../workbench/spokenVerdict.ts';
  import type { Standing } from '../workbench/subject.ts';
  import { countLabel, formatPoints, stoppedEarly } from '../workbench/testRows.ts';
  import PointsChange from './PointsChange.svelte';
  import { encodeSubmission } from './submission.ts';
  import type { FailureActions } from './TestFailure.svelte';
  import TestList from './TestList.svelte';
  import { countTestChanges } from './testChanges.ts';

  interface Props extends FailureActions {
    m: CodeMessages;
    lang: Lang;
    grading: Grading;
    /** The description of the lab that is selected for grading. */
    lab: Lab | undefined;
    /** The name of the lab that the page belongs to. */
    pageLab: string;
    part: string;
    /** Whether the grading is about the present code. */
    standing: Standing;
    /** The warnings of `grade vet` for the current files. */
    findings: readonly Finding[];
    /** Runs the tests that the grading skipped. */
    onrest: () => void;
    onbackup: () => void;
  }
  let { m, lang, grading, lab, pageLab, part, standing, findings, onrest, onbackup, ...actions }: Props =
    $props();

  const { runs, verdict, subject, huntResult, races } = $derived(grading);

  /** Whether the full report is open. It stays open when the tests run again. */
  let expanded = $state(false);
  /** Whether each test passed when it last ran. The function countTestChanges updates this map. */
  const earlierResults = new Map<string, boolean>();
  let testChanges = $state.raw({ fixed: 0, broke: 0 });
  /**
   * The causes of all failures, which the grader searches for after the tests. The value is undefined during the
   * search, and null if the search gave no result.
   */
  let review = $state.raw<Review | null>();
  $effect.pre(() => {
    const reviewed = verdict;
    review = undefined;
    if (!reviewed) return;

    testChanges = countTestChanges(earlierResults, reviewed.options, reviewed.result);
    void reviewed.review().then((found) => {
      if (reviewed === verdict) review = found ?? null;
      // The search takes a while, so the headline doesn't wait for it. After an edit, the line may have moved.
      if (reviewed === verdict && !stale) announce(spokenFirstProblem(lang, found?.result.problems ?? []));
      return grading.findRaces(reviewed);
    });
  });

  /** Another worker finds the data races. As in the terminal, they go between the failures and the advice. */
  const problems = $derived.by(() => {
    const reviewed = review?.result.problems ?? [];
    return [
      ...reviewed.filter((p) => !p.advice),
      ...grading.raceProblems,
      ...reviewed.filter((p) => p.advice),
    ];
  });
  const stale = $derived(standing !== 'current');
  const stopped = $derived(verdict && stoppedEarly(verdict.result));
  const isShownInRace = (f: Finding): boolean =>
    races?.races.some((r) => r.shared?.some((p) => p.file === f.file && p.line === f.line)) ?? false;
  /**
   * The number of `grade vet` warnings plus the number of data races. A warning is left out if a race report already
   * points to the same line.
   */
  const warningCount = $derived(
    (subject?.files ? findings.filter((f) => !isShownInRace(f)).length : 0) + (races?.races.length ?? 0),
  );
  const passedPart = $derived(verdict && !stale && grading.passedPart(partOfPage(part), lab));
  /** The name of the next part, which may belong to the next lab. */
  const nextPart = $derived(nextPage(part));
  /** The command that grades this part in a terminal. */
  const command = $derived(
    [
      'grade',
      pageLab === 'raft' ? '' : `--lab ${pageLab}`,
      verdict?.result.raft === 'reference' ? '--raft reference' : '',
      partOfPage(part),
      `${pageLab}.zip`,
    ]
      .filter(Boolean)
      .join(' '),
  );
</script>

{#if huntResult?.found}
  {const found = $derived(huntResult.found)}
  <details>
    <summary>{m.huntFound(found.scenario, found.actionsBefore, found.actions)}</summary>
    <pre class="script">{found.script.replace(/^#.*\n+/gm, '')}</pre>
  </details>
{:else if huntResult}
  <p hidden={stale}>{m.huntNothing(huntResult.scenarios)}</p>
  <Announce text={m.huntNothing(huntResult.scenarios)} isVerdict />
{/if}
<div>
  {#if verdict}
    {const result = $derived(verdict.result)}
    {const count = $derived(countLabel(m, result))}
    {const changed = $derived(testChanges.fixed + testChanges.broke > 0)}
    {const better = $derived(testChanges.fixed > 0 && testChanges.broke === 0)}
    {const ungraded = $derived(result.status === 'not graded')}
    {const hasPoints = $derived(result.max > 0 && !ungraded && !stopped)}
    {const oneRun = $derived(result.seeds === 1 && result.parts.flatMap((p) => p.tests).length === 1)}
    {const notes = $derived(
      [
        ungraded && m.notGraded,
        changed && count,
        expanded && hasPoints && m.points(formatPoints(result.points), formatPoints(result.max)),
        warningCount > 0 && m.warnings(warningCount),
        result.raft === 'reference' && m.onCore,
        result.status === 'passed' && oneRun && m.oneRun,
        result.status === 'failed' && review === undefined && m.listingProblems,
      ].filter(Boolean),
    )}
    <Announce
      text={spokenSentences(
        lang,
        changed && m.gain(testChanges.fixed, testChanges.broke),
        count,
        ungraded && m.notGraded,
      )}
      isVerdict
    />
    <div
      class={[
        'card verdict',
        {
          passed: !stale && result.status === 'passed',
          wrong: !stale && result.status === 'failed' && !better,
        },
      ]}
      data-status={stale ? undefined : result.status}
    >
      <div class="head">
        {#if stale}
          <span class="notes edited">{m.stale}</span>
        {:else}
          <h2>{changed ? m.gain(testChanges.fixed, testChanges.broke) : count}</h2>
          <span class="notes">{notes.join(' · ')}</span>
        {/if}
        {#if stopped}
          <button type="button" class="link rest" title={m.stoppedWhy} onclick={onrest}>{m.runRest}</button>
        {/if}
        <button
          type="button"
          class="link full"
          aria-expanded={expanded}
          onclick={() => (expanded = !expanded)}
        >
          <span aria-hidden="true">{expanded ? '▾' : '▸'}</span> {m.fullReport}
        </button>
      </div>
      {#if expanded && stopped}
        <p>{m.stoppedWhy}</p>
      {:else if expanded}
        <!-- These sentences explain the points, as in the terminal. Most results need none. -->
        {#each result.pointNotes ?? [] as note (note.en)}
          <p class="point-note">{note[lang]}</p>
        {/each}
      {/if}
      {#if !subject?.files}
        <p><small>{m.onlyWasm}</small></p>
      {/if}
      {#if passedPart && nextPart}
        <p><a class="btn now" href="../{nextPart}/">{m.nextPart}</a></p>
      {/if}
      {#if passedPart}
        <BackupOffer {lang} onsave={onbackup} />
      {/if}
    </div>
  {/if}
</div>
{#if runs.length}
  <TestList {lang} {grading} {lab} {problems} {stale} {expanded} {...actions} />
{/if}
{#if verdict && expanded}
  <PointsChange change={review?.change} busy={review === undefined} />
{/if}
{#if expanded && races?.unchecked}
  <p><small>{races.unchecked[lang]}</small></p>
{/if}
{#if expanded}
  {#if huntResult || stopped}
    <!-- A random scenario or a stopped grading earns no points, so there is no submission to save. -->
  {:else if verdict && subject?.files}
    {const files = $derived(subject.files)}
    <p class="actions">
      <button
        title={m.submissionTitle}
        onclick={() =>
          download('submission.json', encodeSubmission(verdict.result, files), 'application/json')}
      >
        {m.submission}
      </button>
      {#if stale}
        <small>{m.submissionStale}</small>
      {/if}
    </p>
  {/if}
  {#if passedPart}
    <p class="actions">
      <small>{m.cli} <code>{command}</code></small>
    </p>
  {/if}
{/if}

<style>
  .notes {
    flex: 1 1 auto;
    color: var(--quiet);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.7rem;
    align-items: baseline;
    justify-content: space-between;
  }
  .rest {
    min-block-size: 24px;
  }
  .head .full {
    flex: none;
    min-block-size: 24px;
    font-size: var(--s1);
    text-decoration: none;
  }
  .point-note {
    margin: 0.4rem 0 0;
    font-size: var(--s1);
    overflow-wrap: break-word;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 0.6rem;
    align-items: center;
    margin-block: 0.5rem;
  }
  .script {
    white-space: pre-wrap;
    font-size: var(--s1);
  }
</style>
