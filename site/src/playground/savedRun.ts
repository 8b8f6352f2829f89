// Saves the playground's run, so that it survives a reload or a change of language. The run is kept in sessionStorage,
// so each browser tab has a separate run.

const KEY = 'raftlab-playground';

export interface SavedRun {
  /** The cluster's configuration and timed actions, from which the run is replayed. */
  script: string;
  /** The number of actions at the start of the script that set up the scenario and cannot be undone. */
  given: number;
  /** The playhead, which is the virtual time on display, in nanoseconds. */
  time: number;
  playing: boolean;
  /** The index of the chosen preset scenario, or -1 for free play. */
  scenario: number;
  /** Whether this is the default cluster and the visitor has not acted on it yet. */
  untouched: boolean;
  /** The visitor's run that this one replaced, to which Undo returns. */
  replaced?: SavedRun | undefined;
}

function isComplete(run: SavedRun): boolean {
  return (
    typeof run.script === 'string' &&
    [run.given, run.time, run.scenario].every(Number.isFinite) &&
    [run.playing, run.untouched].every((flag) => typeof flag === 'boolean') &&
    (run.replaced === undefined || isComplete(run.replaced))
  );
}

/** Saves the run. Returns false if the storage is full or blocked. */
export function saveRun(run: SavedRun): boolean {
  try {
    sessionStorage.setItem(KEY, JSON.stringify(run));
    return true;
  } catch {
    return false;
  }
}

/** Returns the saved run, or null if it is missing or damaged. The script is validated later, when it runs. */
export function loadRun(): SavedRun | null {
  try {
    const run = JSON.parse(sessionStorage.getItem(KEY) ?? '{}') as SavedRun;
    return isComplete(run) ? run : null;
  } catch {
    return null;
  }
}
