package explain

// This file finds the path that led to a panic or an exit in the test of a service. Such a run can have many servers,
// so the trace covers only the node that stopped.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/grader/submission"
)

// servicePanics returns one failed test for each line at which a service, its Raft or its client stopped.
func servicePanics(p *grader.Program, failed []*examination) (panics []*examination) {
	for _, e := range failed {
		if !isService(p) || !canTraceService(p, e.TestResult) || !diagnosis.HasOnlyStack(e.Failure) {
			continue
		}
		if !slices.ContainsFunc(panics, func(other *examination) bool { return other.Failure.Code == e.Failure.Code }) {
			panics = append(panics, e)
		}
	}
	return panics
}

// stopsInRaft reports whether the line at which the program stopped belongs to Raft. diagnosis.HasOnlyStack(f) must be true.
func stopsInRaft(p *grader.Program, f *grader.Failure) bool {
	return slices.ContainsFunc(p.Sources(), func(file submission.SourceFile) bool {
		return tracer.IsRaft(file) && file.Path == f.Cause.Lines[0].File
	})
}

// traceServicePanics finds the code that ran before each panic, as far as the budget allows.
func (s *search) traceServicePanics(ctx context.Context, panics []*examination) {
	for _, e := range panics {
		f := e.Failure
		extent := tracer.Extent{Until: f.Time, Limit: causesCost - s.tracer.Cost(), Only: []int{f.Server}}
		if extent.Limit < tracer.SampleCost || (s.inService() && stopsInRaft(s.program, f)) {
			continue
		}

		e.found.Guard(func() {
			if trace := s.tracer.Repeat(ctx, e.test, e.run, extent); trace != nil {
				e.found.Traced = diagnosis.Panic(trace, f.Cause)
				s.quote(e.found.Traced, e.test, trace)
			}
		})
	}
}
