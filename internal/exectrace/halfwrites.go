package exectrace

// This file keeps half-written values out of the trace. An assignment can span several basic blocks. For example, Go
// stores the length of a string or a slice, checks the garbage collector's write barrier, and only then stores the
// pointer. A probe in between sees the old bytes with the new length, such as "candid" between "candidate" and
// "leader". Package instrument tells which blocks begin in the middle of an assignment.
//
// A service's state is simply not read at such a block (see watchState). A Variable is read anyway, because the change
// may come from an earlier, finished statement, and would otherwise appear too late. If the variable changes again by
// the end of the assignment, the recorded value is corrected.

import "reflect"

// canBeHalfWritten reports whether one assignment to the variable can take more than one store.
func (c *cell) canBeHalfWritten() bool {
	return c.kind == reflect.String || c.stride > 0 || c.keySize > 0
}

// readCell rereads a variable, and adds any change to the trace.
func (s *tracedServer) readCell(m memory, c *cell, inAssignment bool) {
	changed, numbers := c.update(m, s.address)
	if changed || numbers > 0 {
		s.r.spend(1 + numbers*wordSize/bytesPerCost)
	}

	switch {
	case changed && c.isProvisional:
		s.r.writes[c.lastWrite] = s.writeOf(c)
	case changed:
		c.lastWrite, c.isProvisional = len(s.r.writes), c.canBeHalfWritten()
		s.markWrite(c)
	}
	c.isProvisional = c.isProvisional && inAssignment
}
