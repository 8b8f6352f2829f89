// Package debug implements the commands of "grade debug", a debugger that moves forward and backward through a
// recorded run. It serves raftlab itself and is not meant for use by other modules.
//
// A [grader.Recording] divides a run into steps. A step is one server's handling of one event, such as a message or a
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
package debug
