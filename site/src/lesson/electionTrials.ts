// Data and statistics for Figure16.svelte, which repeats the experiment in Figure 16 of the Raft paper. Each trial
// crashes the leader and measures the time until a new one is elected. All times are in ms.

/** One curve of the chart: the trials with election timeouts between `min` and `max`. */
export interface Series {
  min: number;
  max: number;
  /** The time without a leader in each trial so far, in ascending order. */
  times: number[];
  /** The number of trials to run. */
  targetTrials: number;
  /** Whether the learner added this range, as opposed to a range from the paper. */
  isCustom: boolean;
}

export interface Statistics {
  median: number;
  /** The 99th percentile, or null if there are too few trials. */
  p99: number | null;
  largest: number;
}

/** The timeout ranges in the paper's upper plot, with the results that we read off that plot. */
export const PAPER_RESULTS: readonly { min: number; max: number; figures: Statistics }[] = [
  { min: 150, max: 150, figures: { median: 41104, p99: null, largest: 527964 } },
  { min: 150, max: 151, figures: { median: 1199, p99: 6013, largest: 8231 } },
  { min: 150, max: 155, figures: { median: 287, p99: 1242, largest: 2143 } },
  { min: 150, max: 175, figures: { median: 141, p99: 467, largest: 610 } },
  { min: 150, max: 200, figures: { median: 146, p99: 352, largest: 513 } },
  { min: 150, max: 300, figures: { median: 171, p99: 415, largest: 603 } },
];

/** The time at the chart's right edge. */
export const CHART_MAX_MS = 100_000;

/**
 * Returns the time after which a trial is abandoned. A limit is needed because a cluster never elects a leader if its
 * election timeout is shorter than a round of messages.
 */
export function trialTimeoutMs(s: { max: number }): number {
  return Math.min(CHART_MAX_MS, 500 * s.max);
}

export const MAX_SERIES = 10;

/** Returns an empty series that aims for 1000 trials. As in the paper, a fixed timeout (min = max) gets only 100. */
export function createSeries(min: number, max: number, isCustom: boolean): Series {
  return { min, max, times: [], targetTrials: min === max ? 100 : 1000, isCustom };
}

/** Reports whether a range of timeouts is valid and not yet in the chart. */
export function canAddRange(min: number, max: number, existing: readonly Series[]): boolean {
  return (
    Number.isFinite(min) &&
    Number.isFinite(max) &&
    min >= 4 &&
    max <= 5000 &&
    min <= max &&
    !existing.some((s) => s.min === min && s.max === max)
  );
}

/** Inserts a time into an ascending array. */
export function insertSorted(times: number[], ms: number): void {
  let lo = 0;
  let hi = times.length;
  while (lo < hi) {
    const mid = (lo + hi) >> 1;
    if (times[mid]! <= ms) lo = mid + 1;
    else hi = mid;
  }
  times.splice(lo, 0, ms);
}

/** Returns the q-quantile of ascending times, for q from 0 to 1, or NaN if there are none. */
export function quantile(times: readonly number[], q: number): number {
  return times[Math.max(0, Math.ceil(q * times.length) - 1)] ?? Number.NaN;
}

/** Summarizes ascending times. Returns null if there are none. */
export function computeStatistics(times: readonly number[]): Statistics | null {
  if (times.length === 0) return null;
  return {
    median: quantile(times, 0.5),
    p99: times.length >= 100 ? quantile(times, 0.99) : null,
    largest: times.at(-1)!,
  };
}

/**
 * Returns the cumulative distribution of ascending times as an SVG path. `limit` is the trial timeout. `x` and `y`
 * convert a time and a fraction of the trials to SVG coordinates.
 */
export function cumulativePath(
  times: readonly number[],
  limit: number,
  x: (ms: number) => number,
  y: (share: number) => number,
): string {
  if (times.length === 0) return '';

  const pointCount = Math.min(times.length, 200);
  let path = `M${x(times[0]!).toFixed(1)} ${y(0).toFixed(1)}`;
  for (let k = 1; k <= pointCount; k++) {
    const share = k / pointCount;
    const t = quantile(times, share);
    // The remaining trials were abandoned without a leader, so the curve ends below 100 %.
    if (t >= limit) break;
    path += `L${x(t).toFixed(1)} ${y(share).toFixed(1)}`;
  }
  return path;
}
