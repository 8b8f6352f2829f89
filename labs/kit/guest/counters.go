package guest

// This file lets nodes share the student's counters, as if they ran in one process. Only one node takes a step at a
// time. So it is enough that a node reports the values after each step that has changed them, and that the host
// passes the latest values to each node before its next step.

import (
	"bytes"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

var serversShareCounters bool // see OneProcess

// OneProcess says that the course runs servers in the same process as clients. Then they too share the counters that
// sched.AddCounter has registered.
func OneProcess() { serversShareCounters = true }

// counterSize is the number of bytes for each counter in a frame.
const counterSize = 8

// setCounters takes over the values that another node has reported.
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

// reportCounters tells the host the values at the end of a step, if they have changed.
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
	emit(f.Append(nil)) // not s.emit, because the server has done nothing that would need another call of GetState
}
