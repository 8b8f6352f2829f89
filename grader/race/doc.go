// Package race runs all of a lab's tests with the sandbox's race detector, and lists the data races that it finds.
// Only races count: failed tests are listed, but not graded.
//
// Start with [Run]. docs/students/race.md explains what it finds and what it can miss.
package race
