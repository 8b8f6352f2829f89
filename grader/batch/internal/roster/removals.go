package roster

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// A fact stores only what the instructor asked for. Whom an input brings back or leaves out is derived here,
// so that a withdrawn file leaves no trace.

// Refs returns the persons that a fact must remove to remove the student.
func (s *Student) Refs() []ledger.Person {
	if s.Joined != nil {
		return s.Joined
	}
	return []ledger.Person{s.Ref}
}

// findRoot returns the student whom a Ref means, or nil.
func (b *builder) findRoot(p *ledger.Person) *mention {
	if m := b.firstMentions[p.Key()]; m != nil {
		return m.root()
	}
	// The file that named the student in this way is withdrawn or corrected. A namesake has another number.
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

// restore brings back the removed students whom a command's files name. A merge brings back nobody.
func (b *builder) restore(f *ledger.Entry, named []*mention) {
	b.restored = nil
	if storesRestored(f) || f.From != nil || isImported(f) {
		return
	}
	for _, m := range named {
		if m.root().removed {
			m.root().removed, b.restored = false, append(b.restored, m)
		}
	}
}

// removeUnnamed turns the OnlyThese of the last fact into removals.
func (b *builder) removeUnnamed(f *ledger.Entry, named []*mention) {
	if !f.OnlyThese {
		return
	}
	f.OnlyThese = false // or the call of build below would come here again
	stays := make(map[*mention]bool)
	for _, m := range named {
		stays[m.root()] = true
	}
	if !slices.ContainsFunc(b.people.all, func(m *mention) bool { return m.enrolls && !m.root().removed && !stays[m.root()] }) {
		return
	}
	// Those who share a teammate's attempt stay too, so this takes the whole class of that time.
	for _, s := range build(b.log[:b.lastInput+1], b.Options).Students {
		if !s.InLast && !s.Removed {
			f.Removed = append(slices.Clip(f.Removed), s.Refs()...)
		}
	}
}
