/**
 * Returns the number of elements at the start of `list` that satisfy `isBefore`. The list must be sorted so that those
 * elements precede all others.
 */
export function countBefore<T>(list: readonly T[], isBefore: (element: T) => boolean): number {
  let lo = 0;
  let hi = list.length;
  while (lo < hi) {
    const mid = (lo + hi) >> 1;
    if (isBefore(list[mid]!)) lo = mid + 1;
    else hi = mid;
  }
  return lo;
}

/** Searches a sorted list for the last element below the value `at`. Returns that element's index, or -1. */
export function lastIndexBefore(list: readonly number[], at: number): number {
  return countBefore(list, (value) => value < at) - 1;
}
