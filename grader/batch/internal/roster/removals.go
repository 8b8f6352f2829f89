package roster

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// This file decides which students are removed from the class. The ledger, which is the history of the instructor's
// commands, stores only explicit requests to remove or restore a student. But a command's input files can also bring a
// removed student back, or remove the students whom they don't list. These effects are computed here instead of being
// stored, so that they disappear if the instructor withdraws the files.
//
// A "mention" is one input file's reference to a student. The oldest mention of a student, the "root", holds the
// student's state.

// Refs returns an identifier for each of the student's accounts. To remove the student, store them in
// ledger.Entry.Removed.
func (s *Student) Refs() []ledger.Person {
	if s.Joined != nil {
		return s.Joined
	}
	return []ledger.Person{s.Ref}
}

// findRoot looks up p, an identifier from Student.Refs that the ledger stored. It returns the student's "root
// mention", which is the oldest reference to the student in any input file. It returns nil if the student is unknown.
func (b *builder) findRoot(p *ledger.Person) *mention {
	if m := b.firstMentions[p.Key()]; m != nil {
		return m.root()
	}

	// No file names the student exactly as p does, because the original file was withdrawn or corrected. So search the
	// remaining files. Reject a match with a different user number: that is another student of the same name.
	found := b.people.lookUp(p, byNumber, func(*mention) bool { return true })
	if len(found) == 1 && (p.Number == "" || cmp.Or(found[0].uniqueIDs[string(p.System)], p.Number) == p.Number) {
		return found[0]
	}
	return nil
}

func (b *builder) setRemoved(all []ledger.Person, removed bool) {
	for _, p := range all {
		if m := b.findRoot(&p); m != nil {
			m.removed = removed
		}
	}
}

// restore brings removed students back into the class if they appear in the input files of the ledger entry e. `named`
// lists the students in those files. An entry that was merged in from another results folder restores nobody.
func (b *builder) restore(e *ledger.Entry, named []*mention) {
	b.restored = nil
	if rules := e.Rules(); rules.ListsRestored || rules.GeneratedTables || e.From != nil {
		return
	}

	for _, m := range named {
		if m.root().removed {
			m.root().removed = false
			b.restored = append(b.restored, m)
		}
	}
}

// removeUnnamed does nothing unless e.OnlyThese is set. It then adds every student who is missing from e's input files
// to e.Removed. `named` lists the students in those files.
func (b *builder) removeUnnamed(e *ledger.Entry, named []*mention) {
	if !e.OnlyThese {
		return
	}
	e.OnlyThese = false // build, which is called below, would otherwise recurse forever

	stays := make(map[*mention]bool)
	for _, m := range named {
		stays[m.root()] = true
	}
	mayLeave := func(m *mention) bool { return m.enrolls && !m.root().removed && !stays[m.root()] }
	if !slices.ContainsFunc(b.people.all, mayLeave) {
		return
	}

	// A student also stays if the input contains a teammate's submission. To learn the teams, build the whole roster
	// from the ledger entries up to and including e.
	for _, s := range build(b.log[:b.lastInput+1], b.Options).Students {
		if !s.InLast && !s.Removed {
			e.Removed = append(slices.Clip(e.Removed), s.Refs()...)
		}
	}
}
