// Package livecluster runs a student's program as the live cluster of the website, where a learner watches the
// servers, injects faults and goes back in time. The package knows nothing about drawing or about points.
//
// A [Cluster] runs a [Scenario] or one of the lab's tests in small slices of virtual time, and returns the new events
// as an [Update]. Each [Action] of the learner, such as a crash, becomes a line of the scenario. A scenario can be
// saved as a file that "grade replay" runs.
//
// The reference Raft reports its role, vote and log as simulator records, but a student's program does not. So this
// package reads the program's variables after each event and generates the same records from them. That lets one
// component of the website draw both. Probes in the compiled program report which lines ran.
//
//	cluster.go   the methods that the website calls
//	scenario.go  translates actions into Starlark, and a test's calls into actions
//	run.go       pauses and resumes a simulation
//	source.go    finds the fields of the server's struct in the source code
//	layout.go    decides which field is the log, the vote and so on
//	reader.go    reads the fields after each event, and generates the records
//	view.go      parses the values of the fields
//	lines.go     finds the source lines that handled an event
//
// # Limits
//
//   - A variable is drawn only if it has a conventional name, such as votedFor, or if the learner identifies it (see
//     [Cluster.Interpret]).
//   - The line that changed a variable is inferred from the source code of the statements that ran.
//   - The printed value of a long log contains only its first two and last six entries. Probes read the terms and
//     commands of the other entries.
//   - Reading variables is slow, so the website reads them only for the last few thousand events before a failure (see
//     Scenario.ReadFrom).
//   - After its first violation, a scenario reports only panics and busy loops. The full linearizability check runs
//     only in "grade replay".
package livecluster
