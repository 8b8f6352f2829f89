package report

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/racedetector"
)

func TestAFailureLeadsToADataRaceOnItsVariable(t *testing.T) {
	race := grader.Race{Variable: "rf.log", Test: "compaction/basic"}
	race.Accesses[0] = racedetector.Access{
		At: racedetector.Place{File: "raft/snapshot.go", Line: 20, Func: "(*Raft).Snapshot"}, Text: "rf.log = rest",
		What: i18n.New("Snapshot writes it without a lock.", "Snapshot 在没有持有锁的情况下写入它。"),
	}

	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name  string
		race  grader.Race
		cause *grader.Cause
	}{
		{"the variable is lost", race, &grader.Cause{Lost: "log"}},
		{"the variable is assigned", race, &grader.Cause{Place: &grader.Place{Verb: grader.Assigns, Object: "rf.log"}}},
		{"lines are hidden", race.WithoutLines(), &grader.Cause{Lost: "log"}},
		{"another variable is lost", race, &grader.Cause{Lost: "votedFor"}},
		{"missing code explains the loss", race, &grader.Cause{Lost: "log", Omission: new(grader.Omission)}},
		{"no cause", race, nil},
	} {
		res := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{{Races: []grader.Race{c.race}}}}}}
		f := new(grader.Failure)
		f.Cause = c.cause

		var b strings.Builder
		New(&b, Options{Lang: "en", Width: 80}).writeRelatedRace(res, f)
		g.Add(c.name, b.String())
	}
}
