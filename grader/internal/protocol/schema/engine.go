package schema

import (
	"errors"

	"github.com/raftlab/raftlab/grader/sim"
)

// reportEngineFaults returns a factory whose servers set *err when the engine fails, for example without memory.
// Unlike a server's own panic, that may not happen again.
func reportEngineFaults(factory sim.Factory, err *error) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		return faultReporter{factory(node, incarnation, seed), err}
	}
}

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
