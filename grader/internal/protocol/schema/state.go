package schema

import "slices"

// A State is what a server has saved, without its snapshot. The zero value is an empty disk.
type State struct {
	Entries []Entry
	Opaque  bool // it may have entries that Entries lacks

	numbers    []Field
	voteHidden bool // see Vocabulary
}

// State reads saved state.
func (v *Schema) State(data []byte) State {
	v = v.orDefault()
	flat := v.scan(data)
	if flat == nil {
		return State{Opaque: true}
	}
	return State{Entries: flat.Items, Opaque: hasData(flat), numbers: flat.Numbers, voteHidden: v.voteHidden}
}

// LacksVote reports whether it is established that the state has neither this vote nor the next term.
func (s *State) LacksVote(term int64, candidate int) bool {
	// Some programs count servers from 1.
	holdsVote := s.contains(term, int64(candidate)) || s.contains(term, int64(candidate+1))
	return s.isPlain() && !holdsVote && !s.contains(term+1)
}

// ClearsVote reports whether the state is still in the term, and differs from old only in that the vote is -1.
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

// isPlain reports whether the term and the vote can only be among the state's integers.
func (s *State) isPlain() bool {
	readable := !s.Opaque && !s.voteHidden
	return readable && len(s.numbers) >= 2 && !slices.ContainsFunc(s.numbers, isBool)
}

// contains reports whether the state has all these numbers, in different places.
func (s *State) contains(numbers ...int64) bool {
	for _, n := range s.numbers {
		if i := slices.Index(numbers, n.Value); i >= 0 {
			numbers = slices.Delete(numbers, i, i+1)
		}
	}
	return len(numbers) == 0
}

// hidesVote reports whether the saved state may have the vote in another form than the candidate's number.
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
	// A bug rarely spoils both kinds of save. A program that hardly elects anybody leaves nothing in doubt.
	return len(ofVoters) >= minValues && !isVoteReadable(ofVoters) && !isVoteReadable(ofCandidates)
}

// A savedVote is a state that was saved after a vote.
type savedVote struct {
	State
	term, candidate int64
}

// isVoteReadable reports whether the states have a plain term, and either a plain vote or no room for any.
func isVoteReadable(states []savedVote) bool {
	always := func(i int, want func(savedVote) int64) bool {
		return !slices.ContainsFunc(states, func(s savedVote) bool { return i >= len(s.numbers) || s.numbers[i].Value != want(s) })
	}
	// Before the first command, a log has at most a dummy entry. More items may be records of votes.
	hasTerm := false
	hasVote := false
	hasRoom := len(states[0].Entries) > 1
	for i, first := range states[0].numbers {
		switch {
		case always(i, func(s savedVote) int64 { return s.term }):
			hasTerm = true
		case always(i, func(s savedVote) int64 { return s.candidate }), always(i, func(s savedVote) int64 { return s.candidate + 1 }):
			hasVote = true
		case !always(i, func(savedVote) int64 { return first.Value }):
			hasRoom = true
		}
	}
	return hasTerm && (hasVote || !hasRoom)
}
