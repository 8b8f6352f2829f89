// Stores whether lessons show the "Present" button. It is off by default, because only teachers need it.

const KEY = 'raftlab-lectures';

export function isLectureModeEnabled(): boolean {
  try {
    return localStorage.getItem(KEY) === 'on';
  } catch {
    // The browser refuses storage, so a teacher could never turn the button on. Always show it.
    return true;
  }
}

export function setLectureMode(on: boolean): void {
  try {
    localStorage.setItem(KEY, on ? 'on' : 'off');
  } catch {
    // Without storage, isLectureModeEnabled returns true, so the button is still available.
  }
}
