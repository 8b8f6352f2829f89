import type { Keeper } from '../../src/lesson/progress.ts';

/** A browser's storage, in memory. */
export function memory(has: Record<string, string> = {}): Keeper & { texts: Map<string, string> } {
  const texts = new Map(Object.entries(has));
  return {
    texts,
    getItem: (key) => texts.get(key) ?? null,
    setItem: (key, text) => void texts.set(key, text),
  };
}
