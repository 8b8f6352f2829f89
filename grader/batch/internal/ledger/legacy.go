package ledger

// This file preserves the meaning of entries of format 1, which release 47a1d1d5 wrote. Otherwise an upgrade
// would change the grades in an older results folder.

// Legacy reports whether the entry has format 1. Such entries are still interpreted by the rules of the release that
// wrote them.
func (e *Entry) Legacy() bool { return e.Format == 1 }

// correctsBooks reports whether an edited grade book in the entry can replace its earlier version.
func (e *Entry) correctsBooks() bool { return !e.Legacy() }

// dropRestored is called when the entry's whole input is withdrawn. If that input brought removed students back into
// the class, format 1 listed them in Restored. Clearing the list makes them count as removed again.
func (e *Entry) dropRestored() { e.Restored = nil }
