// Keeps the grader's list of the runs that failed last, with which a lab's next grading starts. The list changes no
// result, so it lasts only as long as the tab, and errors are ignored.

const keyOf = (lab: string | undefined): string => `raftlab-failures/${lab || 'raft'}`;

export function readLastFailures(lab: string | undefined): string {
  try {
    return sessionStorage.getItem(keyOf(lab)) ?? '';
  } catch {
    return '';
  }
}

export function writeLastFailures(lab: string | undefined, list: string): void {
  try {
    sessionStorage.setItem(keyOf(lab), list);
  } catch {
    // The storage is blocked or full.
  }
}
