package ledger

// This file handles old ledger entries, whose Format is 1. They must keep their original meaning, or upgrading the
// grader would change the grades in an existing results folder.

// Legacy reports whether the entry has format 1. Such entries are still interpreted by the rules of the release that
// wrote them.
func (e *Entry) Legacy() bool { return e.Format == 1 }

// correctsBooks reports whether a grade book in this entry can count as a corrected version of an earlier grade book,
// and so replace it.
func (e *Entry) correctsBooks() bool { return !e.Legacy() }

// dropRestored undoes the return of the students whom this entry's files brought back to the class. It is called when
// the instructor withdraws all of these files. Only an entry of format 1 lists such students, in Restored.
func (e *Entry) dropRestored() { e.Restored = nil }
