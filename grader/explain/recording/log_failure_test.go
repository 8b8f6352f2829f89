package recording

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Server 0 handles two events in one instant, with the records 1 and 2, and changes two variables in each.
func TestAReportMarksRowsByTheirSteps(t *testing.T) {
	text := i18n.Verbatim
	cause := func(what string, record, nth int) grader.Cause {
		return grader.Cause{Kind: grader.CauseWrong, What: text(what), Step: grader.StepID{Record: record, Nth: nth}}
	}
	history := func(step grader.StepID, variables ...string) *grader.KeyHistory {
		return &grader.KeyHistory{Rows: []grader.KeyRow{{Who: text("group"), What: text("told"), Step: step, Variables: variables}}}
	}
	stepOfC := grader.StepID{Record: 2, Nth: 1}

	for name, c := range map[string]struct {
		failure grader.Failure
		want    []string
	}{
		"a cause": {
			grader.Failure{Explanation: grader.Explanation{Cause: new(cause("wrong", 2, 2))}},
			[]string{"a", "b", "*c", "*wrong", "d"},
		},
		"two mistakes": {
			grader.Failure{Explanation: grader.Explanation{Cause: new(cause("wrong", 2, 0)), Also: []grader.Cause{cause("too", 1, 1)}}},
			[]string{"*a", "*too", "b", "*wrong", "c", "d"},
		},
		"a row of the history": {
			grader.Failure{Facts: grader.Facts{KeyHistory: history(stepOfC, "c")}},
			[]string{"a", "b", "*told", "d"},
		},
		"a row that only the whole history has": {
			grader.Failure{Facts: grader.Facts{KeyHistory: &grader.KeyHistory{Rows: []grader.KeyRow{
				{What: text("told"), Step: stepOfC, Variables: []string{"c"}, Minor: true},
			}}}},
			[]string{"a", "b", "*told", "d"},
		},
		"a cause after a change that the history lacks": {
			grader.Failure{
				Facts:       grader.Facts{KeyHistory: history(grader.StepID{Record: 2, Nth: 3}, "d")},
				Explanation: grader.Explanation{Cause: new(cause("wrong", 2, 3))},
			},
			[]string{"a", "b", "c", "*told", "*wrong"},
		},
		"a row about another variable": {
			grader.Failure{Facts: grader.Facts{KeyHistory: history(stepOfC, "x")}},
			[]string{"a", "b", "c", "*group: told", "d"},
		},
		"a stored failure without steps": {
			grader.Failure{
				Facts: grader.Facts{KeyHistory: history(grader.StepID{})}, Explanation: grader.Explanation{Cause: new(cause("wrong", 0, 0))},
			},
			[]string{"a", "b", "c", "d", "*group: told", "*wrong"},
		},
	} {
		seen := newCollector(1, 1, nil)
		for range 3 {
			seen.watch(&sim.Record{Kind: sim.RecTick})
		}
		var entries []entry
		for i, name := range []string{"a", "b", "c", "d"} {
			row := LogRow{Kind: ChangeRow, Text: text(name), Step: grader.StepID{Record: 1 + i/2, Nth: 1 + i%2*2}}
			entries = append(entries, entry{LogRow: row, record: row.Step.Record, changes: []change{{paths: []string{name}}}})
		}

		markEvidence(entries, &c.failure)
		entries = seen.addFailure(entries, &c.failure)
		got := texts(entries[:len(entries)-1]) // the last row is the failed check
		for i := range got {
			if entries[i].IsMarked {
				got[i] = "*" + got[i]
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestMissingCodeBelongsToNoNode(t *testing.T) {
	cause := &grader.Cause{Kind: grader.CauseUnwritten, What: i18n.Verbatim("the clerk doesn't retry")}
	entries := newCollector(1, 1, nil).addFailure(nil, &grader.Failure{Explanation: grader.Explanation{Cause: cause}})
	if got := entries[0]; got.Text.En != cause.What.En || got.Node != -1 {
		t.Errorf("got %q on node %d, want the cause without a node", got.Text.En, got.Node)
	}
}
