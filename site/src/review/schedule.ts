// When a question comes back.
import type { Answered, Kept } from '../lesson/progress.ts';

/** Days until the next review, by how often in a row the question was answered correctly. */
const DAYS = [1, 3, 7, 21];

/** Whether something that was done is asked again: not code, and only the repair of a clinic's case. */
const isCard = (id: string): boolean => !/^(code|steps)\/|^clinic\/.*-(property|moment)$/.test(id);

/** The questions that are due on a day, those that have waited longest first. */
export function due({ done, answered }: Kept, today: string): string[] {
  const day = (id: string): string => {
    const [last, reviews] = answered[id] ?? ['2000-01-01', 0];
    const days = DAYS[reviews];
    return days ? new Date(Date.parse(last) + days * 864e5).toISOString().slice(0, 10) : '9999';
  };
  return [...done]
    .filter((id) => isCard(id) && day(id) <= today)
    .sort((a, b) => (day(a) < day(b) ? -1 : day(a) > day(b) ? 1 : a < b ? -1 : 1));
}

/** A question was answered again. After a mistake, it starts over. */
export function answer(before: Answered | undefined, right: boolean, today: string): Answered {
  return [today, right ? (before?.[1] ?? 0) + 1 : 0];
}
