// Package debug implements the two debuggers of "grade debug". One moves forward and backward through a recorded run.
// The other stops a live run at breakpoints.
//
// # The recorded run
//
// A [recording.Recording] divides a run into steps. A step is one server's handling of one event, such as a message or a
// timer. A [Debugger] is a position between two steps. Its commands move that position, for example to the step that
// set a variable, and show the variables, messages and goroutines there.
//
// [Debugger.Do] takes a command line and returns text. The caller makes the recording and handles the terminal.
//
// A semicolon separates commands. In a condition, an unquoted string extends to the end of the line, so a string needs
// quotes if another command follows.
//
// "grade debug" loads the variables only for steps near the current step. A jump to a distant step therefore repeats
// the run, as does each "paths" command. Only the first 200 bytes of each string in a message are shown.
//
// # The live run
//
// "grade debug --editor" repeats a run with all of the student's servers in one native process, so that Delve can stop
// them at breakpoints. The files live*.go implement this debugger.
//
// [Prepare] creates a [Session] for a run, and [Session.Debug] starts Delve. The simulator stays in the grader's
// process and sends the servers one event at a time. While a server is stopped, the simulation waits and no virtual
// time passes. The session also sets automatic breakpoints at the events that led to the failure. It knows nothing
// about editors or command lines.
//
// Only the WebAssembly sandbox gives verdicts, because Go's native runtime draws random numbers and reads the clock
// differently on each system. To reproduce a failure, the native run replays the random numbers and the goroutine
// order that were recorded in the sandbox. It can still miss bugs that depend on nanoseconds or on the memory limit.
// [Session.Same] reports whether the two runs agree.
//
// Native servers are not isolated from the machine, so a Session must only run code that its user trusts.
package debug
