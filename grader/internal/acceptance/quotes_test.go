package acceptance

// This file tests the code that a cause quotes.

import (
	"cmp"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
)

// In each of these programs, the symptom appears far from the faulty line. The quoted paths must include that line.
func TestPathsQuoteTheFaultyLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, test, rule string
		line                string // a prefix of the faulty line
	}{
		{"old-snapshot-term", "compaction/crash_points", "leader-refused", "entries := []LogEntry{{Term: rf.baseTerm}}"},
		{"cut-log-panics-later", "agreement/reordered", "entry-dropped", "rf.log = append(rf.log[:prev+1-rf.baseIndex]"},
		{"heartbeat-timer-used-up", "election/split_votes", "silent-leader", "<-rf.beat.C"},
		{"vote-is-a-number", "election/many", "second-vote", "reply.VoteGranted = 1"},
		{"start-applies-at-once", "agreement/follower_fails", "uncommitted", "rf.applyCh <- "},
		{"unlock-deferred-in-loop", "election/initial", "locked-twice", "defer rf.mu.Unlock()"},
		{"applies-from-zero", "compaction/all_crash", "stopped", "rf.baseIndex = base"},
		{"heartbeat-commits-nothing", "agreement/basic", "commit-ignored", "if len(args.Entries) > 0 && "},
		{"candidate-sends-term-0", "compaction/late_snapshots", "wrong-request", "if len(rf.log) > 1 {"},
		{"term-unsaved-and-unsent", "persistence/learned_term", "term-lost", "rf.currentTerm = args.Term"},
		{"first-leader-unelected", "agreement/basic", "not-applied", "rf.commitIndex = commit"},
		{"quorum-behind-second-guard", "election/bad_network", "not-elected", "if votes >= "},
		{"follower-never-commits", "agreement/basic", "commit-ignored", "reply.Success = true"},
		{"heartbeat-skips-term", "agreement/old_leader", "no-match", "if len(entries) > 0 && "},
		{"saves-while-restoring", "persistence/crash_points", "entry-dropped", "rf.becomeFollower(term)"},
		{"applier-gives-up", "compaction/unread", "apply-order", "select {"},
		{"log-in-a-map", "agreement/reordered", "entry-dropped", "delete(rf.log, last)"},
		{"assertion-too-strict", "compaction/basic", "stopped", "if index >= last {"},
		{"index-panic-then-unlock", "agreement/basic", "stopped", "next := msg.CommandIndex + 1"},
		{"recursion-never-ends", "compaction/basic", "stopped", "if index > rf.baseIndex {"},
		{"long-log-ignores-snapshot", "compaction/diverged", "same-request", "if args.LastIncludedIndex <= "},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.program), Lab: labThatFails(c.program)}.mustBuild(t)
			spec := grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), Seeds: 20, FailFast: true}
			if c.program == "saves-while-restoring" {
				spec.Seed = 2 // with seed 1, the dropped entry isn't the one that the test misses
			}
			failed := report.FixFirst(mustGrade(t, p, spec))
			if failed == nil {
				t.Fatal("the test passes")
			}

			findCauses(t, p, *failed)
			cause := failed.Failure.Cause
			if cause == nil || cause.Rule != c.rule || cause.Paths == nil {
				t.Fatalf("want the rule %s with lines, got %+v", c.rule, cause)
			}
			if !quotes(cause, c.line) {
				t.Errorf("the paths lack %q", c.line)
			}

			// checkCauses expects VoteGranted to be a bool, and the saved log to be a slice.
			if c.program != "vote-is-a-number" && c.program != "log-in-a-map" {
				checkCauses(t, p, failed, cause)
			}
		})
	}
}

// One goroutine calls Snapshot several times. The path must not begin with the helper of an earlier call.
func TestAPathShowsOneCall(t *testing.T) {
	t.Parallel()
	text := briefFailure(t, "bugs/snapshot-loses-term", "raft", "compaction/basic")
	checkText(t, text, `rf.cutLog\(.* entries := `, `!ran this code from`)
}

// quotedLines returns the lines of a cause, followed by those of its paths that survive the cut. c may be nil.
func quotedLines(c *grader.Cause) (lines []grader.SourceLine) {
	if c == nil {
		return nil
	}
	for _, l := range c.Lines {
		lines = append(lines, grader.SourceLine{File: l.File, Line: l.Line, Function: l.Function, Text: l.Text})
	}
	shown := view.Lines(view.Code(&grader.Failure{Explanation: grader.Explanation{Cause: c}}, true))
	for _, p := range c.Paths {
		for _, l := range p.Lines {
			if !l.IsDetail && slices.ContainsFunc(shown, func(other view.Line) bool { return other.Place() == l.Place() }) {
				lines = append(lines, l)
			}
		}
	}
	return lines
}

// historyLines returns the lines that the short form of a key's history quotes. h may be nil.
func historyLines(h *grader.KeyHistory) (lines []grader.SourceLine) {
	for i, row := range cmp.Or(h, new(grader.KeyHistory)).Rows {
		for _, l := range view.RowCode(h, i).Lines {
			if !row.Minor {
				lines = append(lines, grader.SourceLine{File: l.File, Line: l.Line, Text: strings.TrimSpace(l.Text)})
			}
		}
	}
	return lines
}

func quotes(c *grader.Cause, prefix string) bool {
	return slices.ContainsFunc(quotedLines(c), func(l grader.SourceLine) bool { return strings.HasPrefix(l.Text, prefix) })
}

// checkPaths checks that a cause's paths are cut short, include its place, and state no outcome that their values refute.
func checkPaths(t *testing.T, c *grader.Cause) {
	t.Helper()
	if c == nil || c.Paths == nil {
		return
	}

	t.Logf("%s (%s): %s", c.Rule, c.Kind, c.What)
	for _, p := range c.Paths {
		t.Log(p.Title.En)
		for i, l := range p.Lines {
			t.Logf("  %s:%d %s // %s", l.Function, l.Line, l.Text, l.Values)
			if (grader.Path{Lines: p.Lines[:i]}).Shows(l.Place()) || strings.HasSuffix(l.File, "persister.go") {
				t.Errorf("%s is quoted twice, or is not the student's code", l.Place())
			}
			if refutesOutcome(l) {
				t.Errorf("%s has the wrong outcome: %s", l.Place(), l.Values)
			}
		}
	}
	if n := len(view.Lines(view.Code(&grader.Failure{Explanation: grader.Explanation{Cause: c}}, false))); n > view.MaxQuoted {
		t.Errorf("a report quotes %d lines", n)
	}
	if c.Lines == nil { // the program's variables weren't recognized
		return
	}
	if place := c.Lines[0].Place(); !slices.ContainsFunc(c.Paths, func(p grader.Path) bool { return p.Shows(place) }) {
		t.Errorf("no path includes %s", place)
	}
}

// refutesOutcome evaluates a condition whose operands are all known, and reports whether the stated outcome differs.
func refutesOutcome(l grader.SourceLine) bool {
	outcome, values, _ := strings.Cut(l.Values, ", ")
	_, condition, _ := strings.Cut(strings.TrimSuffix(l.Text, "{"), "if ")
	for value := range strings.FieldsSeq(values) {
		name, text, _ := strings.Cut(value, "=")
		condition = strings.ReplaceAll(condition, name, "("+text+")")
	}
	result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, condition)
	return (outcome == "true" || outcome == "false") && err == nil && result.Value.String() != outcome
}

// Each of these failures needs other code than that of its symptom.
func TestReportsQuoteTheCodeThatMatters(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, test string
		want               []string
	}{
		{"bugs/vote-not-saved", "raft", "persistence/crash_points",
			[]string{`args.CandidateID \{ (│ )?false`, `in becomeFollower .* rf.persist\(\)`}},
		{"resends-after-success", "raft", "agreement/counts",
			[]string{`\d{3}× since .* No other path starts RPCs more often.* \d+ │ rf.sendTo\(peer\)`, `!▶`}},
		{"applier-drops-earlier-terms", "kvraft", "service/persist_one",
			[]string{`gets Append.* from Raft.* in applier .* now != args.Term \{ (│ )?true`, `!in Do`}},
		{"queued-applier-drops-earlier-terms", "kvraft", "service/persist_one",
			[]string{`gets Append.* from Raft.* in applier .* now != args.Term \{ (│ )?true`, `!in Do`}},
		{"service-floods-through-start", "kvraft", "service/basic",
			[]string{`\d+× since .* No other path outside Raft .* \d+ │ kv.rf.Start\(Args`, `!▶`}},
		{"first-append-dropped", "kvraft", "service/basic",
			[]string{`gets Append.* from Raft.* case "Append":`, `!case "Get"`}},
		{"leave-keeps-shards", "shardkv", "controller/basic",
			[]string{`Leave\(1\) returns.* case "Leave":.* delete\(next.Groups, gid\)`}},
		{"controller-repeats-last-put", "shardkv", "shards/sweep_move",
			[]string{`for sck.Put\(current`, `!shardcfg.go`}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			checkText(t, briefFailure(t, c.program, c.lab, c.test), c.want...)
		})
	}
}
