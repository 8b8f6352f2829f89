package raft

// raftLog holds the log entries that follow the snapshot.
//
// Elements of entries are never overwritten. After a truncation, append copies
// to a new array. Messages and effects can therefore share entries without
// copying them.
type raftLog struct {
	// base is the last entry that the snapshot covers, or {0, 0} without a
	// snapshot. It never moves back. base.Index <= applied <= commit <= last().
	base position
	// entries[i].Index == base.Index+1+i. Terms never decrease.
	entries []Entry
	// saved is the last entry that Effects returned to be saved. A truncation
	// moves it back.
	saved uint64
	// commit is commitIndex and applied is lastApplied (Figure 2). Neither
	// decreases.
	commit  uint64
	applied uint64
	// unsafe is true if Config.Unsafe turns off a safety rule. Committed entries
	// can then be removed, and commit can decrease.
	unsafe bool
}

// position is the index and term of a log entry.
type position struct {
	Index, Term uint64
}

// upToDate reports whether a log ending at p is at least as up-to-date as one
// ending at q (section 5.4.1).
func (p position) upToDate(q position) bool {
	return p.Term > q.Term || (p.Term == q.Term && p.Index >= q.Index)
}

func (l *raftLog) last() uint64 { return l.base.Index + uint64(len(l.entries)) }

func (l *raftLog) end() position {
	if n := len(l.entries); n > 0 {
		return position{l.entries[n-1].Index, l.entries[n-1].Term}
	}
	return l.base
}

// term returns the term of the entry at index. It returns false if the log does
// not contain the entry.
func (l *raftLog) term(index uint64) (uint64, bool) {
	switch {
	case index == l.base.Index:
		return l.base.Term, true
	case index < l.base.Index || index > l.last():
		return 0, false
	}
	return l.entries[index-l.base.Index-1].Term, true
}

func (l *raftLog) matches(p position) bool {
	term, ok := l.term(p.Index)
	return ok && term == p.Term
}

// slice returns the entries from..to, both included, without copying them.
func (l *raftLog) slice(from, to uint64) []Entry {
	i, j := from-l.base.Index-1, to-l.base.Index
	return l.entries[i:j:j]
}

// batch returns the entries starting at from that fit into one message: at most
// maxBytes of data, but at least one entry.
func (l *raftLog) batch(from uint64, maxBytes int) []Entry {
	i := from - l.base.Index - 1
	rest := l.entries[i:]
	n, size := 0, 0
	for n < len(rest) {
		size += len(rest[n].Data)
		if n > 0 && size > maxBytes {
			break
		}
		n++
	}
	return rest[:n:n]
}

// truncate removes the entry at index and all entries after it (section 5.3). It
// panics rather than remove a committed entry, because continuing would hide a
// violation of Leader Completeness.
func (l *raftLog) truncate(index uint64) {
	if index <= l.commit && l.unsafe {
		l.commit = index - 1
	}
	if index <= l.commit {
		panic("raft: the leader lacks a committed entry, which violates Leader Completeness (section 5.4.3)")
	}
	n := index - l.base.Index - 1
	l.entries = l.entries[:n:n]
	l.saved = min(l.saved, index-1)
}

// conflict returns the offset of the first of entries that is missing from the
// log or has a different term there. It returns len(entries) if there is none.
func (l *raftLog) conflict(entries []Entry) int {
	for i := range entries {
		if !l.matches(position{entries[i].Index, entries[i].Term}) {
			return i
		}
	}
	return len(entries)
}

// lastAtMost returns the last position at or before index with a term of at most
// term, or base if there is none. Both the leader and the follower use it to skip
// conflicting terms (end of section 5.3).
func (l *raftLog) lastAtMost(index, term uint64) position {
	for i := min(index, l.last()); i > l.base.Index; i-- {
		if t := l.entries[i-l.base.Index-1].Term; t <= term {
			return position{i, t}
		}
	}
	return l.base
}

// compact drops the entries up to p (section 7). The new array has room for as
// many entries as were dropped, since the next compaction is likely to come after
// about as many.
func (l *raftLog) compact(p position) {
	n := p.Index - l.base.Index
	rest := l.entries[n:]
	l.entries, l.base = append(make([]Entry, 0, uint64(len(rest))+n), rest...), p
}

// append adds entries at the end. It doubles the array when it is full, because
// the built-in append grows large slices more slowly and so copies more often.
func (l *raftLog) append(entries ...Entry) {
	if n := len(l.entries) + len(entries); n > cap(l.entries) {
		l.entries = append(make([]Entry, 0, max(64, 2*n)), l.entries...)
	}
	l.entries = append(l.entries, entries...)
}

// reset empties the log. A snapshot covers everything up to p.
func (l *raftLog) reset(p position) {
	*l = raftLog{base: p, saved: p.Index, commit: p.Index, applied: p.Index, unsafe: l.unsafe}
}
