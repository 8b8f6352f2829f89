// The learner's repair of a bug clinic case, as reactive state that is saved at each edit.
import { requestPersistentStorage } from '../base/persist.ts';
import type { Files } from '../grader/api.ts';
import { newId } from '../storage/database.ts';
import { addedCode } from '../storage/files.ts';
import { LossGuard } from '../storage/lossGuard.ts';
import { readRepairs, repairSnapshot, writeRepair } from '../storage/repairs.ts';
import { type Snapshot, saveVersion } from '../storage/versions.ts';

export class StoredRepair {
  readonly name: string;
  code = $state('');
  hasUnsavedEdits = $state(false);
  /** The stored text when this page last read or wrote it. */
  private seen: string | undefined;
  /** The ID of the version that holds the edits if localStorage refuses them. */
  private readonly unsavedId = newId();
  /** The code of the case before any repair. */
  private readonly given: Files;
  private readonly guard = new LossGuard();

  /** Opens the stored repair of the named case, or else `initialCode`. */
  constructor(name: string, initialCode: string) {
    this.name = name;
    this.code = initialCode;
    this.given = this.snapshot.files;
    this.sync();
  }

  get snapshot(): Snapshot {
    return repairSnapshot(this.name, this.code);
  }

  write(code: string): void {
    if (code === this.code) return;
    this.guard.edit(this.snapshot, repairSnapshot(this.name, code).files, (files) =>
      addedCode(files, this.given),
    );
    this.code = code;
    this.hasUnsavedEdits = true;
    this.sync();
    requestPersistentStorage();
  }

  /** Writes the unsaved edits. Without any, it reads the changes of other pages. */
  sync(): void {
    try {
      const stored = readRepairs()[this.name];
      if (stored !== undefined && stored !== this.seen) {
        if (this.hasUnsavedEdits) return void this.resolveConflict(stored);
        this.seen = stored;
        this.code = stored;
      }
      if (!this.hasUnsavedEdits) return;

      writeRepair(this.name, this.code);
      this.seen = this.code;
      this.hasUnsavedEdits = false;
    } catch {
      if (this.hasUnsavedEdits) void saveVersion(this.snapshot, 'unsaved', { id: this.unsavedId });
    }
  }

  /** Saves another page's text as a version, and only then overwrites it with this page's edits. */
  private async resolveConflict(stored: string): Promise<void> {
    if (!(await saveVersion(repairSnapshot(this.name, stored), 'otherTab'))) return;
    this.seen = stored;
    if (this.hasUnsavedEdits) this.sync();
  }
}
