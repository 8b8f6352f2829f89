package guest

import (
	"bytes"
	"fmt"
	"strconv"
	"sync"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Machine is a simple state machine for testing the student's package rsm (replicated state machine) without a
// key/value service. Its state is a string, and each write appends to it.
type Machine struct {
	mu   sync.Mutex
	n    int // the number of writes so far
	text string
}

// These types are the requests and results of a Machine. The request Write appends to the string, and has the result
// type Written. The request Look reads the string, and has the result type Seen. N is the number of writes so far.
type (
	Write   struct{ Text string }
	Written struct{ N int }
	Look    struct{ Ask int }
	Seen    struct {
		N    int
		Text string
	}
)

// inc is a request that appends incText to the string. Like the requests of MIT's tests, it has no fields. The type's
// name is short because the name counts toward the size of each log entry.
type inc struct{}

const incText = "+"

// NewMachine returns an empty machine.
func NewMachine() *Machine {
	for _, v := range []interface{}{inc{}, Write{}, Written{}, Look{}, Seen{}} {
		labgob.Register(v)
	}

	if env := self.service.env; env != nil && env.MaxRaftState > 0 {
		self.indexes = indexes{on: true, saved: string(env.Snapshot), unrestored: len(env.Snapshot) > 0}
	}
	return &Machine{}
}

// DoOp executes a request that was passed to Submit. The student's rsm calls it when the request is committed. While
// the test pauses the service, DoOp doesn't return, so that the rsm stops reading the apply channel.
func (m *Machine) DoOp(req interface{}) interface{} {
	result := m.execute(req)
	self.service.waitWhilePaused()
	return result
}

func (m *Machine) execute(req interface{}) interface{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch r := req.(type) {
	case inc:
		m.n++
		m.text += incText
		self.indexes.applied(req, m.n)
		return Written{m.n}
	case Write:
		m.n++
		m.text += r.Text
		self.indexes.applied(req, m.n)
		return Written{m.n}
	case Look:
		return Seen{m.n, m.text}
	}
	stop(wire.StopProtocol, wire.Cause("wrong-request", fmt.Sprintf("%T", req)), false)
	return nil
}

// Snapshot returns the state.
func (m *Machine) Snapshot() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	snapshot := []byte(strconv.Itoa(m.n) + " " + m.text)
	self.indexes.remember(snapshot, m.n, false)
	return snapshot
}

// Restore replaces the state with a snapshot. It stops the server if the snapshot is malformed.
func (m *Machine) Restore(snapshot []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := bytes.IndexByte(snapshot, ' ')
	n, err := strconv.Atoi(string(snapshot[:max0(i)]))
	if i < 0 || err != nil {
		stop(wire.StopProtocol, wire.Cause("wrong-snapshot", strconv.Itoa(len(snapshot))), false)
	}
	m.n, m.text = n, string(snapshot[i+1:])
	self.indexes.remember(snapshot, n, true)
}

func max0(i int) int {
	if i < 0 {
		return 0
	}
	return i
}

// Client returns the function through which tests use this machine. The operations "append" and "get" call the
// parameter `submit`, which wraps the student's Submit. The operation "value" reads the local state directly.
// The texts of a result are the error, the value of a read, and the log index of a write if it is known.
func (m *Machine) Client(submit func(req interface{}) (string, interface{})) Client {
	wrong := func(result interface{}) {
		stop(wire.StopProtocol, wire.Cause("wrong-result", fmt.Sprintf("%T", result)), false)
	}
	return func(op string, _ uint64, t []string) (uint64, []string) {
		switch op {
		case "append":
			var req interface{} = Write{t[0]}
			if t[0] == incText {
				req = inc{}
			}
			write := self.indexes.submitted(req)
			err, result := submit(req)
			index := self.indexes.returned(write, result)
			if err != "OK" {
				return 0, []string{err}
			}
			w, ok := result.(Written)
			if !ok {
				wrong(result)
			}
			if index > 0 {
				return uint64(w.N), []string{err, "", strconv.Itoa(index)}
			}
			return uint64(w.N), []string{err}
		case "get":
			err, result := submit(Look{1})
			if err != "OK" {
				return 0, []string{err, ""}
			}
			s, ok := result.(Seen)
			if !ok {
				wrong(result)
			}
			return uint64(s.N), []string{err, s.Text}
		case "value":
			m.mu.Lock()
			defer m.mu.Unlock()
			return uint64(m.n), []string{"OK", m.text}
		}
		panic("guest: no operation " + strconv.Quote(op))
	}
}
