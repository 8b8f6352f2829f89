// Package diagnosis finds the cause of a failed test run, and the student's code that ran there.
//
// The symptom of a bug often appears seconds after the mistake. For example, a server doesn't save its vote, restarts,
// votes again, and only then does a term get two leaders. A [Cause] therefore names the earliest action that we see
// to break a rule of Raft, and that can have led to this failure. Here it is the reply that granted the unsaved
// vote in that term. A diagnosis only explains a failure: no verdict may depend on it.
//
// A real program often has several mistakes, and a run doesn't show which of them did the damage. So further mistakes
// that can have led to the failure are listed next to the cause, and a report then calls none of them the cause. A
// listed step must be wrong by its server's own state and inputs, because correct code breaks rules too after a mistake.
//
// A wrong explanation misleads students, so in doubt the package gives none. A message states only confirmed facts:
// package schema confirms the meaning of the fields in RPCs, and package roles confirms the meaning of variables.
//
// We can prove that a rule was broken, but not which line is wrong. So a cause keeps the quote apart from the place:
//
//   - The quote is the code that ran around one position of the run, or two if the story has two steps ([AddPaths]).
//     The searches for these positions (lines*.go) may settle for a statement nearby, because a quote claims nothing.
//   - The place is the statement that the sentence is about, with a verb such as "assigns rf.log" (places*.go). Only
//     package place can make one, and only if the trace proves the verb. Many causes have none. If a step is missing,
//     the place is the condition that skipped it. If a wrong value was stored first and used later, it is the store.
//
// # Unwritten code
//
// Most graded programs are unfinished, so in every lab [FailedRun.Unwritten] looks for a missing feature before any
// other cause is considered. It needs no second run. A feature counts as missing only if two conditions hold:
//
//   - The run needed the feature, according to its [timeline.Summary]. For example, a server restarted, and no server
//     saved anything. This condition keeps students from being sent to a later part of the lab.
//   - The source contains nothing that could do the job, according to package callgraph. For example, no reachable
//     function calls Save or Encode. This condition distinguishes missing code from code that a bug keeps from
//     running.
//
// The call graph begins at the functions that the tests call, whose names a course can change (entry_points.go). If
// such a function is unknown, nothing counts as missing from the code that it would reach.
//
// Neither condition depends on a test's name or on the starter code that students get. raftFeatureChecks and
// serviceFeatureChecks list the features in the order in which students should write them. The first missing feature
// becomes the cause, together with the functions to edit and a single hint, "Write this next".
//
// The tests in package acceptance check that no finished program gets such a cause. The variable removedFeatures in
// that package lists the exceptions, which are planted bugs that delete a whole feature.
//
// # Failures of Raft
//
// [Find] needs an execution trace, which the grader records by repeating the failed run with instrumented code. The
// trace lists the executed statements, the changes of variables, and the simulator's records. A trace position is an
// index into that list, and -1 means "none". Variables named `at`, `from` and `to` hold trace positions. Find works in
// three phases:
//
//  1. A replay walks through the trace (replay.go), maintains a model of the cluster (cluster.go), and passes each
//     event to the rules (rules_*.go). A rule that detects its mistake reports a finding. So does each wrong step
//     that package observer sees (observed.go).
//  2. choose.go drops the findings from which the cluster recovered, and picks the remaining finding that best
//     explains the violated property. also.go lists the others that are wrong by themselves.
//  3. The files lines*.go search the trace for the positions of these findings, and places*.go for their places.
//
// Panics are explained mainly from stack traces (rules_faults.go). Two kinds of records lead from a symptom back to an
// earlier step: a goroutine waits for a lock that another holds (rules_locks.go), and a sender on applyCh goes on from
// the value that an assignment gave to lastApplied (apply_count.go).
//
// # Failures of a service
//
// A service, such as a key/value store, runs on top of Raft. Its client library is called a clerk.
//
// Some mistakes are visible without an execution trace, and [FailedRun.Evident] reports them: a clerk's result that
// its replies don't support, or a clerk that returned ErrWrongLeader. [FailedRun.FitHints] replaces default hints that
// don't fit the run, such as hints about clerks in a test without any.
//
// Other failures need an execution trace of the service and its clients, without Raft. It holds each server's whole
// state, from which package keyhistory builds the history of the failing key. That history is the main explanation.
// [FindInService] adds a cause if one of the rules in serviceRules finds one. choose.go gives the reasons for their order.
// Some check a law: one index always delivers the same command, the goroutine that reads applyCh neither ends nor blocks
// for good, a handler reports success only after its command was delivered, and only its holder frees a lock before the
// lease is over. Others repeat a mistake in the history, or follow an operation's result back to its reply
// (service_returns.go). The last ones have no sentence, and only quote the code that answered or that waits.
//
// A rule stays silent if the run shows that its step made no difference, as for a Get that a server answers outside of
// the log while it has every entry. service_also.go lists further mistakes next to the cause.
//
// The failing operation is never guessed. The check records the one that it judged, or that timed out.
//
// In a stall, [FindStuckHandler] then tells why a handler still waits. If a program's first failure needs a trace of
// Raft, as a deadlock does, the grader records no trace of the service.
//
// # Adding a rule
//
// First grade a server that has the mistake, to see whether an existing rule already reports it. If none does:
//
//  1. Declare the rule and its title in one of the files rules_*.go. termFalls is the shortest example. The fields of
//     type rule determine when its condition is checked, and its topics (choose.go) determine which failures it can
//     explain. cluster.go describes the known state of each server, and hints.go contains the hints. The condition may
//     use only confirmed facts. An unidentified variable reads as 0, so check r.Vote != "" before you compare s.vote
//     with a server ID. If the message is about one statement, pass a placeFinder to the finding's method marking.
//  2. Add the rule to a list in choose.go: to `wrongSteps` if Raft or the lab forbids the behavior, or to `stalls` if a
//     correct server may show it for a while. If several stalls fit the same topic, the earliest in the list wins. If
//     correct code can take the step after another mistake, also add the message's ID to `consequences` in also.go.
//  3. Add a case to ruleCases in rules_test.go, with and without the mistake. script_test.go defines the actions that
//     a case can use. Run this package's tests.
//  4. Add a check of the rule's message against the simulator's trace to a list such as electionSentences in
//     grader/internal/acceptance/sentences_*_test.go. Its key is the ID that you passed to report, and it gets the
//     message's arguments. TestEverySentenceHasACheck in that package detects a missing check, and "make verdicts"
//     runs yours.
//  5. Plant a bug for the rule in grader/testdata/bugs, and run "make verdicts BUGS=NAME" with the bug's name. Check
//     that the bug's new row in grader/testdata/verdicts.txt names your rule and the right line.
package diagnosis
