package acceptance

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/labs/kit/sched"
)

// TestSituations records which cases of the protocol occur when the Raft lab's tests run on four correct servers. One
// such case is "RequestVote of an older term to a leader". The list must match testdata/situations.txt. Covering these
// cases helps to find bugs for which nobody wrote a test.
func TestSituations(t *testing.T) {
	if !strings.HasPrefix(runtime.Version(), tableGo) {
		t.Skip("the file is for the runs of " + tableGo + "x")
	}
	t.Parallel()

	styles := []source{design("plain"), folder("variants/beginner"), design("prevote"), folder("ruler/server")}
	var counts []map[string]int
	for _, files := range styles {
		counts = append(counts, countCoverage(t, setup{Dir: ".", Files: files(t)}.mustBuild(t)))
	}

	got := "# What a default grading reaches (x) in four servers: plain, beginner, prevote, ruler. Rewrite it with make golden.\n"
	for _, s := range observer.CoveragePoints() {
		for _, count := range counts {
			got += []string{"- ", "x "}[min(1, count[s])]
		}
		got += fmt.Sprintln("", s)
		t.Log(counts[0][s], counts[1][s], counts[2][s], counts[3][s], s)
	}

	const file = "testdata/situations.txt"
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if d := cmp.Diff(string(want), got); d != "" {
		t.Errorf("%s (- recorded, + now): %v\n%s", file, err, d)
	}
}

// countCoverage runs each of the lab's tests with its default number of seeds. It counts how often each case of the
// protocol occurs, such as "RequestVote of an older term to a leader".
func countCoverage(t *testing.T, p *grader.Program) map[string]int {
	counts := map[string]int{}
	for _, part := range p.Lab().Parts {
		for _, x := range part.Tests {
			for k := range uint64(x.Seeds) {
				out, err := p.Run(t.Context(), grader.Run{Part: part.Name, Test: x.Name, Seed: *firstFlag + k})
				if err != nil {
					t.Fatal(err)
				}

				trace := decodeTrace(t, out.Trace)
				observer.CountCoverage(trace, x.Config.Preempt == sched.Every, counts)
			}
		}
	}
	return counts
}
