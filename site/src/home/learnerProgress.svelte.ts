// What the home page knows about the learner.
import { onMount } from 'svelte';
import { nothing } from '../lesson/progress.ts';
import { page } from '../lesson/state.svelte.ts';
import { continueAt, type Stop } from '../lesson/curriculum.ts';
import { lastPlace } from './lastLocation.ts';

/** Follows the learner's progress while a component is mounted. Before that, nothing is done. */
export function followLearner(route: () => Stop[], others: () => Stop[]) {
  let place = $state<string>();
  onMount(() => {
    const read = (): void => {
      place = lastPlace();
    };
    read();
    // The browser's "back" shows this page without loading it again.
    addEventListener('pageshow', read);
    addEventListener('storage', read);
    const forget = page.recall();
    return () => {
      removeEventListener('pageshow', read);
      removeEventListener('storage', read);
      forget();
    };
  });
  const kept = $derived(place === undefined ? nothing() : page.all);
  const next = $derived(continueAt(route(), others(), kept, place ?? ''));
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
