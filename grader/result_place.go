package grader

// This file defines what a report may point at, and continues the reference for the JSON in result.go.

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Place is a statement of the student's code, together with what the run proves that it did. A report marks only
// places. It may quote other lines, but claims nothing about them except that they ran.
//
// A place is where something happened, which is not always the line to edit. For example, a correct statement panics if
// an earlier one has stored a bad index.
type Place struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function,omitempty"`

	Verb Verb `json:"verb"`
	// Object completes the verb, in the words of the student's code. Each Verb describes its object.
	Object string `json:"object,omitempty"`
	// Label is the verb with its object, such as "assigns rf.log". Reports print it next to the line.
	Label i18n.Text `json:"label"`

	// Server is the node that executed the statement, and Time is the virtual time at which it did, or at which it
	// was still blocked in it.
	Server int      `json:"server"`
	Time   sim.Time `json:"time"`
}

// String returns the file and the line, such as raft/raft.go:42.
func (p *Place) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// A Verb tells what the statement at a Place did. Results store these values, so they must not change.
type Verb string

const (
	// Assigns has a variable or a message's field as its object, such as rf.log or reply.Term.
	Assigns Verb = "assigns"
	// Sends has an RPC or a channel as its object, such as Raft.AppendEntries or rf.applyCh.
	Sends Verb = "sends"
	// Returns has the returned values as its object, or none.
	Returns Verb = "returns"
	// Panics has no object. The statement may have panicked in a call of the standard library.
	Panics Verb = "panics"
	// Exits is like Panics, for a statement that ended the program, such as a call of log.Fatal.
	Exits Verb = "exits"
	// Skips is the verb of a condition whose outcome kept a needed statement from running. Its object is the variable,
	// the RPC or the channel of that statement. The label also has that statement's line.
	Skips Verb = "skips"
)

// An Omission is code that the student didn't write. It has a function and a variable, but no line.
type Omission struct {
	File     string `json:"file"`
	Function string `json:"function"`
	Variable string `json:"variable"`
	// What is a sentence such as "readPersist returns without assigning rf.log."
	What i18n.Text `json:"what"`
	// Sentence holds the ID and the arguments of What, for our tests. Results don't store it.
	Sentence sentence.Sentence `json:"-"`
}
