package exectrace

// This file gives the positions of one trace the IDs that all traces of a run share.

import "github.com/raftlab/raftlab/internal/sim/step"

// StepAt returns the ID of the step at a position, or the zero ID if there is no such position. It depends neither on the
// trace's limit, nor on the nodes and variables that the trace follows.
func (t *Trace) StepAt(at int) step.ID {
	record := t.RecordBefore(at + 1)
	if record < 0 || at >= len(t.Marks) {
		return step.ID{}
	}
	nth := int(t.Marks[at].nth)
	return step.ID{Record: record, Nth: nth, InService: t.isOfService && nth > 0}
}

// A statementCounter counts the statements since the last record. Its zero value has counted none.
type statementCounter struct {
	n    int32
	last Mark
}

// count takes the trace's next mark, and returns the number of statements up to and including that mark.
func (c *statementCounter) count(m Mark) int32 {
	// A statement is listed again if a variable changes in its middle, and other traces may not follow that variable.
	isListedAgain := c.n > 0 && m.index == c.last.index && m.Goroutine == c.last.Goroutine
	if m.Kind == Ran && !isListedAgain {
		c.n++
		c.last = m
	}
	return c.n
}
