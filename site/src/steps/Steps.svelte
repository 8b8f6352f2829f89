<script lang="ts">
  // The steps: an editor, next to one task, the rules so far, and the live cluster.
  import { onMount } from 'svelte';
  import type { Failure, Files } from '../code/api.ts';
  import { Checker } from '../code/checker.svelte.ts';
  import { bytes } from '../code/columns.ts';
  import { Downloads } from '../code/downloads.svelte.ts';
  import { Editor } from '../code/editor.ts';
  import { download, FolderError, fromZip, toZip } from '../code/folder.ts';
  import { Grading } from '../code/grading.svelte.ts';
  import LiveCluster from '../code/LiveCluster.svelte';
  import { GOALS } from '../code/labs.ts';
  import { mb, missing } from '../code/load.ts';
  import { codeMessages } from '../code/messages.ts';
  import Problems from '../code/Problems.svelte';
  import { isGiven } from '../code/project.svelte.ts';
  import Results from '../code/Results.svelte';
  import type { Choice, Verdict } from '../code/studio.ts';
  import { nextOf, type Stop } from '../home/next.ts';
  import { inline } from '../lesson/inline.ts';
  import { ProgressStore } from '../lesson/progress.ts';
  import { persist } from '../persist.ts';
  import type { Lang } from '../player/messages.ts';
  import { Director } from '../stage/director.svelte.ts';
  import type { Spotlight } from '../stage/model.ts';
  import { blame, hasLine, oddLine, untouched, withOwnCause } from './blame.ts';
  import { Drafts } from './drafts.svelte.ts';
  import { gapOf, grown, LATER, solvedFolder } from './folder.ts';
  import { stepMessages } from './messages.ts';
  import { LAB, type Path, STEP_FILE, type Step } from './steps.ts';

  let { lang, path, route }: { lang: Lang; path: Path; route: Stop[] } = $props();
  const m = $derived(codeMessages(lang));
  const t = $derived(stepMessages(lang));

  // svelte-ignore state_referenced_locally
  const drafts = new Drafts(solvedFolder(path, 0));
  const progress = new ProgressStore(() => localStorage);
  const downloads = new Downloads(() => m);
  const grading = new Grading(() => m);
  const checker = new Checker(
    () => ({ files: drafts.files, version: drafts.version, lab: LAB, raft: '' }),
    () => mark(),
    (e) => (told = String(e)),
  );
  const { studio } = $derived(downloads);

  let place: HTMLElement;
  let reader: HTMLElement;
  let picker: HTMLInputElement;
  let editor: Editor;
  let cluster: LiveCluster;
  let director = $state.raw<Director>();
  let shown = $state('');
  let told = $state('');
  let done = $state.raw(progress.all.done);
  // svelte-ignore state_referenced_locally
  const stops = route.filter((s) => s.step);
  let stop = $state.raw(stops[0]!);
  let help = $state(0);
  /** What the last grading was for. It isn't whole if it repeats a single test. */
  let ran = $state.raw<{ stop: Stop; whole: boolean; files: Files }>();
  /** The failure that is shown, once its cause is known. */
  let explained = $state.raw<Failure>();

  const number = $derived(stop.step!);
  const exam = $derived(stop.kind === 'exam');
  const step = $derived(path.steps[number - 1]!);
  const soFar = $derived(path.steps.slice(0, number));
  const solved = $derived(exam ? number : number - 1);
  const skipped = $derived(soFar.slice(0, solved).find((s) => untouched(s, drafts.files)));
  const verdict = $derived(
    ran?.stop === stop && grading.verdict ? withOwnCauses(grading.verdict) : undefined,
  );
  const fresh = $derived(grading.graded?.version === drafts.version);
  const passed = $derived(fresh && ran?.whole && verdict?.result.status === 'passed');
  const failed: string[] = $derived(
    verdict?.result.parts.flatMap((p) =>
      p.tests.filter((x) => x.status === 'failed').map((x) => `${p.name}/${x.name}`),
    ) ?? [],
  );
  const lines = $derived((verdict && explained?.cause?.lines) ?? []);
  /** The step whose rule is broken. In an exam, only a cause can tell. */
  const broken: Step | undefined = $derived(
    exam
      ? lines.flatMap((l) => soFar.filter((s) => hasLine(s, ran!.files, l)))[0]
      : ran && blame(soFar, failed, ran.files),
  );

  function withOwnCauses(graded: Verdict): Verdict {
    const withCause = async (i: number): Promise<Failure | undefined> => {
      const failure = await graded.withCause(i);
      if (graded !== grading.verdict) return failure;
      explained = failure && broken && !exam ? withOwnCause(failure, broken, soFar, ran!.files) : failure;
      return explained;
    };
    return { ...graded, withCause };
  }

  /** The line of the cause in a step's gap, or else the gap's first line. */
  const lineOf = (s: Step): number =>
    lines.find((l) => fresh && hasLine(s, drafts.files, l))?.line ?? gapOf(s, drafts.files)?.first ?? 1;
  const isDone = (s: Stop): boolean => s.ids.every((id) => done.has(id));
  const dedent = (code: string): string => code.replace(new RegExp(`^${/^\s*/.exec(code)![0]}`, 'gm'), '');

  // The lab's warnings are for finished servers, so only errors are marked.
  function mark(): void {
    editor.mark(
      checker.problems.filter((p) => p.file === shown),
      [],
      [],
      lang,
    );
  }

  function show(file: string, line = 0, focus = true): void {
    shown = file;
    editor.show(file, drafts.files[file] ?? '');
    mark();
    if (line) editor.go(line, focus);
  }

  function goTo(file: string, line: number): void {
    if (file in drafts.files) show(file, line);
  }

  function point(light: Spotlight | undefined, asked: boolean): void {
    if (light && asked) goTo(light.main.file, light.main.from);
    editor.light(asked ? light : undefined);
  }

  function readDraft(): void {
    drafts.open((files) => grown(path, files, number));
    editor.keep(drafts.files);
  }

  function open(to: Stop): void {
    if (to !== stop) help = 0;
    stop = to;
    told = '';
    history.replaceState(null, '', `#${stop.name}`);
    readDraft();
    show(step.file, lineOf(step), false);
    reader.scrollTop = 0;
    // On a phone, the editor scrolls the task out of view in its next frame.
    requestAnimationFrame(() => requestAnimationFrame(() => reader.parentElement?.scrollTo(0, 0)));
    checker.soon(0);
  }

  /** Opens the step in the address, or the one after the last that is done. */
  function resume(): void {
    open(stops.find((s) => `#${s.name}` === location.hash) ?? nextOf(stops, done) ?? stops.at(-1)!);
  }

  function add(files: Files, to: Stop): void {
    drafts.add(files);
    open(to);
    if (drafts.at > 0) told = t.added;
  }

  async function take(): Promise<void> {
    const file = picker.files?.[0];
    if (!file) return;
    try {
      if (file.size > 64 << 20) throw new FolderError('too-large');
      const { [STEP_FILE]: at, ...files } = fromZip(new Uint8Array(await file.arrayBuffer()));
      add(files, stops.find((s) => s.step === Number(at)) ?? stop);
    } catch (e) {
      told = e instanceof FolderError ? m.trouble[e.trouble] : String(e);
    }
    picker.value = '';
  }

  async function run(whole: boolean, what: Partial<Choice>): Promise<void> {
    if (!studio || grading.stage) return;
    const earned = whole ? stop.ids : [];
    const lab = exam ? 'raft' : LAB;
    ran = { stop, whole, files: drafts.files };
    explained = undefined;
    told = '';
    await grading.run(
      studio,
      { files: drafts.files },
      { lang, lab, seed: 1, seeds: 0, ...what },
      drafts.version,
    );
    if (grading.verdict) downloads.compiler = true;
    if (grading.trouble?.problems.length) checker.show(grading.trouble.problems);
    if (grading.verdict?.result.status !== 'passed') return;
    progress.add(new Set(earned));
    done = progress.all.done;
    persist();
  }

  const check = (): void =>
    void run(
      true,
      exam ? { parts: [...step.exam] } : { run: `^(${soFar.flatMap((s) => s.tests).join('|')})$` },
    );

  function load(): void {
    void downloads.load(
      async (s) => {
        checker.studio = s;
        director ??= new Director(s.worker(), lang);
        checker.soon(0);
      },
      () => drafts.files,
      lang,
    );
  }

  onMount(() => {
    editor = new Editor(place, m.editor, {
      changed: (file, text) => {
        if (file !== LATER) drafts.write(file, text);
        else if (text !== drafts.files[file]) {
          told = t.later;
          queueMicrotask(() => show(file));
        }
        checker.soon();
      },
      run: check,
      format: async () => {
        const { version, files } = drafts;
        const file = shown;
        const text = await studio?.format(files[file]!).catch(() => ''); // the checker shows why
        if (text && file === shown && version === drafts.version) editor.replace(text);
      },
      ask: async (question, text, at) => studio?.ask(question, { ...drafts.files, [shown]: text }, shown, at),
      define: async (at) => {
        const found = await studio?.ask('define', drafts.files, shown, bytes(drafts.files[shown]!, at));
        if (found) goTo(found.file, found.line);
      },
      rename: () => undefined, // the tasks rely on the names
      fix: () => undefined,
    });
    resume();
    const lacks = missing();
    if (lacks.length) told = m.missing(lacks.join(', '));
    else load();
    const theme = new MutationObserver(() => editor.recolour());
    theme.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    return () => {
      theme.disconnect();
      studio?.close();
      director?.close();
      editor.close();
    };
  });
</script>

<svelte:window
  onhashchange={resume}
  onstorage={(e) => {
    if (!Drafts.concerns(e.key)) return;
    drafts.read();
    readDraft();
    show(shown);
    checker.soon();
  }}
/>

{#snippet links(s: Step)}
  {@const line = lineOf(s)}
  <button class="link" onclick={() => goTo(s.file, line)}>{s.file}:{line}</button>
  · <a href="../lessons/{s.lesson}/">{t.lesson(s.lesson)}</a>
{/snippet}

<div class="stepper" data-ended={grading.ended}>
  <div class="reader" bind:this={reader}>
    <select
      class="title"
      aria-label={t.step}
      value={stop.name}
      onchange={(e) => open(stops[e.currentTarget.selectedIndex]!)}
    >
      {#each stops as s (s.name)}
        <option value={s.name}>
          {s.kind === 'exam' ? `${s.label} ·` : `${s.step}/${path.steps.length}`} {s.title}{isDone(s)
            ? ' ✓'
            : ''}
        </option>
      {/each}
    </select>
    {#if skipped}
      <p class="bad">{t.skipped} <a href="#{skipped.name}">{skipped.number}. {skipped.title}</a></p>
    {/if}
    {#if exam}
      <p>{t.examTask}</p>
      <p class="actions">
        {#each step.exam as part (part)}
          <a href="../code/{part}/">{GOALS[part]![lang]}</a>
        {/each}
      </p>
    {:else}
      <p>{@html inline(step.problem)}</p>
      <p>{@html inline(step.task)}</p>
      <p>{t.where(number)} {@render links(step)}</p>
    {/if}
    {#if help > 0}
      {#each step.hints as hint (hint)}
        <p>{@html inline(hint)}</p>
      {/each}
      {#each [step.pseudocode, step.solution].slice(0, help - 1) as code (code)}
        <pre>{dedent(code)}</pre>
      {/each}
    {/if}
    <p class="actions">
      {#if !exam && help < (step.solution ? 3 : 2)}
        <button onclick={() => help++}>{t.help[help]}</button>
      {/if}
      {#if step.solution && solved > 0}
        <button onclick={() => add(solvedFolder(path, solved), stop)}>{t.fresh}</button>
      {/if}
    </p>
    <details class="rules">
      <summary>{t.rules} ({number})</summary>
      <ol>
        {#each soFar as s (s.name)}
          <li>
            {#if s === broken}
              <strong class="bad">{t.fails}</strong>
            {/if}
            {s.rule} {@render links(s)}
          </li>
        {/each}
      </ol>
      <a href="https://raft.github.io/raft.pdf">{t.paper}</a>
    </details>
    {#if verdict}
      <div class:pointless={!exam}>
        <Results
          {lang}
          runs={grading.runs}
          outcomes={grading.outcomes}
          traces={grading.traces}
          {verdict}
          warnings={0}
          titles={new Map()}
          ongo={goTo}
          onrun={(test, seed) => void run(false, { run: `^${test}$`, seed, seeds: 1 })}
          {director}
          onmoment={(record) => cluster.go(record)}
        />
      </div>
    {/if}
  </div>
  <div class="write">
    <div class="actions tools">
      {#if grading.stage}
        <button class="main" onclick={() => studio?.cancel()}>{m.cancel}</button>
      {:else}
        <button class="main" onclick={check} disabled={!studio}>{t.check}</button>
      {/if}
      <select aria-label={t.file} value={shown} onchange={(e) => show(e.currentTarget.value)}>
        {#each Object.keys(drafts.files).filter(
          (f) => f === shown || (!isGiven(f) && f !== LATER),
        ) as file (file)}
          <option>{file}</option>
        {/each}
      </select>
      {#if drafts.all.length > 1}
        <select
          aria-label={t.draft}
          value={drafts.at}
          onchange={(e) => {
            drafts.choose(Number(e.currentTarget.value));
            open(stop);
          }}
        >
          {#each drafts.all as _, i (i)}
            <option value={i}>{t.draft} {i + 1}</option>
          {/each}
        </select>
      {/if}
      <button
        onclick={() =>
          download('raft.zip', toZip({ ...drafts.files, [STEP_FILE]: `${number}\n` }), 'application/zip')}
      >
        {t.save}
      </button>
      <button onclick={() => picker.click()}>{t.open}</button>
      <input type="file" accept=".zip" hidden bind:this={picker} onchange={take}>
    </div>
    <div class="news" role="status">
      {#if drafts.unsaved}
        <p class="bad">{m.notSaved}</p>
      {/if}
      {#if told}
        <p>{told}</p>
      {:else if downloads.error}
        <p class="actions bad">{downloads.error} <button onclick={load}>{m.retry}</button></p>
      {:else if downloads.fetching}
        {@const { what, done: got, total } = downloads.fetching}
        <p>{(what === 'editor' ? m.downloadEditor : m.downloadTools)(mb(got), mb(total))}</p>
      {:else if grading.stage}
        <p>{grading.doing}</p>
      {:else if grading.trouble && fresh}
        <p class="bad">{grading.trouble.head} {grading.trouble.text}</p>
      {:else if passed}
        {@const next = route[route.findIndex((s) => s.name === stop.name) + 1]}
        {@const here = stops[stops.indexOf(stop) + 1]}
        {@const lesson = next?.kind === 'lesson' && !(here && isDone(next))}
        <p class="actions">
          <strong>✓ {!here ? t.complete : exam ? m.passed : t.passed}</strong>
          {#if lesson}
            <a class="main" href={next.href}>{t.nextStop(next.label)}</a>
          {/if}
          {#if here}
            <button
              class:main={!lesson}
              onclick={() => {
                open(here);
                check();
              }}
            >
              {lesson ? t.skipLesson : here.kind === 'exam' ? t.nextStop(here.label) : t.next}
            </button>
          {/if}
        </p>
      {:else if failed.length}
        <p>
          <strong class="bad">{t.fails}</strong>
          {#if broken}
            {@const line = oddLine(broken, ran!.files)}
            {broken.rule} {@render links(broken)}
            {#if line}
              {t.oddLine(`${broken.file}:${line}`)}
            {/if}
          {:else}
            {failed[0]}
          {/if}
        </p>
      {/if}
    </div>
    <div class="editor" bind:this={place}></div>
    <Problems
      {lang}
      problems={checker.problems}
      findings={[]}
      fixes={[]}
      onfix={() => undefined}
      ongo={goTo}
    />
  </div>
  <div class="cluster">
    <LiveCluster
      bind:this={cluster}
      {lang}
      {director}
      {downloads}
      {checker}
      files={drafts.files}
      waits={grading.stage !== ''}
      details={false}
      onlight={point}
    />
  </div>
</div>

<style>
  .stepper {
    display: grid;
    grid-template: "write reader" minmax(0, 1fr) "write cluster" minmax(0, 1fr) / minmax(0, 1fr) min(
        39rem,
        50%
      );
    block-size: 100%;
    font-size: var(--s2);
    line-height: 1.45;
  }
  .reader {
    grid-area: reader;
    overflow: auto;
    padding: 0.6rem 1.25rem;
  }
  .write {
    grid-area: write;
    display: flex;
    flex-direction: column;
    min-block-size: 0;
    border-inline-end: 1px solid var(--line);
  }
  .cluster {
    grid-area: cluster;
    border-block-start: 1px solid var(--line);
  }
  .editor {
    flex: 1;
    min-block-size: 0;
    border-block-start: 1px solid var(--line);
  }
  .editor :global(.cm-editor) {
    block-size: 100%;
  }
  p,
  pre,
  .rules {
    margin: 0.4rem 0;
  }
  pre {
    padding: 0.5rem;
    background: var(--plate);
    white-space: pre-wrap;
    tab-size: 4;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 0.35rem;
    align-items: center;
  }
  .tools {
    padding: 0.5rem 1rem;
  }
  .news {
    padding-inline: 1rem;
  }
  select,
  a.main,
  .stepper :global(.actions button) {
    max-inline-size: 100%;
    min-block-size: 32px;
    padding: 0.2rem 0.6rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font-size: 0.85rem;
    cursor: pointer;
  }
  .stepper .actions .main {
    color: var(--on-ink);
    background: var(--ink);
    font-weight: 650;
    text-decoration: none;
    align-content: center;
  }
  .stepper .actions .main:disabled {
    opacity: 0.5;
  }
  .title {
    font-size: var(--s3);
    font-weight: 650;
  }
  a,
  .link {
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
  .bad {
    color: var(--broken);
  }
  .reader :global(.failure h2) {
    font-size: var(--s3);
  }
  .pointless :global(:is(.verdict, .advice, .title + span)) {
    display: none;
  }
  @media (max-width: 62rem) {
    .stepper {
      grid-template: "reader" max-content "write" 32rem "cluster" 28rem / minmax(0, 1fr);
      overflow: auto;
    }
    .reader {
      max-block-size: 22rem;
    }
  }
</style>
