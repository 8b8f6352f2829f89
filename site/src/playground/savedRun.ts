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

/** Returns false if the storage is full or blocked. */
export function saveRun(run: SavedRun): boolean {
  try {
    sessionStorage.setItem(KEY, JSON.stringify(run));
    return true;
  } catch {
    return false;
  }
}

/** Returns the saved run, or null if it is missing or damaged. The cluster itself checks the script. */
export function loadRun(): SavedRun | null {
  try {
    const run = JSON.parse(sessionStorage.getItem(KEY) ?? '{}') as SavedRun;
    const complete =
      typeof run.script === 'string' &&
      [run.given, run.time, run.scenario].every(Number.isFinite) &&
      [run.playing, run.untouched].every((flag) => typeof flag === 'boolean');
    return complete ? run : null;
  } catch {
    return null;
  }
}
