// Package progress compares successive gradings of a program that a student is fixing, for "grade watch" and the
// website's lab pages.
//
// Points alone are misleading, because a correct fix can uncover another bug and lower the score. So a [Tracker]
// groups the failures by cause, and returns a [Change] that lists the causes that disappeared and the causes that are
// new. The package never modifies a result.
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
	// module is the hash of the compiled program in the last grading.
	module string
	// The field `before` holds the results of earlier versions of the program. The field `latest` holds the same
	// results, updated with those of the current version.
	before, latest knownResults
}

// knownResults accumulates several gradings, each of which may have run only some of the tests.
type knownResults struct {
	tests  map[string]grader.TestResult // the latest result of each test, by fullName
	points map[string]float64           // the latest points for each set of tests, keyed by the joined test names
}

// A Change is the difference between a grading and the gradings of earlier versions of the program.
type Change struct {
	// Gone lists the causes that no longer appear, and New the causes that appear for the first time. Each cause is
	// represented by one test that failed because of it.
	Gone, New []grader.TestResult
	// From is the old score, and To is the new score. If the scores are not comparable, both fields hold the new
	// score. That happens if no earlier grading ran the same tests, or if the new grading lacks a verdict for a test.
	From, To float64
}

// Add remembers a result, and compares it with the gradings from before the program last changed.
func (tr *Tracker) Add(res *grader.Result) Change {
	if res.Module != tr.module || tr.latest.tests == nil {
		tr.module = res.Module
		tr.before = tr.latest
		tr.latest = knownResults{tests: map[string]grader.TestResult{}, points: map[string]float64{}}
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
			stopped = stopped || t.Status == grader.Skipped || t.Status == grader.NotGraded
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

// compare returns a Change with Gone and New filled in. Both maps are keyed by fullName.
func compare(before, now map[string]grader.TestResult) (c Change) {
	old := groupByCause(before)
	current := groupByCause(now)

	// A cause is gone only if all its tests were checked again, and no test fails because of it now.
	for _, tests := range old {
		undecided := func(t grader.TestResult) bool { return !wasRechecked(t, now[fullName(t)]) }
		if !slices.ContainsFunc(tests, undecided) && !overlapsAnyGroup(tests, current) {
			c.Gone = append(c.Gone, tests[0])
		}
	}

	// A cause is new only if one of its tests also ran before. Otherwise, the bug may always have been there.
	for _, tests := range current {
		ranBefore := func(t grader.TestResult) bool { _, ok := before[fullName(t)]; return ok }
		if slices.ContainsFunc(tests, ranBefore) && !overlapsAnyGroup(tests, old) {
			c.New = append(c.New, tests[0])
		}
	}
	return c
}

// wasRechecked reports whether a test's new result would show the cause of its old failure, if the bug still existed.
func wasRechecked(old, now grader.TestResult) bool {
	if now.Failure == nil {
		// The test passed or did not run. That only shows that the bug is gone if the test ran with the seed that
		// failed before.
		return slices.ContainsFunc(now.Runs, func(r grader.RunResult) bool { return r.Seed == old.Failure.Seed })
	}

	// The test still fails. If the old cause is known but the new one isn't, the old bug may still be responsible. The
	// exception is an old fault such as a panic, which would be recognized even without a known cause.
	return now.Failure.Cause != nil || old.Failure.Cause == nil || old.Failure.Kind == check.Fault
}

// groupByCause groups the failed tests by their cause. In each group, the tests whose cause has source lines come
// first.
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

// overlapsAnyGroup reports whether any of the tests may share its cause with a test in one of the groups.
func overlapsAnyGroup(tests []grader.TestResult, groups [][]grader.TestResult) bool {
	others := slices.Concat(groups...)
	return slices.ContainsFunc(tests, func(t grader.TestResult) bool { return anySharesCause(others, t) })
}

// anySharesCause reports whether any of the tests may have the same cause as t.
func anySharesCause(tests []grader.TestResult, t grader.TestResult) bool {
	return slices.ContainsFunc(tests, func(o grader.TestResult) bool { return mayShareCause(o.Failure, t.Failure) })
}

// mayShareCause reports whether two failures may come from the same bug. It ignores line numbers, which shift with
// every edit. A student can also edit the faulty line or rename its function without fixing the bug, so a match of
// either the line's text or the function's name is enough.
func mayShareCause(a, b *grader.Failure) bool {
	if !hasLines(a) || !hasLines(b) {
		return a.Property == b.Property || (a.Cause != nil && b.Cause != nil && a.Cause.Rule == b.Cause.Rule)
	}

	x := a.Cause.Lines[0]
	y := b.Cause.Lines[0]
	return a.Cause.Rule == b.Cause.Rule && (x.Text == y.Text || (x.Function != "" && x.Function == y.Function))
}

func hasLines(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Lines) > 0 }
