package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/observer"
)

// A topic is a set of things that can go wrong.
type topic int

const (
	terms topic = 1 << iota
	votes
	logs
	snapshots
	applying
	starting
	committing
	leaderless
	unstable
	stuck
	wasteful
	blocked
)

// topicsOf returns what can explain a broken property, the most telling topic first. led says that the run
// ends with a leader.
func topicsOf(broken check.Property, led bool) []topic {
	const forbidden = terms | votes | logs | snapshots
	switch broken {
	case check.TermMonotonicity, check.DurableTerm:
		return []topic{terms}
	case check.ElectionSafety:
		return []topic{terms | votes}
	case check.StateMachineSafety, check.LeaderCompleteness, check.ApplyIntegrity:
		return []topic{forbidden, applying}
	case check.StartContract:
		return []topic{forbidden, starting, applying}
	case check.CommitWithoutMajority:
		return []topic{forbidden, committing}
	case check.ApplyOrder, check.SnapshotIntegrity:
		return []topic{snapshots, applying, forbidden}
	case check.LeaderElected:
		return []topic{terms, leaderless, unstable, forbidden, stuck}
	case check.LeaderStability:
		return []topic{terms | votes, unstable}
	case check.Agreement, check.Recovery:
		if !led {
			return []topic{terms, leaderless, forbidden, unstable, stuck}
		}
		return []topic{forbidden, stuck, wasteful, unstable, leaderless}
	case check.RPCBudget, check.ByteBudget, check.Work:
		return []topic{logs | snapshots, stuck, wasteful}
	case check.StartReturns:
		return []topic{blocked}
	}
	return nil
}

// A rule is a kind of finding.
type rule struct {
	name   string
	topics topic
	hint   i18n.Text
	times  int  // how often it must happen to count
	onDisk bool // it does harm only if a server restarts
}

// The observer's rules. This package applies some of them to variables, too.
var (
	entryDropped  = &rule{name: string(observer.EntryDropped), topics: logs, hint: hintKeepEntries}
	logGap        = &rule{name: string(observer.LogGap), topics: snapshots, hint: hintSaveSnapshot, onDisk: true}
	entryUnsaved  = &rule{name: string(observer.EntryUnsaved), topics: logs, hint: hintSave, onDisk: true}
	appliedEarly  = &rule{name: string(observer.AppliedEarly), topics: logs, hint: hintCommit}
	voteUnsaved   = &rule{name: string(observer.VoteUnsaved), topics: votes, hint: hintSave, onDisk: true}
	voteForgotten = &rule{name: string(observer.VoteForgotten), topics: votes, hint: hintOneVote}
	secondVote    = &rule{name: string(observer.SecondVote), topics: votes, hint: hintOneVote}
	voteForOldLog = &rule{name: string(observer.VoteForOldLog), topics: logs, hint: hintUpToDate}

	observed = []*rule{entryDropped, logGap, entryUnsaved, appliedEarly, voteUnsaved, voteForgotten, secondVote, voteForOldLog}
)

// Further steps that Raft or the lab forbids.
var (
	termFalls      = &rule{name: "term-falls", topics: terms, hint: hintTerms}
	termLost       = &rule{name: "term-lost", topics: terms, hint: hintSave}
	oldRequest     = &rule{name: "old-request", topics: votes | leaderless, hint: hintTerms}
	voteLost       = &rule{name: "vote-lost", topics: votes, hint: hintSave}
	notElected     = &rule{name: "not-elected", topics: votes, hint: hintElected}
	notLeader      = &rule{name: "not-leader", topics: votes, hint: hintStillLeader}
	oldVote        = &rule{name: "old-vote", topics: votes, hint: hintOldReply}
	oldReply       = &rule{name: "old-reply", topics: logs, hint: hintOldReply}
	wrongRequest   = &rule{name: "wrong-request", topics: logs, hint: hintRequest}
	noMatch        = &rule{name: "no-match", topics: logs, hint: hintMatch}
	wrongEntry     = &rule{name: "wrong-entry", topics: logs, hint: hintStore}
	entryLost      = &rule{name: "entry-lost", topics: logs, hint: hintSave}
	matchTooHigh   = &rule{name: "match-too-high", topics: logs, hint: hintMatchIndex}
	leaderCommit   = &rule{name: "leader-commit", topics: logs, hint: hintCommit}
	followerCommit = &rule{name: "follower-commit", topics: logs, hint: hintFollowerCommit}
	oldSnapshot    = &rule{name: "old-snapshot", topics: snapshots, hint: hintOldSnapshot}
	wrongSnapshot  = &rule{name: "wrong-snapshot", topics: snapshots, hint: hintSaveSnapshot}
	applyOrder     = &rule{name: "apply-order", topics: applying, hint: hintApply}
	uncommitted    = &rule{name: "uncommitted", topics: committing, hint: hintCommit}
	wrongCommand   = &rule{name: "wrong-command", topics: applying, hint: hintCommand}
	startResult    = &rule{name: "start-result", topics: starting, hint: hintCommand}

	steps = []*rule{
		termFalls, termLost, oldRequest, voteLost, notElected, notLeader, oldVote, oldReply, wrongRequest, noMatch,
		wrongEntry, entryLost, matchTooHigh, leaderCommit, followerCommit, oldSnapshot, wrongSnapshot, applyOrder,
		wrongCommand, uncommitted, startResult,
	}
)

// Stalls. A correct server may do each of these for a while, so they explain only a lack of progress.
var (
	noReturn       = &rule{name: "no-return", topics: blocked | leaderless, hint: hintReturn}
	termIgnored    = &rule{name: "term-ignored", topics: leaderless | unstable | stuck, hint: hintTerms, times: 3}
	votesIgnored   = &rule{name: "votes-ignored", topics: leaderless, hint: hintElected}
	voteRefused    = &rule{name: "vote-refused", topics: leaderless, hint: hintGrant, times: 2}
	notAsked       = &rule{name: "not-asked", topics: leaderless, hint: hintParallel, times: 2}
	leaderRefused  = &rule{name: "leader-refused", topics: stuck | unstable, hint: hintMatch, times: 3}
	noElection     = &rule{name: "no-election", topics: leaderless, hint: hintTimer}
	timerRestarted = &rule{name: "timer-restarted", topics: leaderless, hint: hintTimer, times: 10}
	splitVotes     = &rule{name: "split-votes", topics: leaderless, hint: hintRandom, times: 3}
	notApplied     = &rule{name: "not-applied", topics: stuck, hint: hintApplier}
	notCommitted   = &rule{name: "not-committed", topics: stuck, hint: hintCommit}
	sameRequest    = &rule{name: "same-request", topics: stuck, hint: hintBackUp}
	notSent        = &rule{name: "not-sent", topics: stuck, hint: hintBackUp}
	silentLeader   = &rule{name: "silent-leader", topics: unstable, hint: hintHeartbeats}
	earlyElection  = &rule{name: "early-election", topics: unstable, hint: hintTimer}
	stepsDown      = &rule{name: "steps-down", topics: unstable, hint: hintTerms}
	slowBackUp     = &rule{name: "slow-back-up", topics: wasteful, hint: hintSkip}
	sentAgain      = &rule{name: "sent-again", topics: wasteful, hint: hintMatchIndex, times: 10}

	// Each of the stalls can lead to later ones.
	stalls = []*rule{
		noReturn, termIgnored, votesIgnored, voteRefused, notAsked, leaderRefused, noElection, timerRestarted, splitVotes,
		notApplied, notCommitted, sameRequest, notSent, silentLeader, earlyElection, stepsDown, slowBackUp, sentAgain,
	}
)

// lockKept explains a deadlock.
var lockKept = &rule{name: "lock-kept", hint: hintUnlock}

// ruleNamed returns a rule. An unknown one explains nothing.
func ruleNamed(name string) *rule {
	for _, r := range slices.Concat(observed, steps, stalls, []*rule{lockKept}) {
		if r.name == name {
			return r
		}
	}
	return &rule{name: name}
}

func (r *rule) stall() bool { return slices.Contains(stalls, r) }

func (r *rule) title() i18n.Text {
	if r.stall() {
		return i18n.New("Where progress stops", "停滞之处")
	}
	return i18n.New("First wrong step", "第一个错误步骤")
}
