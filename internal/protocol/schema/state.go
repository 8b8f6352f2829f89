package schema

import "slices"

// A State is the decoded persistent state of a server, without its snapshot. The zero value is an empty disk.
type State struct {
	Entries []Entry
	Opaque  bool // some data could not be decoded, so Entries may be incomplete
	// IsLog is true if Entries is exactly the log, in order and with its terms. The first element may be a placeholder.
	IsLog bool

	numbers    []Field // the values outside of the log; it is unknown which are the term and the vote
	voteHidden bool    // the program may encode the vote as something other than a plain number
}

// State decodes the state that a server persisted.
func (v *Schema) State(data []byte) State {
	v = v.orDefault()
	flat := v.scan(data)
	if flat == nil {
		return State{Opaque: true}
	}
	s := State{Entries: flat.Items, Opaque: hasData(flat), numbers: flat.Numbers, voteHidden: v.voteHidden}
	s.IsLog = !s.Opaque && v.savedLog.fits(s)
	return s
}

// MayHaveTerm reports whether one of the saved numbers equals the term.
func (s *State) MayHaveTerm(term int64) bool { return s.contains(term) }

// LacksTerm reports whether the saved term is certainly lower than the given one.
func (s *State) LacksTerm(term int64) bool {
	return s.isPlain() && !slices.ContainsFunc(s.numbers, func(f Field) bool { return f.Value >= term })
}

// LacksVote reports whether the saved state certainly contains no vote for the given candidate in the given term. It
// returns false if the saved term may be term+1, because the server then no longer needs that vote.
func (s *State) LacksVote(term int64, candidate int) bool {
	return s.isPlain() && !s.MayHaveVote(term, candidate) && !s.contains(term+1)
}

// MayHaveVote reports whether the saved state is readable, and has numbers that equal the term and the candidate.
func (s *State) MayHaveVote(term int64, candidate int) bool {
	// Some programs count servers from 1.
	return s.isPlain() && (s.contains(term, int64(candidate)) || s.contains(term, int64(candidate+1)))
}

// ClearsVote reports whether the saved vote changed from `candidate` in the old state to -1 in s, while the server
// stayed in the given term. It returns false if any other number outside of the log changed too.
func (s *State) ClearsVote(old *State, term int64, candidate int) bool {
	if !s.isPlain() || len(old.numbers) != len(s.numbers) || s.contains(term, int64(candidate)) {
		return false
	}

	cleared := false
	for i, was := range old.numbers {
		switch now := s.numbers[i].Value; {
		case was.Value == int64(candidate) && now == -1:
			cleared = true
		case now != was.Value:
			return false
		}
	}
	return cleared && s.contains(term) && !s.contains(term+1)
}

// isPlain reports whether we can look for the term and the vote in s.numbers. It returns false if they might be saved
// in another form, such as bools or data that could not be decoded.
func (s *State) isPlain() bool {
	readable := !s.Opaque && !s.voteHidden
	return readable && len(s.numbers) >= 2 && !slices.ContainsFunc(s.numbers, isBool)
}

// contains reports whether s.numbers includes all of the given numbers. For example, contains(3, 3) needs two fields
// with the value 3.
func (s *State) contains(numbers ...int64) bool {
	for _, n := range s.numbers {
		if i := slices.Index(numbers, n.Value); i >= 0 {
			numbers = slices.Delete(numbers, i, i+1)
		}
	}
	return len(numbers) == 0
}

// hidesVote reports whether the program may save its vote as something other than the candidate's ID, such as a bit
// mask. It picks the vote requests from the given RPCs, and inspects the saved states of their senders and receivers.
func hidesVote(all []*exchange) bool {
	var ofVoters, ofCandidates []savedVote
	for _, e := range all {
		if e.kind == Vote && e.answered != nil && e.upToDate {
			term := e.sent.after.term
			candidate := int64(e.from.node)
			ofVoters = append(ofVoters, savedVote{namesOnly.State(e.answered.after.saved), term, candidate})
			ofCandidates = append(ofCandidates, savedVote{namesOnly.State(e.sent.after.saved), term, candidate})
		}
	}

	// If a program just forgets to save its vote, don't mistake that for an unusual encoding. Such a bug rarely
	// affects both voters and candidates, so require the vote to be unreadable in both. With too few elections to
	// tell, assume that the vote is a plain number.
	return len(ofVoters) >= minValues && !isVoteReadable(ofVoters) && !isVoteReadable(ofCandidates)
}

// A savedVote is the saved state of a server, together with the vote that the server should have just cast.
type savedVote struct {
	State
	term, candidate int64
}

// isVoteReadable reports whether we can tell from these saved states if a server saved its vote. One field must always
// equal the term. In addition, either another field always equals the candidate's ID (or ID+1), or there is no data in
// which the vote could be hidden.
func isVoteReadable(states []savedVote) bool {
	// always(i, want) reports whether the i-th number of every state s equals want(s).
	always := func(i int, want func(savedVote) int64) bool {
		return !slices.ContainsFunc(states, func(s savedVote) bool {
			return i >= len(s.numbers) || s.numbers[i].Value != want(s)
		})
	}

	hasTerm := false
	hasVote := false
	// hasRoom means that the vote could be hidden in other data. For example, states[0] was saved before any command,
	// so its log has at most a dummy entry. If it seems to have more entries, those might really be a list of votes.
	hasRoom := len(states[0].Entries) > 1
	for i, first := range states[0].numbers {
		switch {
		case always(i, func(s savedVote) int64 { return s.term }):
			hasTerm = true
		case always(i, func(s savedVote) int64 { return s.candidate }),
			always(i, func(s savedVote) int64 { return s.candidate + 1 }):
			hasVote = true
		case !always(i, func(savedVote) int64 { return first.Value }):
			hasRoom = true
		}
	}
	return hasTerm && (hasVote || !hasRoom)
}

// A logFormat describes how a program saves its log. The zero value stands for a plain list.
type logFormat struct {
	unusual bool // the saved entries are not simply the commands in order
	// lengths has an element for each saved number that grows with the log, such as lastLogIndex. It maps the number's
	// position to its difference from the list's length. A program may truncate its log by lowering only that number.
	lengths map[int]int64
}

// fits reports whether the saved list of entries is exactly the log.
func (f logFormat) fits(s State) bool {
	for i, difference := range f.lengths {
		if !s.hasLength(i, difference) {
			return false
		}
	}
	return !f.unusual
}

func (s *State) hasLength(i int, difference int64) bool {
	return i < len(s.numbers) && s.numbers[i].Value == int64(len(s.Entries))+difference
}

// learnLogFormat inspects the states that leaders had saved when they sent entries. The RPCs must come from experiments
// without snapshots.
func (l *learner) learnLogFormat(all []*exchange) logFormat {
	var states []State
	sizes := map[int]bool{}
	for _, e := range all {
		if e.kind != Append {
			continue
		}
		s := l.State(e.sent.after.saved)
		if !e.listsCommands(s.Entries) {
			return logFormat{unusual: true}
		}
		states = append(states, s)
		sizes[len(s.Entries)] = true
	}
	if len(sizes) < minValues {
		return logFormat{unusual: true}
	}

	format := logFormat{lengths: map[int]int64{}}
	last := states[len(states)-1]
	for i, n := range last.numbers {
		difference := n.Value - int64(len(last.Entries))
		if !slices.ContainsFunc(states, func(s State) bool { return !s.hasLength(i, difference) }) {
			format.lengths[i] = difference
		}
	}
	return format
}

// listsCommands reports whether the entries are the experiment's commands from index 1 on, each with a term, after an
// optional placeholder.
func (x *experiment) listsCommands(entries []Entry) bool {
	if len(entries) > 0 && x.commands[entries[0].Command] == nil {
		entries = entries[1:]
	}
	for i, e := range entries {
		if p := x.commands[e.Command]; p == nil || p.index != int64(i+1) || e.Term <= 0 {
			return false
		}
	}
	return true
}
