// The rule that protects the learner's code: before much of it disappears, it becomes a version. The stores of the labs,
// the exercises and the clinic apply it to their changes, so it doesn't matter which key or button deletes the code.
import type { Files } from '../grader/api.ts';
import { recordEdit } from './editTimes.ts';
import { changedFiles, countLost, onlyAddsFiles, sameFiles, sizeOf } from './files.ts';
import { keepNow, type Snapshot, savePending } from './versions.ts';

/** The number of deleted characters, without white space, that is worth a version: about four lines of Go. */
export const LARGE_DELETION = 100;

/** The length of the shortest answer that is worth a version. Anything shorter is a word that the learner is correcting. */
const SHORTEST_ANSWER = 20;

/** Returns the code that the learner has written for each task, without the provided code. The keys are arbitrary. */
export type AnswerFinder = (files: Files) => Files;

/** Reports whether more than half of any answer has disappeared. */
const losesAnswer = (before: Files, after: Files): boolean =>
  Object.entries(before).some(([name, answer]) => {
    const length = answer.replace(/\s/g, '').length;
    return (
      length >= SHORTEST_ANSWER && countLost({ [name]: answer }, { [name]: after[name] ?? '' }) > length / 2
    );
  });

/** Reports whether the code became shorter. White space only breaks a tie, because formatting can remove a lot of it. */
function hasShrunk(before: Files, after: Files): boolean {
  const length = (text = ''): number => text.replace(/\s/g, '').length;
  const growth = (name: string): number => length(after[name]) - length(before[name]);
  const total = changedFiles(before, after).reduce((sum, name) => sum + growth(name), 0);
  return total === 0 ? sizeOf(after) < sizeOf(before) : total < 0;
}

/** Watches the changes that one page makes. A store must report each change before it writes the new code. */
export class LossGuard {
  /** The code after the last edit. */
  private latest: Files = {};
  /** The code from before it began to shrink. A held Backspace key deletes much, although each of its edits is small. */
  private longest: Files = {};

  constructor() {
    void savePending();
  }

  /** Reports a change in the editor. The editor's undo is enough for a small deletion, unless it is most of an answer. */
  edit(before: Snapshot, after: Files, answersIn: AnswerFinder = () => ({})): void {
    recordEdit(before.scope);

    // The page has switched to other code, such as another draft.
    if (!sameFiles(this.latest, before.files)) this.longest = before.files;
    this.latest = after;

    const answers = answersIn(after);
    const endangered = [before.files, this.longest].find(
      (files) => countLost(files, after) >= LARGE_DELETION || losesAnswer(answersIn(files), answers),
    );
    if (endangered) keepNow({ ...before, files: endangered }, 'deletion');
    if (endangered || !hasShrunk(this.longest, after)) this.longest = after;
  }

  /** Reports a change that the editor can't undo. It needs a version however small it is, unless it only adds files. */
  replace(before: Snapshot, after: Files): void {
    if (onlyAddsFiles(before.files, after)) return;
    recordEdit(before.scope);
    keepNow(before, 'edit');
  }
}
