// A seeded random test of the storage. A learner works in two tabs, and edits, overwrites, runs, resets, imports,
// restores, reloads and goes back, while the storage fills up or is cleared. A tab hears of the other's changes late or
// never.
//
// Each edit adds a unique mark to a file. After the tabs are closed, each mark must be in the code that a new page
// opens or in a version. There are only these exceptions:
//
// - The page warned that it couldn't save, and the learner left or replaced the code anyway.
// - The storage was cleared, and no tab with that mark was edited afterwards.
//
// SEEDS=1-1000 runs more seeds, and SEEDS=21 only one.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Files } from '../../src/grader/api.ts';
import { type AllCode, adoptCode, noCode } from '../../src/storage/allCode.ts';
import { LARGE_DELETION } from '../../src/storage/lossGuard.ts';
import { REPAIR_FILE } from '../../src/storage/repairs.ts';
import {
  listVersions,
  type Reason,
  readVersion,
  type Snapshot,
  saveBeforeReplacing,
  saveVersion,
} from '../../src/storage/versions.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const { Project } = await import('../../src/code/project.svelte.ts');
const { Drafts } = await import('../../src/workbench/drafts.svelte.ts');
const { StoredRepair } = await import('../../src/workbench/storedRepair.svelte.ts');

const SKELETON = { 'raft/a.go': '', 'raft/b.go': '' };
const SCOPES = ['labs', 'steps', 'exams/x', 'clinic/x'];

/** A coding page, connected to its storage as its component does it. */
interface Tab {
  snapshot(): Snapshot;
  /** Returns all code in the page's memory. */
  memory(): unknown;
  write(file: string, text: string): void;
  replace(files: Files): void;
  /** Handles a notification from another tab, or the event pageshow. */
  refresh(): unknown;
  /** Waits for the automatic save. */
  pause(): unknown;
  /** Handles the event beforeunload, and reports whether the page lets the learner leave without a warning. */
  leave(): boolean;
  /** Ends the page without waiting for its writes. */
  kill?(): void;
  switchCode?(choice: number): void;
}

async function openLab(): Promise<Tab> {
  const project = new Project(SKELETON, 'a.go', () => {});
  await project.open();
  return {
    snapshot: () => project.snapshot,
    memory: () => project.files,
    write: (file, text) => project.write(file, text),
    replace: (files) => project.replace(files),
    refresh: () => project.refresh(),
    pause: () => project.flush(),
    leave: () => project.saveOnUnload(),
    kill() {
      project.saveStatus = ''; // The pending save then does nothing.
    },
  };
}

function openSteps(): Tab {
  const drafts = new Drafts(SKELETON);
  const open = () => drafts.open((files) => files);
  const refresh = () => drafts.sync() && open();
  open();
  return {
    snapshot: () => drafts.snapshot,
    memory: () => drafts.all,
    write: (file, text) => drafts.write(file, text),
    replace: (files) => drafts.restore(files),
    refresh,
    pause() {},
    leave() {
      if (drafts.hasUnsavedEdits) refresh();
      return !drafts.hasUnsavedEdits;
    },
    switchCode(choice) {
      if (choice === 0) drafts.add(SKELETON);
      else if (choice === 1) drafts.choose(0);
      else drafts.showCopy(drafts.copy ? undefined : { folder: 'exams/x', create: () => SKELETON });
      open();
    },
  };
}

function openClinic(): Tab {
  const repair = new StoredRepair('x', '');
  return {
    snapshot: () => repair.snapshot,
    memory: () => repair.code,
    write: (_, text) => repair.write(text),
    replace: (files) => repair.write(files[REPAIR_FILE] ?? ''),
    refresh: () => repair.sync(),
    pause() {},
    leave() {
      repair.sync();
      return !repair.hasUnsavedEdits;
    },
  };
}

const marksIn = (code: unknown): string[] => JSON.stringify(code).match(/<\d+>/g) ?? [];

async function readVersions(): Promise<unknown[]> {
  const versions = (await Promise.all(SCOPES.map(listVersions))).flat();
  return Promise.all(versions.map((v) => readVersion(v.id)));
}

class Learner {
  readonly log: string[] = [];
  /** The marks that must not get lost. */
  readonly owed = new Set<string>();
  private readonly browser = fakeBrowser();
  private readonly tabs: Tab[] = [];
  /** The pages in the back/forward cache. */
  private readonly cached: Tab[] = [];
  private readonly open: () => Tab | Promise<Tab>;
  private state: number;

  constructor(seed: number, open: () => Tab | Promise<Tab>) {
    this.state = seed;
    this.open = open;
  }

  private pick<T>(items: T[]): T {
    this.state = (Math.imul(this.state, 1664525) + 1013904223) >>> 0;
    return items[Math.floor((this.state / 2 ** 32) * items.length)]!;
  }

  private forgive(marks: string[]): void {
    for (const mark of marks) this.owed.delete(mark);
  }

  private newMark(): string {
    return `<${this.log.length}>`;
  }

  private edit(tab: Tab): void {
    const { files } = tab.snapshot();
    const file = this.pick(Object.keys(files));
    tab.write(file, files[file] + this.newMark());
    for (const mark of marksIn(tab.snapshot().files[file])) this.owed.add(mark);
  }

  private async replace(tab: Tab, reason: Reason, files: Files | undefined): Promise<void> {
    if (files && (await saveBeforeReplacing(tab.snapshot, reason))) tab.replace(files);
  }

  private async leave(tab: Tab, isKilled = this.pick([true, false])): Promise<void> {
    if (!tab.leave()) this.forgive(marksIn(tab.memory()));
    if (isKilled) tab.kill?.();
    await tab.pause();
  }

  private readonly actions: Record<string, (tab: Tab, index: number) => unknown> = {
    edit: (tab) => this.edit(tab),
    overwrite: async (tab) => {
      // The version needs room in one of the two storages.
      if (this.browser.isLocalStorageFull && this.browser.quota < Infinity) return;
      this.edit(tab);
      for (const [file, text] of Object.entries(tab.snapshot().files)) {
        tab.write(file, text + 'x'.repeat(LARGE_DELETION));
        tab.write(file, 'c');
      }
      // This read waits for the version's write, so the disk doesn't fill up in the same instant.
      await listVersions('labs');
    },
    pause: (tab) => tab.pause(),
    pauseBoth: () => Promise.all(this.tabs.map((tab) => tab.pause())),
    editWhileSaving: async (tab) => {
      const saved = tab.pause();
      await new Promise(setImmediate);
      this.edit(tab);
      await saved;
    },
    notify: (tab) => tab.refresh(),
    switchCode: (tab) => tab.switchCode?.(this.pick([0, 1, 2, 3])),
    run: (tab) => saveVersion(tab.snapshot(), 'run'),
    reset: (tab) => this.replace(tab, 'reset', SKELETON),
    import: (tab) => this.replace(tab, 'import', { 'raft/c.go': 'imported' }),
    restore: async (tab) => {
      const version = this.pick(await listVersions(tab.snapshot().scope));
      await this.replace(tab, 'restore', version && (await readVersion(version.id)));
    },
    openBackup: () => {
      const files = { 'raft/a.go': `backup ${this.log.length}` };
      const code: AllCode = { ...noCode(), labs: files, drafts: [files], repairs: { x: 'backup' } };
      return adoptCode(code).catch(() => {});
    },
    reload: async (tab, index) => {
      await this.leave(tab);
      this.tabs[index] = await this.open();
    },
    goBackOrOn: async (tab, index) => {
      await this.leave(tab, false);
      this.tabs[index] = this.cached[index] ?? (await this.open());
      this.cached[index] = tab;
      await this.tabs[index].refresh();
    },
    fillOrFree: () => {
      this.browser.isLocalStorageFull = this.pick([true, false]);
      this.browser.quota = this.pick([Infinity, Infinity, this.browser.usage(), this.browser.usage() + 300]);
    },
    clear: () => {
      if (this.pick([true, true, false])) return;
      this.browser.clear();
      this.owed.clear();
    },
  };

  async work(steps: number): Promise<void> {
    this.tabs.push(await this.open(), await this.open());
    const names = [...Object.keys(this.actions), 'edit', 'edit', 'edit', 'edit'];
    for (let i = 0; i < steps; i++) {
      const [name, index] = [this.pick(names), this.pick([0, 1])];
      this.log.push(`${this.log.length + 1} ${name} in tab ${index}`);
      await this.actions[name]!(this.tabs[index]!, index);
    }
    for (const tab of this.tabs) await this.leave(tab);
  }
}

for (const [name, open] of Object.entries({
  labs: openLab,
  'steps and exams': openSteps,
  clinic: openClinic,
}))
  test(`${name}: the latest code is on the screen or in a version, unless the page has warned`, async (t) => {
    // The automatic save happens only when the learner pauses, so that each seed is reproducible.
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const [first = 1, last = first] = (process.env['SEEDS'] ?? '1-60').split('-').map(Number);
    let checked = 0;
    for (let seed = first; seed <= last; seed++) {
      const learner = new Learner(seed, open);
      await learner.work(5 + (seed % 40));

      const found = marksIn([(await open()).memory(), await readVersions()]);
      const lost = [...learner.owed].filter((mark) => !found.includes(mark));
      assert.deepEqual(lost, [], `seed ${seed} lost ${lost}:\n${learner.log.join('\n')}`);
      checked += learner.owed.size;
    }
    assert.ok(checked >= 2 * (last - first), `the exceptions left only ${checked} marks to check`);
  });
