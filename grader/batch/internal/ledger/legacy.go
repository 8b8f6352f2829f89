package ledger

// This file handles old ledger entries, whose Format is 1. They must keep their original meaning, or upgrading the
// grader would change the grades in an existing results folder.

// Legacy reports whether the entry has format 1. Such entries are still interpreted by the rules of the release that
// wrote them.
func (e *Entry) Legacy() bool { return e.Format == 1 }

// correctsBooks reports whether a grade book in this entry can count as a corrected version of an earlier grade book,
// and so replace it.
func (e *Entry) correctsBooks() bool { return !e.Legacy() }

// dropRestored is called when the instructor withdraws all files of this entry. Those files may have brought removed
// students back into the class, and an entry of format 1 lists these students in Restored. Clearing the list removes
// the students again.
func (e *Entry) dropRestored() { e.Restored = nil }
