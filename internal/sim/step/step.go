// Package step identifies the steps of a simulated run. The grader repeats a run several times, and records other details
// each time. A cause, a key's history and the log can thus only refer to the same step by an ID that all repetitions share.
package step

// An ID identifies one of the simulator's records, or a statement of the student's code that ran after that record. The
// change of a variable has the ID of the last statement before it was seen, so several changes can share an ID.
//
// The zero ID stands for an unknown step, as in results that an older release stored.
type ID struct {
	// Record is the record's index in the run's trace.
	Record int `json:"record"`
	// Nth counts the statements since the record, from 1. It is 0 for the record itself.
	Nth int `json:"nth,omitempty"`
	// InService is set if Nth counts only the statements of a service and its clients, and not those of their Raft.
	InService bool `json:"inService,omitempty"`
}

// IsKnown reports whether id identifies a step.
func (id ID) IsKnown() bool { return id != ID{} }
