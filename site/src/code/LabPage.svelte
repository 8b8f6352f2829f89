<script lang="ts">
  // A part of a lab: its task, the learner's folder with the last grading, and the live cluster.
  import { onMount } from 'svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Edit, Files, Lab } from '../grader/api.ts';
  import { idsForPassedPart } from '../lesson/curriculum.ts';
  import { ProgressStore } from '../lesson/progress.ts';
  import CodingLayout from '../workbench/CodingLayout.svelte';
  import { Drafts } from '../workbench/drafts.svelte.ts';
  import EditorMenu from '../workbench/EditorMenu.svelte';
  import EditorPane from '../workbench/EditorPane.svelte';
  import {
    FolderError,
    fromZip,
    isProvidedFile,
    isValidPath,
    toZip,
    validateFolder,
  } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import {
    availableLabs,
    LAB_PARTS,
    LAB_TITLES,
    MAIN_FILES,
    PART_TITLES,
    type Packages,
  } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import { applyEdits, toUtf8Offset } from '../workbench/offsets.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import type { GradingInput, TestSelection } from '../workbench/workerPool.ts';
  import KeyboardShortcuts from './KeyboardShortcuts.svelte';
  import LabVerdict from './LabVerdict.svelte';
  import { Project } from './project.svelte.ts';

  /** Where this browser keeps which Raft a service stands on. */
  const RAFT = 'raftlab-raft';

  interface Props {
    lang: Lang;
    /** The lab and the part that the page is about. */
    pageLab: string;
    part: string;
    title: string;
    /** The Raft lab's. */
    skeleton: Files;
    /** What a lab on top of Raft adds to that. */
    labSkeleton: Files;
    packages: Packages;
    licences: string;
  }
  let { lang, pageLab, part, title, skeleton, labSkeleton, packages, licences }: Props = $props();
  const m = $derived(codeMessages(lang));

  // svelte-ignore state_referenced_locally
  const project = new Project(skeleton, MAIN_FILES[pageLab]!, (copies) => {
    refresh();
    if (copies.length) tell(m.otherTab(copies.join(', ')));
  });
  // svelte-ignore state_referenced_locally
  const workbench = new Workbench({
    lang,
    source: () => ({ files: project.files, version: project.version, lab: labName, raft: below }),
    write: (file, text) => project.write(file, text),
    run: () => void run(),
    showError: tell,
    goTo,
    rename: (at) => void rename(at),
    applyEdits: change,
    onReady: async (s) => {
      lab = await s.lab(labName);
    },
    hasLiveCluster: true,
    showsWarnings: true,
  });
  const { downloads, grading, checker } = workbench;
  const { controller } = $derived(workbench);
  const { workerPool } = $derived(downloads);

  const navItems = $derived(
    Object.entries(LAB_PARTS).flatMap(([of, parts]) =>
      parts.map((name, i) => ({
        name,
        href: `../${name}/`,
        title: `${LAB_TITLES[of]![lang]} ${i + 1} · ${PART_TITLES[name]![lang]}`,
      })),
    ),
  );
  let layout: CodingLayout;
  let task: HTMLElement;
  let result: HTMLElement;
  let picker: HTMLInputElement;
  let live: LiveCluster;
  /** A cluster that the learner has hidden follows neither edits nor tests. */
  let hidden = $state(false);
  let comparing = $state(false);
  let dropping = $state(false);
  /** A message, perhaps with a button. */
  let told = $state.raw<{ text: string; action?: [label: string, act: () => void]; bad?: boolean }>();

  let lab = $state.raw<Lab>();
  /** What the folder is graded as; it can be more than Raft when it holds more. */
  // svelte-ignore state_referenced_locally
  let chosen = $state(pageLab);
  const labs = $derived(availableLabs(project.files, packages));
  const labName = $derived(labs.includes(chosen) ? chosen : 'raft');
  /** What a service stands on: "submitted", the folder's Raft, or "reference". */
  let raft = $state(savedRaft());
  const below = $derived(labName !== 'raft' && packages[labName]!.includes('raft') ? raft : '');

  // svelte-ignore state_referenced_locally
  let what = $state(labName === pageLab ? 'part' : 'all');
  let seed = $state(1);
  let seeds = $state(0);

  // A part that is done has a tick on the home page.
  $effect(() => {
    if (!grading.passedPart(part, lab)) return;
    const progress = new ProgressStore(() => localStorage);
    progress.add(idsForPassedPart(`code/${part}`, progress.all.done));
  });

  // A folder that no longer holds the service is Raft's again.
  $effect(() => {
    if (workerPool && lab && lab.lab !== labName) void setLab(labName);
  });

  function tell(text: string): void {
    told = { text, bad: true };
  }

  // The editor

  /** A file as the skeletons have it. */
  const begun = (name: string): string => labSkeleton[name] ?? skeleton[name] ?? '';

  function show(name: string): void {
    project.activeFile = name;
    workbench.showFile(name);
    if (comparing) workbench.editor.showDiff(begun(name));
  }

  function goTo(file: string, line: number, focus = true): void {
    if (!(file in project.files)) return;
    show(file);
    workbench.editor.goToLine(line, focus);
  }

  /** Opens and marks the line of a failure's cause, unless the learner has edited since. */
  function showCause(file: string, line: number): void {
    const { graded } = grading;
    if (graded?.version !== project.version || 'wasm' in graded.subject) return;
    const main = { file, from: line, to: line };
    workbench.highlight({ spans: [main], notes: [], main, isError: true }, false);
  }

  /** Opens the page's own file, at the first thing that its part asks for. */
  function showTodo(): void {
    show(project.defaultFile());
    const lines = (project.files[project.activeFile] ?? '').split('\n');
    const own = lines.findIndex((l) => l.includes(`TODO part ${LAB_PARTS[pageLab]!.indexOf(part) + 1}`));
    workbench.editor.goToLine(1 + (own >= 0 ? own : lines.findIndex((l) => l.includes('TODO'))), false);
  }

  /** Changes files; one undo takes back all of it. */
  function change(edits: readonly Edit[]): void {
    const files = { ...project.files };
    const changed = new Set(edits.map((e) => e.file));
    for (const f of changed)
      files[f] = applyEdits(
        files[f]!,
        edits.filter((e) => e.file === f),
      );
    const undo = project.replace(files);
    workbench.editor.applyEdits(edits.filter((e) => e.file === project.activeFile));
    if (changed.size > 1 || !changed.has(project.activeFile)) replaced(m.changed(changed.size), undo);
    checker.schedule(0);
  }

  async function rename(at: number): Promise<void> {
    const word = workbench.editor.wordAt(at);
    const name = word && workerPool ? prompt(m.newName(word), word)?.trim() : undefined;
    if (!name || name === word) return;
    const { version, files, activeFile } = project;
    const { edits, problem } = await workerPool!.query(
      'rename',
      files,
      activeFile,
      toUtf8Offset(files[activeFile]!, at),
      name,
    );
    if (version !== project.version) return;
    if (edits) change(edits);
    else tell(problem[lang]);
  }

  function compare(): void {
    comparing = !comparing;
    workbench.editor.showDiff(comparing ? begun(project.activeFile) : null);
  }

  // The lab

  function savedRaft(): string {
    try {
      return localStorage.getItem(RAFT) === 'reference' ? 'reference' : 'submitted';
    } catch {
      return 'submitted';
    }
  }

  function setRaft(name: string): void {
    raft = name;
    try {
      localStorage.setItem(RAFT, name);
    } catch {
      /* then it is chosen anew the next time */
    }
    checker.schedule(0);
  }

  async function setLab(name: string): Promise<void> {
    chosen = name;
    scenario = '';
    what = name === pageLab ? 'part' : 'all';
    lab = await workerPool?.lab(labName);
    checker.schedule(0);
  }

  // The grading

  /** The scenario that the last successful hunt has found. */
  let scenario = $state('');

  function choice(): TestSelection {
    const c: TestSelection = {
      lang,
      seed: Math.max(1, Math.floor(seed) || 1),
      seeds: Math.max(0, Math.floor(seeds) || 0),
    };
    if (labName !== 'raft') c.lab = labName;
    if (below === 'reference') c.raft = below;
    if (what === 'found') c.scenario = scenario;
    else if (what === 'part') c.parts = [part];
    else if (what !== 'all') c.run = `^${what}$`;
    return c;
  }

  async function run(subject: GradingInput = { files: project.files }): Promise<void> {
    if (!begins()) return;
    if (!(await workbench.grade(choice(), subject))) told = { text: m.cancelled };
    result.querySelector('.verdict')?.scrollIntoView({ block: 'nearest' });

    // After a finished part, the next one is the thing to do.
    if (document.activeElement?.matches('.runbar .btn')) result.querySelector<HTMLElement>('.now')?.focus();
  }

  /** Prepares the page for a run, unless there is one. */
  function begins(): boolean {
    if (!workerPool || grading.phase) return false;
    void project.flush();
    told = undefined;
    workbench.highlight(undefined, false);
    return true;
  }

  /** Searches for a scenario in which the server fails, and shows the run. */
  async function hunt(): Promise<void> {
    if (!begins()) return;
    const { parts: _, run: __, scenario: ___, ...any } = choice();
    const subject = { files: project.files };
    if (!(await grading.hunt(workerPool!, subject, any, project.version))) told = { text: m.cancelled };
    if (grading.error?.problems.length) checker.setProblems(grading.error.problems);
    const found = grading.huntResult?.found;
    if (!found) return;
    scenario = found.script;
    what = 'found';
    await run(subject);
  }

  /** Runs one test again, on what was graded if that was a module. */
  function runTest(test: string, n: number): void {
    if (what !== 'found') {
      what = test;
      seed = n;
      seeds = 1;
    }
    const subject = grading.graded?.subject;
    void run(subject && 'wasm' in subject ? subject : undefined);
  }

  // The folder

  /** Shows a folder that has taken the place of another. */
  function replaced(text: string, undo: () => void): void {
    refresh();
    const { version } = project;
    const back = (): void => {
      const edited = project.version !== version && project.files;
      undo();
      refresh();
      told = undefined;
      if (edited) replaced(m.editsUndone, () => project.replace(edited));
    };
    told = { text, action: [m.undo, back] };
  }

  function refresh(): void {
    workbench.editor.retainFiles(project.files);
    show(project.activeFile);
    checker.schedule(0);
  }

  /** Adds the files of the page's lab that are not there. */
  function beginLab(): void {
    replaced(
      m.begun(LAB_TITLES[pageLab]![lang] ?? pageLab),
      project.replace({ ...labSkeleton, ...project.files }),
    );
    showTodo();
    void setLab(pageLab);
  }

  /** Brings along the Raft of the steps. It asks first if the learner has written another one here. */
  function adoptSteps(draft: number): void {
    history.replaceState(null, '', location.pathname);
    const inRaft = ([name]: [string, string]): boolean => name.startsWith('raft/');
    const theirs = Object.entries(new Drafts({}).all[draft] ?? {}).filter(inRaft);
    if (theirs.length === 0) tell(m.noOwnRaft);
    if (theirs.every(([name, text]) => project.files[name] === text)) return;
    const adopt = (): void => {
      const others = Object.entries(project.files).filter((file) => !inRaft(file));
      replaced(m.usesOwnRaft, project.replace(Object.fromEntries([...others, ...theirs])));
      setRaft('submitted');
    };
    const unwritten = Object.entries(project.files)
      .filter(inRaft)
      .every(([name, text]) => skeleton[name] === text);
    const saveAndAdopt = (): void => {
      download('raft-before.zip', toZip(project.files), 'application/zip');
      adopt();
    };
    if (unwritten) adopt();
    else told = { text: m.ownRaft, action: [m.useOwnRaft, saveAndAdopt] };
  }

  /** On a lab on top of Raft only the lab's own files begin anew. */
  function startOver(): void {
    replaced(
      pageLab === 'raft' ? m.resetDone : m.resetLabDone,
      project.replace(pageLab === 'raft' ? skeleton : { ...project.files, ...labSkeleton }),
    );
  }

  function newFile(): void {
    const name = prompt(m.newFileName, pageLab === 'raft' ? 'raft/log.go' : `${pageLab}/more.go`)?.trim();
    if (name === undefined) return;
    if (!isValidPath(name) || !/\.(go|md|txt)$/.test(name)) {
      tell(m.badName(name));
      return;
    }
    if (name in project.files) {
      tell(m.fileThere(name));
      return;
    }

    project.write(name, name.endsWith('.go') ? `package ${name.split('/').at(-2) ?? 'raft'}\n` : '');
    show(name);
    checker.schedule();
  }

  function removeFile(name: string): void {
    const { [name]: _, ...rest } = project.files;
    replaced(m.removed(name), project.replace(rest));
  }

  /** Takes files that were chosen or dropped: a zip, Go files, or a compiled module. */
  async function take(list: Iterable<File>): Promise<void> {
    const given = [...list];
    const [first] = given;
    if (!first) return;
    const single = given.length === 1;
    try {
      if (single && first.name.endsWith('.wasm')) {
        if (first.size > 32 << 20) return tell(m.moduleTooLarge);
        return await run({ wasm: new Uint8Array(await first.arrayBuffer()) });
      }
      if (single && first.name.endsWith('.zip')) {
        if (first.size > 64 << 20) throw new FolderError('too-large');
        const files = fromZip(new Uint8Array(await first.arrayBuffer()));
        return replaced(m.imported(Object.keys(files).length), project.replace(files));
      }
      const own: Files = {};
      for (const f of given)
        if (f.name.endsWith('.go') && f.size < 1 << 22) own[`${pageLab}/${f.name}`] = await f.text();
      validateFolder(own);
      replaced(m.opened(Object.keys(own).length), project.replace({ ...project.files, ...own }));
    } catch (e) {
      tell(e instanceof FolderError ? m.trouble[e.code] : String(e));
    }
  }

  onMount(() => {
    // The task's text stands in the page itself, for those without JavaScript.
    const text = document.querySelector('.code-text');
    if (text) task.append(text);
    show(project.activeFile);
    void project.open().then(() => {
      if (project.version === 0) showTodo();
      if (labs.includes(pageLab))
        void setLab(pageLab); // only what was kept may hold it
      else if (MAIN_FILES['raft']! in project.files)
        beginLab(); // other layouts may not fit its skeleton
      else checker.schedule(0);
      const draft = /^#steps-(\d+)$/.exec(location.hash)?.[1];
      if (draft) adoptSteps(Number(draft));
    });
    const leave = (): void => project.saveOnUnload();
    const save = (): void => void project.flush();
    addEventListener('pagehide', leave);
    document.addEventListener('visibilitychange', save);
    return () => {
      removeEventListener('pagehide', leave);
      document.removeEventListener('visibilitychange', save);
      project.close();
    };
  });
</script>

<svelte:body
  ondragover={(e) => {
    e.preventDefault();
    dropping = true;
  }}
  ondragleave={() => {
    dropping = false;
  }}
  ondrop={(e) => {
    e.preventDefault();
    dropping = false;
    if (e.dataTransfer) void take(e.dataTransfer.files);
  }}
/>

<CodingLayout
  bind:this={layout}
  {lang}
  {navItems}
  itemLabel={m.part}
  currentItem={part}
  hiddenPane={hidden ? 'cluster' : undefined}
  class="coding"
  data={{
    ready: workerPool ? 'yes' : 'no',
    tools: downloads.compilerReady && !downloads.warming ? 'yes' : 'no',
    version: project.version,
    saving: project.saveStatus,
    ended: grading.endedCount,
  }}
>
  {#snippet text()}
    <p class="kind">
      {m.partOf(
        LAB_TITLES[pageLab]![lang],
        LAB_PARTS[pageLab]!.indexOf(part) + 1,
        LAB_PARTS[pageLab]!.length,
      )}
    </p>
    <h2>{PART_TITLES[part]![lang]}</h2>
    <div bind:this={task}></div>
  {/snippet}
  {#snippet write()}
    <EditorPane {workbench} label={m.run} {bar} {options}>
      {#if dropping}
        <p class="told">{m.dropHere}</p>
      {/if}
      {#if !labs.includes(pageLab)}
        <p class="told">
          {m.notBegun(LAB_TITLES[pageLab]![lang] ?? pageLab)}
          <button class="link" onclick={beginLab}>{m.begin}</button>
        </p>
      {/if}
      {#if told}
        <p class="told" class:bad={told.bad} role="status">
          {told.text}
          {#if told.action}
            <button class="link" onclick={told.action[1]}>{told.action[0]}</button>
          {/if}
        </p>
      {/if}
      {#if project.saveStatus === 'failed' || project.saveStatus === 'newer'}
        <p class="told bad" role="alert">{project.saveStatus === 'failed' ? m.notSaved : m.newerPage}</p>
      {/if}
      <div class="grading" bind:this={result}>
        <LabVerdict
          {m}
          {lang}
          {grading}
          controller={hidden ? undefined : controller}
          onmoment={(record) => {
            layout.showPane('cluster');
            live.goToRecord(record);
          }}
          {lab}
          {pageLab}
          {part}
          version={project.version}
          findings={checker.findings}
          ongo={goTo}
          oncause={showCause}
          onrun={runTest}
        />
      </div>
    </EditorPane>
  {/snippet}
  {#snippet cluster()}
    <LiveCluster
      bind:this={live}
      {lang}
      {workbench}
      files={project.files}
      suspended={hidden || grading.phase !== '' || project.saveStatus === 'opening'}
    />
  {/snippet}
</CodingLayout>

{#snippet files(given: boolean)}
  {#each project.fileNames().filter((name) => isProvidedFile(name) === given) as name (name)}
    <option value={name}>{name}</option>
  {/each}
{/snippet}

{#snippet bar()}
  <select
    class="file"
    aria-label={m.file}
    value={project.activeFile}
    onchange={(e) => show(e.currentTarget.value)}
  >
    {@render files(false)}
    <optgroup label={m.otherFiles}>{@render files(true)}</optgroup>
  </select>
  {#if labs.length > 1}
    <select class="lab" aria-label={m.lab} value={labName} onchange={(e) => setLab(e.currentTarget.value)}>
      {#each labs as name (name)}
        <option value={name}>{LAB_TITLES[name]![lang]}</option>
      {/each}
    </select>
  {/if}
  {#if below}
    <select
      class="raft"
      aria-label={m.raftTitle}
      value={raft}
      onchange={(e) => setRaft(e.currentTarget.value)}
    >
      <option value="submitted">{m.onOwn}</option>
      <option value="reference">{m.onCore}</option>
    </select>
  {/if}
  <span class="aside problems" role="status">
    {#if checker.lastValidSource || checker.problems.length > 0}
      {checker.problems.length > 0 ? m.problems(checker.problems.length) : m.noProblems}
    {/if}
  </span>
  <EditorMenu label={m.menu}>
    <button onclick={() => workbench.format()} disabled={!workerPool} title={m.formatTitle}>
      {m.format}
    </button>
    <button aria-pressed={comparing} onclick={compare}>{m.compare}</button>
    <button onclick={newFile}>{m.newFile}</button>
    {#if project.fileNames().length > 1}
      <button onclick={() => removeFile(project.activeFile)}>{m.removeFile(project.activeFile)}</button>
    {/if}
    <button title={m.importTitle} onclick={() => picker.click()}>{m.importZip}</button>
    <button
      title={m.exportTitle}
      onclick={() => download(`${pageLab}.zip`, toZip(project.files), 'application/zip')}
    >
      {m.exportZip}
    </button>
    <button onclick={startOver}>{m.reset}</button>
    <button onclick={() => (hidden = !hidden)}>{hidden ? m.showCluster : m.hideCluster}</button>
    <label>{m.seed} <input type="number" min="1" max="9007199254740991" bind:value={seed}></label>
    <label title="0: {m.seedsAuto}"
      >{m.seeds} <input type="number" min="0" max="1000" bind:value={seeds}></label
    >
    <KeyboardShortcuts {m} />
    <a href={licences} title={workerPool && m.goRelease(workerPool.goVersion)}>{m.licences}</a>
  </EditorMenu>
  <input
    type="file"
    accept=".zip,.go,.wasm"
    multiple
    hidden
    bind:this={picker}
    onchange={() => {
      void take(picker.files ?? []);
      picker.value = '';
    }}
  >
{/snippet}

{#snippet options()}
  <select class="what" aria-label={m.what} bind:value={what}>
    {#if labName === pageLab}
      <option value="part">{m.thisPart(title)}</option>
    {/if}
    <option value="all">{m.allParts}</option>
    {#if scenario}
      <option value="found">{m.foundScenario}</option>
    {/if}
    {#each lab?.parts ?? [] as p (p.name)}
      <optgroup label={p.title[lang] ?? p.name}>
        {#each p.tests as t (t.name)}
          <option value="{p.name}/{t.name}">{p.name}/{t.name}</option>
        {/each}
      </optgroup>
    {/each}
  </select>
  <button class="btn" onclick={hunt} disabled={!workerPool} title={m.huntTitle}>{m.hunt}</button>
{/snippet}

<style>
  /* Whole files need 80 columns. */
  @media (width > 68rem) {
    :global(.desk.coding:not([data-without])) {
      grid-template-columns: minmax(0, 21fr) minmax(0, min(48%, 50rem)) minmax(0, 32fr);
    }
  }
  .what {
    align-self: stretch;
    max-inline-size: 14rem;
  }
  [type="number"] {
    inline-size: 5.5rem;
  }
  .grading :global(.failure h2) {
    font-size: var(--s3);
  }
</style>
