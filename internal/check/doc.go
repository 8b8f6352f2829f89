// Package check verifies Raft's properties during a simulation.
//
// A [Checker] watches the records of one run, and keeps the first [Violation] of a [Property]. Tests report their own
// violations, such as a timeout, to the same Checker. docs/lab-authors/properties.md describes each property.
//
// # Black-box checks
//
// Field names differ between students, so the checks use only a server's visible behavior: its term and role from
// GetState, the results of Start, the applied commands, the sent messages, the saved state, and faults such as panics.
// They read the contents of RPCs only through [Settings.LeaderTerm]. A Checker does not know which program or test it
// is watching.
//
// # Levels of severity
//
//   - Most violations end the run at once, such as two servers that apply different commands at one index.
//   - A broken rule is an action that no correct server takes, such as becoming leader without enough votes. The run
//     continues, because the consequences make a clearer report. If none follow, [Checker.BrokenRule] returns the
//     violation at the end.
//   - A harmless violation does not affect the service by itself, such as a term that decreases. If the lab sets
//     [Settings.Harmless], that callback receives the violation, and the run continues.
//
// The tester of MIT's course lacks some of these checks (see package tester). [Settings.Tolerate] treats their
// violations as harmless, to find out whether that tester would pass the run.
//
// # Checks that infer a server's knowledge
//
// Two checks follow the paths of messages to find an upper bound on a server's knowledge. A new leader must have been
// able to receive a majority of votes (votes.go). A server that applies an entry must have been able to learn that a
// majority received it (causality.go). Without these checks, the tests miss some planted bugs with some seeds, such as
// counting the votes of an old election.
//
// Both checks fail a run even if no client could notice the mistake, so they decide every doubt in the server's favor.
// TestSlowServersAreSafeInRandomScenarios looks for false positives, using correct servers with slow locks and equal
// commands.
//
// The check of the commit rule in §5.4.2 of the Raft paper uses the same inference. The tests find all planted bugs
// without this check. So its violations count as harmless, and only tell the grader when to inject a fault.
// The check is turned off if a leader may have appended an entry that the Checker cannot see (hiddenentries.go).
package check
