package schema

import (
	"errors"

	"github.com/raftlab/raftlab/internal/sim"
)

// reportEngineFaults returns a factory whose servers set *err if the WebAssembly engine fails, for example because the
// machine is out of memory. Unlike a panic in the student's code, such a failure is not deterministic.
func reportEngineFaults(factory sim.Factory, err *error) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		return faultReporter{factory(node, incarnation, seed), err}
	}
}

// A faultReporter wraps a server and stores failures of the engine in *err.
type faultReporter struct {
	sim.Server
	err *error
}

func (w faultReporter) Step(now sim.Time, ev *sim.Event, effects []sim.Effect) ([]sim.Effect, sim.Time) {
	effects, deadline := w.Server.Step(now, ev, effects)
	for _, e := range effects {
		if e.Kind == sim.Fault && e.Text == sim.FaultEngine {
			*w.err = errors.New(string(e.Data))
		}
	}
	return effects, deadline
}
