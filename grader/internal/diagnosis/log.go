package diagnosis

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/tape"
)

// A log is a server's log, with the indexes that its messages use.
type log struct {
	known           bool
	base            int64 // the index before the first entry
	terms, commands []int64
}

func (l log) last() int64      { return l.base + int64(len(l.terms)) }
func (l log) has(i int64) bool { return l.base < i && i <= l.last() }

// term returns the term of an entry, or 0 if l doesn't have it.
func (l log) term(i int64) int64 {
	if !l.has(i) {
		return 0
	}
	return l.terms[i-l.base-1]
}

// lacks reports whether an entry is certain to be neither in l nor in its snapshot.
func (l log) lacks(i, term int64) bool {
	return l.known && i > l.base && (i > l.last() || term > 0 && l.term(i) != term)
}

// A layout says where a program keeps its log. The index of the first element in the slice is base plus
// an offset.
type layout struct {
	terms, commands variable
	base            variable // a number, a field of the first element, or "" for 0
	// offsets has one for false, while base is as in a new server, and one for true, after a snapshot. Only
	// those that messages have confirmed are present.
	offsets     map[bool]int64
	newBase     int64
	placeholder bool // a new server's slice has an element
}

// The usual names of a layout's base.
const (
	baseIndex = `(base|includ|snap|offset|first|start|zero|compact|trim).*(index|idx)$`
	baseName  = `base$|offset$|index0|^x$|first$|start$|included?$`
)

// An entryFact is a command that a server has sent. The fact's value is its index.
type entryFact struct {
	fact
	command int64
}

// inferLayout finds the slice that holds the commands which leaders send, and the variable that turns their
// places into their indexes.
func inferLayout(all variables, sent []entryFact) (best layout) {
	for _, terms := range all.like(true, `log.*\[\].*term`, `\[\].*term`) {
		element := "^" + regexp.QuoteMeta(string(terms.List())) + `\[\]`
		bases := slices.Concat(
			all.like(false, baseIndex),
			all.like(true, element+`.*(index|idx)$`),
			all.like(false, baseName), variables{""})
		for _, commands := range all.like(true, element) {
			firsts := firstIndexes(commands, sent)
			if 2*len(firsts) <= len(sent) {
				continue
			}
			for _, base := range bases {
				if l := (layout{terms: terms, commands: commands, base: base}); l.fit(firsts) &&
					len(l.offsets) > len(best.offsets) {
					best = l
				}
			}
		}
	}
	return best
}

// firstIndexes returns the index of a slice's first element, for each command that is in it.
func firstIndexes(commands variable, sent []entryFact) (firsts []fact) {
	for _, e := range sent {
		if place := slices.Index(e.Version(e.server, commands, e.at).Value, e.command); place >= 0 {
			e.value -= int64(place)
			firsts = append(firsts, e.fact)
		}
	}
	return firsts
}

// fit finds the offsets, and reports whether the facts allow this layout.
func (l *layout) fit(firsts []fact) bool {
	f := firsts[0]
	made := f.Versions(f.server, l.commands, f.at)[0]
	l.placeholder, l.offsets = len(made.Value) > 0, map[bool]int64{}
	if h := f.Versions(f.server, l.base, f.at); len(h) > 0 {
		l.newBase = h[0].Element(0)
	}
	for _, compacted := range []bool{false, true} {
		some := slices.DeleteFunc(slices.Clone(firsts), func(f fact) bool { return (f.of(l.base) != l.newBase) != compacted })
		for offset := range int64(2) {
			if agree(some, 95, func(f fact) bool { return f.of(l.base)+offset == f.value }) {
				l.offsets[compacted] = offset
			}
		}
		if _, ok := l.offsets[compacted]; !ok && !compacted && len(some) > 0 {
			return false
		}
	}
	return true
}

// read returns a server's log at a position. compacted says that the server may have dropped entries for a
// snapshot.
func (l *layout) read(t *tape.Tape, server, at int, compacted bool) log {
	terms, commands := t.Version(server, l.terms, at).Value, t.Version(server, l.commands, at).Value
	base := t.Number(server, l.base, at)
	offset, confirmed := l.offsets[base != l.newBase]
	_, followsSnapshots := l.offsets[true]
	if !confirmed || len(terms) != len(commands) || compacted && !followsSnapshots || l.base.IsList() && len(terms) == 0 {
		return log{}
	}
	// The first element may only stand for the snapshot.
	if len(terms) > 0 && (l.placeholder && offset == 0 || commands[0] == 0 && terms[0] <= 0) {
		return log{true, base + offset, terms[1:], commands[1:]}
	}
	return log{true, base + offset - 1, terms, commands}
}
