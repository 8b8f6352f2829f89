<script lang="ts">
  // One step at a time: its task, its gap in the editor with the verdict below, and the learner's cluster.
  import { onMount, tick, untrack } from 'svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import { persist } from '../base/persist.ts';
  import type { Edit, Files as Folder } from '../grader/api.ts';
  import { inline } from '../lesson/inline.ts';
  import { ProgressStore } from '../lesson/progress.ts';
  import { finished, nextOf, type Stop } from '../lesson/stops.ts';
  import type { Script } from '../stage/director.svelte.ts';
  import { FolderError, fromZip, isGiven, toZip } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import { GOALS } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Problems from '../workbench/Problems.svelte';
  import Races from '../workbench/Races.svelte';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import { Drafts } from './drafts.svelte.ts';
  import Files from './Files.svelte';
  import { gapOf, grown, LATER, solvedFolder, untouched, withRoom } from './folder.ts';
  import { focusOn } from './gap.ts';
  import { fromLink, LINK_LIMIT, toLink } from './link.ts';
  import { stepMessages } from './messages.ts';
  import { ACTS, FIRST, IDLE } from './scenes.ts';
  import { isOwn, LAB, type Path, STEP_FILE, type Step } from './steps.ts';
  import Task from './Task.svelte';
  import Verdict from './Verdict.svelte';
  import { type Blame, blameOf, type Check, type Failed, questionOf } from './verdict.ts';
  import './steps.css';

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

  let page: HTMLElement;
  let place: HTMLElement;
  let cluster: HTMLElement;
  let result: HTMLElement;
  let told = $state('');
  let link = $state('');
  let whole = $state(false);
  let done = $state.raw(progress.all.done);
  // svelte-ignore state_referenced_locally
  const stops = route.filter((s) => s.step);
  const last = stops.at(-1)!;
  let stop = $state.raw(stops[0]!);
  /** What the cluster plays. */
  let script = $state.raw<Script>();
  /** The last check of the open stop. It has passed unless it blames something. */
  let checked = $state.raw<{ files: Folder; blamed?: Blame; searching?: boolean }>();

  const number = $derived(stop.step!);
  const exam = $derived(stop.kind === 'exam');
  const step = $derived(path.steps[number - 1]!);
  const soFar = $derived(path.steps.slice(0, number));
  const solved = $derived(exam ? number : number - 1);
  const skipped = $derived(
    soFar.slice(0, solved).find((s) => untouched(s, drafts.files) && !done.has(`steps/${s.name}`)),
  );
  const [before, after] = $derived([-1, 1].map((by) => stops[stops.indexOf(stop) + by]));
  /** An unread lesson between this stop and the next one. */
  const lesson = $derived.by(() => {
    const next = route[route.findIndex((s) => s.name === stop.name) + 1];
    return next?.kind === 'lesson' && !isDone(next) ? next : undefined;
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
    told = link = '';
    checked = undefined;
    whole = false;
    history.replaceState(null, '', `#${stop.name}`);
    readDraft();
    bench.point(undefined, false);
    showGap(step);
    script = opening();
    for (const pane of [page, page.querySelector('.text')!]) pane.scrollTo(0, 0);
    checker.soon(0);
  }

  /** A step opens with the act of the step before it. The end of the path can be played again. */
  function opening(): Script {
    if (stop === last && isDone(last)) return finale();
    return { scene: exam ? IDLE : (ACTS[path.steps[number - 2]?.name ?? ''] ?? FIRST), asks: false };
  }

  const finale = (): Script => ({ scene: ACTS[last.name]!, asks: true });

  /** Opens the step in the address, or the one after the last that is done. */
  async function resume(): Promise<void> {
    const hash = location.hash.slice(1);
    open(stops.find((s) => s.name === hash) ?? nextOf(stops, done) ?? last);
    try {
      const files = await fromLink(path.skeleton, hash);
      if (!files) return;
      drafts.received = files;
      openDraft(last);
      script = finale();
    } catch (e) {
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

  async function share(): Promise<void> {
    const fragment = await toLink(path.skeleton, drafts.files);
    if (!fragment) {
      told = t.tooLong;
      return;
    }
    link = new URL(`#${fragment}`, location.href).href;
    const copied = await navigator.clipboard?.writeText(link).then(
      () => true,
      () => false,
    );
    told = t.shared(copied);
    await tick();
    result.scrollIntoView({ block: 'nearest' });
  }

  // The check

  async function check(): Promise<void> {
    if (!downloads.studio || grading.stage) return;
    const [{ files, received }, of, steps] = [drafts, stop, soFar];
    const run = (tests: string[]) =>
      bench.grade({ lang, seed: 1, lab: LAB, run: `^(${tests.join('|')})$` }, { files });
    const tests = steps.flatMap((s) => s.tests);
    told = link = '';
    checked = undefined;
    // An exam starts with the steps' own checks, because only they can name a step for sure.
    await run(of.kind === 'exam' ? tests.filter(isOwn) : tests);
    if (of.kind === 'exam' && grading.verdict?.result.status === 'passed')
      await bench.grade({ lang, seed: 1, lab: 'raft', parts: [...steps.at(-1)!.exam] }, { files });
    const { verdict, runs } = grading;
    if (!verdict) return;
    const failed = verdict.outcomes.flatMap(({ failure }, index) =>
      failure ? [{ index, failure, test: `${runs[index]!.part}/${runs[index]!.test}` }] : [],
    );
    if (verdict.result.status === 'passed') {
      if (!received) {
        // A step's check includes those of all earlier steps.
        progress.add(new Set(of.kind === 'exam' ? of.ids : steps.map((s) => `steps/${s.name}`)));
        done = progress.all.done;
        persist();
      }
      if (of === stop) await celebrate(files);
    } else if (of === stop) {
      await explain({ files, steps: path.steps, upTo: steps.length, failed }).catch(
        (e) => (told = String(e)),
      );
    }
    if (of === stop) await grading.findRaces(verdict);
  }

  async function celebrate(files: Folder): Promise<void> {
    checked = { files };
    if (files !== drafts.files) return;
    bench.point(undefined, false);
    const scene = ACTS[stop.name];
    if (!scene) return;
    script = { scene, asks: true };
    await tick();
    cluster.scrollIntoView({ block: 'nearest' });
  }

  const blame = async (of: Check): Promise<Blame> =>
    blameOf(of, await downloads.studio!.blame(questionOf(of)));

  async function explain(failing: Check): Promise<void> {
    const [{ files }, { verdict }, of] = [failing, grading, stop];
    const blamed = await blame(failing);
    // Meanwhile, the learner may have opened another stop or started another check.
    if (of !== stop || verdict !== grading.verdict) return;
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
    const { step: of, lines } = checked!.blamed!;
    if (!of || !fresh) return;
    const spans = lines.map(({ line }) => ({ file: of.file, from: line, to: line }));
    bench.point(spans[0] && { spans, notes: [], main: spans[0], wrong: true }, false);
    showGap(of, false, spans[0]?.from);
  }

  function watch({ index, test }: Failed): void {
    const { verdict } = grading;
    void bench.director?.watch(verdict!, { name: test, index, outcome: verdict!.outcomes[index]! });
    cluster.scrollIntoView({ block: 'nearest' });
  }

  onMount(() => {
    const close = bench.mount(place);
    void resume();
    return close;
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

{#snippet onward()}
  {#if after}
    <a class="now" href="#{after.name}">{t.next(after.label)}</a>
  {:else}
    <button type="button" class="now" onclick={share}>{t.share}</button>
    <button type="button" onclick={save}>{t.download}</button>
  {/if}
{/snippet}

<div class="stepper" bind:this={page} data-ended={grading.ended}>
  <nav class="stops" aria-label={t.title}>
    <a class="btn" href={before && `#${before.name}`} aria-label={before && t.previous}>←</a>
    <select
      aria-label={t.step}
      value={stop.name}
      onchange={(e) => open(stops[e.currentTarget.selectedIndex]!)}
    >
      {#each stops as s (s.name)}
        <option value={s.name}>
          {isDone(s) ? '✓ ' : ''}{s.kind === 'exam' ? s.label + t.colon : `${s.step}. `}{s.title}
        </option>
      {/each}
    </select>
    <a class="btn" href={after && `#${after.name}`} aria-label={after && t.following}>→</a>
  </nav>

  <div class="cluster" bind:this={cluster}>
    <LiveCluster {lang} {bench} files={drafts.files} waits={grading.stage !== ''} {onward} />
  </div>

  <div class="text">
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
    {#if exam}
      <p><b>{t.examProblem}</b>{t.examTask}</p>
      {#each step.exam as part (part)}
        <p><a href="../code/{part}/">{GOALS[part]![lang]}</a></p>
      {/each}
    {:else}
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
  </div>

  <div class="write">
    <div class="bar">
      <select aria-label={t.file} value={bench.shown} onchange={(e) => bench.show(e.currentTarget.value)}>
        {#each Object.keys(drafts.files).filter(
          (f) => f === bench.shown || (!isGiven(f) && f !== LATER),
        ) as file (file)}
          <option value={file}>{file.replace('raft/', '')}</option>
        {/each}
      </select>
      {#if !exam && (focused !== step || bench.shown !== step.file)}
        <button type="button" class="link" onclick={() => showGap(step, true)}>{t.back(number)}</button>
      {/if}
      <label><input type="checkbox" bind:checked={whole}> {t.whole}</label>
      <Files {lang} {drafts} onchoose={choose} onsave={save} onopen={openZip} onfresh={startFresh} />
    </div>
    <div class="editor" bind:this={place}></div>
    <Problems
      {lang}
      problems={checker.problems}
      findings={[]}
      fixes={checker.fixes}
      onfix={(fix) => change(fix.edits)}
      ongo={goTo}
    />
    <div class="result" bind:this={result}>
      <div class="go">
        {#if grading.stage}
          <button type="button" class="btn" onclick={() => downloads.studio?.cancel()}>{m.cancel}</button>
          <span>{grading.stage === 'download' ? grading.doing : t.checking}</span>
          <progress
            max={grading.total}
            value={grading.stage === 'run' ? grading.done : 0}
            aria-label={t.checking}
          ></progress>
        {:else}
          <button
            type="button"
            class="btn"
            class:main={!passed}
            title={m.runTitle}
            onclick={check}
            disabled={!downloads.studio}
          >
            {t.check}
          </button>
          {#if passed && after}
            <a class="btn" class:main={!ACTS[stop.name]} href="#{after.name}">{t.next(after.label)}</a>
          {:else if !after && isDone(stop)}
            <button type="button" class="btn" onclick={share}>{t.share}</button>
          {/if}
        {/if}
      </div>
      <div class="news" role="status">
        {#if drafts.received}
          <p>
            {t.received}
            <button type="button" class="link" onclick={() => choose(drafts.at, nextOf(stops, done))}>
              {t.ownCode}
            </button>
          </p>
        {/if}
        {#if drafts.unsaved}
          <p class="bad">{m.notSaved}</p>
        {/if}
        {#if bench.lacks.length > 0}
          <p class="bad">{m.missing(bench.lacks.join(', '))}</p>
        {:else if downloads.error}
          <p class="bad">
            {downloads.error}
            <button type="button" class="link" onclick={() => bench.load()}>{m.retry}</button>
          </p>
        {/if}
        {#if told}
          <p>
            {#if link}
              <a href={link}>{t.link}</a>
            {/if}
            {told}
          </p>
        {/if}
        {#if grading.trouble && grading.graded?.version === drafts.version}
          <p class="bad">{grading.trouble.head} {grading.trouble.text}</p>
        {:else if checked?.blamed}
          {@const { blamed } = checked}
          <Verdict
            {lang}
            {blamed}
            steps={path.steps}
            open={exam ? 0 : number}
            searching={checked.searching ?? false}
            old={!fresh}
            ongo={(line) => showGap(blamed.step!, true, line)}
            onwatch={blamed.cluster && (() => watch(blamed.cluster!))}
          />
        {:else if passed}
          <div class="passed">
            <h2>
              <span aria-hidden="true">✓</span>
              {drafts.received ? t.receivedPassed : exam ? t.examPassed : t.passed(number)}
            </h2>
            {#if !exam}
              <p>{@html inline(step.rule)}</p>
            {/if}
            {#if ACTS[stop.name]}
              <p><b>{t.tryIt}</b></p>
            {/if}
            {#if lesson}
              <p><a href={lesson.href}>{t.read(lesson.label, lesson.title)}</a></p>
            {/if}
          </div>
        {/if}
        {#if fresh}
          <Races {lang} check={grading.races} ongo={showLine} />
        {/if}
      </div>
    </div>
  </div>
</div>
