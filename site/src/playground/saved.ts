// The playground's run, saved for a reload or a change of language. Each tab has its own.

const KEY = 'raftlab-playground';

export interface SavedRun {
  script: string;
  /** How many of its actions came with the cluster, and can't be undone. */
  given: number;
  /** The moment shown, ns. */
  time: number;
  playing: boolean;
  /** The index of the chosen scenario, or -1. */
  scenario: number;
  /** The visitor hasn't acted on the first cluster yet. */
  untouched: boolean;
}

export function saveRun(run: SavedRun): void {
  try {
    sessionStorage.setItem(KEY, JSON.stringify(run));
  } catch {
    // The run then lasts as long as the page.
  }
}

/** Returns the saved run and removes it, so that a run which fails to open is tried only once. */
export function takeSavedRun(): SavedRun | null {
  try {
    const text = sessionStorage.getItem(KEY);
    sessionStorage.removeItem(KEY);
    return JSON.parse(text ?? 'null') as SavedRun | null;
  } catch {
    return null;
  }
}
