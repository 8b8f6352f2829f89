package raft

import (
	"iter"
	"slices"
)

// Entry is one command in the log.
type Entry struct {
	Term    int
	Command any
}

// Log holds the entries after the snapshot. Entries[0] stands for the snapshot's last entry, whose index is Base.
type Log struct {
	Base    int
	Entries []Entry
}

func (l *Log) last() int { return l.Base + len(l.Entries) - 1 }

func (l *Log) term(index int) int { return l.Entries[index-l.Base].Term }

// between yields the entries from first to last, with their indexes.
func (l *Log) between(first, last int) iter.Seq2[int, Entry] {
	return func(yield func(int, Entry) bool) {
		for index := first; index <= last; index++ {
			if !yield(index, l.Entries[index-l.Base]) {
				return
			}
		}
	}
}

// backward yields the index and the term of each entry after the snapshot, starting at `from`.
func (l *Log) backward(from int) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		for index := from; index > l.Base; index-- {
			if !yield(index, l.term(index)) {
				return
			}
		}
	}
}

// collect converts the entries from first to last into a new slice.
func (l *Log) collect[T any](first, last int, convert func(int, Entry) T) []T {
	var list []T
	for index, e := range l.between(first, last) {
		list = append(list, convert(index, e))
	}
	return list
}

// compact drops the entries up to index. The later entries stay only if the log agrees with the snapshot.
func (l *Log) compact(index, term int) {
	var rest []Entry
	if index <= l.last() && l.term(index) == term {
		rest = l.Entries[index-l.Base+1:]
	}
	l.Entries = slices.Concat([]Entry{{Term: term}}, rest)
	l.Base = index
}
