// An editor with its checker, compiler, grader and live cluster. The steps, the lab pages and the clinic
// each have one, and keep their files themselves.

import type { Lang } from '../base/lang.ts';
import { type Edit, GraderError } from '../grader/api.ts';
import { formatMegabytes, missingBrowserFeatures } from '../grader/load.ts';
import { ClusterController } from '../livecluster/controller.svelte.ts';
import type { CodeHighlight } from '../livecluster/model.ts';
import { Checker, type SourceSnapshot } from './checker.svelte.ts';
import { Downloads } from './downloads.svelte.ts';
import { Editor } from './editor.ts';
import { Grading } from './grading.svelte.ts';
import { type CodeMessages, codeMessages } from './messages.ts';
import { toUtf8Offset } from './offsets.ts';
import type { GradingInput, TestSelection, WorkerPool } from './workerPool.ts';

/** What a workbench needs of its page. The editor offers nothing that the page leaves out. */
export interface WorkbenchHost {
  lang: Lang;
  source(): SourceSnapshot;
  /** Stores what the learner has typed. */
  write(file: string, text: string): void;
  /** Runs the tests. */
  run(): void;
  /** Reports a problem that has no place in the code. */
  showError(text: string): void;
  /** Opens a line of any file, and may move the focus there. */
  goTo?(file: string, line: number, focus: boolean): void;
  rename?(at: number): void;
  /** Applies a suggested fix. */
  applyEdits?(edits: readonly Edit[]): void;
  /** Called once types can be checked. */
  onReady?(workerPool: WorkerPool): Promise<void>;
  /** The page shows a live cluster. */
  hasLiveCluster?: boolean;
  /** The editor marks the lab's warnings, which are meant for finished servers. */
  showsWarnings?: boolean;
}

export class Workbench {
  readonly downloads = new Downloads(() => this.m);
  readonly grading = new Grading(() => this.m);
  readonly checker: Checker;
  /** The features that this browser lacks. */
  readonly missingFeatures = missingBrowserFeatures();
  /** Set by mount. */
  editor!: Editor;
  controller = $state.raw<ClusterController>();
  /** The file in the editor. */
  activeFile = $state('');
  readonly host: WorkbenchHost;
  private readonly m: CodeMessages;
  /** What the stage points at in this version of the folder. */
  private lastHighlight: { highlight: CodeHighlight | undefined; version: number } | undefined;

  constructor(host: WorkbenchHost) {
    this.host = host;
    this.m = codeMessages(host.lang);
    this.checker = new Checker(
      host.source,
      () => this.updateDiagnostics(),
      (e) => host.showError(String(e)),
      host.showsWarnings ?? false,
    );
  }

  /** The progress of the download under way, in words, or ''. */
  get downloadStatus(): string {
    const { fetching } = this.downloads;
    if (!fetching) return '';
    const message = fetching.what === 'editor' ? this.m.downloadEditor : this.m.downloadTools;
    return message(formatMegabytes(fetching.done), formatMegabytes(fetching.total));
  }

  /** Creates the editor and starts the downloads. Returns a function that ends everything. */
  mount(parent: HTMLElement): () => void {
    const { host } = this;
    this.editor = new Editor(parent, this.m.editor, {
      changed: (file, text) => {
        host.write(file, text);
        this.checker.schedule();
      },
      format: () => void this.format(),
      run: host.run,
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
    void this.downloads.load(onReady, host.source, host.lang);
  }

  /** Fetches the compiler on a phone, where load leaves it out. */
  fetchCompiler(): void {
    void this.downloads.fetchCompiler(this.host.source, this.host.lang);
  }

  showFile(file: string, text = this.host.source().files[file] ?? ''): void {
    this.activeFile = file;
    this.editor.show(file, text);
    this.updateDiagnostics();
    this.editor.setHighlight(
      this.lastHighlight?.version === this.host.source().version ? this.lastHighlight.highlight : undefined,
    );
  }

  /** Lights up lines until the next edit. `asked`: the learner wants to go there, too. */
  highlight(highlight: CodeHighlight | undefined, focus: boolean): void {
    this.lastHighlight = { highlight, version: this.host.source().version };
    if (highlight) this.host.goTo?.(highlight.main.file, highlight.main.from, focus);
    else this.editor.setHighlight(undefined);
  }

  /** Grades the page's files, or another subject. Returns false if the learner has cancelled. */
  async grade(
    selection: TestSelection,
    input: GradingInput = { files: this.host.source().files },
  ): Promise<boolean> {
    const { grading, downloads } = this;
    const completed = await grading.run(downloads.workerPool!, input, selection, this.host.source().version);
    if (grading.verdict && 'files' in input) downloads.compilerReady = true;
    if (grading.error?.problems.length) this.checker.setProblems(grading.error.problems);
    return completed;
  }

  /** Runs gofmt on the file shown. */
  async format(): Promise<void> {
    const { editor, activeFile, host } = this;
    const { workerPool } = this.downloads;
    if (!workerPool || !activeFile.endsWith('.go')) return;
    const { text } = editor;
    try {
      const formatted = await workerPool.format(text);
      if (editor.text === text) editor.replace(formatted);
    } catch (e) {
      const syntaxError = e instanceof GraderError ? e.response.problems?.[0] : undefined;
      if (!syntaxError) return host.showError(String(e));

      // The checker finds a missing brace, which gofmt notices only in a later function.
      const { files, lab, raft } = host.source();
      const problems = await workerPool.check(files, lab, raft).catch(() => []);
      const problem = problems.find((p) => p.file === activeFile && p.line) ?? syntaxError;
      editor.goToLine(problem.line ?? 1);
      host.showError(`${activeFile}:${problem.line}: ${problem.reason[host.lang]}`);
    }
  }

  /** Runs gofmt on some files. It skips those with syntax errors, which the compiler reports. */
  async formatFiles(files: string[]): Promise<void> {
    const { host } = this;
    for (const file of files) {
      const text = host.source().files[file]!;
      const formatted = await this.downloads.workerPool!.format(text).catch(() => text);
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
      host.source().files,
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
