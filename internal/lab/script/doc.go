// Package script loads and runs the tests of a lab. The tests are Starlark functions that inject faults into a
// simulated cluster.
//
// A lab is a directory with a file lab.star, which lists the lab's parts. Each part is a Starlark file that declares
// tests. A test is a function whose only argument is the cluster:
//
//	def reelection(c):
//	    c.isolate(c.wait_leader())
//	    c.wait_leader()
//
//	test(reelection, servers = 3)
//
// Starlark looks like Python, needs no compiler, and cannot read files or clocks. docs/lab-authors/reference.md
// describes the functions and methods that a lab can call.
//
// [Load] returns a [Lab] with its [Part] and [Test] values. [Lab.Run] runs one test with one seed and returns an
// [Outcome]. During the run, package check watches the simulation and ends it at the first violation of a property. A
// test can start threads, which run one at a time in an order that the seed determines. The package does not know how
// the servers are implemented or how results are displayed.
//
// In this package, "the course" is MIT 6.824/6.5840. A "service" is an application with clients, such as a key/value
// store on top of Raft, and a "clerk" is its client library.
//
// # How tests find bugs
//
// Tests wait for states instead of sleeping. Every program has different timeouts, so a fixed sleep would miss the
// critical moment. For example, a test can hold back a message until its receiver is elected, deliver two messages in
// one step of a server, or ask for a snapshot late.
//
// Tests aim to cover the cases of Figures 2 and 13 of the Raft paper, and the calls that can overlap inside a server.
// A script for each known bug would miss the unknown bugs. A few tests are randomized, which reaches cases that no
// script covers. Only "grade hunt" searches through many random scenarios.
//
// Tests have few seeds by default, because adding a missing case finds more bugs in less time than adding seeds.
// However, with one program and fixed seeds, a test that finds a bug in one of three runs can look perfect. TestRates
// in package acceptance therefore measures detection rates with several programs and seeds.
//
// The seed also chooses sizes, because programs have thresholds that a test cannot know, such as the number of entries
// in one message. Most commands are unique, because equal commands would hide that an entry was overwritten.
//
// When a shard moves between groups, tests inject a fault at each kind of message. They first move a shard to learn
// which RPCs the program uses, so they don't need to know the RPCs' names. In the Raft and key/value labs, this
// technique found no bug that the other tests miss.
//
// Since 2025, a shard's move is a short sequence of one client's requests, and so are the operations of a lock. Their
// tests enumerate the faults instead of sampling them, with one round for each request, fault and concurrent event
// (labs/kv/sweep.star). A failure names its round, which the grader then repeats alone (see [RunConfig.OnlyRound]).
// The rounds of kvraft and shardkv share one ending. labs/kv/ending.star describes it, and lists the exceptions.
//
// # Targeted faults
//
// The next heartbeat repairs most damage before it violates a property, so the timing of a fault matters. Package
// observer reads the servers' messages and saved state to detect a "wrong step": a step that Raft forbids, such as
// granting a vote without saving it. A test can wait for a wrong step and inject its fault right then. If the observer
// cannot decode the program's data, the test injects the fault without that help.
//
// If a run passes although a server did something that Raft forbids, the grader repeats the run up to that action and
// injects a fault there (see [Strike]). The forbidden action alone costs no points, because some designs compensate
// for it.
//
// # Long pauses
//
// Some runs pause individual goroutines of the servers for seconds, because the simulator's usual pauses of up to 5 ms
// never span an election or a heartbeat interval. Goroutines are not paused inside critical sections, which would stop
// the whole server. Each source line is paused about equally often, so that polling loops do not get all the pauses.
//
// A correct server can be arbitrarily slow during the pauses, so a time limit counts only while the pauses are switched
// off. A run with pauses ends with a phase without new commands. If the goroutine that applies entries has missed its
// wake-up signal, a new command would wake it and hide that bug.
//
// Tests that mirror an MIT test get neither targeted faults nor long pauses.
//
// # Which failures cost points
//
// An instructor must be able to defend each lost point, and valid designs differ too much for tight limits. With
// [Lab.OnlyHarm], a test therefore fails only for a safety or liveness violation, for a missing feature, or where the
// MIT test of the same name fails. Missing features count because a Raft without heartbeats, for example, loses no
// data but is not a solution. Everything else is advice, which costs no points. This policy is a setting of the lab,
// so that stored labs and saved failures keep their verdicts, and so that the exercises can demand all of Figure 2.
//
// One mistake should fail only one test. For example, some leaders repair a follower's log only after the next call of
// Start. The test agreement/lossy_link fails for that, and in all other tests, c.catch_up detects and tolerates it.
//
// Students test unfinished programs for weeks, so each part declares the features that its tests need, such as
// persistence. Each run checks this declaration (see [Outcome.Undeclared]).
package script
