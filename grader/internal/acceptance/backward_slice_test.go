package acceptance

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// In each of these programs, the symptom appears far from the faulty line. The diagnosis must find that line by going
// backward through the execution trace, the list of executed statements.
func TestBackwardSliceFindsTheFaultyLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, test, rule string
		place               int    // the index of the faulty line in Cause.Lines
		line                string // a prefix of the faulty line
	}{
		{"old-snapshot-term", "compaction/crash_points", "leader-refused", 0, "entries := []LogEntry{{Term: rf.baseTerm}}"},
		{"cut-log-panics-later", "agreement/reordered", "entry-dropped", 0, "rf.log = append(rf.log[:prev+1-rf.baseIndex]"},
		{"heartbeat-timer-used-up", "election/split_votes", "silent-leader", 0, "<-rf.beat.C"},
		{"vote-is-a-number", "election/many", "second-vote", 0, "reply.VoteGranted = 1"},
		{"start-applies-at-once", "agreement/follower_fails", "uncommitted", 0, "rf.applyCh <- "},
		{"unlock-deferred-in-loop", "election/initial", "locked-twice", 0, "defer rf.mu.Unlock()"},
		{"applies-from-zero", "compaction/all_crash", "stopped", 2, "rf.baseIndex = base"},
		{"heartbeat-commits-nothing", "agreement/basic", "commit-ignored", 0, "if len(args.Entries) > 0 && "},
		{"candidate-sends-term-0", "compaction/late_snapshots", "wrong-request", 0, "if len(rf.log) > 1 {"},
		{"term-unsaved-and-unsent", "persistence/learned_term", "term-lost", 0, "rf.currentTerm = args.Term"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.program), Lab: labThatFails(c.program)}.mustBuild(t)
			failed := report.FixFirst(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), FailFast: true}))
			if failed == nil {
				t.Fatal("the test passes")
			}

			findCauses(t, p, *failed)
			cause := failed.Failure.Cause
			if cause == nil || cause.Rule != c.rule || len(cause.Lines) <= c.place {
				t.Fatalf("want the rule %s with lines, got %+v", c.rule, cause)
			}
			if !strings.HasPrefix(cause.Lines[c.place].Text, c.line) {
				t.Errorf("want %q, got %+v", c.line, cause.Lines)
			}

			// checkCauses expects VoteGranted to be a bool, so skip the program that declares it as a number.
			if c.program != "vote-is-a-number" {
				checkCauses(t, p, failed, cause)
			}
		})
	}
}
