// Package progress compares successive gradings of a program that a student is fixing, for "grade watch" and the
// website's lab pages. The package never modifies a result.
package progress

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Tracker remembers the gradings of one lab. Its zero value is ready to use.
type Tracker struct {
	// module is the hash of the compiled program in the last grading.
	module string
	// The field `before` holds the points of earlier versions of the program. The field `latest` holds the same points,
	// updated with those of the current version. A grading may run only some tests, so the key is their joined names.
	before, latest map[string]float64
}

// A Change is the difference between a grading and the gradings of earlier versions of the program.
type Change struct {
	// From is the old score, and To is the new score. If the scores are not comparable, both fields hold the new
	// score. That happens if no earlier grading ran the same tests, or if the new grading lacks a verdict for a test.
	From, To float64
}

// Add remembers a result, and compares it with the gradings from before the program last changed.
func (tr *Tracker) Add(res *grader.Result) Change {
	if res.Module != tr.module || tr.latest == nil {
		tr.module = res.Module
		tr.before = tr.latest
		tr.latest = map[string]float64{}
		maps.Copy(tr.latest, tr.before)
	}

	var graded []string
	stopped := false
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.Status == grader.Passed || t.Status == grader.Failed {
				graded = append(graded, t.ID())
			}
			stopped = stopped || t.Status == grader.Skipped || t.Status == grader.NotGraded
		}
	}
	slices.Sort(graded)
	testSet := strings.Join(graded, " ")
	tr.latest[testSet] = res.Points

	c := Change{From: res.Points, To: res.Points}
	if points, ok := tr.before[testSet]; ok && !stopped {
		c.From = points
	}
	return c
}

// A Summary is the text of a Change in one language.
type Summary struct {
	Head string `json:"head"`
}

// Summary describes the change. It returns nil if the points are the same.
func (c Change) Summary(lang string) *Summary {
	from := math.Round(100*c.From) / 100
	to := math.Round(100*c.To) / 100
	if from == to {
		return nil
	}
	head := i18n.Sprintf("Since your last change: from %v to %v points", "与上次改动之前相比：从 %v 分变为 %v 分", from, to)
	return &Summary{Head: head.In(lang)}
}

// Write prints the summary of the change for a terminal. It prints nothing if the points are the same.
func (c Change) Write(w io.Writer, o report.Options) {
	if s := c.Summary(o.Lang); s != nil {
		fmt.Fprintln(w)
		report.New(w, o).Text("  ", s.Head)
	}
}
