// Tells a page that stays open when the date changes, because more questions are due then.
import { today } from '../progress/progress.ts';

const CHECK_INTERVAL_MS = 60_000;

/** Calls `report` with each new date, as YYYY-MM-DD. Returns a function that stops watching. */
export function watchToday(report: (day: string) => void): () => void {
  let day = today();
  const check = (): void => {
    if (today() === day) return;
    day = today();
    report(day);
  };

  // A single timer for midnight would be late, because timers stop while the computer sleeps.
  const timer = setInterval(check, CHECK_INTERVAL_MS);
  document.addEventListener('visibilitychange', check);
  return () => {
    clearInterval(timer);
    document.removeEventListener('visibilitychange', check);
  };
}
