// Package progress compares gradings of a program that a student is repairing. It tells which causes are no longer
// seen and which are new, because the points alone can fall after a correct repair. It changes no result.
package progress

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// A Tracker remembers the gradings of one lab. Its zero value is ready to use.
type Tracker struct {
	module         string       // of the last grading
	before, latest knownResults // up to the last change of the module, and up to now
}

type knownResults struct {
	tests  map[string]grader.TestResult // the last result of each
	points map[string]float64           // of the last grading with exactly these tests
}

// A Change is the difference between a grading and those of earlier code.
type Change struct {
	// Gone and New have a test for each cause that is no longer seen, or is seen for the first time.
	Gone, New []grader.TestResult
	// From and To are the points. They are equal if no earlier grading had the same tests, or if this one has stopped early.
	From, To float64
}

// Add remembers a result, and compares it with the gradings before the module last changed.
func (tr *Tracker) Add(res *grader.Result) Change {
	if res.Module != tr.module || tr.latest.tests == nil {
		tr.module = res.Module
		tr.before = tr.latest
		tr.latest = knownResults{map[string]grader.TestResult{}, map[string]float64{}}
		maps.Copy(tr.latest.tests, tr.before.tests)
		maps.Copy(tr.latest.points, tr.before.points)
	}
	now := map[string]grader.TestResult{}
	stopped := false
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.Status == grader.Passed || t.Status == grader.Failed {
				now[fullName(t)] = t
			}
			stopped = stopped || t.Status == grader.Skipped
		}
	}
	testSet := strings.Join(slices.Sorted(maps.Keys(now)), " ")
	maps.Copy(tr.latest.tests, now)
	tr.latest.points[testSet] = res.Points

	c := compare(tr.before.tests, now)
	c.From = res.Points
	c.To = res.Points
	if points, ok := tr.before.points[testSet]; ok && !stopped {
		c.From = points
	}
	return c
}

func fullName(t grader.TestResult) string { return t.Part + "/" + t.Name }

func compare(before, now map[string]grader.TestResult) (c Change) {
	old := groupByCause(before)
	current := groupByCause(now)
	for _, tests := range old {
		undecided := func(t grader.TestResult) bool { return !wasRechecked(t, now[fullName(t)]) }
		if !slices.ContainsFunc(tests, undecided) && !overlapsAnyGroup(tests, current) {
			c.Gone = append(c.Gone, tests[0])
		}
	}
	for _, tests := range current {
		ranBefore := func(t grader.TestResult) bool { _, ok := before[fullName(t)]; return ok }
		if slices.ContainsFunc(tests, ranBefore) && !overlapsAnyGroup(tests, old) {
			c.New = append(c.New, tests[0])
		}
	}
	return c
}

// wasRechecked reports whether a test's new result could have shown the cause of its old failure. It can't if the
// test hasn't run, or if it fails and the search for causes has found nothing. A fault needs no search.
func wasRechecked(old, now grader.TestResult) bool {
	if now.Failure == nil {
		return slices.ContainsFunc(now.Runs, func(r grader.RunResult) bool { return r.Seed == old.Failure.Seed })
	}
	return now.Failure.Cause != nil || old.Failure.Cause == nil || old.Failure.Kind == check.Fault
}

// groupByCause groups the failed tests by their cause. A group begins with a test that has lines, if there is one.
func groupByCause(tests map[string]grader.TestResult) (groups [][]grader.TestResult) {
	for _, withLines := range []bool{true, false} {
		for _, key := range slices.Sorted(maps.Keys(tests)) {
			t := tests[key]
			if t.Failure == nil || hasLines(t.Failure) != withLines {
				continue
			}
			if i := slices.IndexFunc(groups, func(g []grader.TestResult) bool { return anySharesCause(g, t) }); i >= 0 {
				groups[i] = append(groups[i], t)
			} else {
				groups = append(groups, []grader.TestResult{t})
			}
		}
	}
	return groups
}

// overlapsAnyGroup reports whether any of the groups may have the same cause as some tests.
func overlapsAnyGroup(tests []grader.TestResult, groups [][]grader.TestResult) bool {
	others := slices.Concat(groups...)
	return slices.ContainsFunc(tests, func(t grader.TestResult) bool { return anySharesCause(others, t) })
}

// anySharesCause reports whether one of some tests may have the same cause as t.
func anySharesCause(tests []grader.TestResult, t grader.TestResult) bool {
	return slices.ContainsFunc(tests, func(o grader.TestResult) bool { return mayShareCause(o.Failure, t.Failure) })
}

// mayShareCause reports whether two failures may have one cause. It ignores line numbers. A student can edit a line or
// rename its function without fixing it, so it is enough that one of them stays.
func mayShareCause(a, b *grader.Failure) bool {
	if !hasLines(a) || !hasLines(b) {
		return a.Property == b.Property || (a.Cause != nil && b.Cause != nil && a.Cause.Rule == b.Cause.Rule)
	}
	x := a.Cause.Lines[0]
	y := b.Cause.Lines[0]
	return a.Cause.Rule == b.Cause.Rule && (x.Text == y.Text || (x.Function != "" && x.Function == y.Function))
}

func hasLines(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Lines) > 0 }
