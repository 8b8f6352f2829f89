package host

import (
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Field is a variable of a student's server, with its value as text.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// An Inspector reads the state of a running server between two events. It doesn't influence the run, because
// everything that the program does to answer is undone.
type Inspector interface {
	// State returns the fields of the student's server struct, including unexported ones. It returns nil if the server
	// is not running.
	State() []Field
	// Goroutines returns a text with the held locks, an empty line, and the goroutines' stack traces.
	Goroutines() string
}

// State implements Inspector.
func (s *server) State() []Field {
	s.inspect(wire.Frame{Kind: wire.EvState})
	texts, err := wire.ParseTexts(s.encodedState)
	if err != nil {
		return nil
	}

	// The texts alternate between names and values.
	var fields []Field
	for i := 0; i+1 < len(texts); i += 2 {
		fields = append(fields, Field{texts[i], texts[i+1]})
	}
	return fields
}

// Goroutines implements Inspector.
func (s *server) Goroutines() string {
	for _, e := range s.inspect(wire.Frame{Kind: wire.EvDump}) {
		if e.Kind == sim.Respond {
			return Dump(e.Data)
		}
	}
	return ""
}

// inspect lets the server's program handle the query f, and then restores the program's earlier state. It returns the
// program's output, or nil if the server could not answer. If the program reports its fields, inspect stores them in
// s.encodedState.
func (s *server) inspect(f wire.Frame) []sim.Effect {
	s.encodedState = nil
	if s.dead || s.instance == nil {
		return nil
	}

	undo := s.instance.checkpoint()
	if undo == nil {
		return nil
	}
	before := s.process

	frame := f.Append(nil)
	s.process.beginStep(sim.Time(s.process.clock), frame, nil)
	s.instance.setFuel(s.module.options.StepFuel)
	err := s.instance.step(int32(len(frame)), s.process.clock)
	fx := s.process.fx
	state := s.process.state

	s.process = before
	undo()
	if err != nil {
		return nil
	}
	s.encodedState = state
	return fx
}
