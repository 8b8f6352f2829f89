// Gives Chapters.svelte and ContinueLink.svelte a reactive view of the learner's progress.
import { onMount } from 'svelte';
import { type CourseItem, findContinueTarget } from '../lesson/curriculum.ts';
import { emptyProgress } from '../lesson/progress.ts';
import { storedProgress } from '../lesson/storedProgress.svelte.ts';
import { loadArticlePlace, loadLastLocation } from './lastLocation.ts';

/**
 * Returns a reactive object with the IDs of the learner's completed work (`done`) and the item to continue with
 * (`next`). Call this function while a component initializes. Until the component is mounted, the field `ready` is
 * false and the progress is empty.
 */
export function useLearnerProgress(curriculum: () => CourseItem[], extraItems: () => CourseItem[]) {
  let lastLocation = $state<string>();
  let isReading = $state(false);
  onMount(() => {
    const read = (): void => {
      lastLocation = loadLastLocation();
      isReading = loadArticlePlace() !== '';
    };
    read();

    // The browser's back button can restore this page without mounting the component again.
    addEventListener('pageshow', read);
    addEventListener('storage', read);
    const stopWatching = storedProgress.watchProgress();
    return () => {
      removeEventListener('pageshow', read);
      removeEventListener('storage', read);
      stopWatching();
    };
  });

  const progress = $derived(lastLocation === undefined ? emptyProgress() : storedProgress.progressData);
  const next = $derived(findContinueTarget(curriculum(), extraItems(), progress, lastLocation ?? ''));
  return {
    get ready() {
      return lastLocation !== undefined;
    },
    get done() {
      return progress.done;
    },
    /** Whether the learner has stopped in the middle of the article. */
    get isReading() {
      return isReading;
    },
    get next() {
      return next;
    },
  };
}
