package debug

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
)

func TestAbridgeKeepsWhatFits(t *testing.T) {
	// path returns a path with n statements from the given line on, and one more that is a detail.
	path := func(first, n int) (p grader.Path) {
		for i := range n + 1 {
			p.Lines = append(p.Lines, grader.SourceLine{File: "a.go", Line: first + i, IsDetail: i == n})
		}
		return p
	}
	const long, blamed = maxPathLines, 500
	for name, c := range map[string]struct {
		paths []grader.Path
		want  []int // the number of statements in each remaining path
	}{
		"the first path is never cut":      {[]grader.Path{path(1, 2*long)}, []int{2 * long}},
		"a short path follows a long":      {[]grader.Path{path(1, 5), path(10, long), path(90, 3)}, []int{6, 0, 4}},
		"the same statements, only once":   {[]grader.Path{path(1, 5), path(1, 5)}, []int{6, 0}},
		"the titles have a limit":          {slices.Repeat([]grader.Path{path(1, 5)}, 20), []int{6, 0, 0, 0}},
		"details only while there is room": {[]grader.Path{path(1, 5), path(10, long-7)}, []int{6, long - 7}},
		"a blamed detail stays":            {[]grader.Path{path(1, 5), path(blamed-long, long)}, []int{6, long + 1}},
	} {
		var got []int
		for _, p := range abridge(c.paths, []string{"a.go:500"}) {
			got = append(got, len(p.Lines))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// The reference Raft has no source code, like a saved failure without the student's files.
func TestPathsNeedTheSource(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	rec, err := recording.OnDemand(t.Context(), explain.Watch(grader.Reference(lab)), grader.Run{Part: "election", Test: "initial", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	explain.FindLines(t.Context(), rec)

	for _, command := range []string{"paths", "paths S1"} {
		if out, _ := New(rec, "en", nil).Do(command); !strings.Contains(out, "needs the source") {
			t.Errorf("%s: got %q", command, out)
		}
	}
}
