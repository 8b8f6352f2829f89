package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/roles"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/internal/timeline"
)

// CheckMissing withdraws the claim that a part is missing if the program has code for it, which has just never run.
func CheckMissing(x *timeline.Explanation, code func() *tape.Code) {
	var written filter
	switch x.Missing {
	case timeline.Elections:
		written = func(s *statement) bool {
			return slices.ContainsFunc(s.Names, func(name string) bool { return roles.IsTerm(name) && raises(s, name) })
		}
	case timeline.Voting:
		written = func(s *statement) bool {
			value := s.Assigns("." + x.AnswerName)
			return value != nil && tape.Name(value) != "false"
		}
	default:
		return
	}
	if slices.ContainsFunc(code().Statements, written) {
		x.Missing = 0
	}
}

// Work says which parts of Raft a run has seen, or may have seen, at work. A failed run can miss one. That part
// counts as unwritten only if no other run has seen it.
type Work struct {
	Seen    timeline.Parts `json:"seen"`
	Missing timeline.Parts `json:"missing,omitempty"`
}
