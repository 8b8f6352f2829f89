// The learner's progress as reactive state.
import { requestPersistentStorage } from '../base/persist.ts';
import { type CompletedIds, emptyProgress, type ProgressData, ProgressStore } from './progress.ts';

class StoredProgress {
  /** A reactive copy of the stored progress. It is empty until progress is loaded or added. */
  progressData = $state.raw<ProgressData>(emptyProgress());
  /** The reason why progress is not being saved, or ''. */
  storageError = $state<ProgressStore['storageError']>('');

  private store: ProgressStore | null = null;

  private getStore(): ProgressStore {
    this.store ??= new ProgressStore(() => localStorage);
    return this.store;
  }

  /** Copies the store's state to the reactive fields. */
  private publishProgress(): void {
    const store = this.getStore();
    this.progressData = store.all;
    this.storageError = store.storageError;
  }

  get done(): CompletedIds {
    return this.progressData.done;
  }

  /** Reports whether the learner completed a task or question of a lesson. */
  isDone(lesson: string, id: string): boolean {
    return this.done.has(`${lesson}/${id}`);
  }

  load(): void {
    this.getStore().load();
    this.publishProgress();
  }

  /**
   * Loads the stored progress, and follows changes from other tabs. Call it from onMount, because it needs a browser.
   * Returns a function that stops watching.
   */
  watchProgress(): () => void {
    this.publishProgress();

    const load = (): void => this.load();
    const onstorage = (e: StorageEvent): void => {
      if (ProgressStore.ownsKey(e.key)) load();
    };

    addEventListener('storage', onstorage);
    // A page that the browser restores from its back/forward cache has missed the storage events.
    addEventListener('pageshow', load);
    return () => {
      removeEventListener('storage', onstorage);
      removeEventListener('pageshow', load);
    };
  }

  /** Saves a task or question as completed today. */
  markDone(lesson: string, id: string): void {
    this.add([`${lesson}/${id}`]);
  }

  add(ids: string[]): void {
    this.getStore().add(new Set(ids));
    this.publishProgress();
    requestPersistentStorage();
  }

  /** Merges `update` into the stored progress. Returns the number of newly completed IDs. */
  mergeProgress(update: Partial<ProgressData>): number {
    const n = this.getStore().merge({ ...emptyProgress(), ...update });
    this.publishProgress();
    requestPersistentStorage();
    return n;
  }
}

export const storedProgress = new StoredProgress();
