// Whether lessons offer "Present". Teachers turn it on, so that learners don't see it.

const KEY = 'raftlab-lectures';

export function isLectureModeEnabled(): boolean {
  try {
    return localStorage.getItem(KEY) === 'on';
  } catch {
    return true; // The choice can't be stored, and teachers still need the button.
  }
}

export function setLectureMode(on: boolean): void {
  try {
    localStorage.setItem(KEY, on ? 'on' : 'off');
  } catch {
    // See lectures.
  }
}
