package compare

import (
	"context"
	"errors"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// exitedEarly is the Outcome.Fault of a program that calls os.Exit(0), both natively and in the sandbox.
const exitedEarly = "exit status 0"

// maxTime is the virtual time after which a program is stopped with the fault NoEnd.
const maxTime = 600 * sim.Second

// WithProbes adds a probe to each basic block of the compiled test programs. A probe is a call that records that the
// block ran. The grader does the same when it records which of a student's lines are executed.
func WithProbes(wasm []byte) ([]byte, error) {
	probed, blocks, err := instrument.Probes(wasm, func(file string) bool { return strings.HasPrefix(file, module+"/programs/") })
	if err == nil && len(blocks) == 0 {
		err = errors.New("the programs got no probes")
	}
	return probed, err
}

// Run runs the first n programs of a compiled Submission in the sandbox. Each program runs in a new server, with the
// same limits as a student's code. The options select the engine and its cache.
func Run(ctx context.Context, wasm []byte, n int, o host.Options) ([]Outcome, error) {
	o.Probed = true
	m, err := host.Compile(ctx, wasm, o)
	if err != nil {
		return nil, err
	}
	defer m.Close()

	outcomes := make([]Outcome, n)
	for i := range outcomes {
		factory, fuel := m.FactoryWithFuel(ctx, 0) // 0 selects the default limit on computation
		server := factory(i, 1, 1)                 // node i, first incarnation, seed 1
		outcomes[i] = runServer(server, &sim.BootInfo{Me: i, Servers: n, Config: wire.ServerConfig{Preempt: 1}})
		outcomes[i].Fuel = fuel()
		server.Close()
	}
	return outcomes, ctx.Err()
}

// runServer boots a server, and advances virtual time until its program ends.
func runServer(s sim.Server, boot *sim.BootInfo) Outcome {
	var printed strings.Builder
	effects, next := s.Step(0, &sim.Event{Kind: sim.Boot, Boot: boot}, nil)
	for {
		for _, e := range effects {
			switch {
			case e.Kind == sim.Print:
				printed.Write(e.Data)
				if strings.Contains(string(e.Data), endLine) {
					return Outcome{Output: programOutput(printed.String())}
				}
			case e.Kind == sim.Fault && e.Text == sim.FaultExit && e.Index == 0: // Index is the exit code
				return Outcome{Output: programOutput(printed.String()), Fault: exitedEarly}
			case e.Kind == sim.Fault:
				return Outcome{Output: programOutput(printed.String()), Fault: e.Text, Detail: string(e.Data)}
			}
		}

		if next > maxTime {
			return Outcome{Output: programOutput(printed.String()), Fault: NoEnd}
		}
		effects, next = s.Step(next, &sim.Event{Kind: sim.Tick}, effects[:0])
	}
}
