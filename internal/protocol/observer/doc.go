// Package observer detects wrong steps in a run. A wrong step is an action that Raft forbids, such as granting a vote
// without saving it. An [Observer] finds wrong steps by comparing the servers' messages with their saved state.
//
// # The rules
//
// docs/lab-authors/properties.md lists each rule of Figures 2 and 13 with its check. calls.go passes each request and
// reply to the checks of terms (terms.go), votes (votes.go), a sender's claims (requests.go) and a follower's answers
// (follower.go). Each save is checked for lost entries (entries.go) and for the order of its log (log.go).
//
// [Rules] is the table of their properties. A row there is all that package diagnosis needs to explain a failure with a
// new rule.
//
// A check reports only what no valid design does. GetState may lag behind a server's term, a save may lag behind its
// log, and handlers may run in any order. So most checks skip a moment at which one of these could matter.
// A leader may save an entry while it sends it, and a follower may apply any entry that is committed.
//
// Some rules have no check here, and only their consequences fail a test. Variables such as nextIndex and matchIndex
// aren't visible, and GetState doesn't tell a candidate from a follower. Any single request may be a retry or carry any
// number of entries, any single reply may be slow, and the paper sets no interval for heartbeats.
//
// # Targeted fault injection
//
// A wrong step alone costs no points, because some designs make up for it. Only a violation, as defined by package
// check, fails a run. But the next heartbeat repairs most damage before a property is violated, so random faults
// rarely expose these bugs. The Observer therefore tells tests when to inject a fault, in two ways:
//
//   - A running test asks for a [Risk], and injects a fault immediately. For example, it restarts a server whose vote
//     is not on disk, so that the server can vote a second time.
//   - If a run has a wrong step but passes, the grader can repeat the run up to that step, and inject faults there. A
//     [Target] describes the step. A program without wrong steps needs no extra runs.
//
// # Limits
//
// Every program has its own message types and disk format. The Observer decodes both with package schema, and
// recognizes saved log entries by the values of their commands. It reports nothing about data that it cannot decode,
// and tests must then inject their faults blindly. It doesn't decode a snapshot that is sent in chunks. It compares logs
// only once a program saves them, and the checks by index need a plain list of entries without no-ops.
//
// The checks end at a violation, or when a test freezes a server or begins to pause goroutines for seconds. Such a run
// omits the wrong steps that only cost time, such as TermIgnored.
//
// # Coverage
//
// The package also measures which cases of the Raft protocol the tests reach (coverage.go).
package observer
