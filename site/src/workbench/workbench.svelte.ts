// An editor with its checker, compiler, grader and live cluster. The steps, the lab pages and the clinic
// each have one, and keep their files themselves.

import type { Lang } from '../base/lang.ts';
import { type Edit, GraderError } from '../grader/api.ts';
import { mb, missing } from '../grader/load.ts';
import { Director } from '../livecluster/controller.svelte.ts';
import type { Spotlight } from '../livecluster/model.ts';
import { type Checked, Checker } from './checker.svelte.ts';
import { bytes } from './offsets.ts';
import { Downloads } from './downloads.svelte.ts';
import { Editor } from './editor.ts';
import { Grading } from './grading.svelte.ts';
import { type CodeMessages, codeMessages } from './messages.ts';
import type { Choice, Studio, Subject } from './workerPool.ts';

/** What a workbench needs of its page. The editor offers nothing that the page leaves out. */
export interface Page {
  lang: Lang;
  source(): Checked;
  /** Stores what the learner has typed. */
  write(file: string, text: string): void;
  /** Runs the tests. */
  run(): void;
  /** Reports a problem that has no place in the code. */
  tell(text: string): void;
  /** Opens a line of any file, and may move the focus there. */
  goTo?(file: string, line: number, focus: boolean): void;
  rename?(at: number): void;
  /** Applies a suggested fix. */
  change?(edits: readonly Edit[]): void;
  /** Called once types can be checked. */
  ready?(studio: Studio): Promise<void>;
  /** The page shows a live cluster. */
  staged?: boolean;
  /** The editor marks the lab's warnings, which are meant for finished servers. */
  warns?: boolean;
}

export class Workbench {
  readonly downloads = new Downloads(() => this.m);
  readonly grading = new Grading(() => this.m);
  readonly checker: Checker;
  /** The features that this browser lacks. */
  readonly lacks = missing();
  /** Set by mount. */
  editor!: Editor;
  director = $state.raw<Director>();
  /** The file in the editor. */
  shown = $state('');
  readonly page: Page;
  private readonly m: CodeMessages;
  /** What the stage points at in this version of the folder. */
  private lit: { light: Spotlight | undefined; version: number } | undefined;

  constructor(page: Page) {
    this.page = page;
    this.m = codeMessages(page.lang);
    this.checker = new Checker(
      page.source,
      () => this.mark(),
      (e) => page.tell(String(e)),
      page.warns ?? false,
    );
  }

  /** The progress of the download under way, in words, or ''. */
  get loading(): string {
    const { fetching } = this.downloads;
    if (!fetching) return '';
    const say = fetching.what === 'editor' ? this.m.downloadEditor : this.m.downloadTools;
    return say(mb(fetching.done), mb(fetching.total));
  }

  /** Creates the editor and starts the downloads. Returns a function that ends everything. */
  mount(place: HTMLElement): () => void {
    const { page } = this;
    this.editor = new Editor(place, this.m.editor, {
      changed: (file, text) => {
        page.write(file, text);
        this.checker.soon();
      },
      format: () => void this.format(),
      run: page.run,
      ask: async (question, text, at) =>
        this.downloads.studio?.ask(question, { ...page.source().files, [this.shown]: text }, this.shown, at),
      define: (at) => void this.define(at),
      rename: (at) => page.rename?.(at),
      fix: (fix) => page.change?.(fix.edits),
    });
    if (this.lacks.length === 0) this.load();
    return () => {
      this.downloads.studio?.close();
      this.director?.close();
      this.editor.close();
    };
  }

  /** Starts the downloads, or retries them. */
  load(): void {
    const { page } = this;
    const ready = async (studio: Studio): Promise<void> => {
      this.checker.studio = studio;
      if (page.staged) this.director ??= new Director(studio.worker(), page.lang);
      this.checker.soon(0);
      await page.ready?.(studio);
    };
    void this.downloads.load(ready, page.source, page.lang);
  }

  /** Fetches the compiler on a phone, where load leaves it out. */
  fetchCompiler(): void {
    void this.downloads.fetchCompiler(this.page.source, this.page.lang);
  }

  show(file: string, text = this.page.source().files[file] ?? ''): void {
    this.shown = file;
    this.editor.show(file, text);
    this.mark();
    this.editor.light(this.lit?.version === this.page.source().version ? this.lit.light : undefined);
  }

  /** Lights up lines until the next edit. `asked`: the learner wants to go there, too. */
  point(light: Spotlight | undefined, asked: boolean): void {
    this.lit = { light, version: this.page.source().version };
    if (light) this.page.goTo?.(light.main.file, light.main.from, asked);
    else this.editor.light(undefined);
  }

  /** Grades the page's files, or another subject. Returns false if the learner has cancelled. */
  async grade(choice: Choice, subject: Subject = { files: this.page.source().files }): Promise<boolean> {
    const { grading, downloads } = this;
    const ended = await grading.run(downloads.studio!, subject, choice, this.page.source().version);
    if (grading.verdict && 'files' in subject) downloads.compiler = true;
    if (grading.trouble?.problems.length) this.checker.show(grading.trouble.problems);
    return ended;
  }

  /** Runs gofmt on the file shown. */
  async format(): Promise<void> {
    const { editor, shown, page } = this;
    const { studio } = this.downloads;
    if (!studio || !shown.endsWith('.go')) return;
    const { text } = editor;
    try {
      const formatted = await studio.format(text);
      if (editor.text === text) editor.replace(formatted);
    } catch (e) {
      const refusal = e instanceof GraderError ? e.failed.problems?.[0] : undefined;
      if (!refusal) return page.tell(String(e));

      // The checker finds a missing brace, which gofmt notices only in a later function.
      const { files, lab, raft } = page.source();
      const problems = await studio.check(files, lab, raft).catch(() => []);
      const problem = problems.find((p) => p.file === shown && p.line) ?? refusal;
      editor.go(problem.line ?? 1);
      page.tell(`${shown}:${problem.line}: ${problem.reason[page.lang]}`);
    }
  }

  /** Runs gofmt on some files. It skips those with syntax errors, which the compiler reports. */
  async tidy(files: string[]): Promise<void> {
    const { page } = this;
    for (const file of files) {
      const text = page.source().files[file]!;
      const formatted = await this.downloads.studio!.format(text).catch(() => text);
      if (formatted === text || page.source().files[file] !== text) continue;
      if (file === this.shown) this.editor.replace(formatted);
      else page.write(file, formatted);
      this.checker.soon(0);
    }
  }

  private async define(at: number): Promise<void> {
    const { page, shown, editor } = this;
    if (!page.goTo) return;
    const found = await this.downloads.studio?.ask(
      'define',
      page.source().files,
      shown,
      bytes(editor.text, at),
    );
    if (found) page.goTo(found.file, found.line, true);
  }

  private mark(): void {
    const { checker, page } = this;
    const here = ({ file }: { file?: string }): boolean => file === this.shown;
    this.editor.mark(
      checker.problems.filter(here),
      checker.findings.filter(here),
      page.change ? checker.fixes : [],
      page.lang,
    );
  }
}
