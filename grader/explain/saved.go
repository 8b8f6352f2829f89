package explain

// This file explains the runs that don't come from a grading: saved failures, recordings and trace files.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// Replay is like [grader.Replay], but also looks for the cause of the failure.
func Replay(ctx context.Context, p *grader.Program, r *grader.Reproducer) (*grader.TestResult, *grader.Trace, error) {
	t, trace, err := grader.Replay(ctx, p, r)
	if err != nil {
		return nil, nil, err
	}
	return t, trace, findSavedCause(ctx, p, r, t)
}

// FindCounterexampleCause looks for the cause of the failure that a hunt has found. c may be nil.
func FindCounterexampleCause(ctx context.Context, p *grader.Program, c *grader.Counterexample) error {
	if c == nil {
		return nil
	}
	return findSavedCause(ctx, p, c.Reproducer, c.Test)
}

func findSavedCause(ctx context.Context, p *grader.Program, r *grader.Reproducer, t *grader.TestResult) error {
	p, _, err := r.On(p)
	if err == nil {
		examineAlone(ctx, p, t)
	}
	return err
}

// examineAlone looks for the cause of t's failure, if it has one.
func examineAlone(ctx context.Context, p *grader.Program, t *grader.TestResult) {
	if t.Failure == nil {
		return
	}
	s := newSearch(p, 1)
	defer s.close()
	e := s.begin(t)
	s.examine(ctx, []*examination{e}, nil)
	e.finish()
}

// FindLines looks for the cause of a recorded run's failure, and then calls [recording.Recording.Trace]. If the lab tests
// a service, the recording's activities omit Raft's code unless the failure points to Raft.
func FindLines(ctx context.Context, r *recording.Recording) {
	p, t := r.Program(), r.Test
	examineAlone(ctx, p, t)

	layer := tracer.Service
	isRaftSilent := t.Failure != nil && diagnosis.IsSilentRaft(t.Failure.Cause)
	if !isService(p) || needsRaftTrace(p, t) || isRaftSilent {
		layer = tracer.Raft
	}
	r.Trace(ctx, layer)
}

// maxDiagnosedServers is the number of servers that fit into the bit masks of package diagnosis.
const maxDiagnosedServers = 64

// ReadTrace is like [grader.ReadTrace], but also explains the failure from the simulator's events. Its cause has no source
// lines.
func ReadTrace(t *sim.Trace) (*grader.TestResult, *grader.Lab, error) {
	res, lab, err := grader.ReadTrace(t)
	if err != nil || res.Failure == nil {
		return res, lab, err
	}

	// A trace of an instructor's lab gets the hints of the Raft lab.
	hints := lab
	if hints == nil {
		hints, err = grader.OpenLab(labs.Names[0])
		if err != nil {
			return nil, nil, err
		}
	}

	f, h := res.Failure, t.Header
	found := diagnosis.Findings{Timeline: new(timeline.Explanation)}
	found.Guard(func() { found.Timeline = explainRecords(t, f) })
	for _, text := range found.Timeline.Evidence {
		found.Note(diagnosis.Note{Text: text})
	}

	isOneRaft := h.GroupSize == 0 && h.Servers <= maxDiagnosedServers
	if isOneRaft && found.Timeline.Conclusion.IsZero() && diagnosis.Explains(check.Property(f.Property), h.Clients > 0) {
		found.Guard(func() { found.Traced = findCauseInRecords(t, f) })
	}
	add(hints, f, found)
	return res, lab, nil
}

func explainRecords(t *sim.Trace, f *grader.Failure) *timeline.Explanation {
	h := t.Header
	events := timeline.New(h.Servers, h.Clients)
	events.GroupSize = h.GroupSize
	for i := range t.Records {
		events.Watch(&t.Records[i])
	}

	var messages *timeline.Messages
	if h.Module != "" {
		messages = timeline.ParseMessages(h.Types)
	}
	first := slices.IndexFunc(t.Records, func(r sim.Record) bool { return r.Kind == sim.RecViolation })
	v := &check.Violation{Property: check.Property(f.Property), Time: f.Time, Server: f.Server, Peer: t.Records[first].Peer}
	return events.Explain(v, messages, nil)
}

func findCauseInRecords(t *sim.Trace, f *grader.Failure) *diagnosis.Cause {
	rec := exectrace.NewRecorder(exectrace.Parse(nil), t.Header.Servers, f.Time, causesCost)
	for i := range t.Records {
		rec.Watch(&t.Records[i])
	}
	return diagnosis.Find(rec.Trace(), roles.Infer([]*exectrace.Trace{rec.Trace()}, nil), nil, symptomOf(f))
}
