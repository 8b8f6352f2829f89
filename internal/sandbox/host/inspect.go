package host

import (
	"cmp"
	"regexp"

	"github.com/raftlab/raftlab/internal/sim"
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
	// Element returns the text of a value inside a field. The path is the field's name followed by indexes, map keys
	// and names, such as "log", "3", "Term". The result may be Absent or Unknown, and is "" if the server is not running.
	Element(path []string) string
	// Goroutines returns a text with the held locks, an empty line, and the goroutines' stack traces.
	Goroutines() string
}

// These results of Inspector.Element differ from the text of every value.
const (
	Absent  = "(absent)"  // the element doesn't exist
	Unknown = "(unknown)" // the program can't look up the element
)

// State implements Inspector.
func (s *server) State() []Field {
	s.inspect(wire.Frame{Kind: wire.EvState})
	texts, err := wire.ParseTexts(s.encodedState)
	if err != nil {
		return nil
	}
	return pairUp(texts)
}

// Element implements Inspector.
func (s *server) Element(path []string) string {
	s.inspect(wire.Frame{Kind: wire.EvState, X: wire.AppendTexts(nil, path...)})
	texts, err := wire.ParseTexts(s.encodedState)
	if err != nil || len(texts) == 0 {
		return ""
	}
	if len(texts) > 1 {
		// The program in a saved failure may ignore the path, and report all fields.
		return ElementInText(pairUp(texts), path)
	}
	return cmp.Or(texts[0], Absent)
}

// pairUp converts alternating names and values to fields.
func pairUp(texts []string) []Field {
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
			return Dump(pausedByKit.ReplaceAll(markLoops(e.Data), []byte("["+Paused+"]:\n$1")))
		}
	}
	return ""
}

// These states replace the sleep or the select with which the kit blocks a goroutine. Only an Inspector shows Paused.
const (
	Paused  = "paused by the test"
	Looping = "in a busy loop" // the loop doesn't wait, so the kit interrupts it to let virtual time pass
)

// inBusyLoop is like pausedByKit, for a goroutine that is Looping.
var inBusyLoop = regexp.MustCompile(`\[sleep.*\].*:\n(?:(?:runtime\.|time\.Sleep\().*\n.*\n)*(.*/sched\.\(\*Loop\)\.)`)

func markLoops(dump []byte) []byte { return inBusyLoop.ReplaceAll(dump, []byte("["+Looping+"]:\n$1")) }

// pausedByKit matches the top of a goroutine's stack if the kit has paused it. Dump hides the kit's frames, so the
// pause would look like a Sleep or a select in the student's code. The submatch is the first frame of the kit.
var pausedByKit = regexp.MustCompile(
	`\[(?:sleep|select).*\].*:\n(?:(?:runtime\.|time\.Sleep\().*\n.*\n)*(.*/(?:sched\.|guest\.\(\*server\)\.hold\())`)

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
