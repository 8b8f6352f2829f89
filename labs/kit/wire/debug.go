package wire

// This file defines the messages for the native debugger. A run is first recorded in the WebAssembly sandbox. It is
// then replayed in one native process, which contains all servers and can be debugged like any Go program.

// DebugStep asks the debugged process to let one server handle one event. The format of the response is defined in
// guest/answer.go.
type DebugStep struct {
	ID    int        // identifies the server's incarnation, so it changes with each restart
	Now   int64      // virtual time in ns
	Frame []byte     // the encoded event, or nil if only time passes
	Stops uint64     // one bit for each breakpoint that is enabled in this step
	Boot  *DebugBoot // set in the first step of an incarnation

	// Failed, if not empty, explains why the run failed. The process then takes no step, but stops in the debugger one
	// last time.
	Failed string
}

// DebugBoot describes a server that starts.
type DebugBoot struct {
	Name   string // such as S1
	Begin  int64  // the server's wall clock at virtual time 0, in ns
	Seed   uint64
	Replay Replay
}

// Replay holds the choices that Go's runtime made for a server in the sandbox. A native server follows them to repeat
// the same execution.
type Replay struct {
	Random []uint64 // numbers drawn from math/rand

	// Turns[i] lists the goroutines in the order in which they ran in step i. Goroutines are numbered in the order of
	// their creation.
	Turns [][]uint16

	// Choices[i] lists the random numbers that chose among the cases of select statements in step i.
	Choices [][]uint16
}

// While a run is recorded for the debugger, servers send FxNote frames with these names.
const (
	NoteRandom  = "raftlab random"  // one element of Replay.Random, in 8 bytes
	NoteTurns   = "raftlab turns"   // this step's Replay.Turns, in 2 bytes each
	NoteChoices = "raftlab choices" // this step's Replay.Choices, in 2 bytes each
	NotePlace   = "raftlab place"   // the first line of the student's code that ran in this step
)
