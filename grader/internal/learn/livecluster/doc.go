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
