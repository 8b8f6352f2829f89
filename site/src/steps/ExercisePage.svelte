<script lang="ts">
  // The page "Raft in steps", on which the learner writes Raft in a series of small exercises. It shows the open
  // exercise's task, the editor with the result of the last check, and a live cluster that runs the learner's code.
  //
  // An exam, which runs the Raft lab's tests, follows each chapter of exercises. The finale is the closing view, in
  // which the learner tries to break the finished cluster. This component renders the exercises, the exams and the
  // finale, and manages the keyboard focus. The state and the logic are in pageState.svelte.ts, and for an exam's
  // rewrite in examState.svelte.ts.
  import { onMount, tick, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { announceVerdict } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import BackupOffer from '../progress/BackupOffer.svelte';
  import CodingLayout from '../workbench/CodingLayout.svelte';
  import EditorPane from '../workbench/EditorPane.svelte';
  import FileTabs from '../workbench/FileTabs.svelte';
  import { isProvidedFile } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import { PART_TITLES } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import ProblemList from '../workbench/ProblemList.svelte';
  import { Panes } from '../workbench/panes.svelte.ts';
  import { spokenSentences } from '../workbench/spokenVerdict.ts';
  import { standingOf } from '../workbench/subject.ts';
  import Versions from '../workbench/Versions.svelte';
  import { logOfFailedRun } from './blame.ts';
  import CallerView from './CallerView.svelte';
  import { countWrittenLines } from './credit.ts';
  import DraftMenu from './DraftMenu.svelte';
  import EarlierTests from './EarlierTests.svelte';
  import ExamSummary from './ExamSummary.svelte';
  import ExerciseText from './ExerciseText.svelte';
  import ExerciseVerdict from './ExerciseVerdict.svelte';
  import type { Exercise, ExerciseSet } from './exercises.ts';
  import Finale from './Finale.svelte';
  import { findExerciseAt, STUBS_FILE } from './folder.ts';
  import { gapExtension } from './gapExtension.ts';
  import { exerciseMessages } from './messages.ts';
  import { ExercisePageState } from './pageState.svelte.ts';
  import RewriteTask from './RewriteTask.svelte';
  import RewriteVerdict from './RewriteVerdict.svelte';

  interface Props {
    lang: Lang;
    exerciseSet: ExerciseSet;
    curriculum: CourseItem[];
    /** The hashes of the Go files in the skeletons of all labs. */
    skeletonHashes: number[];
  }
  let { lang, exerciseSet, curriculum, skeletonHashes }: Props = $props();
  const m = $derived(codeMessages(lang));
  const t = $derived(exerciseMessages(lang));

  const panes = new Panes('steps');
  let layout: CodingLayout;

  // svelte-ignore state_referenced_locally
  const pageState = new ExercisePageState(lang, exerciseSet, curriculum, {
    showPane: (pane) => layout.showPane(pane),
  });
  const { workbench, drafts, items, lastItem, exam, finaleTests } = pageState;
  const { downloads, grading } = workbench;
  const {
    item,
    exercise,
    isExam,
    earlierExercises,
    firstSkipped,
    nextLink,
    showingFinale,
    hasFinale,
    focusedExercise,
  } = $derived(pageState);
  const { lastCheck, passed, suspects, scenarioRequest, pausedRunner, noSuccessScenario } =
    $derived(pageState);
  const { number } = $derived(exercise);
  const failureIsOld = $derived(
    standingOf(lastCheck?.blamed ? lastCheck : exam.failed, pageState.subject) === 'edited',
  );
  const showsWholeFiles = $derived(exam.isOpen || pageState.wholeFile);
  const fileNames = $derived(
    Object.keys(drafts.files).filter(
      (f) => f === workbench.activeFile || (!isProvidedFile(f) && (exam.isOpen || f !== STUBS_FILE)),
    ),
  );
  const runsPresentCode = $derived(workbench.controller?.activeRun?.program.options.files === drafts.files);
  const finaleHeading = $derived.by(() => {
    if (drafts.sharedFiles) return t.theirRaft;
    if (finaleTests.state === 'failed') return exerciseSet.finale.failing;
    if (finaleTests.state !== 'passed') return t.untestedRaft;
    const wroteAll = pageState.ownExercises.length === exerciseSet.steps.length;
    return wroteAll ? exerciseSet.finale.built : t.completeRaft;
  });
  const finaleNeedsTests = $derived(showingFinale && !drafts.sharedFiles && finaleTests.state === 'running');

  /**
   * Starts a new copy of the code in which the earlier exercises are solved. Undefined in the first exercise, and if
   * the site was built without solutions.
   */
  const startFresh = $derived(
    exercise.solution && earlierExercises.length > 0 ? () => pageState.startFresh() : undefined,
  );
  const navItems = $derived(
    [
      ...items.map((entry) => ({ name: entry.name, title: titleOf(entry) })),
      ...(hasFinale ? [{ name: 'finale', title: t.finale }] : []),
    ].map((entry) => ({ ...entry, href: `#${entry.name}` })),
  );

  /** Returns the label of an exercise or exam in the navigation drop-down. */
  function titleOf(entry: CourseItem): string {
    const label = entry.kind === 'exam' ? entry.label + t.colon : `${entry.exerciseNumber}. `;
    return (pageState.isDone(entry) ? '✓ ' : '') + label + entry.title;
  }

  function titleOfCheck(name: string): string {
    const entry = items.find((s) => s.name === name);
    return entry ? entry.label + t.colon + entry.title : name;
  }

  /**
   * Moves the keyboard focus to the element that matches the selector `to`, but only if the focused element matches
   * `from`. If the learner put the focus anywhere else, it stays there.
   *
   * A screen reader speaks the focus before any announcement. So the element's name begins with `verdict`, until the
   * focus leaves it.
   */
  async function moveFocus(from: string, to: string, verdict = ''): Promise<void> {
    await tick();
    if (!document.activeElement?.matches(from)) return;

    const target = document.querySelector<HTMLElement>(`.desk ${to}`);
    if (target && verdict) {
      target.ariaLabel = spokenSentences(lang, verdict, target.innerText);
      target.addEventListener('blur', () => target.removeAttribute('aria-label'), { once: true });
    }

    // On a phone, scrolling would move the cluster out of view. A keyboard user must see the focus in any case.
    target?.focus({ preventScroll: true });
    if (panes.columns > 1 || target?.matches(':focus-visible')) target?.scrollIntoView({ block: 'nearest' });
  }

  onMount(() => {
    // An exam's copy opens in an effect, so wait for that.
    void pageState
      .openFromUrl()
      .then(tick)
      .then(() => workbench.restoreCursor());
  });

  // Each item opens on the exercises' code. An exam then switches to its copy.
  $effect(() => {
    if (exam.openedCount > 0) untrack(() => exam.openIfWanted());
  });

  // Phones normally postpone the compiler's download. The finale needs a running cluster, so download it now.
  $effect(() => {
    if (showingFinale && downloads.compilerDeferred) untrack(() => workbench.fetchCompiler());
  });

  // The finale's tests stop when the learner leaves it, and start again if another tab changes the code.
  $effect(() => {
    if (!finaleNeedsTests || !downloads.compilerReady) return;
    const { files } = drafts;
    return untrack(() => finaleTests.start(files));
  });

  // After a passed check, the cluster plays a scenario that shows the fix. The race detector would delay that
  // scenario, so start the detector only once the scenario is loaded. A passed exam has no data race.
  $effect(() => {
    if (passed && !isExam && lastCheck?.result && (pageState.interactiveRunner || noSuccessScenario))
      untrack(() => grading.findRaces(grading.verdict!));
  });

  const passedHeadline = $derived(
    drafts.sharedFiles ? t.receivedPassed : isExam ? t.examPassed : t.passed(number),
  );

  /** Moves the keyboard focus to the "Next" button, even if the editor has the focus. */
  async function presentPass(): Promise<void> {
    await moveFocus('body, .cm-content', '.next', passedHeadline);
    if (!document.activeElement?.matches('.passed .next'))
      announceVerdict(spokenSentences(lang, passedHeadline));
  }

  /** The files of the pass that was presented last. A learner who undoes an edit of them keeps the cursor. */
  let presentedFiles: Files | undefined;
  $effect(() => {
    if (!lastCheck) presentedFiles = undefined;
    if (!passed || lastCheck!.files === presentedFiles) return;

    presentedFiles = lastCheck!.files;
    void presentPass();
  });

  // When the scenario prompts the learner to act, focus the prompt's button. That button disappears once it is
  // pressed, so at the end of the scenario, focus the suggested next action (class "now").
  $effect(() => {
    if (!(passed || showingFinale)) return;
    if (pausedRunner?.state === 'asking')
      void moveFocus('body, .next, .finale > .text, .finale > .text h2', '.prompt .now');
    else if (pausedRunner || (passed && noSuccessScenario))
      void moveFocus(
        'body, .finale > .text, .finale > .text h2',
        ':is(a, button).now',
        pausedRunner?.spokenResult(lang),
      );
  });

  // In the editor, highlight the gap of the displayed exercise: the lines for the learner to fill in.
  $effect(() => {
    if (!focusedExercise) return;

    const refused = () => (pageState.notice = pageState.wholeFile ? t.keepMarks : t.onlyGap);
    const options = {
      exerciseNumber: focusedExercise.number,
      folded: !pageState.wholeFile,
      hidden: t.hidden,
      unfold: () => (pageState.wholeFile = true),
      refused,
    };
    untrack(() => workbench.editor.setExtension(gapExtension(options)));
  });

  // Play the requested scenario whenever the request changes, or when the cluster first becomes available.
  $effect(() => {
    const { controller } = workbench;
    const request = scenarioRequest;
    if (request) untrack(() => controller?.playGuidedScenario(request, drafts.files));
  });
</script>

<svelte:head>
  <title>{showingFinale ? finaleHeading : t.title} | raftlab</title>
</svelte:head>
<!-- A page that the Back button restores has missed the storage events. -->
<svelte:window
  onhashchange={() => pageState.openFromUrl()}
  onbeforeunload={(e) => {
    if (drafts.hasUnsavedEdits) pageState.syncStorage();
    if (drafts.hasUnsavedEdits || pageState.background.mayEarnPass) e.preventDefault();
  }}
  onstorage={() => pageState.syncStorage()}
  onpageshow={() => pageState.syncStorage()}
/>

<CodingLayout
  bind:this={layout}
  {lang}
  {panes}
  class={['stepper', { finale: showingFinale, 'whole-files': showsWholeFiles }]}
  data={{ ended: grading.endedCount }}
  navItems={showingFinale && drafts.sharedFiles ? [] : navItems}
  itemLabel={t.step}
  currentItem={showingFinale ? 'finale' : item.name}
  onopen={(name) => pageState.openNamed(name)}
  hiddenPane={showingFinale ? 'write' : undefined}
  text={showingFinale ? finaleText : task}
  write={code}
>
  {#snippet cluster()}
    <LiveCluster
      {lang}
      {workbench}
      files={drafts.files}
      suspended={grading.phase !== ''}
      postponed={pageState.clusterWaits}
      showRetry={showingFinale}
      preview={pageState.preview}
      fixed={scenarioRequest?.interactive}
      nextButtons={passed ? undefined : nextButton}
    />
  {/snippet}
</CodingLayout>

{#snippet nextButton()}
  {#if showingFinale}
    <button type="button" onclick={() => pageState.playFinale()}>{t.again}</button>
  {:else}
    <a
      class={['btn next', { now: !pageState.hasPendingPrompts }]}
      href={nextLink.href}
      onclick={(e) => pageState.followNextLink(e)}
      >{t.next(nextLink.label)}</a
    >
  {/if}
{/snippet}

{#snippet finaleText()}
  {#if drafts.storageFailed}
    <p class="told bad">{m.notSaved}</p>
  {/if}
  <!-- The survived faults and the share link hold only for one version of the code. -->
  {#key drafts.files}
    <Finale
      {lang}
      {exerciseSet}
      files={drafts.files}
      draft={drafts.activeIndex}
      isShared={drafts.sharedFiles !== undefined}
      pausedRunner={runsPresentCode ? pausedRunner : undefined}
      heading={finaleHeading}
      lineCount={countWrittenLines(exerciseSet.steps, drafts.files)}
      isRunning={runsPresentCode}
      hasUntestedExams={pageState.unprovenExams.some((s) => pageState.isDone(s))}
      tests={finaleTests}
      oncheck={() => pageState.checkAfterFinale()}
      codeHref="#{items[0]!.name}"
      onsave={() => pageState.saveZip()}
      notice={pageState.notice}
      onown={() => pageState.openOwnDraft()}
    />
  {/key}
{/snippet}

<!--
  Shows how the cluster misbehaved before an exercise was solved. The description stays visible afterward, because the
  task's text refers to it.
-->
{#snippet formerProblem(target: Exercise)}
  <p class="former">{t.before}{@html renderInlineMarkdown(target.problem)}</p>
{/snippet}

{#snippet examParts()}
  <p class="kind">{t.examParts}</p>
  {#each pageState.parts as part (part)}
    <p>
      <a href="../code/{part}/" target="_blank" rel="noopener" title={t.newTab}>{PART_TITLES[part]![lang]}</a>
    </p>
  {/each}
{/snippet}

{#snippet task()}
  <p class="kind">
    {isExam ? item.label : t.stepOf(number, exerciseSet.steps.length)}{pageState.isDone(item) ? ' ✓' : ''}
  </p>
  <h2>{item.title}</h2>
  {#if firstSkipped}
    <p class="skipped">
      {t.skipped} <a href="#{firstSkipped.name}">{firstSkipped.number}. {firstSkipped.title}</a>
      {#if startFresh}
        <button type="button" class="link" onclick={startFresh}>{t.fresh}</button>
      {/if}
    </p>
  {/if}
  {#if pageState.isGiven}
    <p class="given">{isExam ? t.givenChapter : t.givenStep(number)}</p>
  {/if}
  {#if exam.isOpen}
    {#if passed}
      <p>{t.examOver}</p>
    {:else if item === lastItem && hasFinale}
      <p>{@render nextButton()}</p>
    {/if}
    <RewriteTask {lang} {exam} />
    {@render examParts()}
  {:else if isExam && focusedExercise && (suspects.length > 0 || lastCheck?.blamed?.exercise)}
    <h3>{focusedExercise.number}. {focusedExercise.title}</h3>
    {@render formerProblem(focusedExercise)}
    {#key focusedExercise}
      <ExerciseText {lang} exercise={focusedExercise} />
    {/key}
  {:else if isExam}
    {#if passed}
      <p>{t.examOver}</p>
    {:else if item === lastItem && hasFinale && !lastCheck && !grading.phase}
      <p>{t.examTask}</p>
      <p>{@render nextButton()}</p>
    {:else}
      <p>{t.examTask}</p>
    {/if}
    {#if exam.obstacle}
      <p class="skipped">{t.noCopy[exam.obstacle.kind](exam.obstacle.name)}</p>
    {/if}
    <!-- During a check of the exercises' code, its result would appear next to the copy. -->
    {#if exam.isAvailable && !grading.phase}
      <p><button type="button" class="link" onclick={() => exam.choose(true)}>{t.doRewrite}</button></p>
    {/if}
    {@render examParts()}
  {:else}
    {#if scenarioRequest?.interactive}
      {@render formerProblem(exercise)}
    {:else}
      <p class="problem">{@html renderInlineMarkdown(exercise.problem)}</p>
    {/if}
    {#key exercise}
      <ExerciseText {lang} {exercise} />
    {/key}
  {/if}
  {#if earlierExercises.length > 0}
    <details class="rules" open={exam.isOpen}>
      <summary>{t.rules}</summary>
      <ol>
        {#each earlierExercises as s (s.name)}
          <li>
            {@html renderInlineMarkdown(s.rule)}
            {#if !exam.isOpen}
              <button type="button" class="link" onclick={() => pageState.showGap(s, true)}>
                {s.file.replace('raft/', '')}
              </button>
            {/if}
          </li>
        {/each}
      </ol>
      <a href="https://raft.github.io/raft.pdf" target="_blank" rel="noopener" title={t.newTab}>{t.paper}</a>
    </details>
  {/if}
{/snippet}

{#snippet code()}
  <EditorPane {workbench} {panes} label={passed ? '' : t.check}>
    {#snippet origin({ file = '', line = 0 })}
      {const target = $derived(findExerciseAt(exerciseSet.steps, drafts.files, file, line))}
      {#if target && !exam.isOpen && (isExam || target !== exercise)}
        <a class="origin" href="#{target.name}">{t.errorIn(target.number, target.title)}</a>
      {/if}
    {/snippet}
    {#snippet bar()}
      <FileTabs
        {workbench}
        files={showsWholeFiles ? fileNames : []}
        others={showsWholeFiles ? [] : fileNames}
        onopen={(file) => workbench.showFile(file)}
      />
      {#if !isExam && (focusedExercise !== exercise || workbench.activeFile !== exercise.file)}
        <button type="button" class="link" onclick={() => pageState.showGap(exercise, true)}>
          {t.back(number)}
        </button>
      {/if}
      {#if exam.isOpen}
        <span class="aside">{t.examCopy}</span>
      {:else}
        <label class="aside"><input type="checkbox" bind:checked={pageState.wholeFile}> {t.whole}</label>
      {/if}
      {#if !drafts.sharedFiles}
        <Versions
          {lang}
          current={drafts.snapshot}
          titleOf={titleOfCheck}
          prepare={(files) => (exam.isOpen ? files : pageState.withProvidedCode(files))}
          onrestore={(files) => pageState.restoreVersion(files)}
        />
      {/if}
      <DraftMenu
        {lang}
        {drafts}
        exercises={exerciseSet.steps}
        onchoose={(draft) => pageState.chooseDraft(draft)}
        onsave={() => pageState.saveZip()}
        onbackup={() => pageState.saveBackup()}
        onopen={(file) => pageState.importFile(file, skeletonHashes).then(() => workbench.showResultPane())}
        onfresh={startFresh}
      />
    {/snippet}
    {#snippet notices()}
      {#if drafts.sharedFiles}
        <p class="told">
          {t.received}
          <button type="button" class="link" onclick={() => pageState.openOwnDraft()}>{t.ownCode}</button>
        </p>
      {/if}
      {#if drafts.storageFailed}
        <p class="told bad">{m.notSaved}</p>
        <Announce text={m.notSaved} />
      {/if}
      {#if pageState.notice}
        <p class="told">{pageState.notice}</p>
        <Announce text={pageState.notice} />
      {/if}
    {/snippet}
    <div>
      <EarlierTests {lang} {pageState} />
      {#if failureIsOld}
        <p class="edited">{m.stale}</p>
      {/if}
      {#if lastCheck?.blamed}
        {const blamed = $derived(lastCheck.blamed)}
        <ExerciseVerdict
          {lang}
          {blamed}
          files={lastCheck.files}
          onsource={(file, line) => pageState.showLine(file, line)}
          exercises={exerciseSet.steps}
          currentNumber={isExam ? 0 : number}
          searching={lastCheck.searching ?? false}
          stale={failureIsOld}
          {suspects}
          focused={focusedExercise}
          ongo={(target, line) => pageState.showGap(target, true, line)}
          onwatch={blamed.cluster && (() => pageState.showFailedRun(blamed.cluster!))}
          log={logOfFailedRun(lang, lastCheck.verdict!, blamed.run)}
        />
      {:else if exam.failed}
        {const failed = $derived(exam.failed)}
        <RewriteVerdict
          {lang}
          {failed}
          methods={exam.rewrite.methods}
          stale={failureIsOld}
          onmethod={(name) => exam.showMethod(name, true)}
          ongo={(file, line) => pageState.showLine(file, line)}
          oncause={(opening) => !failureIsOld && workbench.highlightFailure(opening)}
          onwatch={() => pageState.showFailedRun(failed)}
        />
      {:else if passed}
        <div class="card passed">
          <h2>{passedHeadline}</h2>
          <p class="onward">
            {@render nextButton()}
            {#if !isExam && !noSuccessScenario && pausedRunner?.state !== 'done'}
              {t.tryIt}
            {/if}
          </p>
          {#if isExam && !drafts.sharedFiles}
            <BackupOffer {lang} onsave={() => pageState.saveBackup()} />
          {/if}
          {#if isExam}
            <ExamSummary {lang} result={lastCheck!.result!} />
          {/if}
        </div>
        <ProblemList
          {lang}
          problems={grading.raceProblems}
          busy={!isExam && !grading.races}
          showsEffects={false}
          ongo={(file, line) => pageState.showLine(file, line)}
        />
      {/if}
    </div>
  </EditorPane>
  {#if !isExam && !passed && !pageState.wholeFile && focusedExercise === exercise}
    {#key exercise}
      <CallerView {lang} {exercise} files={drafts.files} />
    {/key}
  {/if}
{/snippet}

<style>
  :global(.stepper .clock) {
    display: none;
  }
  /* The editor usually shows only one function, so there is room for a larger font. */
  :global(.stepper:not(.whole-files)) {
    --code-leading: 1.5;
    --code-size: clamp(0.78rem, 1vw, 1.05rem);
  }
  :global(.stepper:not(.whole-files) .runbar .btn) {
    --control: 38px;
    font-size: var(--s2);
  }
  .origin {
    display: block;
    font-weight: 650;
  }
  .onward {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.8rem;
    align-items: center;
    padding-block: 0.3rem 0.2rem;
  }
  h3,
  .problem {
    margin: 0 0 0.7rem;
    font-size: var(--s3);
    font-weight: 600;
    line-height: 1.35;
  }
  .skipped,
  .given {
    padding: 0.5rem 0.7rem;
    background: var(--now-soft);
    border-radius: 8px;
    font-size: var(--s1);
  }
  .skipped .link {
    display: block;
    min-block-size: 24px;
    font-weight: 650;
  }
  .rules {
    font-size: var(--s1);
  }
  .former,
  summary {
    color: var(--quiet);
  }
  ol {
    padding-inline-start: 1.4rem;
  }
</style>
