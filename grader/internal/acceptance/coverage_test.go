package acceptance

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/protocol/observer"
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

	if *update {
		writeSituations(t, got)
	}
	sections, i := readSituations(t, got)
	if d := cmp.Diff(sections[i], strings.TrimSpace(got)); d != "" {
		t.Errorf("%s (- recorded, + now):\n%s", situationsFile, d)
	}
}

// situationsFile has one section for Raft, and one for each service. An empty line separates the sections.
const situationsFile = "../../testdata/situations.txt"

// readSituations returns all sections of the file, and the position of the one that has the same first line as `like`.
// If there is none, it adds an empty section.
func readSituations(t *testing.T, like string) (sections []string, position int) {
	data, err := os.ReadFile(situationsFile)
	if err != nil {
		t.Fatal(err)
	}
	sections = strings.Split(strings.TrimSpace(string(data)), "\n\n")
	heading, _, _ := strings.Cut(like, "\n")
	for i, section := range sections {
		if strings.HasPrefix(section, heading+"\n") {
			return sections, i
		}
	}
	return append(sections, ""), len(sections)
}

// writeSituations replaces one section of the file. Only one parallel test may call it.
func writeSituations(t *testing.T, section string) {
	sections, i := readSituations(t, section)
	sections[i] = strings.TrimSpace(section)
	if err := os.WriteFile(situationsFile, []byte(strings.Join(sections, "\n\n")+"\n"), 0o666); err != nil {
		t.Fatal(err)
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
