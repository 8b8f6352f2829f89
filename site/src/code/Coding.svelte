<script lang="ts">
  // The coding pages: a folder and its editor, next to the task, the result and the live cluster.
  import { onMount, tick } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Edit, Files, Lab } from '../grader/api.ts';
  import { ProgressStore } from '../lesson/progress.ts';
  import { applied, bytes } from '../workbench/columns.ts';
  import { accept, FolderError, fromZip, toZip, validPath } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import { LABS, labsOf, MAIN, PARTS, type Packages } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Problems from '../workbench/Problems.svelte';
  import type { Choice, Subject } from '../workbench/studio.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import EditorBar from './EditorBar.svelte';
  import FileTabs from './FileTabs.svelte';
  import { Project } from './project.svelte.ts';
  import RunBar from './RunBar.svelte';
  import Verdict from './Verdict.svelte';

  /** Where this browser keeps which Raft a service stands on. */
  const RAFT = 'raftlab-raft';

  interface Props {
    lang: Lang;
    /** The lab and the part that the page is about. */
    home: string;
    part: string;
    title: string;
    /** The Raft lab's. */
    skeleton: Files;
    /** What a lab on top of Raft adds to that. */
    begin: Files;
    packages: Packages;
    licences: string;
  }
  let { lang, home, part, title, skeleton, begin, packages, licences }: Props = $props();
  const m = $derived(codeMessages(lang));

  // svelte-ignore state_referenced_locally
  const project = new Project(skeleton, MAIN[home]!, (copies) => {
    refresh();
    if (copies.length) tell(m.otherTab(copies.join(', ')));
  });
  // svelte-ignore state_referenced_locally
  const bench = new Workbench({
    lang,
    source: () => ({ files: project.files, version: project.version, lab: labName, raft: below }),
    write: (file, text) => project.write(file, text),
    run: () => void run(),
    tell,
    goTo: (file, line, focus) => void goTo(file, line, focus),
    rename: (at) => void rename(at),
    change,
    ready: async (s) => {
      lab = await s.lab(labName);
    },
    staged: true,
    warns: true,
  });
  const { downloads, grading, checker, lacks } = bench;
  const { director } = $derived(bench);
  const { studio } = $derived(downloads);

  let place: HTMLElement;
  let task: HTMLElement;
  /** There is room for one pane at a time. */
  const narrow = new MediaQuery('max-width: 62rem');
  let chosenPane = $state<'code' | 'task' | 'result' | 'cluster'>('task');
  /** What stands next to the editor; with little room, the editor is a pane, too. */
  const pane = $derived(chosenPane === 'code' && !narrow.current ? 'task' : chosenPane);
  let cluster: LiveCluster;
  let hidden = $state(false);
  /** The cluster is below the task and the result, where there is room. Its own pane adds the details. */
  const staged = $derived(
    pane === 'cluster' ||
      (narrow.current ? pane === 'result' && director?.show?.test !== undefined : !hidden),
  );
  /** A cluster that the learner has hidden follows neither edits nor tests. */
  const off = $derived(hidden && !narrow.current && pane !== 'cluster');
  let comparing = $state(false);
  let dropping = $state(false);
  /** A message, perhaps with a way to undo what it tells of. */
  let told = $state.raw<{ text: string; undo?: () => void; bad?: boolean }>();

  let lab = $state.raw<Lab>();
  /** What the folder is graded as; it can be more than Raft when it holds more. */
  // svelte-ignore state_referenced_locally
  let chosen = $state(home);
  const labs = $derived(labsOf(project.files, packages));
  const labName = $derived(labs.includes(chosen) ? chosen : 'raft');
  /** What a service stands on: "submitted", the folder's Raft, or "reference". */
  let raft = $state(savedRaft());
  const below = $derived(labName !== 'raft' && packages[labName]!.includes('raft') ? raft : '');

  // svelte-ignore state_referenced_locally
  let what = $state(labName === home ? 'part' : 'all');
  let seed = $state(1);
  let seeds = $state(0);

  // A part that is done has a tick on the home page.
  $effect(() => {
    if (grading.finished(part, lab)) new ProgressStore(() => localStorage).add(new Set([`code/${part}`]));
  });

  // A folder that no longer holds the service is Raft's again.
  $effect(() => {
    if (studio && lab && lab.lab !== labName) void setLab(labName);
  });

  function tell(text: string): void {
    told = { text, bad: true };
  }

  // The editor

  /** A file as the skeletons have it. */
  const begun = (name: string): string => begin[name] ?? skeleton[name] ?? '';

  function show(name: string): void {
    project.shown = name;
    bench.show(name);
    if (comparing) bench.editor.compare(begun(name));
  }

  async function goTo(file: string, line: number, focus = true): Promise<void> {
    if (!(file in project.files)) return;
    show(file);
    if (focus && narrow.current) {
      chosenPane = 'code';
      await tick();
    }
    bench.editor.go(line, focus);
  }

  /** Opens the page's own file, at the first thing that its part asks for. */
  function showTodo(): void {
    show(project.first());
    const lines = (project.files[project.shown] ?? '').split('\n');
    const own = lines.findIndex((l) => l.includes(`TODO part ${PARTS[home]!.indexOf(part) + 1}`));
    bench.editor.go(1 + (own >= 0 ? own : lines.findIndex((l) => l.includes('TODO'))), false);
  }

  /** Changes files; one undo takes back all of it. */
  function change(edits: readonly Edit[]): void {
    const files = { ...project.files };
    const changed = new Set(edits.map((e) => e.file));
    for (const f of changed)
      files[f] = applied(
        files[f]!,
        edits.filter((e) => e.file === f),
      );
    const undo = project.replace(files);
    bench.editor.change(edits.filter((e) => e.file === project.shown));
    if (changed.size > 1 || !changed.has(project.shown)) replaced(m.changed(changed.size), undo);
    checker.soon(0);
  }

  async function rename(at: number): Promise<void> {
    const word = bench.editor.word(at);
    const name = word && studio ? prompt(m.newName(word), word)?.trim() : undefined;
    if (!name || name === word) return;
    const { version, files, shown } = project;
    const { edits, problem } = await studio!.ask('rename', files, shown, bytes(files[shown]!, at), name);
    if (version !== project.version) return;
    if (edits) change(edits);
    else tell(problem[lang]);
  }

  function compare(): void {
    comparing = !comparing;
    bench.editor.compare(comparing ? begun(project.shown) : null);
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
    checker.soon(0);
  }

  async function setLab(name: string): Promise<void> {
    chosen = name;
    scenario = '';
    what = name === home ? 'part' : 'all';
    lab = await studio?.lab(labName);
    checker.soon(0);
  }

  // The grading

  /** The scenario that the last successful hunt has found. */
  let scenario = $state('');

  function choice(): Choice {
    const c: Choice = {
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

  async function run(subject: Subject = { files: project.files }): Promise<void> {
    if (!begins()) return;
    if (!(await bench.grade(choice(), subject))) told = { text: m.cancelled };
    // A panic or an endless loop opens its line.
    const [, file, line] =
      /^(.+):(\d+)$/.exec(grading.verdict?.outcomes.find((o) => o.failure)?.failure?.code ?? '') ?? [];
    if (file && file in project.files && grading.graded?.version === project.version) {
      const main = { file, from: Number(line), to: Number(line) };
      bench.point({ spans: [main], notes: [], main }, false);
    }
  }

  /** Prepares the page for a run, unless there is one. */
  function begins(): boolean {
    if (!studio || grading.stage) return false;
    void project.flush();
    told = undefined;
    chosenPane = 'result';
    return true;
  }

  /** Searches for a scenario in which the server fails, and shows the run. */
  async function hunt(): Promise<void> {
    if (!begins()) return;
    const { parts: _, run: __, scenario: ___, ...any } = choice();
    const subject = { files: project.files };
    if (!(await grading.hunt(studio!, subject, any, project.version))) told = { text: m.cancelled };
    if (grading.trouble?.problems.length) checker.show(grading.trouble.problems);
    const found = grading.hunted?.found;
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
    told = {
      text,
      undo: () => {
        undo();
        refresh();
        told = undefined;
      },
    };
  }

  function refresh(): void {
    bench.editor.keep(project.files);
    show(project.shown);
    checker.soon(0);
  }

  /** Adds the files of the page's lab that are not there. */
  function beginLab(): void {
    replaced(m.begun(LABS[home]![lang] ?? home), project.replace({ ...begin, ...project.files }));
    showTodo();
    void setLab(home);
  }

  /** On a lab on top of Raft only the lab's own files begin anew. */
  function startOver(): void {
    replaced(
      home === 'raft' ? m.resetDone : m.resetLabDone,
      project.replace(home === 'raft' ? skeleton : { ...project.files, ...begin }),
    );
  }

  function newFile(): void {
    const name = prompt(m.newFileName, home === 'raft' ? 'raft/log.go' : `${home}/more.go`)?.trim();
    if (name === undefined) return;
    if (!validPath(name) || !/\.(go|md|txt)$/.test(name)) {
      tell(m.badName(name));
      return;
    }
    if (name in project.files) {
      tell(m.fileThere(name));
      return;
    }

    project.write(name, name.endsWith('.go') ? `package ${name.split('/').at(-2) ?? 'raft'}\n` : '');
    show(name);
    checker.soon();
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
        if (f.name.endsWith('.go') && f.size < 1 << 22) own[`${home}/${f.name}`] = await f.text();
      accept(own);
      replaced(m.opened(Object.keys(own).length), project.replace({ ...project.files, ...own }));
    } catch (e) {
      tell(e instanceof FolderError ? m.trouble[e.trouble] : String(e));
    }
  }

  onMount(() => {
    // The task's text stands in the page itself, for those without JavaScript.
    const text = document.querySelector('.code-text');
    if (text) task.append(text);
    const close = bench.mount(place);
    show(project.shown);
    void project.open().then(() => {
      if (project.version === 0) showTodo();
      if (labs.includes(home))
        void setLab(home); // only what was kept may hold it
      else if (MAIN['raft']! in project.files)
        beginLab(); // other layouts may not fit its skeleton
      else checker.soon(0);
    });
    const leave = (): void => project.leave();
    const save = (): void => void project.flush();
    addEventListener('pagehide', leave);
    document.addEventListener('visibilitychange', save);
    return () => {
      removeEventListener('pagehide', leave);
      document.removeEventListener('visibilitychange', save);
      project.close();
      close();
    };
  });
</script>

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div
  class="coding"
  data-ready={studio ? 'yes' : 'no'}
  data-tools={downloads.compiler && !downloads.warming ? 'yes' : 'no'}
  data-pane={pane}
  data-version={project.version}
  data-saving={project.saving}
  data-ended={grading.ended}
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
>
  <div class="write">
    <div class="top">
      <RunBar
        {m}
        {lang}
        part={labName === home ? title : ''}
        {lab}
        {labs}
        {labName}
        raft={below}
        bind:what
        bind:seed
        bind:seeds
        running={grading.stage !== ''}
        ready={studio !== undefined}
        found={scenario !== ''}
        onrun={() => void run()}
        onhunt={() => void hunt()}
        oncancel={() => studio?.cancel()}
        onlab={(name) => void setLab(name)}
        onraft={setRaft}
      />
      {#if lacks.length}
        <p class="told bad" role="alert">{m.missing(lacks.join(', '))}</p>
      {/if}
      {#if !labs.includes(home)}
        <p class="told">
          {m.notBegun(LABS[home]![lang] ?? home)} <button onclick={beginLab}>{m.begin}</button>
        </p>
      {/if}
      {#if told}
        <p class="told" class:bad={told.bad} role="status">
          {told.text}
          {#if told.undo}
            <button onclick={told.undo}>{m.undo}</button>
          {/if}
        </p>
      {/if}
      {#if project.saving === 'failed'}
        <p class="told bad" role="alert">{m.notSaved}</p>
      {:else if project.saving === 'newer'}
        <p class="told bad" role="alert">{m.newerPage}</p>
      {/if}
    </div>
    <div class="editing">
      <FileTabs
        {m}
        {project}
        problems={checker.problems}
        onshow={show}
        onremove={removeFile}
        onadd={newFile}
      />
      <div class="editor" class:dropping bind:this={place}></div>
      {#if dropping}
        <p class="drop">{m.dropHere}</p>
      {/if}
      <Problems
        {lang}
        problems={checker.problems}
        findings={checker.findings}
        fixes={checker.fixes}
        onfix={(fix) => change(fix.edits)}
        ongo={(file, line) => void goTo(file, line)}
      />
      <EditorBar
        {m}
        ready={studio !== undefined}
        problems={checker.problems.length}
        warnings={checker.findings.length}
        {comparing}
        onformat={() => void bench.format()}
        oncompare={compare}
        onreset={startOver}
        onimport={(files) => void take(files)}
        onexport={() => download(`${home}.zip`, toZip(project.files), 'application/zip')}
      />
    </div>
  </div>
  <div class="reader">
    <div class="panes" role="tablist" aria-label={m.panes}>
      {#each [
        ...(narrow.current ? (['code'] as const) : []),
        'task',
        'result',
        'cluster',
      ] as const as id (id)}
        <button role="tab" aria-selected={pane === id} onclick={() => (chosenPane = id)}>
          {m.pane[id]}
        </button>
      {/each}
    </div>
    {#if !narrow.current && pane !== 'cluster'}
      <button class="fold" onclick={() => (hidden = !hidden)}>
        {hidden ? m.showCluster : m.hideCluster}
      </button>
    {/if}
    <div class="reading">
      <div class="task" class:away={pane !== 'task'} bind:this={task}></div>
      <div class="result" class:away={pane !== 'result'}>
        <Verdict
          {m}
          {lang}
          {grading}
          director={off ? undefined : director}
          onmoment={(record) => cluster.go(record)}
          {lab}
          {home}
          {part}
          version={project.version}
          findings={checker.findings}
          ongo={(file, line) => void goTo(file, line)}
          onrun={runTest}
        />
        {#if downloads.compiler && studio && !grading.stage && !grading.verdict}
          <p class="fetch">{m.goRelease(studio.go)} <a href={licences}>{m.licences}</a></p>
        {/if}
      </div>
      <div class="cluster" class:away={!staged}>
        <LiveCluster
          bind:this={cluster}
          {lang}
          {bench}
          files={project.files}
          waits={off || grading.stage !== '' || project.saving === 'opening'}
          details={pane === 'cluster'}
        />
      </div>
      {#if downloads.fetching}
        {@const { done, total } = downloads.fetching}
        <p class="fetch">
          {bench.loading}
          <progress max={total} value={done}></progress>
        </p>
      {:else if downloads.warming && !grading.stage}
        <p class="fetch">{m.warming}</p>
      {/if}
      {#if downloads.sizes && !downloads.compiler}
        <p class="fetch"><small>{m.downloadNote(downloads.sizes.editor, downloads.sizes.tools)}</small></p>
      {/if}
      {#if downloads.error}
        <p class="told bad" role="alert">
          {downloads.error} <button onclick={() => bench.load()}>{m.retry}</button>
        </p>
      {/if}
    </div>
  </div>
</div>

<style>
  .coding {
    display: grid;
    grid-template-columns: minmax(0, 1fr) min(39rem, 50%);
    block-size: 100%;
    min-block-size: 0;
  }
  .write,
  .reader,
  .editing,
  .reading {
    display: flex;
    flex-direction: column;
    min-inline-size: 0;
    min-block-size: 0;
  }
  .editing,
  .reading {
    flex: 1;
  }
  .top > :global(*),
  .editing > :global(*) {
    margin: 0;
  }
  .cluster {
    flex: 0 0 57%;
    min-block-size: 0;
    border-block-start: 1px solid var(--line);
  }
  [data-pane="cluster"] .cluster {
    flex: 1;
  }
  .fold {
    position: absolute;
    inset: 0.6rem 0.75rem auto auto;
    color: var(--quiet);
    background: none;
    border: 0;
    font-size: var(--s1);
    text-decoration: underline;
    cursor: pointer;
  }
  .reader {
    position: relative;
    border-inline-start: 1px solid var(--line);
  }
  .task,
  .result {
    flex: 1;
    overflow: auto;
    padding: 1rem 1.25rem;
  }
  .result {
    padding-block: 0.5rem;
    font-size: var(--s2);
    line-height: 1.45;
  }
  .result :global(.failure h2) {
    font-size: var(--s3);
  }
  .away {
    display: none;
  }
  .task :global(a) {
    color: inherit;
  }
  .editor {
    position: relative;
    flex: 1;
    min-block-size: 10rem;
    border-block-start: 1px solid var(--line);
  }
  .editor.dropping {
    outline: 3px dashed var(--now);
  }
  .editor :global(.cm-editor) {
    height: 100%;
  }
  .editor :global(.cm-lintRange-error) {
    background: none;
    text-decoration: underline wavy #d32f2f;
    text-underline-offset: 3px;
  }
  .drop {
    text-align: center;
    font-size: 0.9rem;
  }

  /* What the parts of this page share. */
  .coding :global(.bar) {
    display: flex;
    flex-wrap: wrap;
    gap: 0.35rem;
    align-items: center;
  }
  .coding :global(:is(.bar, .told, .actions) :is(button, .button)) {
    padding: 0.25rem 0.6rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 0.25rem;
    font-size: 0.85rem;
    cursor: pointer;
  }
  .coding :global(.bar button:disabled) {
    opacity: 0.5;
    cursor: default;
  }
  .coding :global(.bar button[aria-pressed="true"]) {
    background: var(--sl-color-accent-low);
  }
  .coding :global(.bar .main) {
    color: var(--on-ink);
    background: var(--ink);
    font-weight: 650;
  }
  .coding :global(.told) {
    flex: none;
    padding: 0.35rem 0.6rem;
    border-inline-start: 3px solid var(--now);
    font-size: 0.9rem;
    overflow-wrap: anywhere;
  }
  .coding :global(.told.bad) {
    border-color: var(--broken);
  }
  .coding :global(.fetch) {
    font-size: 0.85rem;
  }
  .coding :global(.fetch progress) {
    inline-size: 10rem;
    vertical-align: middle;
  }
  .reading > .fetch {
    margin: 0;
    padding: 0.4rem 1.25rem;
    border-block-start: 1px solid var(--line);
  }
  @media (max-width: 62rem) {
    /* One pane at a time, below the same bar. */
    .coding {
      display: flex;
      flex-direction: column;
    }
    .write,
    .reader {
      display: contents;
    }
    .panes {
      order: 1;
    }
    .editing,
    .reading {
      order: 2;
    }
    .coding[data-pane="code"] .reading,
    .coding:not([data-pane="code"]) .editing {
      display: none;
    }
  }
</style>
