package explain

// This file explains a grading that is slow because the program polls with short sleeps. Each wake-up is a step of the
// simulation, so one loop that sleeps for 1 ms can take longer than the rest of a Raft.
//
// The remark is an explanation, like a failure's cause, and not a violation. So it can't cost points even in a course
// that enforces advice. It depends only on counts, and is the same on every machine.

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

const (
	// noticeableWakeUps is the number of wake-ups in a grading below which nobody waits for them.
	noticeableWakeUps = 20_000
	// suspectRate is the number of wake-ups per server and virtual second from which a run is examined. A loop that
	// sleeps for 10 ms causes 100.
	suspectRate = 250
	// pollingSample is the number of steps of that run to repeat.
	pollingSample = 10_000
)

// findPolling adds a remark to one of the passed runs, if the program's short sleeps caused most of their steps.
func findPolling(ctx context.Context, p *grader.Program, passed []*grader.TestResult) {
	test, run := runWithMostWakeUps(p, passed)
	if run == nil || len(p.Sources()) == 0 || !findsCauses(p.Lab()) {
		return
	}
	wasm, blocks, err := instrument.Probes(p.Module().Wasm, func(file string) bool { return p.Module().SourceMap[file] != "" })
	if err != nil {
		return
	}
	probed, err := p.Instrumented(ctx, wasm)
	if err != nil {
		return
	}
	defer probed.Close()

	polling := diagnosis.NewPolling(tracer.Parse(p.Sources()))
	var factory sim.Factory
	watched := func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		s.(host.Probed).SetProbe(func(_ host.Memory, number int, goroutine, _ uint32) {
			if i := number - instrument.ProbeBlock; i >= 0 && i < len(blocks) {
				// A block ends at a call, so a goroutine that waits does so in the last line of its latest block.
				last := blocks[i].Lines[len(blocks[i].Lines)-1]
				polling.Reach(node, goroutine, last.File, last.Line)
			}
		})
		return s
	}
	probed.Rerun(ctx, grader.Rerun{
		Test: test, Run: run, Watch: polling.Watch, Done: func() bool { return polling.Steps() >= pollingSample },
		Wrap: func(servers sim.Factory, _ func() int64) sim.Factory {
			factory = servers
			return watched
		},
	})

	if c := polling.Cause(); c != nil {
		run.Causes = append(run.Causes, c.Cause)
	}
}

// runWithMostWakeUps returns the run in which to look for short sleeps. It returns nil if the runs' counts give no
// reason to look, or if the result already names a loop.
func runWithMostWakeUps(p *grader.Program, passed []*grader.TestResult) (test *script.Test, most *grader.RunResult) {
	// An RPC takes two steps. The estimate also includes the calls of clients, which RunResult doesn't count.
	wakeUps := func(run *grader.RunResult) uint64 { return run.Steps - min(run.Steps, 2*run.RPCs) }
	namesLoop := func(c grader.Cause) bool { return c.Rule == string(check.NoBusyLoop) }

	var steps, suspect uint64
	for _, result := range passed {
		t, err := p.Lab().Test(result.Part, result.Name)
		if err != nil {
			continue
		}
		for i := range result.Runs {
			run := &result.Runs[i]
			if len(run.BusyLoops) > 0 || slices.ContainsFunc(run.Causes, namesLoop) {
				return nil, nil
			}

			steps += run.Steps
			if wakeUps(run) >= uint64(suspectRate*sim.Time(t.Servers)*run.Virtual/sim.Second) {
				suspect += wakeUps(run)
				if wakeUps(run) >= wakeUps(cmp.Or(most, run)) {
					test, most = t, run
				}
			}
		}
	}

	if suspect < max(noticeableWakeUps, steps/2) {
		return nil, nil
	}
	return test, most
}
