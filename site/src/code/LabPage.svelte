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
  const RAFT_STORAGE_KEY = 'raftlab-raft';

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
    refreshEditor();
    if (copies.length) showError(m.otherTab(copies.join(', ')));
  });
  // svelte-ignore state_referenced_locally
  const workbench = new Workbench({
    lang,
    source: () => ({ files: project.files, version: project.version, lab: labName, raft: underlyingRaft }),
    write: (file, text) => project.write(file, text),
    run: () => void run(),
    showError: showError,
    goTo,
    rename: (at) => void rename(at),
    applyEdits: editFiles,
    onReady: async (pool) => {
      lab = await pool.lab(labName);
    },
    hasLiveCluster: true,
    showsWarnings: true,
  });
  const { downloads, grading, checker } = workbench;
  const { controller } = $derived(workbench);
  const { workerPool } = $derived(downloads);

  const navItems = $derived(
    Object.entries(LAB_PARTS).flatMap(([labId, parts]) =>
      parts.map((name, i) => ({
        name,
        href: `../${name}/`,
        title: `${LAB_TITLES[labId]![lang]} ${i + 1} · ${PART_TITLES[name]![lang]}`,
      })),
    ),
  );
  let layout: CodingLayout;
  let task: HTMLElement;
  let result: HTMLElement;
  let picker: HTMLInputElement;
  let liveCluster: LiveCluster;
  /** A cluster that the learner has hidden follows neither edits nor tests. */
  let clusterHidden = $state(false);
  let comparing = $state(false);
  let dropping = $state(false);
  /** A message, perhaps with a button. */
  let notice = $state.raw<{ text: string; action?: [label: string, act: () => void]; bad?: boolean }>();

  let lab = $state.raw<Lab>();
  /** What the folder is graded as; it can be more than Raft when it holds more. */
  // svelte-ignore state_referenced_locally
  let chosenLab = $state(pageLab);
  const labs = $derived(availableLabs(project.files, packages));
  const labName = $derived(labs.includes(chosenLab) ? chosenLab : 'raft');
  /** What a service stands on: "submitted", the folder's Raft, or "reference". */
  let raft = $state(savedRaft());
  const underlyingRaft = $derived(labName !== 'raft' && packages[labName]!.includes('raft') ? raft : '');

  // svelte-ignore state_referenced_locally
  let testScope = $state(labName === pageLab ? 'part' : 'all');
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

  function showError(text: string): void {
    notice = { text, bad: true };
  }

  // The editor

  /** A file as the skeletons have it. */
  const skeletonText = (name: string): string => labSkeleton[name] ?? skeleton[name] ?? '';

  function showFile(name: string): void {
    project.activeFile = name;
    workbench.showFile(name);
    if (comparing) workbench.editor.showDiff(skeletonText(name));
  }

  function goTo(file: string, line: number, focus = true): void {
    if (!(file in project.files)) return;
    showFile(file);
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
    showFile(project.defaultFile());
    const lines = (project.files[project.activeFile] ?? '').split('\n');
    const partTodo = lines.findIndex((l) => l.includes(`TODO part ${LAB_PARTS[pageLab]!.indexOf(part) + 1}`));
    workbench.editor.goToLine(
      1 + (partTodo >= 0 ? partTodo : lines.findIndex((l) => l.includes('TODO'))),
      false,
    );
  }

  /** Changes files; one undo takes back all of it. */
  function editFiles(edits: readonly Edit[]): void {
    const files = { ...project.files };
    const changed = new Set(edits.map((e) => e.file));
    for (const f of changed)
      files[f] = applyEdits(
        files[f]!,
        edits.filter((e) => e.file === f),
      );
    const undo = project.replace(files);
    workbench.editor.applyEdits(edits.filter((e) => e.file === project.activeFile));
    if (changed.size > 1 || !changed.has(project.activeFile))
      showReplacedFolder(m.changed(changed.size), undo);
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
    if (edits) editFiles(edits);
    else showError(problem[lang]);
  }

  function toggleCompare(): void {
    comparing = !comparing;
    workbench.editor.showDiff(comparing ? skeletonText(project.activeFile) : null);
  }

  // The lab

  function savedRaft(): string {
    try {
      return localStorage.getItem(RAFT_STORAGE_KEY) === 'reference' ? 'reference' : 'submitted';
    } catch {
      return 'submitted';
    }
  }

  function setRaft(name: string): void {
    raft = name;
    try {
      localStorage.setItem(RAFT_STORAGE_KEY, name);
    } catch {
      /* then it is chosen anew the next time */
    }
    checker.schedule(0);
  }

  async function setLab(name: string): Promise<void> {
    chosenLab = name;
    huntScenario = '';
    testScope = name === pageLab ? 'part' : 'all';
    lab = await workerPool?.lab(labName);
    checker.schedule(0);
  }

  // The grading

  /** The scenario that the last successful hunt has found. */
  let huntScenario = $state('');

  function testSelection(): TestSelection {
    const selection: TestSelection = {
      lang,
      seed: Math.max(1, Math.floor(seed) || 1),
      seeds: Math.max(0, Math.floor(seeds) || 0),
    };
    if (labName !== 'raft') selection.lab = labName;
    if (underlyingRaft === 'reference') selection.raft = underlyingRaft;
    if (testScope === 'found') selection.scenario = huntScenario;
    else if (testScope === 'part') selection.parts = [part];
    else if (testScope !== 'all') selection.run = `^${testScope}$`;
    return selection;
  }

  async function run(input: GradingInput = { files: project.files }): Promise<void> {
    if (!prepareRun()) return;
    if (!(await workbench.grade(testSelection(), input))) notice = { text: m.cancelled };
    result.querySelector('.verdict')?.scrollIntoView({ block: 'nearest' });

    // After a finished part, the next one is the thing to do.
    if (document.activeElement?.matches('.runbar .btn')) result.querySelector<HTMLElement>('.now')?.focus();
  }

  /** Prepares the page for a run, unless there is one. */
  function prepareRun(): boolean {
    if (!workerPool || grading.phase) return false;
    void project.flush();
    notice = undefined;
    workbench.highlight(undefined, false);
    return true;
  }

  /** Searches for a scenario in which the server fails, and shows the run. */
  async function hunt(): Promise<void> {
    if (!prepareRun()) return;
    const { parts: _, run: __, scenario: ___, ...selection } = testSelection();
    const input = { files: project.files };
    if (!(await grading.hunt(workerPool!, input, selection, project.version))) notice = { text: m.cancelled };
    if (grading.error?.problems.length) checker.setProblems(grading.error.problems);
    const found = grading.huntResult?.found;
    if (!found) return;
    huntScenario = found.script;
    testScope = 'found';
    await run(input);
  }

  /** Runs one test again, on what was graded if that was a module. */
  function runTest(test: string, testSeed: number): void {
    if (testScope !== 'found') {
      testScope = test;
      seed = testSeed;
      seeds = 1;
    }
    const input = grading.graded?.subject;
    void run(input && 'wasm' in input ? input : undefined);
  }

  // The folder

  /** Shows a folder that has taken the place of another. */
  function showReplacedFolder(text: string, undo: () => void): void {
    refreshEditor();
    const { version } = project;
    const onUndo = (): void => {
      const editedFiles = project.version !== version && project.files;
      undo();
      refreshEditor();
      notice = undefined;
      if (editedFiles) showReplacedFolder(m.editsUndone, () => project.replace(editedFiles));
    };
    notice = { text, action: [m.undo, onUndo] };
  }

  function refreshEditor(): void {
    workbench.editor.retainFiles(project.files);
    showFile(project.activeFile);
    checker.schedule(0);
  }

  /** Adds the files of the page's lab that are not there. */
  function beginLab(): void {
    showReplacedFolder(
      m.begun(LAB_TITLES[pageLab]![lang] ?? pageLab),
      project.replace({ ...labSkeleton, ...project.files }),
    );
    showTodo();
    void setLab(pageLab);
  }

  /** Brings along the Raft of the steps. It asks first if the learner has written another one here. */
  function importExerciseRaft(draft: number): void {
    history.replaceState(null, '', location.pathname);
    const inRaft = ([name]: [string, string]): boolean => name.startsWith('raft/');
    const draftFiles = Object.entries(new Drafts({}).all[draft] ?? {}).filter(inRaft);
    if (draftFiles.length === 0) showError(m.noOwnRaft);
    if (draftFiles.every(([name, text]) => project.files[name] === text)) return;
    const adopt = (): void => {
      const others = Object.entries(project.files).filter((file) => !inRaft(file));
      showReplacedFolder(m.usesOwnRaft, project.replace(Object.fromEntries([...others, ...draftFiles])));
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
    else notice = { text: m.ownRaft, action: [m.useOwnRaft, saveAndAdopt] };
  }

  /** On a lab on top of Raft only the lab's own files begin anew. */
  function startOver(): void {
    showReplacedFolder(
      pageLab === 'raft' ? m.resetDone : m.resetLabDone,
      project.replace(pageLab === 'raft' ? skeleton : { ...project.files, ...labSkeleton }),
    );
  }

  function newFile(): void {
    const name = prompt(m.newFileName, pageLab === 'raft' ? 'raft/log.go' : `${pageLab}/more.go`)?.trim();
    if (name === undefined) return;
    if (!isValidPath(name) || !/\.(go|md|txt)$/.test(name)) {
      showError(m.badName(name));
      return;
    }
    if (name in project.files) {
      showError(m.fileThere(name));
      return;
    }

    project.write(name, name.endsWith('.go') ? `package ${name.split('/').at(-2) ?? 'raft'}\n` : '');
    showFile(name);
    checker.schedule();
  }

  function removeFile(name: string): void {
    const { [name]: _, ...rest } = project.files;
    showReplacedFolder(m.removed(name), project.replace(rest));
  }

  /** Takes files that were chosen or dropped: a zip, Go files, or a compiled module. */
  async function importFiles(list: Iterable<File>): Promise<void> {
    const picked = [...list];
    const [first] = picked;
    if (!first) return;
    const single = picked.length === 1;
    try {
      if (single && first.name.endsWith('.wasm')) {
        if (first.size > 32 << 20) return showError(m.moduleTooLarge);
        return await run({ wasm: new Uint8Array(await first.arrayBuffer()) });
      }
      if (single && first.name.endsWith('.zip')) {
        if (first.size > 64 << 20) throw new FolderError('too-large');
        const files = fromZip(new Uint8Array(await first.arrayBuffer()));
        return showReplacedFolder(m.imported(Object.keys(files).length), project.replace(files));
      }
      const goFiles: Files = {};
      for (const f of picked)
        if (f.name.endsWith('.go') && f.size < 1 << 22) goFiles[`${pageLab}/${f.name}`] = await f.text();
      validateFolder(goFiles);
      showReplacedFolder(
        m.opened(Object.keys(goFiles).length),
        project.replace({ ...project.files, ...goFiles }),
      );
    } catch (e) {
      showError(e instanceof FolderError ? m.trouble[e.code] : String(e));
    }
  }

  onMount(() => {
    // The task's text stands in the page itself, for those without JavaScript.
    const text = document.querySelector('.code-text');
    if (text) task.append(text);
    showFile(project.activeFile);
    void project.open().then(() => {
      if (project.version === 0) showTodo();
      if (labs.includes(pageLab))
        void setLab(pageLab); // only what was kept may hold it
      else if (MAIN_FILES['raft']! in project.files)
        beginLab(); // other layouts may not fit its skeleton
      else checker.schedule(0);
      const draft = /^#steps-(\d+)$/.exec(location.hash)?.[1];
      if (draft) importExerciseRaft(Number(draft));
    });
    const onPageHide = (): void => project.saveOnUnload();
    const save = (): void => void project.flush();
    addEventListener('pagehide', onPageHide);
    document.addEventListener('visibilitychange', save);
    return () => {
      removeEventListener('pagehide', onPageHide);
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
    if (e.dataTransfer) void importFiles(e.dataTransfer.files);
  }}
/>

<CodingLayout
  bind:this={layout}
  {lang}
  {navItems}
  itemLabel={m.part}
  currentItem={part}
  hiddenPane={clusterHidden ? 'cluster' : undefined}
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
      {#if notice}
        <p class="told" class:bad={notice.bad} role="status">
          {notice.text}
          {#if notice.action}
            <button class="link" onclick={notice.action[1]}>{notice.action[0]}</button>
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
          controller={clusterHidden ? undefined : controller}
          onmoment={(record) => {
            layout.showPane('cluster');
            liveCluster.goToRecord(record);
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
      bind:this={liveCluster}
      {lang}
      {workbench}
      files={project.files}
      suspended={clusterHidden || grading.phase !== '' || project.saveStatus === 'opening'}
    />
  {/snippet}
</CodingLayout>

{#snippet fileOptions(provided: boolean)}
  {#each project.fileNames().filter((name) => isProvidedFile(name) === provided) as name (name)}
    <option value={name}>{name}</option>
  {/each}
{/snippet}

{#snippet bar()}
  <select
    class="file"
    aria-label={m.file}
    value={project.activeFile}
    onchange={(e) => showFile(e.currentTarget.value)}
  >
    {@render fileOptions(false)}
    <optgroup label={m.otherFiles}>{@render fileOptions(true)}</optgroup>
  </select>
  {#if labs.length > 1}
    <select class="lab" aria-label={m.lab} value={labName} onchange={(e) => setLab(e.currentTarget.value)}>
      {#each labs as name (name)}
        <option value={name}>{LAB_TITLES[name]![lang]}</option>
      {/each}
    </select>
  {/if}
  {#if underlyingRaft}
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
    <button aria-pressed={comparing} onclick={toggleCompare}>{m.compare}</button>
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
    <button onclick={() => (clusterHidden = !clusterHidden)}>
      {clusterHidden ? m.showCluster : m.hideCluster}
    </button>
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
      void importFiles(picker.files ?? []);
      picker.value = '';
    }}
  >
{/snippet}

{#snippet options()}
  <select class="what" aria-label={m.what} bind:value={testScope}>
    {#if labName === pageLab}
      <option value="part">{m.thisPart(title)}</option>
    {/if}
    <option value="all">{m.allParts}</option>
    {#if huntScenario}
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
