package batch

// This file implements "grade batch verify --interpreter". Submissions are WebAssembly modules, which the runtime
// wazero compiles to machine code. A bug in wazero's compiler could fail a correct program, and would do so again in
// every regrade. Repeating the failing runs in wazero's interpreter rules that out. The interpreter runs the same
// instrumented module, so it can't reveal a bug in the instrumentation or in Go's compiler.

import (
	"context"
	"runtime"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An InterpretedRun is a failing run that was repeated with wazero's interpreter.
type InterpretedRun struct {
	grader.Run
	// Status is the outcome in the interpreter. If it is NotGraded, Reason explains why.
	Status grader.Status `json:"status"`
	Reason i18n.Text     `json:"reason,omitzero"`
	// Agrees reports whether the run failed again with the same trace.
	Agrees bool `json:"agrees"`
}

// Interpret repeats the failing runs of the stored result r with wazero's interpreter, and sets v.Interpreted. That
// shows whether a bug in wazero's compiler caused a failure. The arguments are the same as for Verify. If r is
// from another release, it repeats the failing runs of the new grading instead.
//
// The interpreter is slow, so each run gets its own process, with as much time and memory as a whole submission
// normally gets.
func (v *Verification) Interpret(ctx context.Context, command []string, r *Record, files *intake.Files, lab *grader.Lab,
	goRelease string) error {
	job, err := repeatJob(r, files, lab, goRelease)
	if err != nil {
		return err
	}

	failed := failingRuns(r.Result)
	if v.Releases != nil {
		failed = failingRuns(v.regraded) // this release can't repeat the stored runs with either engine
	}
	v.Interpreted = make([]InterpretedRun, len(failed))
	free := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for i, was := range failed {
		free <- struct{}{}
		wg.Go(func() {
			v.Interpreted[i] = was.interpret(ctx, command, *job)
			<-free
		})
	}
	wg.Wait()
	return ctx.Err()
}

type failingRun struct {
	grader.Run
	trace, module string // the hashes of the run's trace and of the WebAssembly module
}

// failingRuns lists the failing runs of a result, which may be nil.
func failingRuns(res *grader.Result) (runs []failingRun) {
	if res == nil {
		return nil
	}
	for _, t := range append(testsInParts(res), res.Further...) {
		for _, r := range t.Runs {
			if r.Status == grader.Failed {
				runs = append(runs, failingRun{grader.Run{Part: t.Part, Test: t.Name, Seed: r.Seed}, r.Hash, res.Module})
			}
		}
	}
	return runs
}

// interpret repeats the run in a new process. j is a template, to which interpret adds the run's test and seed.
func (was failingRun) interpret(ctx context.Context, command []string, j Job) InterpretedRun {
	j.Spec.Seed = was.Seed
	j.Spec.Seeds = 1
	j.interpretedTest = was.TestID()
	j.Key = j.Spec.Key(j.Submission)

	undecided := func(reason i18n.Text) InterpretedRun {
		return InterpretedRun{Run: was.Run, Status: grader.NotGraded, Reason: reason}
	}
	var rec *Record
	reply, err := runInChild(ctx, command, &j)
	if err == nil {
		rec, err = ParseRecord(reply.Record)
	}
	if err != nil {
		return undecided(i18n.Verbatim(err.Error()))
	}
	if rec.Result == nil {
		return undecided(rec.Reason)
	}

	is := findRun(rec.Result, was.Run)
	switch {
	case is == nil:
		return undecided(i18n.New("the lab no longer has this test", "实验里已经没有这项测试"))
	case is.Hash != was.trace && rec.Result.Module != was.module:
		// The submission now compiles to a different module, which can explain the different trace. The difference is
		// therefore no evidence of a bug in wazero.
		return undecided(i18n.New(
			"the code now compiles to a different module; grade it again first",
			"这份代码现在编译出的模块与当时不同；请先重新评分"))
	}
	return InterpretedRun{Run: was.Run, Status: is.Status, Agrees: is.Status == grader.Failed && is.Hash == was.trace}
}

func findRun(res *grader.Result, r grader.Run) *grader.RunResult {
	for _, t := range testsInParts(res) {
		if t.Part == r.Part && t.Name == r.Test && len(t.Runs) > 0 {
			return &t.Runs[0]
		}
	}
	return nil
}
