// Stores the learner's progress in localStorage, and encodes it for backups (backup.ts).
// Before you change the format, read the rules in progress.stored.ts.
import { readDrafts } from '../storage/draftStore.ts';
import { isObject } from '../storage/files.ts';
import { markConverted, READ_ONLY_KEYS, readUnconverted, upgradeProgress } from './progress.stored.ts';

const KEY = 'raftlab-progress-3';
/** The key under which unreadable progress is saved before it is overwritten. */
const DAMAGED_KEY = 'raftlab-progress-broken';
/** The format's version, which backups share. */
const VERSION = 3;
/** The maximum length of an imported file, in characters. */
const MAX_FILE_LENGTH = 400_000;

/** The IDs of all completed work, such as "LESSON/TASK", "LESSON/QUESTION" or "code/election". */
export type CompletedIds = Set<string>;

/**
 * The spaced-repetition state of a question: the date of its last answer, such as 2026-12-23, and the number of
 * consecutive correct reviews.
 */
export type ReviewState = [day: string, reviews: number];

/** The result of taking the quiz once. */
export interface QuizScore {
  day: string;
  /** The IDs of the questions that were answered correctly. */
  right: string[];
  /** The total number of questions. */
  of: number;
}

/** The learner's complete progress. */
export interface ProgressData {
  done: CompletedIds;
  /** The spaced-repetition state of each question. The keys are the same IDs as in the field `done`. */
  answered: Record<string, ReviewState>;
  /** The results of the quiz, which the learner takes before and after the lessons. */
  quiz: { before?: QuizScore; after?: QuizScore };
  /** Fields that this release doesn't know. They are written back unchanged. */
  more: Record<string, unknown>;
}

/**
 * Thrown for a text that can't be read as progress. The text is not a progress file at all ('foreign'), has a higher
 * format version ('newer'), or has invalid contents ('damaged').
 */
export class ProgressError extends Error {
  readonly code: 'foreign' | 'newer' | 'damaged';
  constructor(code: ProgressError['code']) {
    super(code);
    this.code = code;
  }
}

export const emptyProgress = (): ProgressData => ({ done: new Set(), answered: {}, quiz: {}, more: {} });

/** Returns today's date in the learner's time zone, as YYYY-MM-DD. */
export function today(): string {
  const d = new Date();
  return new Date(d.getTime() - d.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

/** Returns a copy with sorted keys, so that equal objects give equal JSON. */
const sortKeys = <T>(o: Record<string, T>): Record<string, T> =>
  Object.fromEntries(Object.entries(o).sort(([a], [b]) => (a < b ? -1 : 1)));

/** Returns the JSON that is used both for localStorage and for exported files. */
export function encodeProgress({ done, answered, quiz, more }: ProgressData): string {
  const { before, after } = quiz;
  const file = {
    raftlab: 'progress',
    version: VERSION,
    done: [...done].sort(),
    answered: sortKeys(answered),
    quiz: { before, after, ...sortKeys(quiz) },
    ...sortKeys(more),
  };
  return `${JSON.stringify(file, null, 1)}\n`;
}

const isId = (s: unknown): boolean => typeof s === 'string' && /^[\w.-]+(\/[\w.-]+)+$/.test(s);
const isDay = (s: unknown): boolean =>
  typeof s === 'string' && /^\d{4}-\d\d-\d\d$/.test(s) && !Number.isNaN(Date.parse(s));
const isCount = (n: unknown): boolean => Number.isSafeInteger(n) && (n as number) >= 0;
const isReviewState = (a: unknown): boolean => Array.isArray(a) && isDay(a[0]) && isCount(a[1]);
const isScore = (s: unknown): boolean =>
  isObject(s) &&
  isDay(s['day']) &&
  isCount(s['of']) &&
  Array.isArray(s['right']) &&
  s['right'].every((id) => typeof id === 'string');

/**
 * Parses progress and skips invalid entries. `intact` is false if anything was skipped. Throws a ProgressError if the
 * text as a whole is unusable. `drafts` has the text of the learner's drafts, for upgradeProgress.
 */
function parseProgress(text: string, drafts: string[]): { progress: ProgressData; intact: boolean } {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    // A progress file that was truncated or badly edited can still be recognized by its first field.
    throw new ProgressError(/^\s*\{\s*"raftlab"\s*:\s*"progress"/.test(text) ? 'damaged' : 'foreign');
  }

  if (!isObject(file) || file['raftlab'] !== 'progress') throw new ProgressError('foreign');
  const { raftlab: _, version, done, answered = {}, quiz = {}, ...more } = file;
  if (typeof version !== 'number' || !(version >= 1)) throw new ProgressError('damaged');
  if (version > VERSION) throw new ProgressError('newer');

  let intact = Array.isArray(done) && isObject(answered) && isObject(quiz);
  const noteValidity = (ok: boolean): boolean => {
    intact &&= ok;
    return ok;
  };
  const validEntries = (o: unknown, ok: (id: string, v: unknown) => boolean): Record<string, unknown> =>
    Object.fromEntries(Object.entries(isObject(o) ? o : {}).filter(([id, v]) => noteValidity(ok(id, v))));

  const progress = {
    done: new Set(Array.isArray(done) ? done.filter((id) => noteValidity(isId(id))) : []),
    answered: validEntries(answered, (id, a) => isId(id) && isReviewState(a)),
    quiz: validEntries(quiz, (when, s) => (when !== 'before' && when !== 'after') || isScore(s)),
    more,
  } as ProgressData;
  upgradeProgress(progress, version, drafts);
  return { progress, intact };
}

/** Parses an exported file. Throws a ProgressError unless the whole file is valid. */
export function decodeProgress(text: string, drafts: string[] = []): ProgressData {
  const { progress, intact } = parseProgress(text, drafts);
  if (text.length > MAX_FILE_LENGTH) throw new ProgressError('foreign');
  if (!intact) throw new ProgressError('damaged');
  return progress;
}

/**
 * Returns the union of two sets of progress. Conflicts are resolved as follows, and `b` wins any tie:
 *
 * - For a question, the later answer wins. If both are from the same day, the lower count of correct reviews wins.
 * - For the quiz before the lessons, the earlier result wins. For the quiz after them, the later result wins.
 */
function mergeData(a: ProgressData, b: ProgressData): ProgressData {
  const answered = { ...a.answered, ...b.answered };
  for (const [id, fromA] of Object.entries(a.answered)) {
    const fromB = answered[id]!;
    if (fromA[0] > fromB[0] || (fromA[0] === fromB[0] && fromA[1] < fromB[1])) answered[id] = fromA;
  }

  const quiz = { ...a.quiz, ...b.quiz };
  if (a.quiz.before && a.quiz.before.day < quiz.before!.day) quiz.before = a.quiz.before;
  if (a.quiz.after && a.quiz.after.day > quiz.after!.day) quiz.after = a.quiz.after;

  return { done: new Set([...a.done, ...b.done]), answered, quiz, more: { ...a.more, ...b.more } };
}

/** The part of the localStorage interface that ProgressStore needs. */
export type KeyValueStorage = Pick<Storage, 'getItem' | 'setItem'>;

/**
 * Keeps the progress in the browser's storage. Every write first merges in the stored data, so progress from other
 * tabs is not lost. If the storage is unusable, the store works in memory and sets storageError.
 */
export class ProgressStore {
  all = emptyProgress();
  /**
   * The reason why progress is not being saved, or ''. 'refused' means that the browser denied access. 'newer' means
   * that the stored data has a higher format version, and must not be overwritten.
   */
  storageError: '' | 'refused' | 'newer' = '';
  private readonly getStorage: () => KeyValueStorage;

  /** Takes a function rather than the storage itself, because merely accessing `localStorage` can throw. */
  constructor(getStorage: () => KeyValueStorage) {
    this.getStorage = getStorage;
    this.load();
  }

  /** Reads the stored progress, including any that other tabs have added. */
  load(): void {
    this.merge(emptyProgress());
  }

  /** Marks IDs as completed today, and saves. Returns the number of IDs that were not completed before. */
  add(done: CompletedIds): number {
    this.load();
    const newIds = [...done].filter((id) => !this.all.done.has(id));
    return this.merge({
      ...emptyProgress(),
      done,
      answered: Object.fromEntries(newIds.map((id): [string, ReviewState] => [id, [today(), 0]])),
    });
  }

  /** Merges `update` into the progress, and saves. Returns the number of IDs that were not completed before. */
  merge(update: ProgressData): number {
    let before = this.all;
    this.storageError = '';

    try {
      const storage = this.getStorage();
      const stored = storage.getItem(KEY);
      const unconverted = readUnconverted(storage, stored !== null);
      for (const text of [...unconverted, stored])
        if (text !== null) before = mergeData(before, recover(text, storage));
      this.all = mergeData(before, update);

      const text = encodeProgress(this.all);
      if (text === encodeProgress(emptyProgress())) return 0;
      if (stored !== text) storage.setItem(KEY, text);
      markConverted(storage, unconverted);
    } catch (e) {
      this.all = mergeData(before, update);
      this.storageError = e instanceof ProgressError ? 'newer' : 'refused';
    }

    return this.all.done.size - before.done.size;
  }

  /** Reports whether a storage event with this key affects the progress. Null means that the storage was cleared. */
  static ownsKey(key: string | null): boolean {
    return key === null || key === KEY || READ_ONLY_KEYS.includes(key);
  }
}

/**
 * Returns the valid parts of a stored text. The caller may overwrite the text, so a damaged text is preserved
 * under DAMAGED_KEY. Throws a ProgressError if the text has a higher format version.
 */
function recover(text: string, storage: KeyValueStorage): ProgressData {
  let progress = emptyProgress();
  try {
    const found = parseProgress(text, [...readDrafts(storage).values()]);
    if (found.intact) return found.progress;
    progress = found.progress;
  } catch (e) {
    if (!(e instanceof ProgressError) || e.code === 'newer') throw e;
  }

  const damagedTexts = storage.getItem(DAMAGED_KEY) ?? '';
  if (!damagedTexts.includes(text)) storage.setItem(DAMAGED_KEY, `${damagedTexts}${text}\n`);
  return progress;
}
