package roles

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// A Log is a server's log, with the indexes that its messages use. The zero value is unknown.
type Log struct {
	Known    bool
	Base     int64 // the index before the first entry
	Terms    []int64
	commands []int64
}

// Last returns the index of the last entry.
func (l Log) Last() int64 { return l.Base + int64(len(l.Terms)) }

// Has reports whether an index is in the log, and not in its snapshot.
func (l Log) Has(i int64) bool { return l.Base < i && i <= l.Last() }

// Term returns the term of an entry, or 0 if l doesn't have it.
func (l Log) Term(i int64) int64 {
	if !l.Has(i) {
		return 0
	}
	return l.Terms[i-l.Base-1]
}

// Command returns the command of an entry that l has. See CommandNumber.
func (l Log) Command(i int64) int64 { return l.commands[i-l.Base-1] }

// Find returns the first index of a command.
func (l Log) Find(command int64) (i int64, found bool) {
	place := slices.Index(l.commands, command)
	return l.Base + 1 + int64(place), place >= 0
}

// Lacks reports whether an entry is certain to be neither in l nor in its snapshot. Term 0 stands for any.
func (l Log) Lacks(i, term int64) bool {
	differs := term > 0 && l.Term(i) != term
	return l.Known && i > l.Base && (i > l.Last() || differs)
}

// A Layout says where a program keeps its log. The index of the first element in the slice is Base plus
// an offset.
type Layout struct {
	Base            variable // a number, a field of the first element, or "" for 0
	terms, commands variable
	// offsets has one for false, while Base is as in a new server, and one for true, after a snapshot. Only
	// those that messages have confirmed are present.
	offsets     map[bool]int64
	initialBase int64
	placeholder bool // a new server's slice has an element
}

// inferLayout finds the slice that holds the commands which leaders send, and the variable that turns their
// places into their indexes. termField is the field that has an entry's term in messages, or "".
func inferLayout(all variables, sent []entrySample, termField string) (best Layout) {
	patterns := EntryTermNames.likely
	if termField != "" {
		field := `\[\]\.` + regexp.QuoteMeta(termField) + "$"
		patterns = slices.Concat([]string{"log.*" + field, field}, patterns)
	}
	for _, terms := range all.lists(patterns...) {
		element := "^" + regexp.QuoteMeta(string(terms.List())) + `\[\]`
		bases := slices.Concat(all.numbers(baseIndex), all.lists(element+`.*(index|idx)$`), all.numbers(baseName), variables{""})
		for _, commands := range all.lists(element) {
			firsts := firstIndexes(commands, sent)
			if 2*len(firsts) <= len(sent) {
				continue
			}
			for _, base := range bases {
				l, ok := fitOffsets(Layout{terms: terms, commands: commands, Base: base}, firsts)
				if ok && len(l.offsets) > len(best.offsets) {
					best = l
				}
			}
		}
	}
	return best
}

// firstIndexes returns the index of a slice's first element, for each command that is in it.
func firstIndexes(commands variable, sent []entrySample) (firsts []sample) {
	for _, e := range sent {
		if place := slices.Index(e.Version(e.server, commands, e.at).Value, e.command); place >= 0 {
			e.value -= int64(place)
			firsts = append(firsts, e.sample)
		}
	}
	return firsts
}

// fitOffsets returns a layout with its offsets, and reports whether the samples allow it.
func fitOffsets(l Layout, firsts []sample) (Layout, bool) {
	f := firsts[0]
	initial := f.Versions(f.server, l.commands, f.at)[0]
	l.placeholder = len(initial.Value) > 0
	l.offsets = map[bool]int64{}
	if h := f.Versions(f.server, l.Base, f.at); len(h) > 0 {
		l.initialBase = h[0].Element(0)
	}
	groups := map[bool][]sample{}
	for _, s := range firsts {
		compacted := s.valueOf(l.Base) != l.initialBase
		groups[compacted] = append(groups[compacted], s)
	}
	for compacted, group := range groups {
		for offset := range int64(2) {
			if agree(group, minBaseAgreement, func(s sample) bool { return s.valueOf(l.Base)+offset == s.value }) {
				l.offsets[compacted] = offset
			}
		}
	}
	_, ok := l.offsets[false]
	return l, ok || len(groups[false]) == 0
}

// Read returns a server's log at a position. compacted says that the server may have dropped entries for a
// snapshot.
func (l *Layout) Read(t *exectrace.Trace, server, at int, compacted bool) Log {
	terms, commands := t.Version(server, l.terms, at).Value, t.Version(server, l.commands, at).Value
	base := t.Number(server, l.Base, at)
	offset, confirmed := l.offsets[base != l.initialBase]
	_, followsSnapshots := l.offsets[true]
	switch {
	case !confirmed, compacted && !followsSnapshots:
		return Log{}
	case len(terms) != len(commands): // the server is in the middle of a change
		return Log{}
	case len(terms) == 0 && l.Base.IsList():
		return Log{}
	case len(terms) > 0 && l.isPlaceholder(offset, terms[0], commands[0]):
		return Log{true, base + offset, terms[1:], commands[1:]}
	}
	return Log{true, base + offset - 1, terms, commands}
}

// isPlaceholder reports whether the first element of the slice only stands for the snapshot.
func (l *Layout) isPlaceholder(offset, term, command int64) bool {
	empty := command == 0 && term <= 0
	return empty || (l.placeholder && offset == 0)
}
