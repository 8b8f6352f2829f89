import type { KeyValueStorage } from '../../src/lesson/progress.ts';

/** A browser's storage, in memory. */
export function memoryStorage(
  initial: Record<string, string> = {},
): KeyValueStorage & { texts: Map<string, string> } {
  const texts = new Map(Object.entries(initial));
  return {
    texts,
    getItem: (key) => texts.get(key) ?? null,
    setItem: (key, text) => void texts.set(key, text),
  };
}
