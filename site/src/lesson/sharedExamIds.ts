// Converts the IDs of progress versions 1 and 2, in which an exam stored the IDs of its lab parts, such as
// "code/election". Later releases marked a pass on the lab's page with "lab/code/election", and a pass in both places
// with "both/code/election". A rewrite stored "rewrite/code/election".
// `grade progress` follows the same marks. It doesn't read drafts, so every unmarked exam finishes its exercises.

/** The exams of those versions. Each is named after its first part, and follows the exercise with the given number. */
const EXAMS = [
  { parts: ['election'], exercise: 9 },
  { parts: ['agreement'], exercise: 20 },
  { parts: ['persistence', 'partition'], exercise: 24 },
  { parts: ['compaction'], exercise: 26 },
];

export const isObsoleteId = (id: string): boolean => /^(lab|both|rewrite)\/code\//.test(id);

/**
 * Returns the new IDs of the exams and rewrites that the learner passed, each with an old ID that has its date.
 * `drafts` has the text of the learner's drafts, if they are known.
 */
export function findPassedExams(done: ReadonlySet<string>, drafts: string[]): [id: string, oldId: string][] {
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
