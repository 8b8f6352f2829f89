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
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/roster"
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
		wasSlow := rec.Verdict == TooSlow || rec.Verdict == SlowBuild
		if !rec.MachineDependent || wasSlow || try == 2 {
			return r, nil
		}
	}
}

// A certainty ranks the results of one grading. A result never replaces a more certain one.
type certainty int

const (
	noVerdict      certainty = iota // the result is missing or Ungraded
	onThisMachine                   // another machine may reach another verdict
	onEveryMachine                  // the grading was completed
)

// certainty returns the rank of r, which may be nil.
func (r *Record) certainty() certainty {
	switch {
	case r == nil || !r.Verdict.Final():
		return noVerdict
	case r.MachineDependent || r.wasMachineDependent():
		return onThisMachine
	}
	return onEveryMachine
}

// canReuse reports whether a stored result, which may be nil, makes another grading with the same key unnecessary.
func (b *batchRun) canReuse(r *Record) bool {
	if b.o.Regrade == KeepResults {
		return r.certainty() >= onThisMachine
	}
	return r.certainty() == onEveryMachine
}

// checkMachine lists the students whose result may be a fault of the machine.
func (r *review) checkMachine() {
	f := r.folder
	r.noteStudents(
		i18n.New("Not graded, because the grading failed without evidence against the code",
			"评分失败，但没有证据表明是代码的问题，所以没有评分"),
		i18n.New("If the reason is an error in the lab, correct the lab first. Run the command again. If only this submission keeps failing, use a machine that allows the course's [limits], or set the student's points in the course file",
			"如果原因是实验有错，请先改正实验。请再运行一次命令。如果只有这份提交一直失败，请换一台满足课程 [limits] 的机器，或在课程文件里设置该学生的 points"),
		func(g *Grade) string {
			if g.Verdict != Ungraded || !g.record.MachineDependent {
				return ""
			}
			reason, _, _ := strings.Cut(g.Reason.In(f.course.Feedback.Lang), "\n")
			if advice := g.record.Advice.In(f.course.Feedback.Lang); g.record.Problems != nil && advice != "" {
				// The advice is that of the build, such as the module to download.
				reason = i18n.Sprintf("%s. %s", "%s。%s", reason, advice).In(f.course.Feedback.Lang)
			}
			return reason
		})

	// candidatesWhere passes an attempt's result that counts, and its result with the folder's current settings.
	candidatesWhere := func(applies func(counted, current *Record) bool) subjectFunc {
		return attemptsWhere(func(g *Grade, a *roster.Attempt) bool {
			return !f.setsPoints(g) && slices.Contains(f.candidates(g.student), a) &&
				applies(f.finalRecord(a.Submission), f.store.Record(f.spec.Key(a.Submission)))
		})
	}
	remedy := i18n.New("To grade it again, add --regrade", "要重新评分，请加上 --regrade")
	r.noteAssumption("machine-dependent",
		i18n.New("A submission earns no points, because it reached a limit or crashed, which can depend on the machine",
			"提交因达到限额或崩溃而没有得分，这可能与机器有关"),
		remedy, candidatesWhere(func(counted, _ *Record) bool { return counted.certainty() == onThisMachine }))
	r.noteAssumption("machine-dependent-regrade",
		i18n.New("A submission keeps its earlier result, because it reached a limit or crashed in the regrade",
			"提交在重新评分时达到限额或崩溃，所以保留原有结果"),
		remedy, candidatesWhere(func(counted, current *Record) bool {
			return counted.certainty() == onEveryMachine && current.certainty() == onThisMachine
		}))
}
