// What the home page knows about the learner.
import { onMount } from 'svelte';
import { type CourseItem, findContinueTarget } from '../lesson/curriculum.ts';
import { emptyProgress } from '../lesson/progress.ts';
import { lessonState } from '../lesson/state.svelte.ts';
import { loadLastLocation } from './lastLocation.ts';

/** Follows the learner's progress while a component is mounted. Before that, nothing is done. */
export function useLearnerProgress(route: () => CourseItem[], others: () => CourseItem[]) {
  let place = $state<string>();
  onMount(() => {
    const read = (): void => {
      place = loadLastLocation();
    };
    read();
    // The browser's "back" shows this page without loading it again.
    addEventListener('pageshow', read);
    addEventListener('storage', read);
    const forget = lessonState.watchProgress();
    return () => {
      removeEventListener('pageshow', read);
      removeEventListener('storage', read);
      forget();
    };
  });
  const kept = $derived(place === undefined ? emptyProgress() : lessonState.progressData);
  const next = $derived(findContinueTarget(route(), others(), kept, place ?? ''));
  return {
    get ready() {
      return place !== undefined;
    },
    get done() {
      return kept.done;
    },
    get next() {
      return next;
    },
  };
}
