// Gives the lists and their main buttons a reactive view of the learner's progress.
import { onMount } from 'svelte';
import { type CourseItem, findContinueTarget, finishedItems, nextItem } from '../lesson/curriculum.ts';
import { emptyProgress } from '../progress/progress.ts';
import { storedProgress } from '../progress/storedProgress.svelte.ts';
import { loadArticlePlace, loadLastLocation } from './lastLocation.ts';

/**
 * Returns a reactive object with the IDs of the learner's completed work (`done`), and methods that find the item to
 * continue with. Call this function while a component initializes. Until the component is mounted, the field `ready`
 * is false and the progress is empty.
 */
export function useLearnerProgress() {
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
  const lastAmong = (items: CourseItem[]): CourseItem | undefined =>
    items.find((item) => lastLocation && item.href.endsWith(`/${lastLocation}`));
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
    /** Returns the next item of the whole course. */
    nextInCourse: (curriculum: CourseItem[], extraItems: CourseItem[]) =>
      findContinueTarget(curriculum, extraItems, progress, lastLocation ?? ''),
    /** Returns the next item of one list, such as the clinic's cases, or undefined if all are finished. */
    nextAmong: (items: CourseItem[]) => nextItem(items, progress.done, lastAmong(items)),
    /** Reports whether the learner has worked on one of the items. */
    hasBegun: (items: CourseItem[]): boolean =>
      lastAmong(items) !== undefined || finishedItems(items, progress.done).size > 0,
  };
}
