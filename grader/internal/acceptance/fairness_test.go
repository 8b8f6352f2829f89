package acceptance

// This file checks that a course test passes a program that MIT's version of the test passes.

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
)

func gradeFirstSeed(t *testing.T, p *grader.Program, tests string) *grader.Result {
	t.Helper()
	return mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^(" + tests + ")$"), Seeds: 1})
}

func TestABugFailsOnlyTheCourseTestsThatCheckIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		bug, lab      string
		files         source
		passes, fails string
	}{
		{"only the leader takes snapshots", "kvraft",
			checkout("kvraft2024").with(`if kv\.maxraftstate > 0`, "if _, leads := kv.rf.GetState(); leads && kv.maxraftstate > 0"),
			"snapshots/(install|speed)", "snapshots/size"},
		{"Get finds any key", "kvraft",
			checkout("kvraft2025").with(`GetReply\{Err: rpc\.ErrNoKey`, "GetReply{Err: rpc.OK"),
			"service/speed", "service/answers"},
		{"Submit returns the latest result", "kvraft",
			checkout("kvraft2025").with(
				`type RSM struct \{`, "$0 latest any",
				`w\.ch <- result\{rpc\.OK, value\}`, "rsm.latest = value; $0",
				`return r\.err, r\.value`, "time.Sleep(time.Millisecond); return r.err, rsm.latest"),
			"rsm/concurrent", "rsm/lossy"},
		// In a checkout of 2020, controller/multi misses this bug too.
		{"the order of a map assigns the shards", "shardkv",
			source(solutions.Shards2024).with(`sort\.Ints\(gids\)`, "_ = sort.Ints"),
			"controller/minimal", "controller/concurrent"},
		{"Acquire does nothing", "kvlock",
			source(correctLock2026).withBody("lock", "Lock.Acquire", ""),
			"mutex/(basic|one|two_locks)", "mutex/handover"},
	} {
		t.Run(c.bug, func(t *testing.T) {
			p := setup{Dir: ".", Files: c.files(t), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			checkAllPass(t, gradeFirstSeed(t, p, c.passes))
			if firstFailure(gradeFirstSeed(t, p, c.fails)) == nil {
				t.Errorf("%s passes", c.fails)
			}
		})
	}
}

// The test blocks the requests to one killed server, so the leader's calls to it are still open at the end.
func TestAKillThatWaitsForItsCallsGetsOnlyAWarning(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "kill-waits-for-its-calls")}.mustBuild(t)
	res := gradeFirstSeed(t, p, "persistence/two_crash")
	checkAllPass(t, res)
	if _, warning, _ := strings.Cut(report.Tally(res, "en"), "go test may fail"); !strings.Contains(warning, "Kill") {
		t.Errorf("got the warning %q, want one about Kill", warning)
	}
}
