<script lang="ts">
  // The page of one case in the bug clinic (/clinic/NAME/). A case is a Raft server with one planted bug. The learner
  // watches a failing run, names the violated property, picks the event that reveals the bug, and repairs the code.
  // Each solved task reveals the next one.
  //
  // The failing run is recorded, so a case opens without the compiler. To record the runs again, use `go test -run
  // TestClinicRuns ./internal/dev/acceptance -update`. Two components load on demand: RepairEditor edits and tests
  // the buggy function, and RepairedRun then plays a test on the learner's code. cases.ts declares the format of
  // a case, and loadCases.ts reads the cases at build time.
  import { onMount, tick } from 'svelte';
  import answers from '../../../labs/clinic/cases/answers.json';
  import { fetchGzippedText } from '../base/fetchFile.ts';
  import { type Lang, verbatim } from '../base/lang.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import Question from '../lesson/Question.svelte';
  import StorageWarning from '../lesson/StorageWarning.svelte';
  import type { Question as QuestionData, Text } from '../lesson/scenarios.ts';
  import { storedProgress } from '../lesson/storedProgress.svelte.ts';
  import { DecodedRun, type RunInfo } from '../player/decodedRun.ts';
  import { asSentence } from '../player/format.ts';
  import { Model } from '../player/model.ts';
  import StudentPlayer from '../player/StudentPlayer.svelte';
  import { decodeTrace, Kind } from '../player/trace.ts';
  import { Variables } from '../player/variables.ts';
  import type { PanelTab } from '../player/view.ts';
  import CodingLayout from '../workbench/CodingLayout.svelte';
  import { Panes } from '../workbench/panes.svelte.ts';
  import { type Case, type CheckedRepair, ENUM_NAMES, type Fix, reindent } from './cases.ts';
  import { clinicMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The case's name, which starts with its two-digit number. */
    name: string;
    clinicCase: Case;
    /** The URL of the recorded failing run, which is gzipped JSON. */
    runUrl: string;
    /** The descriptions of the properties that the learner can choose as the violated one, by property name. */
    properties: Record<string, Text>;
    /** All cases, for the navigation. */
    cases: { name: string; href: string; title: string }[];
    /** The URL of the next case, or of the list of cases if this is the last one. */
    nextHref: string;
  }
  let { lang, name, clinicCase, runUrl, properties, cases, nextHref }: Props = $props();

  const m = $derived(clinicMessages(lang));
  const panes = new Panes('clinic');
  /** Progress is stored in the browser, so it is read only after the component has mounted. */
  let mounted = $state(false);
  /** Reports whether one of the case's tasks is solved. The suffix selects a question, or is '' for the repair. */
  const isDone = (suffix: string): boolean => mounted && storedProgress.isDone('clinic', name + suffix);
  const propertyAnswered = $derived(isDone('-property'));
  const causeAnswered = $derived(isDone('-moment'));
  const repaired = $derived(isDone(''));

  /** The recorded run, once it is downloaded. `trace` is base64. */
  let info = $state.raw<RunInfo & { trace: string }>();
  let loadError = $state('');
  let view = $state<PanelTab>('logs');
  /** The playhead, in virtual nanoseconds. */
  let time = $state(0);
  /** The number of trace records (simulator events) up to the playhead. */
  let at = $state(0);
  let player: StudentPlayer | undefined = $state();
  let sections: HTMLElement;
  let ruleSection: HTMLElement | undefined = $state();
  /** Whether the learner opened the editor without choosing one of the proposed fixes. */
  let codeRequested = $state(false);
  /**
   * The proposed fix that the learner chose last. Each click wraps the fix in a new object, so that choosing the same
   * fix again also counts as a change and resets the editor.
   */
  let chosen = $state.raw<{ fix: Fix } | null>(null);
  /** The result of the last check of the learner's code, if the case's own test passed. */
  let repair = $state.raw<CheckedRepair>();
  /** Whether to show the failing run even if the case is solved, or there is a run of the learner's code. */
  let revisitingBug = $state(false);
  const showsBug = $derived((!repaired && !repair) || revisitingBug);
  let details = $state(false);

  // `editing` and `replayedRepair` are the conditions under which the markup imports RepairEditor and RepairedRun.
  // Both must be $derived. When Astro prerenders the page, plain $state is a constant, so the build would remove the
  // imports as dead code, together with the components' styles.
  const editing = $derived(codeRequested || chosen !== null);
  const replayedRepair = $derived(showsBug ? undefined : repair);

  const message = $derived(info?.failure?.message[lang] ?? '');
  const trace = $derived(info && decodeTrace(Uint8Array.from(atob(info.trace), (ch) => ch.charCodeAt(0))));
  const failingRun = $derived.by(() => {
    if (!info || !trace) return undefined;

    // Hide the name of the violated property until the learner has answered the question about it.
    const records = propertyAnswered
      ? trace.records
      : trace.records.map((r) => (r.kind === Kind.Violation ? { ...r, name: '' } : r));
    const run = new DecodedRun(info, records);
    const model = Model.fromTrace(trace.header, records, run, true, info.failure?.history);
    model.failureMessage = propertyAnswered ? message : '';
    return model;
  });
  const variables = $derived(info?.variables && new Variables(info.variables, ENUM_NAMES));

  const propertyQuestion = $derived<QuestionData>({
    id: `${name}-property`,
    prompt: verbatim(m.which),
    choices: [clinicCase.property, ...clinicCase.others].map((p) => ({
      text: properties[p]!,
      correct: p === clinicCase.property,
      why: verbatim(p === clinicCase.property ? message && asSentence(message) : m.holds),
    })),
  });

  /** The timeline events that led to the failure. The learner must pick the event that reveals the bug. */
  const events = $derived(info?.failure?.steps ?? []);
  const causeQuestion = $derived.by<QuestionData>(() => {
    const correctIndexes = (answers as Record<string, number[]>)[name]!;
    return {
      id: `${name}-moment`,
      prompt: verbatim(m.moment),
      choices: events.map((s, i) => ({
        text: verbatim(`${Math.round(s.time / 1e6)} ms: ${s.what[lang]}`),
        correct: correctIndexes.includes(i),
        why: correctIndexes.includes(i) ? clinicCase.moment : verbatim(m.allowed),
      })),
    };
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

  /** A correct answer adds the next task to the page. Scrolls to that task, and focuses it for keyboard users. */
  async function revealNextSection(correct: boolean): Promise<void> {
    if (!correct || repaired) return;
    await tick();

    const section = sections.lastElementChild!;
    section.querySelector('legend, h3 + p')?.scrollIntoView({ block: 'nearest' });
    if (document.activeElement?.matches(':focus-visible'))
      section.querySelector<HTMLElement>('input, button')?.focus();
  }

  /** Handles an answer to the question about the bug's cause: moves the playhead to the chosen event, events[i]. */
  async function showEvent(correct: boolean, i: number): Promise<void> {
    void revealNextSection(correct);
    revisitingBug = true;
    await tick();

    const s = events[i]!;
    const record = failingRun?.findRecordAt(s.time, s.server) ?? -1;
    if (record >= 0) player?.goToRecord(record);
  }

  /** Opens the editor, and applies `fix` if one is given. */
  async function showCode(fix?: Fix): Promise<void> {
    if (fix) chosen = { fix };
    else codeRequested = true;

    // The editor narrows the text column, which can push the focused button out of view.
    await tick();
    document.activeElement?.scrollIntoView({ block: 'nearest' });
  }

  /** Shows the result of a check. A case that was solved before stays solved, whatever the result. */
  async function onRepairChecked(checked: CheckedRepair | undefined): Promise<void> {
    repair = checked;
    revisitingBug = !checked;
    if (!checked?.repaired) return;

    storedProgress.markDone('clinic', name);

    await tick();
    ruleSection?.scrollIntoView({ block: 'nearest' });
    // A passing test removes the test button. If that button had the focus, focus the link to the next case.
    if (document.activeElement === document.body) ruleSection?.querySelector('a')?.focus();
  }

  onMount(() => {
    mounted = true;
    fetchGzippedText(runUrl)
      .then(JSON.parse)
      .then(
        (run) => {
          info = run;
          seekToStart();
        },
        (e: Error) => (loadError = e.message),
      );
    return storedProgress.watchProgress();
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
    {#if showsBug}
      <p>{m.watch}</p>
    {/if}
    <div class="lesson" bind:this={sections}>
      <Question lesson="clinic" question={propertyQuestion} {lang} onanswer={revealNextSection} />
      {#if propertyAnswered && info}
        <Question lesson="clinic" question={causeQuestion} {lang} choicesAreEvents onanswer={showEvent} />
      {/if}
      {#if causeAnswered}
        <section class="task" aria-labelledby="repair">
          <h3 id="repair">{m.repair}</h3>
          <p>{m.choose}</p>
          {#each clinicCase.fixes as f, i (i)}
            <button
              type="button"
              class="choice"
              aria-pressed={chosen?.fix === f}
              aria-label="{m.change(i + 1)}: {reindent(f.code)}"
              onclick={() => void showCode(f)}
            >
              <pre>{reindent(f.code)}</pre>
            </button>
          {/each}
          {#if !editing}
            <div class="row"><button type="button" onclick={() => void showCode()}>{m.write}</button></div>
          {/if}
        </section>
      {/if}
      {#if repaired}
        <section class="question" data-rule bind:this={ruleSection}>
          <p class="kind">{m.rule} · {m.paper(clinicCase.section)}</p>
          <p><strong>{@html renderInlineMarkdown(clinicCase.rule[lang])}</strong></p>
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
        {variables}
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
        <Repair {lang} {panes} {name} {clinicCase} {chosen} onchecked={onRepairChecked} />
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
  <b class="which">{repair?.repaired ? `✓ ${m.withFix}` : m.withChange}</b>
  <button type="button" onclick={() => (revisitingBug = true)}>{m.watchBug}</button>
{/snippet}

{#snippet loading(status: string)}
  <p class="loading" role="status">{status}</p>
{/snippet}

{#snippet solved(status: string)}
  <div class="solved">
    <span class="tick" aria-hidden="true">✓</span>
    <b>{m.passes}</b>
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
  section p {
    margin-block-end: 0.7rem;
  }
  pre {
    font-family: var(--mono);
    font-size: var(--s1);
    line-height: 1.4;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .lesson .task .choice {
    display: block;
    inline-size: 100%;
    margin-block-end: 0.5rem;
    padding-block: 0.55rem;
    font-weight: 400;
    text-align: start;
  }
  .lesson .task .choice[aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--sunk);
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
      --cluster-on-phone: min(28rem, 58dvh);
      position: sticky;
      inset-block-start: 0;
      z-index: 1;
    }
    /* With the details panel open, the player is too tall to stick to the top of the screen. */
    :global(.repair > .cluster:has(.raftlab-player.details)) {
      --cluster-on-phone: 42rem;
      position: static;
    }
  }
  .loading {
    margin: 2rem;
  }
</style>
