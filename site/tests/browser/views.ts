// Generates HTML replays with `grade view`, and opens them from disk in an offline browser.
import { copyFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Page } from 'playwright-core';
import type { StoredFailure } from '../../src/grader/api.ts';
import { Cli } from '../unit/graders.ts';
import { openSite, type Site } from './browser.ts';
import { readFolder, readTxtar, root, withPlantedBug } from './coding.ts';

/** The number of seeds with which each test runs. */
const SEEDS = '2';

/** A temporary folder of named HTML replays, and a browser profile to open them in. */
export class Views {
  private readonly cli = new Cli();
  private readonly dir = mkdtempSync(`${tmpdir()}/raftlab-view-`);
  private readonly site: Site;

  private constructor(site: Site) {
    this.site = site;
  }

  static async create(): Promise<Views> {
    const site = await openSite();
    await site.context.setOffline(true);
    return new Views(site);
  }

  /** Grades the folder `student`, and writes the replay of the first failing run. */
  write(name: string, student: string, ...args: string[]): void {
    this.cli.run('view', ...args, '--seeds', SEEDS, '--html', `${this.dir}/${name}.html`, student);
  }

  /**
   * Runs `grade batch` on one student's folder, and keeps the interview page, which has questions for an oral exam.
   */
  writeInterview(name: string, student: string): void {
    cpSync(student, `${this.dir}/students/${name}`, { recursive: true });
    this.cli.run('batch', `${this.dir}/students`, '--out', `${this.dir}/results`);
    copyFileSync(`${this.dir}/results/interviews/${name}.html`, `${this.dir}/${name}.html`);
  }

  /** Grades a class, given as each student's files, and returns the URL of the folder with the results. */
  gradeClass(students: Record<string, Record<string, string>>): string {
    const files = Object.entries(students).flatMap(([student, own]) =>
      Object.entries(own).map(([name, text]) => [`${student}/${name}`, text]),
    );
    this.cli.run(
      'batch',
      this.cli.folder(Object.fromEntries(files)),
      '--out',
      `${this.dir}/class`,
      '--player',
    );
    return `file://${this.dir}/class/`;
  }

  /**
   * Plants a bug in the correct key/value or lock service, and writes a replay named after the bug. Returns the
   * failure that `grade --json` reports.
   */
  writeService(bug: string, lab: string, test: string): StoredFailure {
    const service = {
      ...readFolder(`${root}grader/testdata/correct`),
      ...readFolder(`${root}grader/testdata/correct-kv`),
    };
    const student = this.cli.folder(withPlantedBug(service, bug, 'bugs-kv').files);
    return this.writeFailure(bug, student, '--lab', lab, '--run', `^${test}$`);
  }

  /** Plants a pair of bugs of the table of verdicts in the correct Raft, and otherwise works like writeService. */
  writePair(failing: string, harmless: string, test: string): StoredFailure {
    const withFirst = withPlantedBug(readFolder(`${root}grader/testdata/correct`), failing).files;
    const student = this.cli.folder(withPlantedBug(withFirst, harmless, 'pairs').files);
    return this.writeFailure(failing, student, '--run', `^${test}$`);
  }

  private writeFailure(name: string, student: string, ...args: string[]): StoredFailure {
    this.write(name, student, ...args);
    return this.cli
      .json(student, ...args, '--seeds', SEEDS)
      .parts.flatMap((p) => p.tests)
      .find((t) => t.failure)!.failure!;
  }

  /**
   * Plants a bug in the sharded service, runs the service on the reference Raft, and writes a replay named after the
   * bug. The callback `change` can edit the files before they are graded.
   */
  writeShards(
    bug: string,
    test: string,
    change: (files: Record<string, string>) => Record<string, string>,
  ): void {
    const years = `${root}grader/testdata/years`;
    const checkout = {
      ...readTxtar(`${years}/course/2024.txtar`),
      ...readTxtar(`${years}/2024.txtar`),
      ...readTxtar(`${root}grader/testdata/shardkv/2024.txtar`),
    };
    const student = this.cli.folder(change(withPlantedBug(checkout, bug, 'bugs-shardkv').files));
    this.write(bug, student, '--lab', 'shardkv', '--raft', 'reference', '--run', `^${test}$`);
  }

  /** Opens a replay. `errors` collects exceptions, console errors, and any network request. */
  async open(name: string): Promise<{ page: Page; errors: string[] }> {
    const page = await this.site.context.newPage();
    const errors: string[] = [];
    page.on('pageerror', (e) => errors.push(String(e)));
    page.on('console', (m) => {
      if (m.type() === 'error') errors.push(m.text());
    });
    page.on('request', (r) => {
      if (!/^(file|data|blob):/.test(r.url())) errors.push(`asks for ${r.url()}`);
    });

    await page.goto(`file://${this.dir}/${name}.html`);
    await page.waitForSelector('.report');
    return { page, errors };
  }

  newPage(): Promise<Page> {
    return this.site.context.newPage();
  }

  async close(): Promise<void> {
    await this.site.close();
    this.cli.close();
    rmSync(this.dir, { recursive: true, force: true });
  }
}
