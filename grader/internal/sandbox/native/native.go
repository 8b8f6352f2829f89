// Package native reads the answers of students' servers that run as programs of this machine.
// labs/kit/guest/answer.go writes them. It doesn't know how such a program is started.
package native

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// ErrEnded is returned if the server has ended itself. The effects contain the reason.
var ErrEnded = errors.New("the server ended itself")

var faultByStopReason = map[uint32]string{
	wire.StopSpin: sim.FaultSpin, wire.StopExit: sim.FaultExit,
	wire.StopProtocol: sim.FaultProtocol, wire.StopDeadlock: sim.FaultDeadlock,
}

// Answer reads the result of a step: its effects, which it appends to fx, and the next deadline.
// servers is the number of servers in the run.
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
		case 1<<32 - 1:
			if _, err := r.Peek(8); err != nil {
				return fx, 0, err
			}
			deadline := sim.Time(readUint(8))
			if deadline <= 0 || deadline > 1<<62 {
				deadline = sim.Never
			}
			return fx, deadline, nil
		case 1<<32 - 2:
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

// Fault returns the kind of fault of a program that has ended. output is its standard error.
func Fault(output string) string {
	if strings.Contains(output, "panic: ") || strings.Contains(output, "fatal error: ") {
		return sim.FaultPanic
	}
	return sim.FaultExit
}
