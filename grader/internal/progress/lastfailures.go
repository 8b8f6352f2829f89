package progress

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// maxLastFailures limits the list, which would otherwise grow with each new seed.
const maxLastFailures = 200

// LastFailures returns the runs that the next grading should start with (grader.Options.First), so that a bug that is
// still there shows at once. It puts the failures in res in front of the list `before`, and removes the runs that
// passed. Other runs stay, because a student often repeats a single test between two whole gradings.
func LastFailures(before []grader.Run, res *grader.Result) []grader.Run {
	var explained, others []grader.Run
	done := make(map[grader.Run]bool)
	add := func(t *grader.TestResult) {
		if t == nil || t.Failure == nil {
			return
		}
		f := t.Failure
		run := grader.Run{Part: t.Part, Test: t.Name, Seed: f.Seed}
		switch {
		case done[run]:
		case f.Cause != nil && len(f.Cause.Lines) > 0, f.Property == string(check.ClientProgress):
			explained = append(explained, run)
		default:
			others = append(others, run)
		}
		done[run] = true
	}

	// The next grading shows the first failure that it can explain. Ideally, its report then explains the same one.
	add(report.FixFirst(res))
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			add(&t)
			for _, run := range t.Runs {
				done[grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}] = true
			}
		}
	}

	older := slices.DeleteFunc(slices.Clone(before), func(run grader.Run) bool { return done[run] })
	runs := slices.Concat(explained, others, older)
	return runs[:min(len(runs), maxLastFailures)]
}
