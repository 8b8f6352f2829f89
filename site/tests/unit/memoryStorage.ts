import type { KeyValueStorage } from '../../src/progress/progress.ts';

/** Returns an in-memory replacement for localStorage. Tests can inspect its entries through `texts`. */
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
