package facts

import "slices"

// A State is what a server has saved, without its snapshot. The zero value is an empty disk.
type State struct {
	Entries []Entry
	Opaque  bool // it may have entries that Entries lacks

	numbers []Field
}

// State reads saved state.
func (v *Vocabulary) State(data []byte) State {
	flat := scan(data)
	if flat == nil {
		return State{Opaque: true}
	}
	return State{Entries: flat.Items, Opaque: flat.Other || len(flat.Blobs) > 0, numbers: flat.Numbers}
}

// LacksVote reports whether it is established that the state has neither this vote nor the next term.
func (s *State) LacksVote(term int64, candidate int) bool {
	// Some programs count servers from 1.
	holdsVote := s.holds(term, int64(candidate)) || s.holds(term, int64(candidate+1))
	return s.plain() && !holdsVote && !s.holds(term+1)
}

// ClearsVote reports whether the state is still in the term, and differs from old only in that the vote is -1.
func (s *State) ClearsVote(old *State, term int64, candidate int) bool {
	if !s.plain() || len(old.numbers) != len(s.numbers) || s.holds(term, int64(candidate)) {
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
	return cleared && s.holds(term) && !s.holds(term+1)
}

// plain reports whether the term and the vote can only be among the state's integers.
func (s *State) plain() bool {
	hasBool := slices.ContainsFunc(s.numbers, func(f Field) bool { return f.Bool })
	return !s.Opaque && !hasBool && len(s.numbers) >= 2
}

// holds reports whether the state has all these numbers, in different places.
func (s *State) holds(numbers ...int64) bool {
	for _, n := range s.numbers {
		if i := slices.Index(numbers, n.Value); i >= 0 {
			numbers = slices.Delete(numbers, i, i+1)
		}
	}
	return len(numbers) == 0
}
