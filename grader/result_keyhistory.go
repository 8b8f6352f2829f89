package grader

// This file defines the history of a service's key, and continues the reference for the JSON in result.go.

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A KeyHistory lists what happened to one key and to its shard.
type KeyHistory struct {
	Title i18n.Text `json:"title"`
	Rows  []KeyRow  `json:"rows"` // oldest first
	// Heading goes above the marked row's sentence. Without a Heading, the row's Mark is only a phrase.
	Heading i18n.Text `json:"heading,omitzero"`
	// Place is the statement that the history's sentence is about. It is absent if the run proves that of no statement.
	Place *Place `json:"place,omitempty"`
	// Notes follow the rows in a detailed report.
	Notes []i18n.Text `json:"notes,omitempty"`
}

// A KeyRow is one event of a KeyHistory.
type KeyRow struct {
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"` // the node on which the event first happened
	Who    i18n.Text `json:"who"`    // such as "group 1" or "client 0"
	What   i18n.Text `json:"what"`
	// Step is the step that Time and Server belong to. It is absent if the row is about no single step.
	Step StepID `json:"step,omitzero"`
	// Variables lists the paths of the variables whose change What describes, such as data["k"].Version.
	Variables []string `json:"variables,omitempty"`
	// Mark describes the wrong step that this row shows. At most one row has a Mark.
	Mark    i18n.Text   `json:"mark,omitzero"`
	Details []i18n.Text `json:"details,omitempty"`
	Lines   []KeyLine   `json:"lines,omitempty"`
	// Omitted is the number of rows that were left out just before this one.
	Omitted int `json:"omitted,omitempty"`
	// Minor is set if only a detailed report shows the row.
	Minor bool `json:"minor,omitempty"`
}

// A KeyLine is a line of the student's code that ran for a KeyRow.
type KeyLine struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	// Text is the code. Only the row that explains the failure has it, or else the answer and the change before it.
	Text string `json:"text,omitempty"`
	// Path numbers the paths of a row from 0, because their lines share one list.
	Path int `json:"path,omitempty"`
	// Indent, Rank and IsDetail are those of a SourceLine. But only the statement that the history's sentence
	// is about has the Rank 1.
	Indent   int  `json:"indent,omitempty"`
	Rank     int  `json:"rank,omitempty"`
	IsDetail bool `json:"isDetail,omitempty"`
	// Values tells how a condition turned out, as in "true, request's Num=5, Config.Num=6".
	Values i18n.Text `json:"values,omitzero"`
}

// Place returns the file and the line, such as kv/server.go:42.
func (l KeyLine) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }
