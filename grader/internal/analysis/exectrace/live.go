package exectrace

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Live server keeps only its latest step instead of a Tape, so it can run for any time.
type Live struct {
	sim.Server
	// Ran has the statements of the latest step, in the order in which they first ran. It leaves out the
	// kit's calls of GetState.
	Ran []*Statement

	code       *Code
	stepping   bool
	clock      int             // counts statements
	stepStart  int             // the clock before the latest step
	lastRan    []int           // the clock, by the number of a statement
	isObserver map[uint32]bool // by goroutine: it began in GetState

	list    Variable
	address uint64
	cells   []*cell // of list
}

// Live follows a server of a module with probes. It reads the elements of one list, unless that is "".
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

// Setter returns the statement of the latest step that has given a changed variable its value, or nil.
func (l *Live) Setter(v Variable) (last *Statement) {
	for _, s := range l.Ran {
		if s.Sets(v) != nil && (last == nil || l.lastRan[s.number] > l.lastRan[last.number]) {
			last = s
		}
	}
	for _, s := range l.Ran { // Go's table can lack the last assignment of an inlined function
		if last == nil && s.next != nil && s.next.Sets(v) != nil {
			return s.next
		}
	}
	return last
}

// Elements returns a field of each element of the list, as in a Version.
func (l *Live) Elements(field string) []int64 {
	for _, c := range l.cells {
		if strings.HasSuffix(string(c.name), "[]."+field) {
			return c.value
		}
	}
	return nil
}

func (l *Live) probe(from host.Memory, number int, goroutine, sp uint32) {
	switch m, block := (memory{from}), number-instrument.ProbeBlock; {
	case !l.stepping:
	case number == instrument.ProbeExit:
		delete(l.isObserver, goroutine)
	case number == instrument.ProbeServer:
		l.address, l.cells = m.findCells(uint64(sp) + wordSize)
		l.cells = slices.DeleteFunc(l.cells, func(c *cell) bool {
			return !strings.HasSuffix("."+string(c.name.List()), "."+string(l.list)) // after embedded structs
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
