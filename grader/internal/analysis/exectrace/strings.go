package exectrace

// This file keeps half-written strings out of the trace. Go assigns a string in two stores: first the length, and then
// the pointer. In between, it checks the garbage collector's write barrier, which takes further basic blocks. A reading
// at one of these blocks sees the old bytes with the new length, such as "candid" between "candidate" and "leader".
//
// That reading looks the same as the result of s = s[:n], so it is recorded at first. If only the pointer changes right
// afterwards, the recorded value is corrected.

import "reflect"

// barrierBlocks is the most basic blocks that run between the two stores.
const barrierBlocks = 3

// A stringHeader is the representation of a string in memory, and the beginning of that of a byte slice.
type stringHeader struct{ pointer, length uint64 }

// A halfWrite is a pending write that has changed only the length of a string.
type halfWrite struct {
	index    int // into Recorder.writes
	readings int // for how many more readings the pointer may follow; 0 if there is no such write
}

// trackHeader rereads the header of a string, and reports which of its words have changed.
func (c *cell) trackHeader(m memory, server uint64) (pointer, length bool) {
	if c.kind != reflect.String || c.listRoute != nil {
		return false, false
	}
	at, old := m.follow(server, c.valueRoute), c.header
	c.header = stringHeader{m.word(at), m.word(at + wordSize)}
	return c.header.pointer != old.pointer, c.header.length != old.length
}

// readCell rereads a variable, and adds any change to the trace.
func (s *tracedServer) readCell(m memory, c *cell) {
	changed, numbers := c.update(m, s.address)
	newPointer, newLength := c.trackHeader(m, s.address)
	half := c.halfDone
	c.halfDone.readings = max(0, half.readings-1)
	if !changed {
		return
	}

	s.r.spend(1 + numbers*wordSize/bytesPerCost)
	c.halfDone = halfWrite{}
	switch {
	case newPointer && !newLength && half.readings > 0:
		s.r.writes[half.index] = write{c.name, c.value, c.text}
		return
	case newLength && !newPointer:
		c.halfDone = halfWrite{index: len(s.r.writes), readings: barrierBlocks}
	}
	s.markWrite(c)
}
