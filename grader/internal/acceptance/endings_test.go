package acceptance

// This file tests the checks in labs/kv/ending.star whose outcome the table of verdicts can't show.

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// A Put that is given up loses points only where MIT's tests can fail it too. The table has the impatient clerk in a
// checkout, as bugs-shardkv/put-given-up-at-silent-group.
func TestPutThatIsGivenUpMayGetOnlyAdvice(t *testing.T) {
	t.Parallel()
	skeleton := source(func(t *testing.T) fs.FS {
		course := inSkeletonLayout(t, "kvsrv/2025", "kvraft/2025", "shardkv/2025")
		return overlaySkeleton(t, labNamed(t, "shardkv").Files(), os.DirFS("../../testdata/correct"),
			course("kvsrv", "rsm", "shardgrp", "shardkv", "shardctrler"))
	})
	givesUpAfter := func(base source, seconds string) source {
		return base.with(`maybe := false\n\tfor \{`,
			"began := time.Now()\n$0\nif time.Since(began).Seconds() > "+seconds+" { return rpc.ErrMaybe }")
	}

	for name, files := range map[string]source{
		"impatient, in our skeleton": givesUpAfter(skeleton, "1.5"),
		"patient, in a checkout":     givesUpAfter(solutions.Shards2025, "3"),
	} {
		t.Run(name, func(t *testing.T) {
			p, res := gradeTest(t, files, "shardkv", "shards/sweep_clerk")
			if res.Failure != nil {
				t.Fatalf("expected only advice, found the failure %q", res.Failure.Message.En)
			}
			advice := p.Lab().EnforceAdvice(res).Failure
			if advice == nil || !strings.Contains(advice.Message.En, "Put gave up after") {
				t.Errorf("expected the advice that Put gave up, found %+v", advice)
			}
		})
	}
}

// This clerk asks each server only once. The earlier rounds of shards/answers would catch it too, so they are left out.
func TestPutMustOutlastTheElectionAfterACrash(t *testing.T) {
	t.Parallel()
	hasty := source(solutions.Shards2025).with(
		`ck\.ask\(3, "KVServer\.Put"`, `ck.ask(1, "KVServer.Put"`,
		`maybe = maybe \|\| again\n`, "${0}if again && err == rpc.ErrWrongGroup { return rpc.ErrMaybe }\n")
	lab := source(func(t *testing.T) fs.FS { return labNamed(t, "shardkv").Files() }).
		with(`(?s)    check_answers\(c, group\(1\)\).*?(    keys_at_crashed_leader)`, "$1")

	f := failureOf(t, setup{Dir: ".", Files: hasty(t), Lab: lab(t), Match: regexp.MustCompile("^shards/answers$")})
	if f == nil || !strings.Contains(f.Message.En, "Put gave up after") {
		t.Errorf("expected the failure that Put gave up, found %+v", f)
	}
}

// While an operation waits, the ending's own threads keep running. The failure must not name one of their lines.
func TestStuckOperationNamesItsOwnLine(t *testing.T) {
	t.Parallel()
	_, res := gradeTest(t, fromProgram("bugs-shardkv/put-asks-a-dead-leader"), "shardkv", "shards/answers")
	if res.Failure == nil || !strings.Contains(res.Failure.Source, "c.put(") {
		t.Errorf("expected a failure at a call of c.put, found %+v", res.Failure)
	}
}
