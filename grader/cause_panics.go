package grader

// This file finds the path that led to a panic or an exit in the test of a service. Such a run can have many servers,
// so the trace covers only the node that stopped.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/grader/submission"
)

// servicePanics returns one failed test for each line at which a service, its Raft or its client stopped.
func (p *Program) servicePanics(failed []*TestResult) (panics []*TestResult) {
	for _, t := range failed {
		if p.lab.Service.Model == "" || !p.canTraceService(t) || !t.Failure.hasOnlyStack() {
			continue
		}
		if !slices.ContainsFunc(panics, func(other *TestResult) bool { return other.Failure.Code == t.Failure.Code }) {
			panics = append(panics, t)
		}
	}
	return panics
}

// stopsInRaft reports whether the line at which the program stopped belongs to Raft. f.hasOnlyStack() must be true.
func (p *Program) stopsInRaft(f *Failure) bool {
	return slices.ContainsFunc(p.Sources(), func(file submission.SourceFile) bool {
		return isRaft(file) && file.Path == f.Cause.Lines[0].File
	})
}

// traceServicePanics adds the code that ran to the causes of the given tests, as far as the work budget allows.
func (t *tracer) traceServicePanics(ctx context.Context, panics []*TestResult) {
	for _, result := range panics {
		f, run := result.Failure, result.failingRun()
		test, err := t.program.lab.test(result.Part, result.Name)
		e := traceExtent{until: f.Time, limit: causesCost - t.cost, only: []int{f.Server}}
		if err != nil || e.limit < sampleCost || (t.service && t.program.stopsInRaft(f)) {
			continue
		}

		f.analyze(func() {
			if trace := t.repeat(ctx, test, &run, e); trace != nil {
				t.program.fillFailure(f, nil, diagnosis.Panic(trace, f.Cause))
				t.quote(f.Cause, test, trace)
			}
		})
	}
}
