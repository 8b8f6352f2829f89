// Remembers the page on which the learner last worked, for the home page's "Continue" link. A backup includes it
// (storage/allCode.ts).

const KEY = 'raftlab-last';
/** Using one of these controls counts as working on a page. Reading, scrolling and following links don't count. */
const CONTROLS = 'main :is(button, input, [role=button], [contenteditable])';

/**
 * Returns the location to store for a URL, such as "lessons/03-majority/" or "steps/#start". The location is a suffix
 * of CourseItem.href. Returns '' unless the URL leads to a lesson, an exercise, an exam, a lab or a clinic case.
 */
function resumableLocation(path: string, hash: string): string {
  // All exercises share one page, and the fragment names the exercise. The closing screen (#finale) and links to
  // someone else's code are not exercises.
  if (path === 'steps/') return /^#(?!finale$)[\w-]{1,40}$/.test(hash) ? path + hash : '';
  return /^(lessons|code|clinic)\/[^/]+\/$/.test(path) ? path : '';
}

/** Stores the location whenever the learner uses a control. `path` is the page's path without the language. */
export function trackLastLocation(path: string): void {
  const saveLocation = (e: Event): void => {
    const current = resumableLocation(path, location.hash);
    if (!current || !(e.target instanceof Element) || !e.target.closest(CONTROLS)) return;

    try {
      localStorage.setItem(KEY, current);
    } catch {
      // The browser refuses storage. The page already shows a warning about that.
    }
  };

  // Listen in the capture phase, because a button's handler may change the URL. 'pointerdown' is needed because the
  // cluster view handles pointer events rather than clicks.
  for (const type of ['pointerdown', 'click', 'input']) addEventListener(type, saveLocation, true);
}

/** Returns the stored location, or '' if there is none. */
export function loadLastLocation(): string {
  try {
    return localStorage.getItem(KEY) ?? '';
  } catch {
    return '';
  }
}
