// A verdict is true only of the code and the tests that it came from, which together are its subject. Every coding page
// stores a verdict with its subject, and asks `standingOf` whether to show it.
import type { Files } from '../grader/api.ts';
import { sameFiles } from '../storage/files.ts';

export interface Subject {
  /** The code. It is absent for a module that was compiled elsewhere, which no edit on the page can change. */
  files?: Files;
  /** Identifies the chosen tests, with all settings that can change their result. */
  selection: string;
}

/**
 * The relation of a stored verdict to a page's present state:
 *
 * - 'current': the verdict is about this code and these tests. That is true again after an edit is undone.
 * - 'edited': the code has changed. The page claims no pass. It keeps the explanation of a failure, because the learner
 *   is repairing it, and says that the code has changed.
 * - 'unrelated': there is no verdict, or it is about other tests. The page shows nothing of it.
 */
export type Standing = 'current' | 'edited' | 'unrelated';

export function standingOf(tested: Subject | undefined, present: Required<Subject>): Standing {
  if (tested?.selection !== present.selection) return 'unrelated';
  return !tested.files || sameFiles(tested.files, present.files) ? 'current' : 'edited';
}
