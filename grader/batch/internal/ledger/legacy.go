package ledger

// This file preserves the meaning of entries of format 1, which release 47a1d1d5 wrote. Otherwise an upgrade
// would change the grades in an older results folder.

// Legacy reports whether the entry has format 1. Such entries are still interpreted by the rules of the release that
// wrote them.
func (f *Entry) Legacy() bool { return f.Format == 1 }

// correctsBooks reports whether an edited grade book in the entry can replace its earlier version.
func (f *Entry) correctsBooks() bool { return !f.Legacy() }

// dropRestored is called when the entry's whole input is withdrawn. Format 1 stored a list of the removed students
// whom the input enrolled again, and the withdrawal must cancel that list too.
func (f *Entry) dropRestored() { f.Restored = nil }
