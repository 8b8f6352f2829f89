package grader

// This file defines the comparison of a save with a restart, and continues the reference for the JSON in result.go.

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// An Encoding pairs the Encode calls of a server's last save before a crash with the Decode calls of its restart. A
// result has one only if the two sides differ.
type Encoding struct {
	// Encoder and Decoder name the functions that contain the calls, such as persist and readPersist.
	Encoder string `json:"encoder"`
	Decoder string `json:"decoder"`
	// Saved and Restarted are the virtual times of the save and of the restart.
	Saved     sim.Time `json:"saved"`
	Restarted sim.Time `json:"restarted"`

	// Rows has the calls in their order. The first Decode call reads the value of the first Encode call, and so on.
	Rows []EncodingRow `json:"rows"`
	// Difference describes the first difference that can have lost state.
	Difference i18n.Text `json:"difference"`
}

// An EncodingRow is an Encode call and the Decode call at the same position. One of them may be missing.
type EncodingRow struct {
	// Encoded is the argument of Encode, such as rf.votedFor, and Value is the saved value. A long list has only its
	// length, as in [12×].
	Encoded string `json:"encoded,omitempty"`
	Value   string `json:"value,omitempty"`

	// Decoded is the argument of Decode, such as &vote.
	Decoded string `json:"decoded,omitempty"`
	// Skipped is set if the Decode call certainly didn't run, because an earlier one had failed.
	Skipped bool `json:"skipped,omitempty"`
	// Assigned lists the server's variables that then received the argument's value, as far as they are known.
	Assigned []string `json:"assigned,omitempty"`

	// Differs is set in the row that Encoding.Difference is about. A variable that is never encoded has no row.
	Differs bool `json:"differs,omitempty"`
}
