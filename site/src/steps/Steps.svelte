<script lang="ts">
  // One step at a time: its task, its gap in the editor with the verdict below, and the learner's cluster.
  import { onMount, tick, untrack } from 'svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import { persist } from '../base/persist.ts';
  import type { Edit, Files as Folder, Result } from '../grader/api.ts';
  import { inline } from '../lesson/inline.ts';
  import { ProgressStore } from '../lesson/progress.ts';
  import { finished, inLab, nextOf, type Stop, stopsPassed } from '../lesson/stops.ts';
  import type { Script } from '../stage/director.svelte.ts';
  import Desk from '../workbench/Desk.svelte';
  import { Drafts } from '../workbench/drafts.svelte.ts';
  import { FolderError, fromZip, isGiven, toZip } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import { GOALS } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Races from '../workbench/Races.svelte';
  import Writing from '../workbench/Writing.svelte';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import Files from './Files.svelte';
  import Finale from './Finale.svelte';
  import { gapOf, grown, LATER, solvedFolder, untouched, withRoom } from './folder.ts';
  import { focusOn } from './gap.ts';
  import { fromLink, LINK_LIMIT } from './link.ts';
  import { stepMessages } from './messages.ts';
  import Survived from './Survived.svelte';
  import { EXAMS, FINALE, IDLE, STEPS } from './scenes.ts';
  import { isOwn, LAB, type Path, STEP_FILE, type Step } from './steps.ts';
  import Task from './Task.svelte';
  import Verdict from './Verdict.svelte';
  import { type Blame, blameOf, type Check, type Failed, questionOf, suspectsOf } from './verdict.ts';

  let { lang, path, route }: { lang: Lang; path: Path; route: Stop[] } = $props();
  const m = $derived(codeMessages(lang));
  const t = $derived(stepMessages(lang));

  // svelte-ignore state_referenced_locally
  const drafts = new Drafts(solvedFolder(path, 0));
  const progress = new ProgressStore(() => localStorage);
  // svelte-ignore state_referenced_locally
  const bench = new Workbench({
    lang,
    source: () => ({ files: drafts.files, version: drafts.version, lab: LAB, raft: '' }),
    write,
    run: () => void check(),
    tell: (text) => (told = text),
    goTo,
    change,
    staged: true,
  });
  const { downloads, grading, checker } = bench;

  let desk: Desk;
  let result: HTMLElement;
  let told = $state('');
  let whole = $state(false);
  let done = $state.raw(progress.all.done);
  // svelte-ignore state_referenced_locally
  const stops = route.filter((s) => s.step);
  const last = stops.at(-1)!;
  let stop = $state.raw(stops[0]!);
  /** The finale has the page. Behind it, the last exam is open. */
  let finale = $state(false);
  /** What the cluster plays. */
  let script = $state.raw<Script>();
  /** The last check of the open stop. It has passed unless it blames something. */
  let checked = $state.raw<{ files: Folder; blamed?: Blame; searching?: boolean; result?: Result }>();

  const number = $derived(stop.step!);
  const exam = $derived(stop.kind === 'exam');
  const step = $derived(path.steps[number - 1]!);
  const soFar = $derived(path.steps.slice(0, number));
  const solved = $derived(exam ? number : number - 1);
  const skipped = $derived(
    soFar.slice(0, solved).find((s) => untouched(s, drafts.files) && !done.has(`steps/${s.name}`)),
  );
  /** Where a passed stop leads. That is a lesson only for a learner who reads them. */
  const next = $derived.by(() => {
    const following = route[route.indexOf(stop) + 1];
    if (stop === last) return { label: t.finale, href: '#finale' };
    if (following?.kind === 'lesson' && nextOf(route, done, stop) === following) return following;
    const { label, name } = stops[stops.indexOf(stop) + 1]!;
    return { label, href: `#${name}` };
  });
  const fresh = $derived(checked?.files === drafts.files);
  const passed = $derived(fresh && !checked?.blamed);
  /** The step whose gap the editor shows. */
  let focused = $state.raw<Step>();
  const startFresh = $derived(
    step.solution && solved > 0 ? () => add(solvedFolder(path, solved), stop) : undefined,
  );

  const over = $derived(finished(route, done));
  const isDone = (s: Stop): boolean => over.has(s);
  const openExams = $derived(stops.filter((s) => s.kind === 'exam' && !isDone(s)));
  const hasFinale = $derived(drafts.received !== undefined || stops.slice(-2).every(isDone));
  const listed = $derived(
    [
      ...stops.map((s) => ({
        name: s.name,
        title: (isDone(s) ? '✓ ' : '') + (s.kind === 'exam' ? s.label + t.colon : `${s.step}. `) + s.title,
      })),
      ...(hasFinale ? [{ name: 'finale', title: t.finale }] : []),
    ].map((s) => ({ ...s, href: `#${s.name}` })),
  );
  /** The lab's parts that an exam runs. The last one makes up for those that were left out. */
  const parts = $derived(
    [...new Set(stop === last ? [...openExams, stop] : [stop])].flatMap((s) => path.steps[s.step! - 1]!.exam),
  );
  const suspects = $derived(exam && checked?.blamed ? suspectsOf(path, number, checked.blamed) : []);

  // The cluster

  const problem = $derived(exam ? IDLE : STEPS[stop.name]!.problem);
  const reward = $derived(exam ? EXAMS[stop.name] : STEPS[stop.name]!.repaired);
  /** The scene in which the learner acts, once it is on the stage. */
  const acting = $derived.by(() => {
    const performance = bench.director?.show?.performance;
    return performance?.asks && performance.scene === script?.scene ? performance : undefined;
  });
  /** That scene, while it waits at a question or at its end. */
  const resting = $derived.by(() => {
    const waits = acting?.state === 'asking' || acting?.state === 'done';
    return waits && !bench.director!.busy && bench.director!.time >= acting!.stop ? acting : undefined;
  });
  /** No scene will end with the link to the next stop. */
  const sceneless = $derived(
    !reward || acting?.state === 'missed' || acting?.state === 'left' || Boolean(bench.director?.error),
  );

  // The editor

  function write(file: string, text: string): void {
    if (text === drafts.files[file]) return;
    told = file === LATER ? t.later : drafts.received ? t.added : '';
    if (file === LATER) queueMicrotask(() => bench.show(file));
    else drafts.write(file, text);
  }

  function change(edits: readonly Edit[]): void {
    const file = edits[0]?.file;
    if (!file) return;
    bench.show(file);
    bench.editor.change(edits.filter((e) => e.file === file));
  }

  function goTo(file: string, line: number, focus = true): void {
    if (!(file in drafts.files)) return;
    bench.show(file);
    bench.editor.go(line, focus);
  }

  /** Shows a line that may be outside the gap. */
  async function showLine(file: string, line: number): Promise<void> {
    whole = true;
    await tick();
    goTo(file, line);
  }

  function showGap(of: Step, focus = false, line?: number): void {
    focused = of;
    const gap = gapOf(of, drafts.files);
    if (!gap) told = t.noMarks(of.number, of.file);
    bench.show(of.file);
    bench.editor.go(line ?? (gap ? gap.last - 1 : 1), focus, 'end');
  }

  // The stops

  function readDraft(): void {
    drafts.open((files) => withRoom(soFar, grown(path, files, number)));
    bench.editor.keep(drafts.files);
  }

  function open(to: Stop): void {
    stop = to;
    told = '';
    checked = undefined;
    whole = finale = false;
    history.replaceState(null, '', `#${stop.name}`);
    readDraft();
    bench.point(undefined, false);
    showGap(step);
    const repaired = (isDone(stop) || drafts.received) && !untouched(step, drafts.files);
    script = repaired && reward ? { scene: reward, asks: true } : { scene: problem, asks: false };
    desk.show('text');
    checker.soon(0);
  }

  /** A link's address stays, so that the visitor can reload it or pass it on. */
  function openFinale(address = 'finale'): void {
    openDraft(last);
    if (!hasFinale) return;
    if (!drafts.received && untouched(step, drafts.files)) {
      told = t.noFinale;
      return;
    }
    finale = true;
    history.replaceState(null, '', `#${address}`);
    script = { scene: FINALE, asks: true };
  }

  /** Opens the stop of that name, or else the one after the last that is done. */
  function openNamed(name: string): void {
    const to = stops.find((s) => s.name === name) ?? nextOf(stops, done);
    if (to && name !== 'finale') open(to);
    else openFinale();
  }

  /** Opens what the address names. */
  async function resume(): Promise<void> {
    const hash = location.hash.slice(1);
    openNamed(hash);
    try {
      const files = await fromLink(path.skeleton, hash);
      if (!files) return;
      drafts.received = files;
      openFinale(hash);
    } catch (e) {
      open(stop);
      told = e instanceof FolderError && e.trouble === 'too-large' ? t.largeLink(LINK_LIMIT) : t.badLink;
    }
  }

  /** Opens a stop after the draft has changed. Undo must not bring back the other draft's text. */
  function openDraft(to: Stop): void {
    bench.editor.keep({});
    open(to);
  }

  function choose(draft: number, to = stop): void {
    drafts.choose(draft);
    openDraft(to);
  }

  const openOwn = (): void => choose(drafts.at, nextOf(stops, done));

  function add(files: Folder, to: Stop): void {
    drafts.add(files);
    openDraft(to);
    if (drafts.at > 0) told = t.added;
  }

  async function openZip(zip: File): Promise<void> {
    try {
      if (zip.size > 64 << 20) throw new FolderError('too-large');
      const { [STEP_FILE]: at, ...files } = fromZip(new Uint8Array(await zip.arrayBuffer()));
      add(files, stops.find((s) => s.step === Number(at)) ?? stop);
    } catch (e) {
      told = e instanceof FolderError ? m.trouble[e.trouble] : String(e);
    }
  }

  const save = (): void =>
    download('raft.zip', toZip({ ...drafts.files, [STEP_FILE]: `${number}\n` }), 'application/zip');

  // The check

  async function check(): Promise<void> {
    if (!downloads.studio || grading.stage) return;
    // Formatting is an edit, which would make a draft of someone else's code.
    const written = drafts.received ? [] : soFar.filter((s) => !untouched(s, drafts.files));
    await bench.tidy([...new Set(written.map((s) => s.file))]);
    if (grading.stage) return;
    const [{ files, received }, of, steps, examined] = [drafts, stop, soFar, parts];
    const run = (tests: string[]) =>
      bench.grade({ lang, seed: 1, lab: LAB, run: `^(${tests.join('|')})$` }, { files });
    const tests = steps.flatMap((s) => s.tests);
    told = '';
    checked = undefined;
    // An exam starts with the steps' own checks, because only they can name a step for sure.
    await run(of.kind === 'exam' ? tests.filter(isOwn) : tests);
    if (of.kind === 'exam' && grading.verdict?.result.status === 'passed')
      await bench.grade({ lang, seed: 1, lab: 'raft', parts: examined }, { files });
    const { verdict, runs } = grading;
    if (!verdict) return;
    const failed = verdict.outcomes.flatMap(({ failure }, index) =>
      failure ? [{ index, failure, test: `${runs[index]!.part}/${runs[index]!.test}` }] : [],
    );
    if (verdict.result.status === 'passed') {
      if (!received) {
        const upTo = stops.slice(0, stops.indexOf(of) + 1);
        const covered = upTo.filter((s) => s.kind === 'step' || s === of || of === last);
        progress.load();
        progress.add(stopsPassed(covered, stops, progress.all.done));
        done = progress.all.done;
        persist();
      }
      if (of === stop && !finale) await celebrate(files, verdict.result);
    } else if (of === stop) {
      await explain({ files, steps: path.steps, upTo: steps.length, failed }).catch(
        (e) => (told = String(e)),
      );
    }
    if (of === stop) await grading.findRaces(verdict);
  }

  async function celebrate(files: Folder, of: Result): Promise<void> {
    checked = { files, result: of };
    if (files !== drafts.files) return;
    bench.point(undefined, false);
    if (reward) {
      script = { scene: reward, asks: true };
      desk.show('cluster');
    }
    await tick();
    if (!reward) result.scrollIntoView({ block: 'nearest' });
  }

  const blame = async (of: Check): Promise<Blame> =>
    blameOf(of, await downloads.studio!.blame(questionOf(of)));

  async function explain(failing: Check): Promise<void> {
    const [{ files }, { verdict }, of] = [failing, grading, stop];
    const blamed = await blame(failing);
    // Meanwhile, the learner may have opened another stop or started another check.
    if (finale || of !== stop || verdict !== grading.verdict) return;
    if (script?.asks) script = { scene: problem, asks: false };
    const { cluster: run } = blamed;
    const asked = (checked = { files, blamed, searching: run !== undefined });
    await tick(); // the verdict takes room from the editor
    if (checked !== asked) return;
    markMistake();
    result.scrollIntoView({ block: 'nearest' });
    if (!run) return;
    const explained = (await verdict!.withCause(run.index)) ?? run.failure;
    const withCause = await blame({ ...failing, explained });
    if (checked !== asked) return;
    checked = { files, blamed: withCause };
    if (checked.blamed!.lines.length > 0) markMistake();
  }

  function markMistake(): void {
    const { step: of = suspects[0], lines } = checked!.blamed!;
    if (!of || !fresh) return;
    const spans = lines.map(({ line }) => ({ file: of.file, from: line, to: line }));
    bench.point(spans[0] && { spans, notes: [], main: spans[0], wrong: true }, false);
    showGap(of, false, spans[0]?.from);
  }

  function watch({ index, test }: Failed): void {
    const { verdict } = grading;
    void bench.director?.watch(verdict!, { name: test, index, outcome: verdict!.outcomes[index]! });
    desk.show('cluster');
  }

  /** Older progress doesn't say whether a part was passed in the lab or in an exam, but an exam needs the code. */
  function noteLabParts(): void {
    const written = (s: Step): boolean => drafts.all.some((files) => gapOf(s, files) && !untouched(s, files));
    if (!path.steps.some(written)) return; // the progress may come from another browser
    const ids = stops
      .filter((s) => s.kind === 'exam' && !written(path.steps[s.step! - 1]!))
      .flatMap((s) => s.ids.filter((id) => done.has(id) && !done.has(inLab(id))));
    if (ids.length === 0) return;
    progress.add(new Set(ids.map(inLab)));
    done = progress.all.done;
  }

  onMount(() => {
    noteLabParts();
    void resume();
  });
  // The finale is nothing without its cluster, so it starts on phones too.
  $effect(() => {
    if (finale && downloads.deferred) untrack(() => bench.fetchCompiler());
  });
  // The button that was pressed is gone, so the next action gets the keyboard focus.
  $effect(() => {
    const offered = resting || (passed && sceneless);
    if (!offered || !(passed || finale)) return;
    void tick().then(() => {
      if (document.activeElement?.matches('body, .finale > .text'))
        document.querySelector<HTMLElement>('.desk :is(a, button).now')?.focus({ preventScroll: true });
    });
  });
  $effect(() => {
    if (!focused) return;
    const refused = () => (told = whole ? t.keepMarks : t.onlyGap);
    const focus = {
      step: focused.number,
      folded: !whole,
      hidden: t.hidden,
      unfold: () => (whole = true),
      refused,
    };
    untrack(() => bench.editor.extend(focusOn(focus)));
  });
  $effect(() => {
    const [{ director }, now] = [bench, script];
    if (now) untrack(() => director?.direct(now, drafts.files));
  });
</script>

<svelte:head>
  <title>{finale ? (drafts.received ? t.theirRaft : t.built) : t.title} | raftlab</title>
</svelte:head>
<svelte:window
  onhashchange={resume}
  onstorage={(e) => {
    if (!Drafts.concerns(e.key)) return;
    drafts.read();
    readDraft();
    bench.show(bench.shown);
    checker.soon();
  }}
/>

<Desk
  bind:this={desk}
  {lang}
  class={['stepper', { finale }]}
  data={{ ended: grading.ended }}
  stops={finale && drafts.received ? [] : listed}
  kind={t.step}
  at={finale ? 'finale' : stop.name}
  onopen={openNamed}
  without={finale ? 'write' : undefined}
  text={finale ? ending : task}
  write={code}
>
  {#snippet cluster()}
    <LiveCluster {lang} {bench} files={drafts.files} waits={grading.stage !== ''} retries={finale} {onward} />
  {/snippet}
</Desk>

{#snippet onward()}
  {#if finale}
    <button type="button" onclick={() => (script = { scene: FINALE, asks: true })}>{t.again}</button>
  {:else}
    <a class="btn now" href={next.href}>{t.next(next.label)}</a>
  {/if}
{/snippet}

{#snippet ending()}
  {#if drafts.unsaved}
    <p class="told bad">{m.notSaved}</p>
  {/if}
  {#key drafts.received}
    <Finale
      {lang}
      {path}
      files={drafts.files}
      draft={drafts.at}
      received={drafts.received !== undefined}
      {resting}
      open={openExams}
      code="#{stops[0]!.name}"
      onsave={save}
      onown={openOwn}
    />
  {/key}
{/snippet}

<!-- A task's text refers to its problem. -->
{#snippet formerProblem(of: Step)}
  <p class="former">{t.before}{@html inline(of.problem)}</p>
{/snippet}

{#snippet task()}
  <p class="kind">{exam ? stop.label : t.stepOf(number, path.steps.length)}{isDone(stop) ? ' ✓' : ''}</p>
  <h2>{stop.title}</h2>
  {#if skipped}
    <p class="skipped">
      {t.skipped} <a href="#{skipped.name}">{skipped.number}. {skipped.title}</a>
      {#if startFresh}
        <button type="button" class="link" onclick={startFresh}>{t.fresh}</button>
      {/if}
    </p>
  {/if}
  {#if exam && focused && (suspects.length > 0 || checked?.blamed?.step)}
    <h3>{focused.number}. {focused.title}</h3>
    {@render formerProblem(focused)}
    {#key focused}
      <Task {lang} step={focused} />
    {/key}
  {:else if exam}
    {#if passed}
      <p>{t.examOver}</p>
    {:else if stop === last && hasFinale && !checked && !grading.stage}
      <p>{t.examTask}</p>
      <p>{@render onward()}</p>
    {:else}
      <p><b>{t.examProblem}</b>{t.examTask}</p>
    {/if}
    <p class="kind">{t.examParts}</p>
    {#each parts as part (part)}
      <p><a href="../code/{part}/">{GOALS[part]![lang]}</a></p>
    {/each}
  {:else}
    {#if script?.asks}
      {@render formerProblem(step)}
    {:else}
      <p class="problem">{@html inline(step.problem)}</p>
    {/if}
    {#key step}
      <Task {lang} {step} />
    {/key}
  {/if}
  {#if solved > 0}
    <details class="rules">
      <summary>{t.rules}</summary>
      <ol>
        {#each soFar.slice(0, solved) as s (s.name)}
          <li>
            {@html inline(s.rule)}
            <button type="button" class="link" onclick={() => showGap(s, true)}>
              {s.file.replace('raft/', '')}
            </button>
          </li>
        {/each}
      </ol>
      <a href="https://raft.github.io/raft.pdf">{t.paper}</a>
    </details>
  {/if}
{/snippet}

{#snippet code()}
  <Writing {bench} label={passed ? '' : t.check}>
    {#snippet bar()}
      <select aria-label={m.file} value={bench.shown} onchange={(e) => bench.show(e.currentTarget.value)}>
        {#each Object.keys(drafts.files).filter(
          (f) => f === bench.shown || (!isGiven(f) && f !== LATER),
        ) as file (file)}
          <option value={file}>{file.replace('raft/', '')}</option>
        {/each}
      </select>
      {#if !exam && (focused !== step || bench.shown !== step.file)}
        <button type="button" class="link" onclick={() => showGap(step, true)}>{t.back(number)}</button>
      {/if}
      <label class="aside"><input type="checkbox" bind:checked={whole}> {t.whole}</label>
      <Files {lang} {drafts} onchoose={choose} onsave={save} onopen={openZip} onfresh={startFresh} />
    {/snippet}
    <div role="status" bind:this={result}>
      {#if drafts.received}
        <p class="told">
          {t.received}
          <button type="button" class="link" onclick={openOwn}>{t.ownCode}</button>
        </p>
      {/if}
      {#if drafts.unsaved}
        <p class="told bad">{m.notSaved}</p>
      {/if}
      {#if told}
        <p class="told">{told}</p>
      {/if}
      {#if checked?.blamed}
        {@const { blamed } = checked}
        <Verdict
          {lang}
          {blamed}
          steps={path.steps}
          open={exam ? 0 : number}
          searching={checked.searching ?? false}
          old={!fresh}
          {suspects}
          {focused}
          ongo={(of, line) => showGap(of, true, line)}
          onwatch={blamed.cluster && (() => watch(blamed.cluster!))}
        />
      {:else if passed}
        <div class="card passed">
          <h2>{drafts.received ? t.receivedPassed : exam ? t.examPassed : t.passed(number)}</h2>
          {#if exam}
            <Survived {lang} result={checked!.result!} />
          {/if}
          {#if sceneless}
            <p>{@render onward()}</p>
          {:else if !exam && resting?.state !== 'done'}
            <p>{t.tryIt}</p>
          {/if}
        </div>
      {/if}
      {#if fresh}
        <Races {lang} check={grading.races} ongo={showLine} />
      {/if}
    </div>
  </Writing>
{/snippet}

<style>
  :global(.stepper .clock) {
    display: none;
  }
  h3,
  .problem {
    margin: 0 0 0.7rem;
    font-size: var(--s3);
    font-weight: 600;
    line-height: 1.35;
  }
  .skipped {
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
