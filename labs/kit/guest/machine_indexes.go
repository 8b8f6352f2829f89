package guest

// This file finds the log indexes of a Machine's writes and snapshots, so that the grader can check that the snapshot
// for index i has the state after entry i. A Machine never sees an index, so the kit watches the rsm's calls of Raft.
//
// The indexes travel with effects that the server has anyway: the answer to a Submit, and a save. Nothing here blocks
// or draws a random number. In doubt, the index is 0, which the grader ignores.

import (
	"reflect"
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

const (
	keptStates   = 32 // how many snapshots an rsm may take before it passes the first of them to Raft
	commandDepth = 8  // how deeply a request may be nested in a command; the limit also ends cycles of pointers
)

// indexes holds the observations of one server. Its methods do nothing unless the field `on` is set.
type indexes struct {
	on     bool
	writes []*submittedWrite // the calls of Submit that have not returned

	states []machineState // the latest results of Machine.Snapshot and arguments of Machine.Restore
	saved  string         // the snapshot on the disk
	// unrestored is set while the machine has not got a snapshot that came from the leader or from before a restart.
	// The machine itself may then be wrong, which is not the fault of the code that takes snapshots.
	unrestored bool

	// These are the arguments of the latest call of Raft's Snapshot.
	offered      string
	offeredIndex int
}

type machineState struct {
	snapshot string
	writes   int
}

// A submittedWrite follows one call of Submit through Start and DoOp.
type submittedWrite struct {
	request   interface{}
	ambiguous bool // an equal request was submitted at the same time, or the request is in the log twice
	index     int  // the result of Start
	number    int  // the result of DoOp
}

// WatchRaft lets the grader check the snapshots of m against their indexes. rsm is the result of MakeRSM. WatchRaft
// wraps the Raft in its fields, so don't call it if the student's code may assert that Raft's type.
func (m *Machine) WatchRaft(rsm interface{}) {
	fields := reflect.Indirect(reflect.ValueOf(rsm))
	if !self.indexes.on || fields.Kind() != reflect.Struct || !fields.CanAddr() {
		return
	}
	for i := 0; i < fields.NumField(); i++ {
		f := fields.Field(i)
		if f.Type() != reflect.TypeOf((*raftapi.Raft)(nil)).Elem() || f.IsNil() {
			continue
		}
		// reflect.NewAt may seed a cache of types. That would shift the student's random numbers, and so the whole run.
		field := (*raftapi.Raft)(unsafe.Pointer(f.UnsafeAddr()))

		// The wrapper doesn't fit if the student has changed the signature of Start or Snapshot.
		if wrapped, fits := interface{}(&watchedRaft{*field}).(raftapi.Raft); fits {
			*field = wrapped
		}
	}
}

type watchedRaft struct{ raftapi.Raft }

func (w *watchedRaft) Start(command interface{}) (index int, term int, isLeader bool) {
	requests := appendWrites(nil, reflect.ValueOf(command), commandDepth)
	index, term, isLeader = w.Raft.Start(command)
	if isLeader {
		self.indexes.started(requests, index)
	}
	return
}

func (w *watchedRaft) Snapshot(index int, snapshot []byte) {
	self.indexes.offer(index, snapshot)
	w.Raft.Snapshot(index, snapshot)
}

// appendWrites appends the write requests in a command: none for a no-op, and several for a batch. It skips maps,
// because iterating over one would consume the runtime's random numbers.
func appendWrites(list []interface{}, v reflect.Value, depth int) []interface{} {
	if depth == 0 || !v.IsValid() || !v.CanInterface() {
		return list
	}
	if v.Type() == reflect.TypeOf(inc{}) || v.Type() == reflect.TypeOf(Write{}) {
		return append(list, v.Interface())
	}

	switch v.Kind() {
	case reflect.Ptr, reflect.Interface:
		list = appendWrites(list, v.Elem(), depth-1)
	case reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			list = appendWrites(list, v.Field(i), depth-1)
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			list = appendWrites(list, v.Index(i), depth-1)
		}
	}
	return list
}

// update calls change in a critical section, if x is on.
//
// Copy a snapshot before the call. The garbage collector can't start inside a critical section, and Go tries to start
// it only when an allocation needs a new block of memory. If a loop's copies in here are the ones that need the new
// blocks, as with three copies of 2,500 bytes per iteration, the garbage is never collected.
func (x *indexes) update(change func()) {
	if x.on {
		hide()
		change()
		show()
	}
}

func (x *indexes) submitted(request interface{}) (w *submittedWrite) {
	x.update(func() {
		w = &submittedWrite{request: request}
		for _, other := range x.writes {
			if other.request == request {
				w.ambiguous, other.ambiguous = true, true
			}
		}
		x.writes = append(x.writes, w)
	})
	return w
}

func (x *indexes) started(requests []interface{}, index int) {
	x.update(func() {
		for _, request := range requests {
			for _, w := range x.writes {
				if w.request == request {
					w.ambiguous = w.ambiguous || w.index != 0
					w.index = index
				}
			}
		}
	})
}

func (x *indexes) applied(request interface{}, number int) {
	x.update(func() {
		for _, w := range x.writes {
			if w.request == request {
				w.number = number
			}
		}
	})
}

// returned ends a call of Submit with this result. It returns the index of the write's entry, or 0.
func (x *indexes) returned(w *submittedWrite, result interface{}) (index int) {
	x.update(func() {
		for i := range x.writes {
			if x.writes[i] == w {
				x.writes = append(x.writes[:i], x.writes[i+1:]...)
				break
			}
		}
		if written, ok := result.(Written); ok && written.N == w.number && !w.ambiguous {
			index = w.index
		}
	})
	return index
}

// remember records a snapshot that the machine has produced or restored.
func (x *indexes) remember(snapshot []byte, writes int, restored bool) {
	if !x.on {
		return // a needless copy would count as the student's work
	}

	state := machineState{string(snapshot), writes}
	x.update(func() {
		if len(x.states) == keptStates {
			x.states = x.states[1:]
		}
		x.states = append(x.states, state)
		x.unrestored = x.unrestored && !restored
	})
}

func (x *indexes) offer(index int, snapshot []byte) {
	copied := string(snapshot)
	x.update(func() { x.offered, x.offeredIndex = copied, index })
}

// saving returns the index and the number of writes of a new snapshot that Raft is about to save for the rsm. So a
// snapshot that Raft ignores is never checked. Nor is one to which the rsm has added data: with its own applied index
// or a table of duplicates, an rsm can skip the entries that a newer state already contains.
func (x *indexes) saving(snapshot []byte) (index, writes uint64) {
	x.update(func() {
		if string(snapshot) == x.saved {
			return
		}
		x.saved = string(snapshot)

		for _, state := range x.states {
			if state.snapshot != x.saved {
				continue
			}
			if x.offered == x.saved && !x.unrestored {
				index, writes = positive(x.offeredIndex), uint64(state.writes)
			}
			return
		}
		x.unrestored = true
	})
	return index, writes
}
