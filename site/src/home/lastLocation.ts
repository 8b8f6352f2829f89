// Where the learner last worked. It belongs to this browser, so it is not part of the exported progress.

const KEY = 'raftlab-last';
/** Using one of these is work. Reading, scrolling and following links are not. */
const CONTROLS = 'main :is(button, input, [role=button], [contenteditable])';

/** Returns the place that an address names, as in Stop, or '' if there is nothing to continue there. */
function resumableLocation(path: string, hash: string): string {
  // A learner can't continue at the finale or at someone else's code.
  if (path === 'steps/') return /^#(?!finale$)[\w-]{1,40}$/.test(hash) ? path + hash : '';
  return /^(lessons|code|clinic)\/[^/]+\/$/.test(path) ? path : '';
}

/** Notes the place whenever the learner works on this page. `path` is its address without the language. */
export function trackLastLocation(path: string): void {
  const saveLocation = (e: Event): void => {
    const current = resumableLocation(path, location.hash);
    if (!current || !(e.target instanceof Element) || !e.target.closest(CONTROLS)) return;
    try {
      localStorage.setItem(KEY, current);
    } catch {
      // The page already says that this browser stores nothing.
    }
  };
  // Captured, because a button may change the address. The stage handles presses, not clicks.
  for (const type of ['pointerdown', 'click', 'input']) addEventListener(type, saveLocation, true);
}

/** Returns the place that was noted last, or ''. */
export function loadLastLocation(): string {
  try {
    return localStorage.getItem(KEY) ?? '';
  } catch {
    return '';
  }
}
