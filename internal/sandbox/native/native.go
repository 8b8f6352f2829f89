// Package native decodes the output of a student's server that runs as a native process instead of in the sandbox,
// under a debugger or Go's race detector. labs/kit/guest/answer.go encodes that output. This package does not start
// the process.
//
// Grades come only from the sandbox. Native code is faster, but its runtime draws random numbers and reads the clock
// differently on each system. "grade debug --editor" therefore replays the random numbers and the goroutine order that
// were recorded in the sandbox. Even so, a native run can miss bugs that depend on nanoseconds or on the memory limit.
package native

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// ErrEnded is returned by Answer if the server stopped itself, for example with os.Exit. The last sim.Effect that
// Answer returns then gives the reason.
var ErrEnded = errors.New("the server ended itself")

// The server answers each event with a list of effects, such as messages and saves. Each effect starts with its length
// as a uint32. These two special lengths mark the end of the answer.
const (
	stepDone = 1<<32 - 1 // followed by the time at which the next timer fires
	stepStop = 1<<32 - 2 // followed by the stop reason, the length of a text, and the text
)

var faultByStopReason = map[uint32]string{
	wire.StopSpin: sim.FaultSpin, wire.StopExit: sim.FaultExit,
	wire.StopProtocol: sim.FaultProtocol, wire.StopDeadlock: sim.FaultDeadlock,
}

// Answer reads the server's answer to one event. It appends the server's actions, such as messages and saves, to fx.
// It also returns the time at which the server's next timer fires. `servers` is the size of the cluster.
func Answer(r *bufio.Reader, servers int, fx []sim.Effect) ([]sim.Effect, sim.Time, error) {
	var head [8]byte
	readUint := func(n int) uint64 {
		head = [8]byte{}
		if _, err := io.ReadFull(r, head[:n]); err != nil {
			return 0
		}
		return binary.LittleEndian.Uint64(head[:])
	}

	for {
		if _, err := r.Peek(1); err != nil {
			return fx, 0, err
		}
		switch n := uint32(readUint(4)); n {
		case stepDone:
			if _, err := r.Peek(8); err != nil {
				return fx, 0, err
			}
			deadline := sim.Time(readUint(8))
			if deadline <= 0 || deadline > 1<<62 {
				deadline = sim.Never
			}
			return fx, deadline, nil

		case stepStop:
			kind := faultByStopReason[uint32(readUint(4))]
			text := make([]byte, min(uint32(readUint(4)), 1<<20))
			io.ReadFull(r, text)
			return append(fx, sim.Effect{Kind: sim.Fault, Text: kind, Data: text}), 0, ErrEnded

		default:
			b := make([]byte, n)
			if _, err := io.ReadFull(r, b); err != nil {
				return fx, 0, err
			}
			var f wire.Frame
			if err := f.Parse(b, func(b []byte) string { return string(b) }); err != nil {
				return fx, 0, err
			}
			if f.Kind == wire.FxTypes {
				continue
			}

			e, err := host.Effect(&f, servers)
			if err != nil {
				return fx, 0, err
			}
			fx = append(fx, e)
		}
	}
}

// Fault tells from a process's standard error whether the process panicked (sim.FaultPanic) or just exited
// (sim.FaultExit).
func Fault(output string) string {
	if strings.Contains(output, "panic: ") || strings.Contains(output, "fatal error: ") {
		return sim.FaultPanic
	}
	return sim.FaultExit
}
