package exectrace

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// Live wraps a server, and traces only the latest call of Step, in which the server handles one event. Unlike a
// Recorder, it keeps no history, so the server can run indefinitely. The website uses it to show which of the
// learner's lines just ran.
type Live struct {
	sim.Server
	// Ran lists the statements that the latest call of Step executed, in the order in which they first ran. It omits
	// the calls of GetState with which the grader observes the server.
	Ran []*Statement

	code       *Code
	stepping   bool            // a call of Step is in progress
	clock      int             // number of statements executed so far
	stepStart  int             // value of clock when Step was last called
	lastRan    []int           // value of clock when each statement last ran, by statement number
	isObserver map[uint32]bool // by goroutine address: whether the goroutine began in GetState

	list    Variable // the slice that Elements reads
	address uint64   // address of the server struct
	cells   []*cell  // one for each field of the slice's elements
}

// Live starts tracing s, whose WebAssembly module must be instrumented for tracing. `list` names the server's slice
// that [Live.Elements] reads, such as "log", or is "" for none.
func (c *Code) Live(s sim.Server, list Variable) *Live {
	l := &Live{Server: s, code: c, list: list, lastRan: make([]int, len(c.Statements)), isObserver: map[uint32]bool{}}
	s.(host.Probed).SetProbe(l.probe)
	return l
}

// Step implements sim.Server.
func (l *Live) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	l.Ran = l.Ran[:0]
	l.stepStart = l.clock
	l.stepping = true
	defer func() { l.stepping = false }()
	return l.Server.Step(now, ev, fx)
}

// Setter returns the last statement that assigned to v during the latest call of Step, or nil. Call it only if that
// call changed v.
func (l *Live) Setter(v Variable) (last *Statement) {
	for _, s := range l.Ran {
		if s.Sets(v) != nil && (last == nil || l.lastRan[s.number] > l.lastRan[last.number]) {
			last = s
		}
	}

	// Go's line table can omit the last assignment of an inlined function, which is then missing from l.Ran. So if no
	// assignment was found, try the source statement that follows each statement in l.Ran.
	for _, s := range l.Ran {
		if last == nil && s.next != nil && s.next.Sets(v) != nil {
			return s.next
		}
	}
	return last
}

// Elements returns one field of every element in the slice that [Code.Live] was told to watch, for example the Term of
// every log entry. Values are converted to numbers as described for [Variable].
func (l *Live) Elements(field string) []int64 {
	for _, c := range l.cells {
		if strings.HasSuffix(string(c.name), "[]."+field) {
			return c.value
		}
	}
	return nil
}

func (l *Live) probe(from host.Memory, number int, goroutine, sp uint32) {
	m := memory{from}
	block := number - instrument.ProbeBlock

	switch {
	case !l.stepping:
	case number == instrument.ProbeExit:
		delete(l.isObserver, goroutine)
	case number == instrument.ProbeServer:
		l.address, l.cells = m.findCells(uint64(sp) + wordSize)
		l.cells = slices.DeleteFunc(l.cells, func(c *cell) bool {
			// Keep only the variables in the slice l.list. Their names may have a prefix for embedded structs, so
			// compare only the suffix.
			return !strings.HasSuffix("."+string(c.name.List()), "."+string(l.list))
		})
	case number == instrument.ProbeIdle:
		for _, c := range l.cells {
			c.update(m, l.address)
		}
	case 0 <= block && block < len(l.code.blocks) && len(l.code.blocks[block]) > 0:
		l.recordBlock(goroutine, l.code.blocks[block])
	}
}

func (l *Live) recordBlock(goroutine uint32, block []*Statement) {
	isObserver, known := l.isObserver[goroutine]
	if !known {
		isObserver = block[0].Function.Name.Name == "GetState"
		l.isObserver[goroutine] = isObserver
	}
	if isObserver {
		return
	}

	for _, s := range block {
		if l.lastRan[s.number] <= l.stepStart {
			l.Ran = append(l.Ran, s)
		}
		l.clock++
		l.lastRan[s.number] = l.clock
	}
}
