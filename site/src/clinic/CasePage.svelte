<script lang="ts">
  // The page of one case in the bug clinic (/clinic/NAME/). A case is a Raft server with one planted bug. The page has
  // a section for each step of the clinic's method: name the broken property, find the first forbidden event, and read
  // the code that ran. Each solved step reveals the next one.
  //
  // The failing run is recorded, so a case opens without the compiler. To record the runs again, use `go test -run
  // TestClinicRuns ./grader/internal/acceptance -update`. Two components load on demand: RepairEditor edits and tests
  // the buggy function, and RepairedRun then plays a test on the learner's code. cases.ts declares the format of
  // a case, and loadCases.ts reads the cases at build time.
  import { onMount, tick } from 'svelte';
  import { announce } from '../base/announce.ts';
  import { fetchGzippedText } from '../base/fetchFile.ts';
  import { type Lang, verbatim } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import Question from '../lesson/Question.svelte';
  import type { Question as QuestionData, Text } from '../lesson/scenarios.ts';
  import CodeQuote from '../player/CodeQuote.svelte';
  import { findViolation } from '../player/cause.ts';
  import { asSentence } from '../player/format.ts';
  import StudentPlayer from '../player/StudentPlayer.svelte';
  import type { PanelTab } from '../player/view.ts';
  import StorageWarning from '../progress/StorageWarning.svelte';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import CodingLayout from '../workbench/CodingLayout.svelte';
  import LogButton from '../workbench/LogButton.svelte';
  import { Panes } from '../workbench/panes.svelte.ts';
  import { type Case, type CaseFix, type CheckedRepair, reindent, type Study } from './cases.ts';
  import EventChoice from './EventChoice.svelte';
  import { clinicMessages } from './messages.ts';
  import RepairHints from './RepairHints.svelte';
  import { modelOf, type RecordedRun } from './recordedRun.ts';
  import { reveal } from './reveal.ts';

  interface Props {
    lang: Lang;
    /** The case's name, which starts with its two-digit number. */
    name: string;
    clinicCase: Case;
    study: Study;
    /** The URL of the recorded failing run, which is gzipped JSON. */
    runUrl: string;
    /** The log of that run, with ANSI colors. It has no marks and no source lines, which would give answers away. */
    log: string;
    /** The descriptions of the properties that the learner can choose as the violated one, by property name. */
    properties: Record<string, Text>;
    /** All cases, for the navigation. */
    cases: { name: string; href: string; title: string }[];
    /** The URL of the next case, or of the list of cases if this is the last one. */
    nextHref: string;
  }
  let { lang, name, clinicCase, study, runUrl, log, properties, cases, nextHref }: Props = $props();

  const m = $derived(clinicMessages(lang));
  const panes = new Panes('clinic');
  /** Progress is stored in the browser, so it is read only after the component has mounted. */
  let mounted = $state(false);
  /** Reports whether one of the case's tasks is solved. The suffix selects a question, or is '' for the repair. */
  const isDone = (suffix: string): boolean => mounted && storedProgress.isDone('clinic', name + suffix);
  const propertyAnswered = $derived(isDone('-property'));
  const causeAnswered = $derived(isDone('-moment'));
  const repaired = $derived(isDone(''));

  /** The recorded run, once it is downloaded. */
  let info = $state.raw<RecordedRun>();
  let loadError = $state('');
  let view = $state<PanelTab>('logs');
  /** The playhead, in virtual nanoseconds. */
  let time = $state(0);
  /** The number of trace records (simulator events) up to the playhead. */
  let at = $state(0);
  let player: StudentPlayer | undefined = $state();
  let eventHeading: HTMLElement | undefined = $state();
  let ending: HTMLElement | undefined = $state();
  /** Whether the learner has asked for a description of the failure. */
  let showsEnding = $state(false);
  let ruleSection: HTMLElement | undefined = $state();
  /** Whether the case was solved before this visit. Its editor, which downloads the compiler, then waits for a click. */
  let wasRepaired = $state(false);
  /** The line of the editor that the learner asked for last. Each click makes a new object, as for `chosen`. */
  let wanted = $state.raw<{ line: number } | null>(null);
  /**
   * The proposed fix that the learner chose last. Each click wraps the fix in a new object, so that choosing the same
   * fix again also counts as a change and resets the editor.
   */
  let chosen = $state.raw<{ fix: CaseFix } | null>(null);
  /** The result of the last check of the learner's code. A pass goes when that code changes. */
  let repair = $state.raw<CheckedRepair>();
  /** Whether the code has changed since the failed run in `repair`. */
  let isEdited = $state(false);
  /** The check that the page has presented last. An edit or its undo doesn't present it again. */
  let presented: CheckedRepair | undefined;
  /** Whether the first question was answered before this visit. It then has no marked choice. */
  let wasPropertyAnswered = $state(false);
  /** Whether to show the failing run even if the case is solved, or there is a run of the learner's code. */
  let revisitingBug = $state(false);
  let details = $state(false);

  // `editing` and `replayedRepair` are the conditions under which the markup imports RepairEditor and RepairedRun.
  // Both must be $derived. When Astro prerenders the page, plain $state is a constant, so the build would remove the
  // imports as dead code, together with the components' styles.
  const editing = $derived((causeAnswered && !wasRepaired) || wanted !== null || chosen !== null);
  // The tick of a solved case says nothing about the code in the editor.
  const showsBug = $derived(revisitingBug || (!repair && (editing || !repaired)));
  const replayedRepair = $derived(showsBug ? undefined : repair);

  const message = $derived(study.ending[lang]);
  const failingRun = $derived.by(() => {
    if (!info) return undefined;
    const model = modelOf(info, propertyAnswered);
    model.failureMessage = propertyAnswered ? message : '';
    return model;
  });
  /** The executed lines, with the editor's file name. */
  const quotes = $derived(
    study.code.map((quote) => ({
      ...quote,
      lines: quote.lines.map((line) => ({ ...line, file: clinicCase.file })),
    })),
  );

  const propertyQuestion = $derived<QuestionData>({
    id: `${name}-property`,
    prompt: verbatim(m.which),
    choices: [clinicCase.property, ...clinicCase.others].map((p) => ({
      text: properties[p]!,
      correct: p === clinicCase.property,
      why: verbatim(p === clinicCase.property ? asSentence(message) : m.holds),
    })),
  });

  /** Moves the playhead to the first point at which all servers have started. */
  function seekToStart(): void {
    const model = failingRun!;
    const allStartedAfter = (n: number): boolean =>
      model
        .stateAfter(n)
        .nodes.slice(0, model.servers)
        .every((s) => s.incarnation > 0);
    while (at < model.count && !allStartedAfter(at)) at++;
    time = model.record(at - 1)?.t ?? 0;
  }

  /** Moves the playhead to the failure, and describes it in words. */
  function showEnding(): void {
    showsEnding = true;
    void showRecord(findViolation(failingRun!) ?? failingRun!.count - 1);
    void reveal(() => ending);
    // Orca doesn't read a focused text that has taken the place of the focused button.
    announce(asSentence(message));
  }

  async function showRecord(record: number, caption = ''): Promise<void> {
    revisitingBug = true;
    await tick();
    player?.goToRecord(record, caption);
  }

  /** Applies one of the proposed fixes in the editor. */
  function applyFix(fix: CaseFix): void {
    chosen = { fix };

    // Opening the editor narrows the text column, which can push the focused button out of view.
    void showAnswer(() => [document.activeElement]);
  }

  /** Shows the result of a check. A case that was solved before stays solved, whatever the result. */
  async function onRepairChecked(checked: CheckedRepair | undefined, isCurrent: boolean): Promise<void> {
    repair = isCurrent || !checked?.repaired ? checked : undefined;
    isEdited = !isCurrent;
    if (checked === presented) return;

    presented = checked;
    revisitingBug = false;
    if (!checked?.repaired) return;

    storedProgress.markDone('clinic', name);

    await showAnswer(() => [ruleSection]);
    // A passing test removes the test button. If that button had the focus, focus the link to the next case.
    if (document.activeElement === document.body) ruleSection?.querySelector('a')?.focus();
  }

  onMount(() => {
    const stopWatching = storedProgress.watchProgress();
    mounted = true;
    wasRepaired = repaired;
    wasPropertyAnswered = propertyAnswered;
    fetchGzippedText(runUrl)
      .then(JSON.parse)
      .then(
        (run) => {
          info = run;
          seekToStart();
        },
        (e: Error) => (loadError = e.message),
      );
    return stopWatching;
  });
</script>

<CodingLayout
  {lang}
  {panes}
  class="repair whole-files"
  data={info ? { case: 'on' } : {}}
  navItems={cases.map((s) =>
    mounted && storedProgress.isDone('clinic', s.name) ? { ...s, title: `✓ ${s.title}` } : s,
  )}
  itemLabel={m.all}
  currentItem={name}
  hiddenPane={editing ? undefined : 'write'}
>
  {#snippet text()}
    <StorageWarning {lang} />
    <p class="kind">{m.case(Number(name.slice(0, 2)))} {repaired ? `· ✓ ${m.solved}` : ''}</p>
    <h2>{clinicCase.title[lang]}</h2>
    <p>{clinicCase.story[lang]}</p>
    <p class="method">{m.method}</p>
    <div class="lesson">
      <section class="task" aria-labelledby="property">
        <h3 id="property">{m.steps[0]}</h3>
        <p>{m.watch}</p>
        {#if showsEnding}
          <p tabindex="-1" bind:this={ending}>{asSentence(message)}</p>
        {:else}
          <p><button type="button" disabled={!info} onclick={showEnding}>{m.ending}</button></p>
        {/if}
        <div class="whole-log">
          <LogButton {lang} source={{ name, opensAtEnd: false, hasVerbose: false, read: async () => log }} />
        </div>
        <Question
          lesson="clinic"
          question={propertyQuestion}
          {lang}
          onanswer={(right) => right && void reveal(() => eventHeading)}
        />
        {#if wasPropertyAnswered}
          <p class="answer">
            <b>{m.answer}</b>{@html renderInlineMarkdown(properties[clinicCase.property]![lang])}
          </p>
        {/if}
      </section>
      {#if propertyAnswered}
        <section class="task" aria-labelledby="event" data-events>
          <h3 id="event" tabindex="-1" bind:this={eventHeading}>{m.steps[1]}</h3>
          {#if causeAnswered}
            <p class="kind">✓ {m.solved}</p>
          {/if}
          <EventChoice
            {lang}
            {study}
            found={causeAnswered}
            onlook={(event) => void showRecord(event.record, event.what[lang])}
            onfound={() => storedProgress.markDone('clinic', `${name}-moment`)}
          />
        </section>
      {/if}
      {#if causeAnswered}
        <section class="task" aria-labelledby="code" data-code>
          <h3 id="code">{m.steps[2]}</h3>
          <p>{m.read}</p>
          {#each quotes as quote, i (i)}
            <CodeQuote {lang} {quote} ongo={(_, line) => (wanted = { line })} />
          {/each}
          <p class="repair-it">{m.repair}</p>
          <button type="button" onclick={() => (wanted = { line: quotes[0]?.lines[0]?.line ?? 1 })}>
            {m.write}
          </button>
          <RepairHints
            {lang}
            hints={study.hints}
            fixes={clinicCase.fixes}
            chosen={chosen?.fix}
            onchoose={(fix) => void applyFix(fix)}
          />
        </section>
      {/if}
      {#if repaired}
        <section class="question" data-rule bind:this={ruleSection}>
          <p class="kind">{m.rule} · {m.paper(clinicCase.section)}</p>
          <p><strong>{@html renderInlineMarkdown(clinicCase.rule[lang])}</strong></p>
          {#if wasRepaired}
            {const fix = $derived(clinicCase.fixes.find((f) => f.correct)!)}
            <p class="answer"><b>{m.oneRepair}</b>{@html renderInlineMarkdown(fix.why[lang])}</p>
            <pre class="fix"><code>{reindent(fix.code)}</code></pre>
          {/if}
          <a class="btn now" href={nextHref}>{name.startsWith('20') ? m.all : m.next}</a>
        </section>
      {/if}
    </div>
  {/snippet}
  {#snippet cluster()}
    {#if replayedRepair}
      {#key replayedRepair}
        {#await import('./RepairedRun.svelte')}
          <p class="loading" data-loading>{m.loading}</p>
        {:then { default: RepairedRun }}
          <RepairedRun
            {lang}
            repair={replayedRepair}
            tools={fixTools}
            waiting={replayedRepair.repaired ? solved : loading}
          />
        {/await}
      {/key}
    {:else if !showsBug}
      {@render solved('')}
    {:else if failingRun}
      <StudentPlayer
        bind:this={player}
        model={failingRun}
        {lang}
        fill
        bind:details
        tools={bugTools}
        bind:time
        bind:at
        bind:view
      />
    {:else}
      {@render loading(loadError ? m.failed(loadError) : m.loading)}
    {/if}
  {/snippet}
  {#snippet write()}
    {#if editing}
      {#await import('./RepairEditor.svelte')}
        <p class="loading" data-loading><progress aria-label={m.test}></progress></p>
      {:then { default: Repair }}
        <Repair {lang} {panes} {name} {clinicCase} {chosen} {wanted} onchecked={onRepairChecked} />
      {/await}
    {/if}
  {/snippet}
</CodingLayout>

{#snippet bugTools()}
  {#if editing || repaired}
    <b class="which">{m.recorded}</b>
  {/if}
  {#if repair}
    <button type="button" onclick={() => (revisitingBug = false)}>
      {repair.repaired ? m.watchFix : m.watchChange}
    </button>
  {/if}
  <button type="button" aria-pressed={details} onclick={() => (details = !details)}>{m.details}</button>
{/snippet}

{#snippet fixTools()}
  <b class="which">{repair?.repaired ? `✓ ${m.withFix}` : isEdited ? m.beforeEdit : m.withChange}</b>
  <button type="button" onclick={() => (revisitingBug = true)}>{m.watchBug}</button>
{/snippet}

{#snippet loading(status: string)}
  <p class="loading" role={loadError ? 'alert' : undefined}>{status}</p>
{/snippet}

{#snippet solved(status: string)}
  <div class="solved">
    <span class="tick" aria-hidden="true">✓</span>
    <b>{repair ? m.passes : m.solvedEarlier}</b>
    {#if status}
      <p>{status}</p>
    {/if}
    <button type="button" class="btn" onclick={() => (revisitingBug = true)}>{m.watchBug}</button>
  </div>
{/snippet}

<style>
  .lesson :global(section) {
    margin-block-start: 1.1rem;
    scroll-margin: 1rem;
  }
  section p,
  .whole-log {
    margin-block-end: 0.7rem;
  }
  .lesson :global([tabindex="-1"]) {
    outline-offset: 3px;
    scroll-margin-block-start: 0.8rem;
  }
  /* A quote looks as it does in a report, and not like the rest of a task. */
  .lesson .task :global(.quote .quiet) {
    font-size: inherit;
  }
  .lesson .task :global(.quote .place) {
    min-block-size: 24px;
    padding: 0;
    background: none;
    border: 0;
    font-size: inherit;
  }
  .method {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--now);
  }
  .fix {
    margin-block-end: 0.7rem;
    font-size: var(--s1);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
  .answer,
  .repair-it {
    margin-block-start: 0.7rem;
  }
  /* The text has the executed lines, so it needs more room than on a lab page. */
  @media (width > 68rem) {
    :global(.desk.repair.whole-files) {
      --default-left: 33%;
      --default-right: 27%;
    }
  }
  .which {
    align-content: center;
    min-block-size: 36px;
    padding-inline: 0.4rem;
    white-space: nowrap;
  }
  .solved {
    display: grid;
    gap: 0.8rem;
    place-content: center;
    justify-items: center;
    block-size: 100%;
  }
  .solved b {
    font-size: var(--s4);
  }
  .tick {
    display: grid;
    place-items: center;
    inline-size: 66px;
    block-size: 66px;
    color: var(--on-now);
    background: var(--now);
    border-radius: 50%;
    font-size: 2rem;
  }
  :global(.repair .clock) {
    display: none;
  }
  /* On a phone, the run stays in view while the learner answers the questions. */
  @media (max-width: 36rem) {
    :global(.repair[data-without="write"] > .cluster) {
      --cluster-on-phone: min(26rem, 54dvh);
      position: sticky;
      inset-block-start: 0;
      z-index: 1;
    }
    :global(.repair[data-without="write"]) {
      scroll-padding-block-start: min(26rem, 54dvh);
    }
    /* With the details panel open, the player is too tall to stick to the top of the screen. */
    :global(.repair > .cluster:has(.raftlab-player.details)) {
      --cluster-on-phone: 42rem;
      position: static;
    }
  }
  /* A low window, as at 400 % zoom, has no room for both the run and the questions, so the run scrolls away. */
  @media (max-width: 36rem) and (max-height: 30rem) {
    :global(.repair[data-without="write"] > .cluster:not(:has(.raftlab-player.details))) {
      --cluster-on-phone: 26rem;
      position: static;
    }
    :global(.repair[data-without="write"]) {
      scroll-padding-block-start: 0;
    }
  }
  .loading {
    margin: 2rem;
  }
</style>
