package diagnosis

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/roles"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/internal/timeline"
)

// CheckMissing withdraws the claim that a part is missing, unless its function still has the skeleton's body and no
// other code does its job.
func CheckMissing(x *timeline.Explanation, code func() *tape.Code) {
	if x.Missing == 0 {
		return
	}
	all := code().Statements
	function, elsewhere := "", func(*statement) bool { return false }
	switch x.Missing {
	case timeline.Elections:
		if function = "ticker"; !slices.ContainsFunc(all, in(function)) { // the skeletons up to 2020 have none
			function = "RequestVote"
		}
		elsewhere = func(s *statement) bool {
			return slices.ContainsFunc(s.Names, func(name string) bool { return roles.IsTerm(name) && raises(s, name) })
		}
	case timeline.Voting:
		function = "RequestVote"
	case timeline.Commands:
		function = "Start"
	case timeline.Persistence:
		function, elsewhere = "persist", saves
	case timeline.Compaction:
		function = "Snapshot"
	}
	// The skeletons differ from year to year. But in these functions, they only sleep and return constants.
	inSkeleton := []string{"killed", "Sleep", "Duration", "Int63", "Int63n"}
	written := func(s *statement) bool {
		calls := slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return !slices.Contains(inSkeleton, tape.Callee(c)) })
		usesField := slices.ContainsFunc(s.Names, func(name string) bool { return name != ".killed" && isServerField(s, name) })
		return in(function)(s) && (calls || usesField || s.Stores())
	}
	if !slices.ContainsFunc(all, in(function)) || slices.ContainsFunc(all, written) || slices.ContainsFunc(all, elsewhere) {
		x.Missing = 0
	}
}

// Work says which parts of Raft a failed run has seen at work, and which one is not written yet.
type Work struct {
	Seen    timeline.Parts `json:"seen"`
	Missing timeline.Parts `json:"missing,omitempty"`
}
