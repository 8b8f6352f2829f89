// Package diagnosis says why a run has failed. No verdict may depend on it.
//
// Package timeline says what has happened, which takes no second run.
//
// A [FailedRun] needs none either. It looks for unwritten code first, in the files unwritten*.go. In a service, it
// also finds evident mistakes, and chooses hints that fit the run.
//
// [Find] needs a second run with probes. It replays that tape, and shows each moment to the rules. A rule is one
// value in a file rules_*.go, with its name, conditions, sentences and hint. Of all their findings, choose.go
// takes the one that explains the failure, and the files lines_*.go find its lines.
//
// [FindInService] does the same for a service and its clients, in the files service_*.go.
//
// A sentence states only what is established: package facts reads the messages, and package roles names the
// variables. The choice of lines is a heuristic.
package diagnosis
