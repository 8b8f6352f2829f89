// Whether lessons offer "Present". Teachers turn it on, so that learners don't see it.

const KEY = 'raftlab-lectures';

export function lectures(): boolean {
  try {
    return localStorage.getItem(KEY) === 'on';
  } catch {
    return true; // The choice can't be stored, and teachers still need the button.
  }
}

export function setLectures(on: boolean): void {
  try {
    localStorage.setItem(KEY, on ? 'on' : 'off');
  } catch {
    // See lectures.
  }
}
