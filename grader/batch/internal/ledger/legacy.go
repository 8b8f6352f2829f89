package ledger

// This file has the rules for facts of format 1, which release 47a1d1d5 wrote. Without them, an upgrade would
// change the grades in an older results folder.

// Legacy reports whether the fact has format 1. That release gave some inputs another meaning, which they keep.
func (f *Entry) Legacy() bool { return f.Format == 1 }

// correctsBooks reports whether an edited grade book in the fact can replace its earlier version.
func (f *Entry) correctsBooks() bool { return !f.Legacy() }

// dropRestored is for a fact whose whole input is withdrawn. Format 1 stored whom that input brought back, and
// the list must not outlive it.
func (f *Entry) dropRestored() { f.Restored = nil }
