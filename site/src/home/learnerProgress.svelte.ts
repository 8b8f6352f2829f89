// What the home page knows about the learner.
import { onMount } from 'svelte';
import { type CourseItem, findContinueTarget } from '../lesson/curriculum.ts';
import { emptyProgress } from '../lesson/progress.ts';
import { lessonState } from '../lesson/state.svelte.ts';
import { loadLastLocation } from './lastLocation.ts';

/** Follows the learner's progress while a component is mounted. Before that, nothing is done. */
export function useLearnerProgress(curriculum: () => CourseItem[], extraItems: () => CourseItem[]) {
  let lastLocation = $state<string>();
  onMount(() => {
    const read = (): void => {
      lastLocation = loadLastLocation();
    };
    read();
    // The browser's "back" shows this page without loading it again.
    addEventListener('pageshow', read);
    addEventListener('storage', read);
    const stopWatching = lessonState.watchProgress();
    return () => {
      removeEventListener('pageshow', read);
      removeEventListener('storage', read);
      stopWatching();
    };
  });
  const progress = $derived(lastLocation === undefined ? emptyProgress() : lessonState.progressData);
  const next = $derived(findContinueTarget(curriculum(), extraItems(), progress, lastLocation ?? ''));
  return {
    get ready() {
      return lastLocation !== undefined;
    },
    get done() {
      return progress.done;
    },
    get next() {
      return next;
    },
  };
}
