// What the learner has done, kept in the browser and exported as a file.
//
// Several releases may share one browser, because a tab can stay open for weeks. So within a
// version, fields are only added, and every release keeps those that it doesn't know. A new
// version is for everything else: older releases then stop writing.

const KEY = 'raftlab-progress';
/** A copy. The first releases write only KEY, and drop what they don't know. */
const BACKUP_KEY = 'raftlab-progress-copy';
/** What was stored under our keys, but could not be read. */
const DAMAGED_KEY = 'raftlab-progress-broken';
const VERSION = 1;
/** Characters of the largest file that is read. */
const MAX_FILE_LENGTH = 400_000;

/** "lesson/task-or-question" of everything done. */
export type CompletedIds = Set<string>;

/** When something was last answered, as 2026-12-23, and how often in a row a review went well since. */
export type ReviewState = [day: string, reviews: number];

/** A quiz: which questions were answered correctly, and how many there were. */
export interface QuizScore {
  day: string;
  right: string[];
  of: number;
}

/** Everything that is kept. */
export interface ProgressData {
  done: CompletedIds;
  answered: Record<string, ReviewState>;
  /** The same quiz before and after the lessons. */
  quiz: { before?: QuizScore; after?: QuizScore };
  /** Fields that this release doesn't know. */
  more: Record<string, unknown>;
}

/** A text that is no progress of ours. `code` picks the message shown. */
export class ProgressError extends Error {
  readonly code: 'foreign' | 'newer' | 'damaged';
  constructor(code: ProgressError['code']) {
    super(code);
    this.code = code;
  }
}

export const emptyProgress = (): ProgressData => ({ done: new Set(), answered: {}, quiz: {}, more: {} });

/** The learner's date. */
export function today(): string {
  const d = new Date();
  return new Date(d.getTime() - d.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

/** Sorts the keys, so that equal objects become equal texts. */
const sortKeys = <T>(o: Record<string, T>): Record<string, T> =>
  Object.fromEntries(Object.entries(o).sort(([a], [b]) => (a < b ? -1 : 1)));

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
const isObject = (o: unknown): o is Record<string, unknown> =>
  typeof o === 'object' && o !== null && !Array.isArray(o);
const isReviewState = (a: unknown): boolean => Array.isArray(a) && isDay(a[0]) && isCount(a[1]);
const isScore = (s: unknown): boolean =>
  isObject(s) &&
  isDay(s['day']) &&
  isCount(s['of']) &&
  Array.isArray(s['right']) &&
  s['right'].every((id) => typeof id === 'string');

/** Reads what is intact of a text, and says whether that is all of it. */
function parseProgress(text: string): { progress: ProgressData; intact: boolean } {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    // Ours, cut short or changed by hand, still says so at its beginning.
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
  return { progress, intact };
}

/** Reads a file that was exported. */
export function decodeProgress(text: string): ProgressData {
  if (text.length > MAX_FILE_LENGTH) throw new ProgressError('foreign');
  const { progress, intact } = parseProgress(text);
  if (!intact) throw new ProgressError('damaged');
  return progress;
}

/** Both together: the later answer counts, the first quiz before, and the last one after. In doubt, b counts. */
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

/** What of the browser's storage is used. */
export type KeyValueStorage = Pick<Storage, 'getItem' | 'setItem'>;

/**
 * Progress in the browser's storage. Where that is refused, it goes on in memory
 * and `trouble` says so. What another tab has done meanwhile is not lost.
 */
export class ProgressStore {
  all = emptyProgress();
  /** Why nothing is kept: the browser refuses to, or a newer release has written, so that this one must not. */
  storageError: '' | 'refused' | 'newer' = '';
  private readonly getStorage: () => KeyValueStorage;

  /** The keeper is asked for each time: even to name localStorage may throw. */
  constructor(getStorage: () => KeyValueStorage) {
    this.getStorage = getStorage;
    this.load();
  }

  /** Takes in what is kept, and puts back what a tab of an older release has dropped. */
  load(): void {
    this.merge(emptyProgress());
  }

  /** Adds what was done today, and keeps it; returns how much was new. */
  add(done: CompletedIds): number {
    this.load();
    const newIds = [...done].filter((id) => !this.all.done.has(id));
    return this.merge({
      ...emptyProgress(),
      done,
      answered: Object.fromEntries(newIds.map((id): [string, ReviewState] => [id, [today(), 0]])),
    });
  }

  /** Adds and keeps; returns how much was newly done. */
  merge(update: ProgressData): number {
    let before = this.all;
    this.storageError = '';
    try {
      const storage = this.getStorage();
      const texts = [KEY, BACKUP_KEY].map((key) => storage.getItem(key));
      for (const text of texts) if (text !== null) before = mergeData(before, recover(text, storage));
      this.all = mergeData(before, update);
      const text = encodeProgress(this.all);
      if (text === encodeProgress(emptyProgress())) return 0;
      if (texts[0] !== text) storage.setItem(KEY, text);
      if (texts[1] !== text) storage.setItem(BACKUP_KEY, text);
    } catch (e) {
      this.all = mergeData(before, update);
      this.storageError = e instanceof ProgressError ? 'newer' : 'refused';
    }
    return this.all.done.size - before.done.size;
  }

  /** Whether a storage event with this key is about progress. */
  static ownsKey(key: string | null): boolean {
    return key === null || key === KEY || key === BACKUP_KEY;
  }
}

/** Reads what is intact of a stored text, and sets the text aside if that is not all. Throws if it is a newer one. */
function recover(text: string, storage: KeyValueStorage): ProgressData {
  let progress = emptyProgress();
  try {
    const found = parseProgress(text);
    if (found.intact) return found.progress;
    ({ progress } = found);
  } catch (e) {
    if (!(e instanceof ProgressError) || e.code === 'newer') throw e;
  }
  const damagedTexts = storage.getItem(DAMAGED_KEY) ?? '';
  if (!damagedTexts.includes(text)) storage.setItem(DAMAGED_KEY, `${damagedTexts}${text}\n`);
  return progress;
}
