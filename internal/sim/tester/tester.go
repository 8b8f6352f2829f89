// Package tester describes the tester of MIT's course in each lab, part and year: which mistakes it can report, and how
// it treats a server.
//
// Students read the verdict of a test with `like` as a prediction of "go test", so such a test may fail only for
// something that the course's tester would report. It is enough that the tester reports it in some of its runs.
// For example, it fails two servers that lead the same term, but only if it calls GetState at the right moment.
//
// Every tester observes crashes, elapsed time, the number and size of RPCs, and the size of the saved state. The
// testers of Raft also compare the commands on applyCh with each other and with the indexes that Start returned. The
// testers of services check the clients' results. All of this needs no entry here. Package check sees more, and a
// [Check] names each of its other checks.
//
// The table `testers` lists the Checks that each tester has too.
//
// # What a server can notice
//
// The table `habits` lists the years for these calls:
//
//   - Make: since 2021, nobody reads applyCh until Make has returned.
//   - Start: six tests of part B submit a command once, and wait 2 s. Commands in part D take 16 bytes.
//   - Snapshot: it is called at the indexes 9, 19 and so on. In 2021, its data is the last command. Since 2022, it is
//     the index and the list of all commands, which outgrows the limit for the saved state.
//   - Kill: until 2025, the tester calls it at each crash and at the end, and waits for it. The server's goroutines
//     live on. A client of the churn tests may call Start just afterwards.
//   - labgob.Register: until 2025, all servers share one process, and so one registry.
//
// The kit and package submission cover the rest. applyCh has no buffer, and its reader calls Snapshot. That reader asks
// CondInstallSnapshot in 2021 and 2022. No RPC arrives before Make returns. In 2025, a killed server may still send.
//
// Three differences remain. We watch a killed server for only 500 ms after Kill has returned, and ignore what it sends
// on applyCh. We call GetState after every event, and not twice a second. And servers share no package variables except
// counters.
package tester

import (
	"math"
	"slices"
)

// A Check is a check of package check that some or all of the course's testers lack. Its value is stored in results,
// as the kind of a latent mistake, so it must not change.
type Check string

// Checks that some of the course's testers have.
const (
	// TwoLeaders detects two servers whose GetState claims the same term.
	TwoLeaders Check = "two-leaders"
	// Placeholder detects a server that applies the unused entry at index 0 of its log.
	Placeholder Check = "placeholder"
	// RepeatedEntry detects a server that applies an entry again, without a restart.
	RepeatedEntry Check = "repeated-entry"
	// NoReplay detects a restarted server that skips entries which it had applied before its crash.
	NoReplay Check = "no-replay"
)

// Checks that none of the course's testers has.
const (
	// Votes detects a leader that cannot have received a majority of votes in its term.
	Votes Check = "votes"
	// SuccessiveLeaders detects a second leader of a term, after the first one has crashed or stepped down. Package
	// check reports that as TwoLeaders, unless the run tolerates SuccessiveLeaders.
	SuccessiveLeaders Check = "successive-leaders"
	// Usurper detects a server that sends a leader's RPC, such as AppendEntries, in another leader's term.
	Usurper Check = "usurper"
	// Copies detects a server that applies an entry before it can know that a majority has it.
	Copies Check = "copies"
	// StartTerm detects a call of Start that returns a term which the server does not lead.
	StartTerm Check = "start-term"
	// UnstartedCommand detects a command that is applied more often than Start has accepted it.
	UnstartedCommand Check = "unstarted-command"
	// Rollback detects a snapshot that is older than the state of the server's service.
	Rollback Check = "rollback"
	// SnapshotIndex detects an rsm whose snapshot has another state than that after the entry at its index.
	SnapshotIndex Check = "snapshot-index"
)

var allChecks = []Check{
	TwoLeaders, Placeholder, RepeatedEntry, NoReplay, Votes, Usurper, Copies, StartTerm, UnstartedCommand, Rollback,
	SnapshotIndex,
}

// A Suite is a group of the course's tests that observe servers in the same way.
type Suite int

const (
	// Raft is the first three parts of the Raft lab, which take no snapshots.
	Raft Suite = iota
	// RaftSnapshots is the last part of the Raft lab.
	RaftSnapshots
	// Service is any lab with clients, such as kvraft or shardkv.
	Service
)

// testers lists the Checks of each suite's tester. Lacks uses the first row that matches the suite and year.
var testers = []struct {
	suite    Suite
	lastYear int
	has      []Check
}{
	// This tester remembers each server's applied commands across restarts. It requires only that the server has
	// applied the previous index at some time, and makes no such check for the indexes 0 and 1.
	{Raft, 2024, []Check{TwoLeaders}},
	// Only in 2025, it forgets a server's applied commands when the server restarts.
	{Raft, 2025, []Check{TwoLeaders, NoReplay}},
	{Raft, math.MaxInt, []Check{TwoLeaders}},
	// This tester requires each index to be exactly one more than the last. In 2021, it skipped the indexes that it had
	// already seen. The kit does the same in that year, so package check never sees those entries.
	{RaftSnapshots, math.MaxInt, []Check{TwoLeaders, NoReplay, RepeatedEntry, Placeholder}},
	// This tester doesn't read applyCh, and calls GetState only to find some leader.
	{Service, math.MaxInt, nil},
}

// withoutLeaderCheck lists the tests, by their `like`, that find a leader only by calling Start. The list is the same
// in every year.
var withoutLeaderCheck = []string{
	"TestBasicAgreeB", "TestRPCBytesB", "TestFigure8C", "TestUnreliableAgreeC", "TestFigure8UnreliableC",
	"TestReliableChurnC", "TestUnreliableChurnC", "TestSnapshotAllCrashD", "TestSnapshotInitD",
}

// UnusedIn returns the Checks that the tester has, but that the test with the given `like` never makes.
func UnusedIn(like string) []Check {
	if slices.Contains(withoutLeaderCheck, like) {
		return []Check{TwoLeaders}
	}
	return nil
}

// StrictestYear is the year whose tester has the most Checks. It applies to code that belongs to no course year.
const StrictestYear = 2025

// Lacks returns the Checks that the suite's tester doesn't have in a course year, such as 2024.
func (s Suite) Lacks(year int) []Check {
	for _, t := range testers {
		if t.suite == s && year <= t.lastYear {
			return slices.DeleteFunc(slices.Clone(allChecks), func(c Check) bool { return slices.Contains(t.has, c) })
		}
	}
	return nil
}
