// Package debug implements the commands of "grade debug", a debugger that moves forward and backward through a
// recorded run. It serves raftlab itself and is not meant for use by other modules.
//
// A [grader.Recording] divides a run into steps. A step is one server's handling of one event, such as a message or a
// timer. A [Debugger] is a position between two steps. Its commands move that position, for example to the step that
// set a variable, and show the variables, messages and goroutines there.
//
// [Debugger.Do] takes a command line and returns text. The caller makes the recording and handles the terminal.
package debug
