// This folder is the in-browser development environment that all coding pages share: the exercises (../steps), the
// labs (../code) and the bug clinic (../clinic).
//
// Each page creates one Workbench. The page owns and stores the learner's files, and exposes them through a
// WorkbenchHost. The Workbench connects these parts:
//
// - Editor (editor.ts) wraps CodeMirror.
// - Downloads (downloads.svelte.ts) fetches the grader and the Go compiler, and creates the WorkerPool.
// - WorkerPool (workerPool.ts) type-checks, compiles and tests the code in web workers.
// - Checker (checker.svelte.ts) finds errors while the learner types.
// - Grading (grading.svelte.ts) holds the progress and the results of the tests.
// - ClusterController (../livecluster) runs the learner's program as a live cluster that the learner can act on.
//
// The pages also share their components. CodingLayout arranges the task's text, the editor and the cluster. EditorPane
// shows the editor with its run button and the result, FailureView shows a failure, and LiveCluster the cluster.

import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
import type { Lang } from '../base/lang.ts';
import { showAnswer } from '../base/showAnswer.ts';
import { type Edit, type Files, type Fix, GraderError, type Opening } from '../grader/api.ts';
import { missingBrowserFeatures } from '../grader/load.ts';
import { ClusterController } from '../livecluster/controller.svelte.ts';
import { type CodeHighlight, failureHighlight } from '../livecluster/model.ts';
import { type Cursor, readCursor, writeCursor } from '../storage/cursor.ts';
import { Checker, type SourceSnapshot } from './checker.svelte.ts';
import { Downloads } from './downloads.svelte.ts';
import { Editor } from './editor.ts';
import { fixImports } from './fixImports.ts';
import { Grading } from './grading.svelte.ts';
import { type CodeMessages, codeMessages } from './messages.ts';
import { toUtf8Offset } from './offsets.ts';
import { type Subject, standingOf } from './subject.ts';
import type { GradingInput, TestSelection, WorkerPool } from './workerPool.ts';

/** The interface that a page implements for its Workbench. Omitting an optional member disables that feature. */
export interface WorkbenchHost {
  lang: Lang;
  /** Returns the learner's current files. */
  source(): SourceSnapshot;
  /** Identifies the tests that `run` would run now. */
  selection(): Subject['selection'];
  /** Stores the new text of a file after an edit. */
  write(file: string, text: string): void;
  /** Runs the tests. */
  run(): void;
  /** Shows an error message outside the editor. */
  showError(text: string): void;
  /** Returns the name under which the page shows a file. The default is its path. */
  shownName?(file: string): string;
  /** Opens a file at a line. If `focus` is true, the editor also takes the keyboard focus. */
  goTo?(file: string, line: number, focus: boolean): void;
  /** Starts renaming the identifier at a UTF-16 offset in the open file. */
  rename?(at: number): void;
  /** Applies the edits of a quick fix. */
  applyEdits?(edits: readonly Edit[]): void;
  /** Called once the type checker is loaded. */
  onReady?(workerPool: WorkerPool): Promise<void>;
  /** Prepares the next test run during a pause in typing. The default is the method Workbench.rehearse. */
  onPause?(): void;
  /** Whether the page shows a live cluster. */
  hasLiveCluster?: boolean;
  /** Whether to show the warnings of the static analysis `grade vet`. The warnings assume a complete program. */
  showsWarnings?: boolean;
}

export class Workbench {
  readonly downloads = new Downloads(() => this.m);
  readonly grading = new Grading(
    () => this.m,
    (e) => this.downloads.fail(e),
  );
  readonly checker: Checker;
  /**
   * The required features that this browser lacks, such as "WebAssembly". The grader and the compiler are downloaded
   * only if this list is empty.
   */
  readonly missingFeatures = missingBrowserFeatures();
  /** The editor. It exists only after `mount` is called. */
  editor!: Editor;
  /** The live cluster's controller. It is undefined until the grader is loaded, and on pages without a cluster. */
  controller = $state.raw<ClusterController>();
  /** The path of the file that is open in the editor. */
  activeFile = $state('');
  readonly host: WorkbenchHost;
  private readonly m: CodeMessages;
  /** The pane below the editor. Its first child holds the page's notices. */
  private resultPane: HTMLElement | undefined;
  /** The most recent highlight, and the version of the files for which its line numbers are valid. */
  private lastHighlight: { highlight: CodeHighlight | undefined; version: number } | undefined;
  /** The last input and output of gofmt for each file. */
  private readonly lastFormatted = new Map<string, { text: string; formatted: string }>();
  /** Settles when the most recent "Format" has ended. */
  private formatting: Promise<void> | undefined;
  private rehearsal: AbortController | undefined;
  /** False while the page is loading. Until then, the editor's cursor must not replace the stored one. */
  private remembersCursor = false;

  constructor(host: WorkbenchHost) {
    this.host = host;
    this.m = codeMessages(host.lang);
    this.checker = new Checker(
      host.source,
      () => this.updateDiagnostics(),
      (e) => (e instanceof LoadError ? this.downloads.fail(e) : host.showError(String(e))),
      host.onPause ?? (() => this.rehearse()),
      host.showsWarnings ?? false,
    );
  }

  /** The page's present code and tests. */
  readonly subject = $derived.by(() => ({
    files: this.host.source().files,
    selection: this.host.selection(),
  }));
  /** Whether the results in `grading` are about the page's present code and tests. */
  readonly standing = $derived.by(() => standingOf(this.grading.subject, this.subject));

  /** A progress message for the running download, or '' if there is none. */
  get downloadStatus(): string {
    const { fetching } = this.downloads;
    if (!fetching) return '';
    const message = fetching.what === 'editor' ? this.m.downloadEditor : this.m.downloadTools;
    return message(formatMegabytes(fetching.done), formatMegabytes(fetching.total));
  }

  shownName(file: string): string {
    return this.host.shownName?.(file) ?? file;
  }

  /** Creates the editor and starts the downloads. Returns a function that destroys the editor and the web workers. */
  mount(parent: HTMLElement, resultPane: HTMLElement): () => void {
    const { host } = this;
    this.resultPane = resultPane;
    this.editor = new Editor(parent, this.m.editor, this.m.keyLeave, {
      changed: (file, text) => {
        host.write(file, text);
        this.stopRehearsal();
        this.checker.schedule();
      },
      format: () => void this.format(),
      run: () => void this.run(),
      query: async (question, text, at) =>
        this.downloads.workerPool?.query(
          question,
          { ...host.source().files, [this.activeFile]: text },
          this.activeFile,
          at,
        ),
      goToDefinition: (at) => void this.goToDefinition(at),
      rename: (at) => host.rename?.(at),
      fix: (fix) => host.applyEdits?.(fix.edits),
    });

    if (this.missingFeatures.length === 0) this.load();
    return () => {
      this.downloads.workerPool?.close();
      this.controller?.close();
      this.editor.close();
    };
  }

  /** Starts the downloads, or retries them. */
  load(): void {
    const { host } = this;
    const onReady = async (workerPool: WorkerPool): Promise<void> => {
      this.checker.workerPool = workerPool;
      if (host.hasLiveCluster)
        this.controller ??= new ClusterController(workerPool.createWorker(), host.lang);
      this.checker.schedule(0);
      await host.onReady?.(workerPool);
    };
    const loading = this.downloads.load(onReady, host.source, host.lang);
    globalThis.pageLoading?.postponeOfflineCopy(loading);
  }

  /** Downloads the compiler on a phone, where the method `load` skips that download. */
  fetchCompiler(): void {
    void this.downloads.fetchCompiler(this.host.source, this.host.lang);
  }

  /** Opens a file in the editor, with its errors, warnings and highlighted lines. */
  showFile(file: string, text = this.host.source().files[file] ?? ''): void {
    this.activeFile = file;
    this.editor.show(file, text);
    this.updateDiagnostics();
    this.editor.setHighlight(
      this.lastHighlight?.version === this.host.source().version ? this.lastHighlight.highlight : undefined,
    );
  }

  get cursor(): Cursor {
    const { doc, selection } = this.editor.view.state;
    return {
      file: this.activeFile,
      length: doc.length,
      anchor: selection.main.anchor,
      head: selection.main.head,
    };
  }

  saveCursor(): void {
    if (this.remembersCursor) writeCursor(this.cursor);
  }

  /** Opens a file with its selection, by default as they were before the reload. Call it once the files are loaded. */
  restoreCursor(cursor = readCursor()): void {
    this.remembersCursor = true;
    if (!cursor) return;

    if (cursor.file !== this.activeFile) this.host.goTo?.(cursor.file, 1, false);
    if (cursor.file === this.activeFile && cursor.length === this.editor.text.length)
      this.editor.select(cursor.anchor, cursor.head);
  }

  /** Brings the last grading's result into view. A learner who has edited the code meanwhile keeps their place. */
  showResult(): void {
    if (this.standing === 'current') this.showResultPane();
  }

  /** Brings the pane below the editor into view, from its top, where the notices and the errors are. */
  showResultPane(): void {
    const { resultPane } = this;
    resultPane?.scrollTo(0, 0);
    void showAnswer(() => [resultPane, resultPane?.firstElementChild]);
  }

  /** Opens and highlights the code that a failure quotes. */
  highlightFailure(opening: Opening): void {
    this.highlight(failureHighlight(opening), false);
  }

  /**
   * Highlights lines until the next edit, and scrolls to them. If `focus` is true, the editor also takes the keyboard
   * focus. Passing undefined clears the highlight.
   */
  highlight(highlight: CodeHighlight | undefined, focus: boolean): void {
    this.lastHighlight = { highlight, version: this.host.source().version };
    this.editor.setHighlight(highlight);
    if (!highlight) return;

    if (this.host.goTo) this.host.goTo(highlight.main.file, highlight.main.from, focus);
    else this.editor.goToLine(highlight.main.from, focus);
  }

  /** Whether the most recent highlight marks the cause of a failure. */
  get highlightsFailure(): boolean {
    return this.lastHighlight?.highlight?.explainsFailure ?? false;
  }

  /**
   * Does the work of the next grading in advance, until the next edit. It compiles the files, by default the page's,
   * and runs each selection of tests in turn until one fails. No result is shown.
   */
  rehearse(selections: TestSelection[] = [], files = this.host.source().files): void {
    this.stopRehearsal();
    this.rehearsal = new AbortController();
    void this.downloads.workerPool!.rehearse(
      { ...this.host.source(), files },
      selections,
      this.rehearsal.signal,
    );
  }

  stopRehearsal(): void {
    this.rehearsal?.abort();
  }

  /** Runs the selected tests on `input`, by default the page's files. Returns false if the learner cancels. */
  async grade(
    selection: TestSelection,
    input: GradingInput = { files: this.host.source().files },
  ): Promise<boolean> {
    const { grading, downloads } = this;
    // The grading takes over the rehearsal's build and runs if it can use them.
    this.stopRehearsal();
    const completed = await grading.run(downloads.workerPool!, input, selection, this.host.selection());

    // Grading source files downloads the compiler if necessary, so the compiler is available now.
    if (grading.verdict && 'files' in input) {
      downloads.compilerReady = true;
      downloads.error = '';
    }
    if (grading.error?.problems.length) this.checker.setProblems(grading.error);
    // A page shows a verdict itself, because it may have to explain the verdict first, or prefer the cluster.
    if (!grading.verdict) this.showResult();
    return completed;
  }

  /** Handles the run button. It waits for "Format", whose edit would make the result outdated and shift its lines. */
  async run(): Promise<void> {
    await this.formatting;
    this.host.run();
  }

  /** Runs gofmt on the open file, and fixes its imports. After a syntax error, it jumps to the error instead. */
  format(): Promise<void> {
    this.formatting = this.formatOpenFile();
    return this.formatting;
  }

  private async formatOpenFile(): Promise<void> {
    const { editor, activeFile, host } = this;
    const { workerPool } = this.downloads;
    if (!workerPool || !activeFile.endsWith('.go')) return;

    const { text } = editor;
    try {
      const findFixes = async (code: string): Promise<Fix[]> => {
        const fixes = await workerPool.fixes({ ...host.source().files, [activeFile]: code });
        return fixes.filter((fix) => fix.file === activeFile);
      };
      let formatted = await workerPool.format(text);
      // The clinic has no quick fixes, because it adds the imports itself.
      if (host.applyEdits) formatted = await workerPool.format(await fixImports(formatted, findFixes));
      if (editor.text === text && this.activeFile === activeFile) editor.replace(formatted);
    } catch (e) {
      const syntaxError = e instanceof GraderError ? e.response.problems?.[0] : undefined;
      if (!syntaxError) return host.showError(String(e));

      // Prefer the type checker's error. If a brace is missing, the type checker points to the right place, whereas
      // gofmt reports an error in a later function.
      const { files, lab, raft } = host.source();
      const errors = await workerPool.check(files, lab, raft).catch(() => undefined);
      const problem = errors?.problems.find((p) => p.file === activeFile && p.line) ?? syntaxError;
      editor.goToLine(problem.line ?? 1);
      host.showError(`${this.shownName(activeFile)}:${problem.line}: ${problem.reason[host.lang]}`);
    }
  }

  /** Returns a copy of the page's files as the method `formatFiles` would leave them. */
  async formattedCopy(names: string[]): Promise<Files> {
    const files = { ...this.host.source().files };
    for (const name of names) files[name] = await this.formatted(name, files[name]!);
    return files;
  }

  /** Returns a file's text after gofmt. A text with syntax errors stays as it is, because the compiler reports them. */
  private async formatted(file: string, text: string): Promise<string> {
    const last = this.lastFormatted.get(file);
    if (last && (last.text === text || last.formatted === text)) return last.formatted;

    const formatted = await this.downloads.workerPool!.format(text).catch(() => text);
    this.lastFormatted.set(file, { text, formatted });
    return formatted;
  }

  /** Runs gofmt on the given files. */
  async formatFiles(files: string[]): Promise<void> {
    const { host } = this;
    for (const file of files) {
      const text = host.source().files[file]!;
      const formatted = await this.formatted(file, text);
      if (formatted === text || host.source().files[file] !== text) continue;

      if (file === this.activeFile) this.editor.replace(formatted);
      else host.write(file, formatted);
      this.checker.schedule(0);
    }
  }

  private async goToDefinition(at: number): Promise<void> {
    const { host, activeFile, editor } = this;
    if (!host.goTo) return;

    const found = await this.downloads.workerPool?.query(
      'define',
      { ...host.source().files, [activeFile]: editor.text },
      activeFile,
      toUtf8Offset(editor.text, at),
    );
    if (found) host.goTo(found.file, found.line, true);
  }

  private updateDiagnostics(): void {
    const { checker, host } = this;
    const isInActiveFile = ({ file }: { file?: string }): boolean => file === this.activeFile;
    this.editor.showDiagnostics(
      checker.problems.filter(isInActiveFile),
      checker.findings.filter(isInActiveFile),
      host.applyEdits ? checker.fixes : [],
      host.lang,
    );
  }
}
