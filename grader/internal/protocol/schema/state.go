package schema

import "slices"

// A State is the decoded persistent state of a server, without its snapshot. The zero value is an empty disk.
type State struct {
	Entries []Entry
	Opaque  bool // some data could not be decoded, so Entries may be incomplete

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
	return State{Entries: flat.Items, Opaque: hasData(flat), numbers: flat.Numbers, voteHidden: v.voteHidden}
}

// LacksVote reports whether it is certain that the state has no vote for the given candidate and term. It returns
// false if the state may already be in term+1, where that vote is obsolete.
func (s *State) LacksVote(term int64, candidate int) bool {
	// Some programs count servers from 1.
	holdsVote := s.contains(term, int64(candidate)) || s.contains(term, int64(candidate+1))
	return s.isPlain() && !holdsVote && !s.contains(term+1)
}

// ClearsVote reports whether s erases a vote for the candidate that the old state contained. That is the case if s is
// still in the given term, and the only change outside of the log is that the candidate's ID became -1.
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

// isPlain reports whether the term and the vote, if they are saved at all, must be plain integers in s.numbers.
func (s *State) isPlain() bool {
	readable := !s.Opaque && !s.voteHidden
	return readable && len(s.numbers) >= 2 && !slices.ContainsFunc(s.numbers, isBool)
}

// contains reports whether each of the numbers occurs in a separate field of the state.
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

	// A program that forgets to save should not seem to hide its vote. That bug rarely affects both voters and
	// candidates, so the vote counts as hidden only if it is unreadable in both. With too few elections to tell, the
	// vote is assumed to be a plain number.
	return len(ofVoters) >= minValues && !isVoteReadable(ofVoters) && !isVoteReadable(ofCandidates)
}

// A savedVote is the saved state of a server, together with the vote that the server should have just cast.
type savedVote struct {
	State
	term, candidate int64
}

// isVoteReadable reports whether we can tell from the states if the vote was saved. The term must be a plain number.
// The vote must either be a plain number too, or be clearly absent because the states have no other data that could
// encode it.
func isVoteReadable(states []savedVote) bool {
	// always(i, want) reports whether the i-th number of every state s equals want(s).
	always := func(i int, want func(savedVote) int64) bool {
		return !slices.ContainsFunc(states, func(s savedVote) bool {
			return i >= len(s.numbers) || s.numbers[i].Value != want(s)
		})
	}

	hasTerm := false
	hasVote := false
	// hasRoom means that other data could encode the vote. The first state precedes all commands, so its log has at
	// most a dummy entry. Any further list items might store votes.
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
