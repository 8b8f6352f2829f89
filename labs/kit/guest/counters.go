package guest

// This file lets nodes share the student's counters. A counter is an integer in a package variable that the code only
// adds to, such as the next clerk ID. A node reports changed values to the host (the grader), which passes them to each
// other node before that node's next event. Updates can't conflict, because only one node runs at a time.

import (
	"bytes"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

var serversShareCounters bool // if false, only clients share the counters

// OneProcess declares that MIT's tests run servers and clients in one process, as they do until 2025. The counters
// registered with sched.AddCounter are then shared by servers too, not only by clients.
func OneProcess() { serversShareCounters = true }

// counterSize is the number of bytes that each counter takes in a wire.Frame.
const counterSize = 8

// setCounters overwrites this node's counters with the latest values from the host.
func (s *server) setCounters(values []byte) {
	memory := sched.Counters()
	if len(values) != counterSize*len(memory) {
		return
	}
	for i, counter := range memory {
		copy(counter, values[counterSize*i:])
	}
	s.counters = values
}

// reportCounters sends the counters' values to the host if they changed. It is called at the end of each step.
func (s *server) reportCounters() {
	memory := sched.Counters()
	if len(memory) == 0 {
		return
	}
	values := make([]byte, counterSize*len(memory))
	for i, counter := range memory {
		copy(values[counterSize*i:], counter)
	}
	if bytes.Equal(values, s.counters) {
		return
	}
	s.counters = values

	f := wire.Frame{Kind: wire.FxNote, Name: wire.NoteCounters, X: values}
	if serversShareCounters {
		f.Flag = 1
	}
	emit(f.Append(nil)) // s.emit would mark the server as active, and so cause a needless call of GetState
}
