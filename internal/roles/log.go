package roles

// This file finds out how a program stores its log, and reads the log from an execution trace. Programs differ in
// whether the slice begins with a placeholder entry, and in how they map log indexes to slice indexes after a
// snapshot.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A Log is a server's Raft log at one point of a run. It uses the same log indexes as the program's RPCs. The zero
// value means that the log could not be read.
type Log struct {
	Known    bool
	Base     int64 // the index before the first entry
	Terms    []int64
	commands []int64
}

// Last returns the index of the last entry.
func (l Log) Last() int64 { return l.Base + int64(len(l.Terms)) }

// Has reports whether the log contains an entry with index i. Entries that a snapshot has replaced don't count.
func (l Log) Has(i int64) bool { return l.Base < i && i <= l.Last() }

// Term returns the term of the entry with index i, or 0 if the log doesn't contain that entry.
func (l Log) Term(i int64) int64 {
	if !l.Has(i) {
		return 0
	}
	return l.Terms[i-l.Base-1]
}

// Command returns the command at index i, encoded by CommandNumber. l.Has(i) must be true.
func (l Log) Command(i int64) int64 { return l.commands[i-l.Base-1] }

// Matches reports whether both logs contain an entry with index i, and give it the same term.
func (l Log) Matches(other Log, i int64) bool {
	return l.Has(i) && other.Has(i) && l.Term(i) == other.Term(i)
}

// Find returns the index of the first entry that contains command.
func (l Log) Find(command int64) (i int64, found bool) {
	place := slices.Index(l.commands, command)
	return l.Base + 1 + int64(place), place >= 0
}

// Lacks reports whether the entry with index i and the given term is certainly missing from both l and its snapshot.
// Term 0 matches any term.
func (l Log) Lacks(i, term int64) bool {
	differs := term > 0 && l.Term(i) != term
	return l.Known && i > l.Base && (i > l.Last() || differs)
}

// A Layout describes how a program stores its log in a slice. The log index of the slice's first element is the value
// of Base plus an offset of 0 or 1.
type Layout struct {
	// Base is the variable that tells where the log begins. It is a number such as "lastIncludedIndex", or a field of
	// the first entry such as "log[].Index". If the program has no such variable, Base is "" and reads as 0.
	Base            variable
	terms, commands variable // such as "log[].Term" and "log[].Command"

	// offsets[false] is the offset while Base has its initial value, and offsets[true] is the offset after a snapshot
	// changed Base. An offset is in the map only if the log indexes in the program's messages confirmed it.
	offsets     map[bool]int64
	initialBase int64 // the value of Base in a new server
	placeholder bool  // a new server's slice begins with a dummy entry
}

// inferLayout finds the log, which is the slice that contains the commands that leaders sent. It also finds the
// variable that converts slice indexes to log indexes. termField is the name of an entry's term field in messages, or
// "" if unknown.
func inferLayout(all variables, sent []entrySample, termField string) (best Layout) {
	patterns := EntryTermNames.likely
	if termField != "" {
		field := `\[\]\.` + regexp.QuoteMeta(termField) + "$"
		patterns = slices.Concat([]string{"log.*" + field, field}, patterns)
	}

	for _, terms := range all.lists(patterns...) {
		element := "^" + regexp.QuoteMeta(string(terms.List())) + `\[\]`
		bases := slices.Concat(
			all.numbers(baseIndex), all.lists(element+`.*(index|idx)$`), all.numbers(baseName), variables{""})
		for _, commands := range all.lists(element) {
			firsts := firstIndexes(commands, sent)
			if 2*len(firsts) <= len(sent) {
				// This field lacks at least half of the sent commands, so it isn't the command field.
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

// firstIndexes works out at which log index a leader's slice begins, once for each sent entry that it finds in the
// slice. For example, if the entry with log index 12 is element 2, it returns a sample with the value 10.
func firstIndexes(commands variable, sent []entrySample) (firsts []sample) {
	for _, e := range sent {
		if place := slices.Index(e.Version(e.server, commands, e.at).Value, e.command); place >= 0 {
			e.value -= int64(place)
			firsts = append(firsts, e.sample)
		}
	}
	return firsts
}

// fitOffsets finds out whether the log's slice begins at the log index l.Base or l.Base+1, and stores that 0 or 1 in
// l.offsets. `firsts` holds the indexes at which the slice was observed to begin. It reports false if neither offset
// fits the observations from before the first snapshot.
func fitOffsets(l Layout, firsts []sample) (Layout, bool) {
	f := firsts[0]
	initial := f.Versions(f.server, l.commands, f.at)[0]
	if len(initial.Value) > 1 {
		return l, false // the slice has unused elements, so its length doesn't tell where the log ends
	}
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

// Read returns a server's log at index `at` of the execution trace. Pass true for `compacted` if the server may have
// discarded entries for a snapshot.
func (l *Layout) Read(t *exectrace.Trace, server, at int, compacted bool) Log {
	terms := t.Version(server, l.terms, at).Value
	commands := t.Version(server, l.commands, at).Value
	base := t.Number(server, l.Base, at)
	offset, confirmed := l.offsets[base != l.initialBase]
	_, followsSnapshots := l.offsets[true]

	switch {
	case !confirmed, compacted && !followsSnapshots:
		return Log{}
	case len(terms) != len(commands): // the server is in the middle of a change
		return Log{}
	case len(terms) == 0 && l.Base.IsList(): // there is no first element to read the base from
		return Log{}
	case len(terms) > 0 && l.isPlaceholder(offset, terms[0], commands[0]):
		return Log{Known: true, Base: base + offset, Terms: terms[1:], commands: commands[1:]}
	}
	return Log{Known: true, Base: base + offset - 1, Terms: terms, commands: commands}
}

// isPlaceholder reports whether the slice's first element, which has the given term and command, is a dummy entry for
// index 0 or for the snapshot.
func (l *Layout) isPlaceholder(offset, term, command int64) bool {
	empty := command == 0 && term <= 0
	return empty || (l.placeholder && offset == 0)
}
