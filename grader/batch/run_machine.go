package batch

// This file keeps a fault of the machine from costing points.
//
// Some verdicts depend on the machine: a process reached a limit on time or memory, or it crashed. A correct submission
// can end in the same way if the machine is short of memory, or if a scheduler pauses the grading. All these verdicts
// follow the same rules:
//
//   - The verdict needs evidence against the code, such as measured usage near the limit. Packages build and confine
//     look for that evidence. Without it, the submission is Ungraded, and the next batch tries again.
//   - The first such outcome of a grading is discarded, and the grading is repeated (Attempt).
//   - The verdict never replaces a completed grading (Record.certainty, folder.finalRecord).
//   - unresolved.txt lists it (review.checkMachine), and every regrade repeats it (batchRun.canReuse).
//
// A submission that exhausts a limit supplies the evidence itself. If a submission stays Ungraded anyway, for example
// because it takes down a small machine, the instructor can set the student's points (folder.finalGrade).

import (
	"context"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// Attempt grades a job in a new process. The given command must start a program that calls Serve. If the grading fails
// in a way that may be the machine's fault, it is retried once, unless it was too slow. The function returns an error
// only if ctx ends, or because of a bug in this program.
func Attempt(ctx context.Context, command []string, j *Job) (*Reply, error) {
	for try := 1; ; try++ {
		r, err := runInChild(ctx, command, j)
		if err != nil {
			return nil, err
		}
		rec, err := ParseRecord(r.Record)
		if err != nil {
			return nil, err
		}
		// A slow grading has used up its time. A second one could exceed the caller's own limit, such as Gradescope's.
		wasSlow := rec.Verdict == verdict.TooSlow || rec.Verdict == verdict.SlowBuild
		if !rec.MachineDependent || wasSlow || try == 2 {
			return r, nil
		}
	}
}

// canReuse reports whether a stored result, which may be nil, makes another grading with the same key unnecessary.
func (b *batchRun) canReuse(r *Record) bool {
	if b.o.Regrade == KeepResults {
		return r.certainty() >= onThisMachine
	}
	return r.certainty() == onEveryMachine
}
