// Package race runs a lab's tests with the sandbox's race detector, and lists the data races that it finds. It
// implements the command "grade race". The package serves raftlab itself and is not meant for use by other modules.
//
// Start with [Run]. Its [Result] lists the races both by pair of lines and by variable. Failed tests are listed too,
// but nothing is graded. The detector itself is in package racedetector, whose comment explains what it finds and what
// it can miss.
package race
