// Reads the progress and the backups that earlier releases stored. Version 1 is the progress alone, in localStorage or
// in a file. Version 2 is a backup with the progress of version 1.
//
// Several releases of the website may share one browser's storage, because a tab can stay open for weeks. So a release
// may only add fields to the format, and must preserve the fields that it doesn't know. Any other change needs a
// higher VERSION and a new KEY in progress.ts, because older releases stop writing when they find a higher version.

/** The keys of version 1. They are only read, so that an open tab of an earlier release can still save its progress. */
export const READ_ONLY_KEYS = ['raftlab-progress', 'raftlab-progress-copy'];
/** The key of those keys' texts at their last conversion. Converting them again with later drafts could add exams. */
const CONVERTED_KEY = 'raftlab-progress-converted';

/** Returns the texts of version 1, unless the storage has progress in today's format that already includes them. */
export function readUnconverted(storage: Pick<Storage, 'getItem'>, hasProgress: boolean): string[] {
  const texts = READ_ONLY_KEYS.flatMap((key) => storage.getItem(key) ?? []);
  return hasProgress && texts.join('') === (storage.getItem(CONVERTED_KEY) ?? '') ? [] : texts;
}

/** Records that the stored progress now includes the texts from readUnconverted. */
export function markConverted(storage: Pick<Storage, 'setItem'>, texts: string[]): void {
  if (texts.length > 0) storage.setItem(CONVERTED_KEY, texts.join(''));
}

/** Reports whether an exported file is not a backup, and so has no code. */
export const isProgressOnly = (file: Record<string, unknown>): boolean => file['version'] === 1;

/**
 * Converts the IDs of progress in place. `drafts` has the text of the learner's drafts, if they are known.
 *
 * In versions 1 and 2, an exam stored the IDs of its lab parts, such as "code/election". Later releases marked a pass
 * on the lab's page with "lab/code/election", and a pass in both places with "both/code/election". A rewrite stored
 * "rewrite/code/election". The exams get their own IDs. The lab parts keep theirs, because the learner may have passed
 * them too.
 *
 * `grade progress` follows the same marks. It doesn't read drafts, so every unmarked exam finishes its exercises.
 */
export function upgradeProgress(
  { done, answered }: { done: Set<string>; answered: Record<string, unknown> },
  version: number,
  drafts: string[],
): void {
  if (version >= 3) return;

  for (const [id, oldId] of findPassedExams(done, drafts)) {
    done.add(id);
    if (answered[oldId]) answered[id] = answered[oldId];
  }
  for (const id of [...done].filter(isObsoleteId)) {
    done.delete(id);
    delete answered[id];
  }
}

/** The exams of versions 1 and 2. Each is named after its first part, and follows the exercise with the given number. */
const EXAMS = [
  { parts: ['election'], exercise: 9 },
  { parts: ['agreement'], exercise: 20 },
  { parts: ['persistence', 'partition'], exercise: 24 },
  { parts: ['compaction'], exercise: 26 },
];

const isObsoleteId = (id: string): boolean => /^(lab|both|rewrite)\/code\//.test(id);

/** Returns the new IDs of the exams and rewrites that the learner passed, each with an old ID that has its date. */
function findPassedExams(done: ReadonlySet<string>, drafts: string[]): [id: string, oldId: string][] {
  const hasBegunExercises = [...done].some((id) => id.startsWith('steps/'));

  return EXAMS.flatMap(({ parts, exercise }) => {
    const hasAll = (prefix: string): boolean => parts.every((part) => done.has(prefix + part));
    const [name] = parts;
    const found: [string, string][] = [];
    if (hasAll('rewrite/code/')) found.push([`rewrites/${name}`, `rewrite/code/${name}`]);
    if (!hasBegunExercises || !hasAll('code/')) return found;

    // A pass in the lab is no exam. The earliest releases didn't mark such a pass, so it may be either. If no draft has
    // reached the exercise, the exam stays finished but finishes no exercise, as a rewrite does.
    const isMarked = parts.some((part) => done.has(`lab/code/${part}`) && !done.has(`both/code/${part}`));
    const isUnreached = drafts.length > 0 && !drafts.some((text) => text.includes(`// STEP ${exercise}:`));
    if (!isMarked) found.push([`${isUnreached ? 'rewrites' : 'exams'}/${name}`, `code/${name}`]);
    return found;
  });
}
