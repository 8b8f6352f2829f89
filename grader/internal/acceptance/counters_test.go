package acceptance

// This file tests services that generate IDs from a package variable. That works in MIT's tests, where the nodes share
// one process. In raftlab each node has its own memory, so the grader copies integer counters between nodes.

import (
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// The clients in this solution take their IDs from a package-level counter, but only long after MakeClerk returns. The
// simulated nodes must still share the counter at that time.
func TestCountersAreSharedWheneverTheyAreUsed(t *testing.T) {
	t.Parallel()
	if _, res := gradeTest(t, fromCase("group-clerk-counter"), "shardkv", "shards/concurrent"); res.Failure != nil {
		t.Error(res.Failure.Message)
	}
}

// This service numbers its clerks by the length of a package-level slice, which the grader can't share between nodes.
// The resulting failure must name the variable, and must not count as a safety violation.
func TestAVariableThatIsNotSharedIsNamed(t *testing.T) {
	t.Parallel()
	registry := fromCase("group-clerk-counter").with(
		`var made atomic.Int64.*`,
		"var made []*atomic.Bool\n\nfunc count() int64 { made = append(made, nil); return int64(len(made)) }",
		`made\.Add\(1\)`, "count()")
	_, res := gradeTest(t, registry, "shardkv", "shards/concurrent")
	f := res.Failure
	if f == nil || f.Kind == check.Safety || !strings.Contains(f.Message.En, "made (src/shardkv1/shardgrp/client.go:") {
		t.Errorf("want a failure that names the variable, got %+v", f)
	}
}

// Up to 2025, MIT's tests run all servers in one process, so a package-level counter is shared and survives a server's
// crash. Since 2026, each server has its own process. The grader must imitate both behaviors.
func TestServersShareCountersUntil2025(t *testing.T) {
	t.Parallel()
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", extends = "kvraft", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def restart(c):
    c.sleep(100 * ms)
    c.restart(1)
    c.sleep(100 * ms)
test(restart, component = "rsm", seeds = 1)`)},
	}

	for year, wantShared := range map[string]bool{"2025": true, "2026": false} {
		// Three servers start, and one restarts. Only a shared counter reaches 4 and triggers the panic.
		counting := checkout("kvraft"+year).with(
			`rsm\.serial = time.*`, "$0\n\tif starts.n++; starts.n > 3 {\n\t\tpanic(\"the fourth start\")\n\t}",
			`(?m)^func MakeRSM`, "var starts struct{ n int16 }\n\n$0")
		p := setup{Dir: ".", Files: counting(t), Lab: lab}.mustBuild(t)
		f := firstFailure(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("restart")}))

		shared := f != nil && strings.Contains(f.Message.En, "the fourth start")
		otherFailure := f != nil && !shared
		if shared != wantShared || otherFailure {
			t.Errorf("%s: the failure is %+v", year, f)
		}
	}
}
