<script lang="ts">
  // The page for one part of a lab, such as leader election in the Raft lab. It shows the part's handout, the editor
  // with the last test results, and a live cluster that runs the learner's code.
  //
  // This is the main component of this folder. The editor, the compiler and the grader come from ../workbench.
  //
  // - project.svelte.ts holds the learner's files. All labs share one folder, because the service labs build on the
  //   learner's Raft. ../storage tells the labs' files apart, and saves them.
  // - LabTabs adds, renames and removes files.
  // - LabVerdict shows the test results, using TestList and TestFailure.
  // - handoutLoader.ts reads the handouts and skeletons when the site is built.
  // - SharedRunPage is a separate page. It replays a failed run that was shared with ShareRunButton.
  import { onMount, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { announce } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import { readSetting, writeSetting } from '../base/settings.ts';
  import type { CodeErrors, Edit, Files, Lab, Opening } from '../grader/api.ts';
  import { backupMessages } from '../progress/backupMessages.ts';
  import { isBackupFile, openBackup } from '../progress/openBackup.ts';
  import { saveBackup } from '../progress/saveBackup.ts';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { type AllCode, adoptCode } from '../storage/allCode.ts';
  import { sameFiles } from '../storage/files.ts';
  import { findGivenFile } from '../storage/givenMarks.ts';
  import {
    changedLabs,
    hasBegunLab,
    hasOtherStore,
    importLabs,
    mixesModules,
    nestKvlock,
    replaceStore,
    resetLab,
    withOwnStore,
  } from '../storage/labBorders.ts';
  import { findConflictCopies } from '../storage/merge.ts';
  import type { Reason } from '../storage/versions.ts';
  import CodingLayout from '../workbench/CodingLayout.svelte';
  import { Drafts } from '../workbench/drafts.svelte.ts';
  import EditorMenu from '../workbench/EditorMenu.svelte';
  import EditorPane from '../workbench/EditorPane.svelte';
  import { readContents } from '../workbench/fileContents.ts';
  import { FolderError, MAX_SIZE, validateFolder } from '../workbench/folder.ts';
  import Icon from '../workbench/Icon.svelte';
  import { describeImportError } from '../workbench/importErrors.ts';
  import { importMessages } from '../workbench/importMessages.ts';
  import { keepText } from '../workbench/keepText.ts';
  import { keepOrAsk, keepRun } from '../workbench/keepVersion.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import {
    availableLabs,
    LAB_PARTS,
    LAB_TITLES,
    MAIN_FILES,
    PART_TITLES,
    type Packages,
    partOfPage,
    routeOf,
  } from '../workbench/labs.ts';
  import { codeMessages, MODIFIER_KEY } from '../workbench/messages.ts';
  import { applyEdits, toUtf8Offset } from '../workbench/offsets.ts';
  import { Panes } from '../workbench/panes.svelte.ts';
  import Versions from '../workbench/Versions.svelte';
  import { versionMessages } from '../workbench/versionMessages.ts';
  import { Workbench } from '../workbench/workbench.svelte.ts';
  import type { GradingInput, TestSelection } from '../workbench/workerPool.ts';
  import { openZip, saveZip } from '../workbench/zipFile.ts';
  import KeyboardShortcuts from './KeyboardShortcuts.svelte';
  import LabTabs, { type Notice } from './LabTabs.svelte';
  import LabVerdict from './LabVerdict.svelte';
  import { pathForImport, placeLooseFiles, tabsOf } from './labFiles.ts';
  import NameInput, { type NameRequest } from './NameInput.svelte';
  import { Project } from './project.svelte.ts';
  import SkeletonComparison from './SkeletonComparison.svelte';

  /** The localStorage key for the choice between running a service on the learner's Raft or on the reference Raft. */
  const RAFT_STORAGE_KEY = 'raftlab-raft';

  interface Props {
    lang: Lang;
    /** The name of the lab that this page belongs to, such as "raft". */
    pageLab: string;
    /** The name of the page's part, such as "election". */
    part: string;
    /** The part's title. */
    title: string;
    /** The skeleton (starter code) of the Raft lab. */
    skeleton: Files;
    /** If this page's lab builds on Raft, the skeleton files that the lab adds to `skeleton`. */
    labSkeleton: Files;
    /** The hashes of the Go files in the skeletons of all labs. */
    skeletonHashes: number[];
    /** The Go packages that students write, by lab name. */
    packages: Packages;
    /** The URL of the Go toolchain's licences. */
    licences: string;
  }
  let { lang, pageLab, part, title, skeleton, labSkeleton, skeletonHashes, packages, licences }: Props =
    $props();
  const m = $derived(codeMessages(lang));

  // svelte-ignore state_referenced_locally
  const project = new Project(skeleton, MAIN_FILES[pageLab]!, refreshEditor);
  // svelte-ignore state_referenced_locally
  const workbench = new Workbench({
    lang,
    source: () => ({ files: project.files, version: project.version, lab: labName, raft: underlyingRaft }),
    selection: () => JSON.stringify(testSelection()),
    write: (file, text) => {
      project.write(file, text);
      // A notice that needs no reaction gives its room back to the code.
      if (!notice?.action && !notice?.bad) notice = undefined;
    },
    run: () => void run(),
    showError: showError,
    goTo,
    rename: askForRename,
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
    routeOf(pageLab).flatMap((labId) =>
      LAB_PARTS[labId]!.map((name, i) => ({
        name,
        href: `../${name}/`,
        title: `${LAB_TITLES[labId]![lang]} ${i + 1} · ${PART_TITLES[name]![lang]}`,
      })),
    ),
  );
  const panes = new Panes('labs');
  // A service's lab has a long handout, which has the cluster's room until the learner asks for the cluster.
  // svelte-ignore state_referenced_locally
  panes.postponesCluster = pageLab !== 'raft';
  let layout: CodingLayout;
  let task: HTMLElement;
  let result: HTMLElement;
  let tabs: LabTabs;
  let picker: HTMLInputElement;
  let liveCluster: LiveCluster;
  /** Whether the cluster pane is collapsed. A hidden cluster is not updated after edits or tests. */
  const clusterHidden = $derived(panes.isCollapsed('cluster'));
  let nameRequest = $state.raw<NameRequest>();
  /** Whether the comparison with the skeleton is open. */
  let comparing = $state(false);
  /** Whether files are being dragged over the page. */
  let dropping = $state(false);
  let notice = $state.raw<Notice>();

  /** The parts and tests of the lab that is being graded. Undefined until the grader is loaded. */
  let lab = $state.raw<Lab>();
  /** The lab that the learner selected for grading. One folder can contain the code of several labs. */
  // svelte-ignore state_referenced_locally
  let chosenLab = $state(pageLab);
  const labs = $derived(availableLabs(project.files, packages));
  /** The lab to grade: the selected lab if the folder contains its packages, and otherwise Raft. */
  const labName = $derived(labs.includes(chosenLab) ? chosenLab : 'raft');
  /** The lab that the tabs and the versions are about. The page's lab can be restored even if its files are gone. */
  const editedLab = $derived(labName === 'raft' && !labs.includes(pageLab) ? pageLab : labName);
  /** The Raft that the learner chose for the services, if any. */
  let chosenRaft = $state(readSetting(RAFT_STORAGE_KEY));
  /** The Raft that services run on: "submitted" for the learner's own, or "reference" for the grader's. */
  const raft = $derived.by(() => {
    if (chosenRaft === 'reference' || chosenRaft === 'submitted') return chosenRaft;
    return hasBegunLab(project.files, 'raft', skeletonHashes) ? 'submitted' : 'reference';
  });
  /** The learner's choice of Raft if the graded lab is a service on top of Raft. For other labs, it is ''. */
  const underlyingRaft = $derived(labName !== 'raft' && packages[labName]!.includes('raft') ? raft : '');

  /**
   * The tests to run: 'part' (the tests of this page's part), 'all', 'found' (the failing scenario from "Find more
   * bugs"), or the full name of a single test.
   */
  // svelte-ignore state_referenced_locally
  let testScope = $state(labName === pageLab ? 'part' : 'all');
  /** The random seed of each test's first run. */
  let seed = $state(1);
  /** The number of seeds per test, or 0 for the lab's default. */
  let seeds = $state(0);

  /** Whether the results are hidden, because the learner has chosen other tests. */
  const hidesResults = $derived(workbench.standing === 'unrelated');
  /** The cluster in which the results show their selected run. That run disappears and returns with the results. */
  const controllerForTests = $derived(clusterHidden || hidesResults ? undefined : controller);
  $effect(() => {
    if (hidesResults) untrack(() => void controller?.leaveTest());
  });

  // Record the passed parts in the learner's progress, so that the home page shows their check marks.
  $effect(() => {
    if (findGivenFile(grading.subject?.files ?? {}, labName)) return;
    for (const name of LAB_PARTS[labName] ?? [])
      if (grading.passedPart(partOfPage(name), lab)) storedProgress.markDone('code', name);
  });

  /** A file of the graded lab that has our solutions from the exercises. Such code earns no check mark. */
  const givenFile = $derived(findGivenFile(project.files, labName));

  /** Whether shardkv runs on a kvsrv that the learner has written, and that no passed tests vouch for. */
  const hasUnprovenStore = $derived.by(() => {
    const isDone = (page: string): boolean => storedProgress.isDone('code', page);
    const isProven = LAB_PARTS['kvsrv']!.every(isDone) || LAB_PARTS['shardkv']!.some(isDone);
    return pageLab === 'shardkv' && !isProven && hasOtherStore(project.files, labSkeleton);
  });

  // Reload the list of parts and tests when the graded lab changes. For example, if the learner removes a service's
  // files, the page falls back to the Raft lab.
  $effect(() => {
    if (workerPool && lab && lab.lab !== labName) void setLab(labName);
  });

  // Any page may have made such a copy, for example while it recovered the last edits of a closed tab. So the notice
  // follows from the files, and comes again in each visit until the learner removes the copy.
  const conflictCopies = $derived(findConflictCopies(project.files).join(', '));
  $effect(() => {
    if (conflictCopies) showError(m.otherTab(conflictCopies));
  });

  // Each notice is a new object, so the same text is announced again.
  $effect(() => announce(notice?.text ?? ''));

  function showError(text: string): void {
    notice = { text, bad: true };
  }

  // The editor

  function showFile(name: string): void {
    project.activeFile = name;
    workbench.showFile(name);
  }

  function goTo(file: string, line: number, focus = true): void {
    if (!(file in project.files)) return;
    showFile(file);
    workbench.editor.goToLine(line, focus);
  }

  /** Highlights the code that a failure quotes, but only if the editor still contains the graded code. */
  function showCause(opening: Opening): void {
    if (workbench.standing === 'current' && grading.subject?.files) workbench.highlightFailure(opening);
  }

  /** Opens the lab's main file at this part's first TODO comment, or else at the first TODO of any part. */
  function showTodo(): void {
    showFile(project.defaultFile());
    const lines = (project.files[project.activeFile] ?? '').split('\n');
    const partTodo = lines.findIndex((l) => l.includes(`TODO part ${LAB_PARTS[pageLab]!.indexOf(part) + 1}`));
    workbench.editor.goToLine(
      1 + (partTodo >= 0 ? partTodo : lines.findIndex((l) => l.includes('TODO'))),
      false,
    );
  }

  /** Applies the edits of a quick fix or a rename. Their offsets refer to `source`. */
  function editFiles(edits: readonly Edit[], source: Files = project.files): void {
    const files = { ...source };
    const changed = new Set(edits.map((e) => e.file));
    for (const f of changed)
      files[f] = applyEdits(
        files[f]!,
        edits.filter((e) => e.file === f),
      );

    // The editor's undo covers only the open file.
    const changesOthers = changed.size > 1 || !changed.has(project.activeFile);
    if (changesOthers) project.replace(files);
    else project.write(project.activeFile, files[project.activeFile]!);
    workbench.editor.applyEdits(
      edits.filter((e) => e.file === project.activeFile),
      source[project.activeFile]!,
    );
    if (changesOthers) notice = { text: m.changed(changed.size) };
    checker.schedule(0);
  }

  /** Asks for a new name for the identifier at a UTF-16 offset, and renames it in all files. */
  function askForRename(at: number): void {
    const word = workbench.editor.wordAt(at);
    if (!word || !workerPool) return;

    const { version, activeFile } = project;
    const isCurrent = (): boolean => version === project.version && activeFile === project.activeFile;
    const accept = async (name: string) => (name !== word && isCurrent() ? rename(at, name) : undefined);
    nameRequest = { label: m.newName(word), value: word, accept };
  }

  /** Renames an identifier, or returns the reason why it can't. */
  async function rename(at: number, name: string): Promise<string | undefined> {
    const { version, activeFile } = project;
    // The offset counts in the editor's text, which lacks the "\r" of a file from Windows.
    const files = { ...project.files, [activeFile]: workbench.editor.text };
    const { edits, problem } = await workerPool!.query(
      'rename',
      files,
      activeFile,
      toUtf8Offset(files[activeFile]!, at),
      name,
    );
    // If the files changed during the query, the offsets in the edits are no longer valid.
    if (version !== project.version) return undefined;
    if (!edits) return problem[lang];

    editFiles(edits, files);
    return undefined;
  }

  function format(): void {
    workbench.editor.view.focus();
    void workbench.format();
  }

  // Selecting the lab

  function setRaft(name: string): void {
    chosenRaft = name;
    writeSetting(RAFT_STORAGE_KEY, name);
    checker.schedule(0);
  }

  async function setLab(name: string): Promise<void> {
    chosenLab = name;
    huntScenario = '';
    testScope = name === pageLab ? 'part' : 'all';
    lab = await workerPool?.lab(labName);
    checker.schedule(0);
  }

  // Running tests

  /** The script of the most recent failing scenario from the button "Find more bugs", or '' if there is none. */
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
    else if (testScope === 'part') selection.parts = [partOfPage(part)];
    else if (testScope !== 'all') selection.run = `^${testScope}$`;
    return selection;
  }

  /** The selection of the last grading, and its name among the versions. */
  let lastTests: { selection: TestSelection; subject: string };

  async function run(
    input: GradingInput = { files: project.files },
    tests = { selection: testSelection(), subject: testScope === 'part' ? part : testScope },
  ): Promise<void> {
    if (!prepareRun()) return;
    lastTests = tests;
    const recordResult = 'files' in input ? keepRun(project.snapshot, tests.subject) : undefined;
    if (!(await workbench.grade(tests.selection, input))) notice = { text: m.cancelled };
    recordResult?.(grading, passedParts());
    workbench.showResult();

    // If the part passed, move the keyboard focus from the run button to the link to the next part.
    if (document.activeElement?.matches('.runbar .btn')) result.querySelector<HTMLElement>('.now')?.focus();
  }

  /** Completes a grading that stopped early. After an edit, the finished tests must run again too. */
  function runRest(): void {
    const input =
      workbench.standing === 'current' ? { ...grading.input!, started: grading.verdict!.started } : undefined;
    void run(input, { ...lastTests, selection: { ...lastTests.selection, all: true } });
  }

  /** Returns the parts that the last run passed completely, such as "raft/election". */
  function passedParts(): string[] {
    return (lab?.parts ?? [])
      .filter((p) => grading.passedPart(p.name, lab))
      .map((p) => `${labName}/${p.name}`);
  }

  /** Returns the title of a part, or of another value of `testScope`. */
  function titleOfRun(subject: string): string {
    return PART_TITLES[subject]?.[lang] ?? { all: m.allParts, found: m.foundScenario }[subject] ?? subject;
  }

  /** Saves the files and clears old messages before a run. Returns false if the grader is busy or not loaded yet. */
  function prepareRun(): boolean {
    if (!workerPool || grading.phase) return false;

    void project.flush();
    notice = undefined;
    workbench.highlight(undefined, false);
    return true;
  }

  /**
   * Handles the button "Find more bugs", which runs random scenarios until one fails. The page then runs the failing
   * scenario as if it were a test, so that the learner can inspect and repeat it like any other test.
   */
  async function hunt(): Promise<void> {
    if (!prepareRun()) return;

    const { parts: _, run: __, scenario: ___, ...selection } = testSelection();
    const { subject } = workbench;
    if (!(await grading.hunt(workerPool!, selection, subject))) notice = { text: m.cancelled };
    if (grading.error?.problems.length) checker.setProblems(grading.error);

    const found = grading.huntResult?.found;
    if (!found) return workbench.showResult();
    huntScenario = found.script;
    testScope = 'found';
    await run({ files: subject.files });
  }

  /** Reruns one test with one seed. If an imported .wasm module was graded last, the test runs on that module. */
  function runTest(test: string, testSeed: number): void {
    if (testScope !== 'found') {
      testScope = test;
      seed = testSeed;
      seeds = 1;
    }
    const { input } = grading;
    void run(input && 'wasm' in input ? input : undefined);
  }

  // Managing files

  /** Replaces the files, and shows `text` below the editor. */
  function showFolder(files: Files, text: string): void {
    project.replace(files);
    refreshEditor();
    notice = { text };
  }

  /** Saves the files as a version, and then changes them. Returns false if the learner cancels. */
  async function changeFolder(
    reason: Reason,
    change: (files: Files) => Files,
    text: string,
  ): Promise<boolean> {
    // The stored files may still be loading.
    await project.refresh();
    if (!(await keepOrAsk(() => project.snapshot, reason, lang))) return false;

    showFolder(change(project.files), text);
    return true;
  }

  function refreshEditor(): void {
    workbench.editor.retainFiles(project.files);
    showFile(project.activeFile);
    checker.schedule(0);
  }

  /** Adds the missing skeleton files of this page's lab. Existing files are kept. */
  function beginLab(): void {
    showFolder(
      { ...labSkeleton, ...nestKvlock(project.files) },
      m.begun(LAB_TITLES[pageLab]![lang] ?? pageLab),
    );
    showTodo();
    void setLab(pageLab);
  }

  /**
   * Replaces the files in raft/ with the Raft that the learner wrote on the exercise page. That page can store several
   * copies of the code, called drafts, and `draft` is the index of the copy to import. If the learner already edited
   * raft/ in the labs, this function asks for confirmation first.
   */
  function importExerciseRaft(draft: number): void {
    history.replaceState(null, '', location.pathname);

    const inRaft = ([name]: [string, string]): boolean => name.startsWith('raft/');
    const draftFiles = Object.entries(new Drafts({}).all[draft] ?? {}).filter(inRaft);
    if (draftFiles.length === 0) showError(m.noOwnRaft);
    if (draftFiles.every(([name, text]) => project.files[name] === text)) return;

    const withDraft = (files: Files): Files =>
      Object.fromEntries([...Object.entries(files).filter((file) => !inRaft(file)), ...draftFiles]);
    const adopt = async (): Promise<void> => {
      if (await changeFolder('import', withDraft, m.usesOwnRaft)) setRaft('submitted');
    };

    const unwritten = Object.entries(project.files)
      .filter(inRaft)
      .every(([name, text]) => skeleton[name] === text);
    if (unwritten) void adopt();
    else notice = { text: m.ownRaft, action: [m.useOwnRaft, adopt] };
  }

  function useGivenStore(): void {
    void changeFolder('import', (files) => replaceStore(files, labSkeleton), m.usesGivenStore);
  }

  function startOver(): void {
    const ownSkeleton = pageLab === 'raft' ? skeleton : labSkeleton;
    void changeFolder('reset', (files) => resetLab(files, pageLab, ownSkeleton), m.resetDone);
  }

  async function backUp(): Promise<void> {
    await project.refresh();
    // An untouched skeleton isn't worth replacing another browser's folder with.
    const isUntouched = project.version === 0 && sameFiles(project.files, skeleton);
    await saveBackup(lang, isUntouched ? {} : { labs: project.files });
  }

  async function exportZip(): Promise<void> {
    const isRunnable = await saveZip(`${pageLab}.zip`, project.files);
    if (!isRunnable) showError(m.zipLacksProgram);
  }

  /** Returns the grader's problems with a folder that an import would produce. */
  async function checkImport(files: Files): Promise<CodeErrors> {
    const name = availableLabs(files, packages).includes(chosenLab) ? chosenLab : 'raft';
    const usesReference = chosenRaft === 'reference' && name !== 'raft' && packages[name]!.includes('raft');
    return (await downloads.loaded).check(files, name, usesReference ? 'reference' : '');
  }

  function withLeftOut(summary: string, leftOut: string[]): string {
    if (leftOut.length === 0) return summary;
    return [summary, importMessages(lang).leftOut(leftOut)].join(lang === 'zh' ? '' : ' ');
  }

  async function importZip(zip: Files): Promise<void> {
    await project.refresh();
    const placed = placeLooseFiles(project.files, zip, pageLab);
    const { files: texts, leftOut } = await keepText(placed, () =>
      checkImport(importLabs(project.files, placed, skeletonHashes)),
    );
    if (!(await keepOrAsk(() => project.snapshot, 'import', lang))) return;

    const { files } = project;
    const merged = importLabs(files, texts, skeletonHashes);
    const titles = changedLabs(files, merged).map((name) => LAB_TITLES[name]![lang]);
    const summary = titles.length > 0 ? m.imported(titles) : m.importedNoLab;
    showFolder(merged, withLeftOut(mixesModules(files, texts) ? m.importedOtherModule : summary, leftOut));
  }

  /** Adds Go files to the packages that they declare. */
  async function importGoFiles(picked: File[]): Promise<void> {
    const goFiles: Files = {};
    for (const f of picked) {
      if (f.size > MAX_SIZE) throw new FolderError('too-large');
      const code = await readContents(f);
      goFiles[pathForImport(project.files, f.name, code, pageLab)] = code;
    }
    validateFolder(goFiles);

    const { files: texts, leftOut } = await keepText(goFiles, () =>
      checkImport({ ...project.files, ...goFiles }),
    );
    const count = Object.keys(texts).length;
    if (count === 0) return showError(importMessages(lang).leftOut(leftOut));
    await changeFolder('import', (files) => ({ ...files, ...texts }), withLeftOut(m.opened(count), leftOut));
  }

  /** Adopts a backup's code. Its labs go through this page, whose latest edits may not be stored yet. */
  async function adoptBackup(code: AllCode): Promise<boolean> {
    const { labs: imported } = code;
    if (imported) {
      const changed = await changeFolder(
        'import',
        (files) => importLabs(files, imported, skeletonHashes),
        '',
      );
      if (!changed) throw new Error('cannot save a version of the labs');
    }

    const replacedRepair = await adoptCode({ ...code, labs: null });
    chosenRaft = readSetting(RAFT_STORAGE_KEY);
    checker.schedule(0);
    return imported !== null || replacedRepair;
  }

  /**
   * Imports picked or dropped files. A compiled .wasm module is graded right away, a zip or a backup replaces the labs
   * that it contains, and Go files are added to the packages that they declare.
   */
  async function importFiles(list: Iterable<File>): Promise<void> {
    const picked = [...list];
    const [first] = picked;
    if (!first) return;

    const single = picked.length === 1;
    if (single && isBackupFile(first)) {
      // The backup is compared with the stored code.
      await project.flush();
      notice = await openBackup(lang, first, skeletonHashes, adoptBackup);
      return;
    }

    try {
      if (single && first.name.endsWith('.wasm')) {
        if (first.size > 32 << 20) return showError(m.moduleTooLarge);
        return await run({ wasm: new Uint8Array(await first.arrayBuffer()) });
      }

      if (single && first.name.endsWith('.zip')) return await importZip(await openZip(first));

      await importGoFiles(picked.filter(({ name }) => name.endsWith('.go')));
    } catch (e) {
      showError(describeImportError(e, lang));
    }
  }

  onMount(() => {
    // The handout is part of the static HTML, so that it is readable without JavaScript. Move it into the text pane.
    const text = document.querySelector('.code-text');
    if (text) task.append(text);

    storedProgress.load();
    showFile(project.activeFile);
    void project.open().then(() => {
      if (project.version === 0) showTodo();
      // A learner who has already typed keeps the cursor.
      workbench.restoreCursor(project.version === 0 ? undefined : workbench.cursor);

      const withStore = withOwnStore(project.files, labSkeleton, skeletonHashes);
      if (withStore !== project.files) {
        project.replace(withStore);
        refreshEditor();
      }

      // Select this page's lab now that the stored files are loaded. If the lab's files are missing, add its skeleton.
      // Do that only if raft/raft.go exists, because the skeleton may not fit a folder with a different layout.
      if (labs.includes(pageLab)) void setLab(pageLab);
      else if (MAIN_FILES['raft']! in project.files) beginLab();
      else checker.schedule(0);

      // A link from the exercise page ends in "#steps-N". It asks this page to import the learner's Raft from draft N.
      const draft = /^#steps-(\d+)$/.exec(location.hash)?.[1];
      if (draft) importExerciseRaft(Number(draft));
    });

    return () => project.close();
  });
</script>

<!-- A page that the Back button restores has missed the other pages' notifications. -->
<svelte:window
  onbeforeunload={(e) => {
    if (!project.saveOnUnload()) e.preventDefault();
  }}
  onpagehide={() => project.saveOnUnload()}
  onpageshow={() => project.refresh()}
/>
<svelte:document onvisibilitychange={() => project.flush()} />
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
    // Text that the learner drags inside the editor arrives here too, and must not scroll the page.
    const files = e.dataTransfer?.files;
    if (files?.length) void importFiles(files).then(() => workbench.showResultPane());
  }}
/>

<CodingLayout
  bind:this={layout}
  {lang}
  {navItems}
  itemLabel={m.part}
  currentItem={part}
  {panes}
  class="coding whole-files"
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
    <EditorPane {workbench} {panes} label={m.run} {bar} {options}>
      {#snippet notices()}
        {#if dropping}
          <p class="told">{m.dropHere}</p>
        {/if}
        {#if !labs.includes(pageLab)}
          <p class="told">
            {m.notBegun(LAB_TITLES[pageLab]![lang] ?? pageLab)}
            <button class="link" onclick={beginLab}>{m.begin}</button>
          </p>
        {/if}
        {#if givenFile}
          <p class="told">{m.givenCode(givenFile)}</p>
        {/if}
        {#if hasUnprovenStore}
          <p class="told">
            {m.ownStore}
            <button class="link" onclick={useGivenStore}>{m.useGivenStore}</button>
          </p>
        {/if}
        {#if notice}
          <p class={['told notice', { bad: notice.bad }]}>
            {notice.text}
            {#if notice.action}
              <button class="link" onclick={notice.action[1]}>{notice.action[0]}</button>
            {/if}
            <button class="icon aside" aria-label={m.dismiss} onclick={() => (notice = undefined)}>
              <Icon name="close" />
            </button>
          </p>
        {/if}
        {#if project.cannotSave}
          {const warning = $derived(project.saveStatus === 'failed' ? m.notSaved : m.newerPage)}
          <p class="told bad">{warning}</p>
          <Announce text={warning} />
        {/if}
      {/snippet}
      <!-- The results stay mounted, so that a return to their tests repeats no analysis and no announcement. -->
      <div class="grading" hidden={hidesResults} bind:this={result}>
        <LabVerdict
          {m}
          {lang}
          {grading}
          controller={controllerForTests}
          onmoment={(record) => {
            layout.showPane('cluster');
            liveCluster.goToRecord(record);
          }}
          {lab}
          {pageLab}
          {part}
          standing={workbench.standing}
          findings={checker.findings}
          ongo={goTo}
          oncause={showCause}
          onrun={runTest}
          onrest={runRest}
          onbackup={backUp}
        />
        {#if clusterHidden && workbench.standing === 'current' && grading.verdict?.result.status === 'failed'}
          <p class="watch">
            <button type="button" class="link" onclick={() => layout.showPane('cluster')}>
              {m.watchTest}
            </button>
          </p>
        {/if}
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

{#snippet bar()}
  <LabTabs
    bind:this={tabs}
    {project}
    {workbench}
    paths={tabsOf(project.files, project.fileNames(), editedLab, packages)}
    {changeFolder}
    onopen={showFile}
    onask={(request) => (nameRequest = request)}
    onnotice={(shown) => (notice = shown)}
  />
  {#if nameRequest}
    {#key nameRequest}
      <NameInput
        {m}
        request={nameRequest}
        onclose={() => {
          nameRequest = undefined;
          workbench.editor.view.focus();
        }}
      />
    {/key}
  {/if}
  <span class="aside problems">
    {#if checker.lastValidSource || checker.problems.length > 0}
      {checker.problems.length > 0
        ? m.problems(checker.problems.length + checker.moreProblems)
        : m.noProblems}
    {/if}
  </span>
  <Versions
    {lang}
    current={project.snapshot}
    lab={editedLab}
    titleOf={titleOfRun}
    onrestore={(files) => showFolder(files, versionMessages(lang).restored)}
  />
  <EditorMenu label={m.menu}>
    <button onclick={format} disabled={!workerPool} title={m.formatTitle}>
      {m.format}
      <small aria-hidden="true">{MODIFIER_KEY}+S</small>
    </button>
    <button aria-haspopup="dialog" onclick={() => (comparing = true)}>{m.compare}</button>
    <button onclick={() => tabs.renameFile(project.activeFile)}>{m.renameFile(project.activeFile)}</button>
    {#if project.fileNames().length > 1}
      <button onclick={() => tabs.removeFile(project.activeFile)}>{m.removeFile(project.activeFile)}</button>
    {/if}
    <button title={m.importTitle} onclick={() => picker.click()}>{m.importZip}</button>
    <button title={m.exportTitle} onclick={exportZip}>
      {m.exportZip}
    </button>
    <button onclick={backUp}>{backupMessages(lang).save}</button>
    <button onclick={startOver}>{m.reset}</button>
    {#if labs.length > 1}
      <label>
        {m.lab}
        <select class="lab" value={labName} onchange={(e) => setLab(e.currentTarget.value)}>
          {#each labs as name (name)}
            <option value={name}>{LAB_TITLES[name]![lang]}</option>
          {/each}
        </select>
      </label>
    {/if}
    <label>{m.seed} <input type="number" min="1" max="9007199254740991" bind:value={seed}></label>
    <label title="0: {m.seedsAuto}"
      >{m.seeds} <input type="number" min="0" max="1000" bind:value={seeds}></label
    >
    <KeyboardShortcuts {m} />
    <a href={licences} title={workerPool && m.goRelease(workerPool.goVersion)}>{m.licences}</a>
  </EditorMenu>
  {#if comparing}
    {const name = $derived(project.activeFile)}
    <SkeletonComparison
      {lang}
      {name}
      before={labSkeleton[name] ?? skeleton[name]}
      after={project.files[name]}
      onclose={() => {
        comparing = false;
        workbench.editor.view.focus();
      }}
    />
  {/if}
  <input
    type="file"
    accept=".zip,.go,.json,.wasm"
    multiple
    hidden
    bind:this={picker}
    onchange={() => {
      void importFiles(picker.files ?? []).then(() => workbench.showResultPane());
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
  <button class="btn" onclick={hunt} disabled={!workerPool} title={m.huntTitle}>{m.hunt}</button>
{/snippet}

<style>
  /* The number of errors is for screen readers. Everyone else sees it on the tabs. */
  .problems {
    flex: none;
    inline-size: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
  .notice {
    display: flex;
    gap: 0.5rem;
    align-items: center;
  }
  .watch {
    margin-block: 0.35rem;
  }
  .watch .link {
    min-block-size: 24px;
  }
  .notice .link {
    flex: none;
  }
  .what,
  .raft {
    max-inline-size: 12rem;
  }
  [type="number"] {
    inline-size: 5.5rem;
  }
</style>
