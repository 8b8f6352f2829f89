/**
 * Returns the numbers from 0 to n-1 in a pseudo-random order, for shuffling the choices of a question. The order
 * depends only on `id`, so every learner sees the same one.
 */
export function shuffledIndexes(n: number, id: string): number[] {
  // The FNV-1a hash of the ID seeds a Fisher-Yates shuffle.
  let h = 2166136261;
  for (const c of id) h = Math.imul(h ^ c.codePointAt(0)!, 16777619);

  const order = Array.from({ length: n }, (_, i) => i);
  for (let i = n - 1; i > 0; i--) {
    h = Math.imul(h ^ (h >>> 15), 2246822519);
    h ^= h >>> 13;
    const j = (h >>> 0) % (i + 1);
    [order[i], order[j]] = [order[j]!, order[i]!];
  }
  return order;
}
