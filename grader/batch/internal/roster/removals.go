package roster

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// This file decides which students are removed from the class. A ledger entry stores only the instructor's explicit
// requests. But a command's input files can also bring a removed student back, or remove the students whom they don't
// list. These effects are computed here instead of being stored, so that withdrawing the files undoes them.

// Refs returns an identifier for each of the student's accounts. To remove the student, store them in
// ledger.Entry.Removed.
func (s *Student) Refs() []ledger.Person {
	if s.Joined != nil {
		return s.Joined
	}
	return []ledger.Person{s.Ref}
}

// findRoot looks up a Student.Ref that was stored in the ledger. It returns the student's root mention, or nil.
func (b *builder) findRoot(p *ledger.Person) *mention {
	if m := b.firstMentions[p.Key()]; m != nil {
		return m.root()
	}

	// The file that named the student in exactly this way was withdrawn or corrected, so search the other files. A
	// match with a different user number is another student of the same name.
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

// restore brings removed students back into the class if the entry's files mention them. `named` lists the mentions in
// those files. An entry that was merged in from another results folder restores nobody.
func (b *builder) restore(e *ledger.Entry, named []*mention) {
	b.restored = nil
	if storesRestored(e) || e.From != nil || isImported(e) {
		return
	}

	for _, m := range named {
		if m.root().removed {
			m.root().removed = false
			b.restored = append(b.restored, m)
		}
	}
}

// removeUnnamed implements Entry.OnlyThese for the entry that was just read. It adds the students who don't appear in
// the entry's input to Entry.Removed.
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

	// Students also stay if the input contains a teammate's attempt. Finding them requires the complete roster as of
	// this entry.
	for _, s := range build(b.log[:b.lastInput+1], b.Options).Students {
		if !s.InLast && !s.Removed {
			e.Removed = append(slices.Clip(e.Removed), s.Refs()...)
		}
	}
}
