package diagnosis

// This file defines rules and findings. A replay passes each event of an execution trace to the rules, and a rule that
// detects its mistake reports a finding. A trace position is an index into the execution trace.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// A rule detects one kind of mistake, and provides the message and the hint for it.
type rule struct {
	name      string
	topics    topic // the kinds of failures that the rule can explain
	hint      i18n.Text
	vetChecks []string // the checks of grade vet that look for the same mistake in the source

	// minCount is the number of times that the rule must detect its mistake in a run before it can be chosen as the
	// cause. A correct server can trigger some rules once, for example because two messages cross in the network.
	minCount int
	// needsRestart is set if the mistake can violate a property only after a server restarts.
	needsRestart bool
	// needsSecondLeader is set if the mistake matters only when it leads to two leaders in one term.
	needsSecondLeader bool
	// canRecur is set if a program can contain the mistake in several places, because every RPC handler or caller must
	// avoid it separately.
	canRecur bool

	// The replay calls each non-nil condition below when the corresponding event happens on a server.
	onRestart       condition[crash]     // Make returned after a crash
	onChange        condition[state]     // a critical section changed variables; the argument is the old state
	onSave          condition[save]      // the server saved its persistent state
	onLeaderClaim   condition[claim]     // GetState reported the server as leader
	onCampaign      condition[*call]     // the server sent its first vote request of a term
	onLeaderRequest condition[*call]     // the server sent AppendEntries or InstallSnapshot
	onTermSent      condition[int64]     // the server sent its first message in the given term
	onReplySent     condition[*call]     // the server replied to a request
	onReplyReceived condition[*call]     // the server received a reply
	onCommand       condition[*start]    // Start accepted a command
	onFailedApply   condition[applyMsg]  // a message on applyCh violated a property and ended the run
	onTestCall      condition[struct{}]  // the test called the server, for example its Start method
	onEnd           condition[struct{}]  // the run ended while the server was up
	onWrongStep     condition[wrongStep] // package observer found a wrong step with this rule's name

	// checkService is set only in rules about a service. It examines the whole run, and returns a finding or nil.
	checkService func(r serviceContext) *finding
}

// A condition examines one event on server s, and calls r.report if it detects the rule's mistake. It must not modify
// the replay's model of the cluster.
type condition[T any] func(r ruleContext, s *server, event T)

// checkRules passes an event on server s to all rules. The function `hook` picks the rule's field for that kind of
// event, such as onSave.
func checkRules[T any](r *replay, s *server, event T, hook func(*rule) condition[T]) {
	for _, rule := range r.rules {
		if evaluate := hook(rule); evaluate != nil && !r.skipRules {
			evaluate(ruleContext{r, rule}, s, event)
		}
	}
}

// wrongSteps lists the rules for behavior that Raft or the lab forbids. If two of them report the same trace position,
// the earlier rule in the list wins.
var wrongSteps = []*rule{
	termFalls, termLost, voteLost, oldRequest, notElected, oldVote, notLeader, oldSnapshot, entryDropped, noMatch,
	wrongEntry, logGap, uncommitted, wrongSnapshot, entryLost, wrongRequest, matchTooHigh, oldReply, leaderCommit,
	followerCommit, entryUnsaved, appliedEarly, voteUnsaved, voteForgotten, secondVote, voteForOldLog, applyOrder,
	wrongCommand, startResult, termUnsaved,
}

// The list `stalls` holds the rules for behavior that a correct server may show for a while. These rules can explain
// only a lack of progress. The order matters: each mistake can cause the mistakes that follow it in the list.
var stalls = []*rule{
	noReturn, termIgnored, votesIgnored, voteRefused, notAsked, leaderRefused, noElection, timerRestarted, splitVotes,
	commitIgnored, notApplied, notCommitted, sameRequest, notSent, leaderStands, silentLeader, earlyElection, stepsDown,
	slowBackUp, sentAgain,
}

// replayRules lists all rules that are checked during the replay of an execution trace.
var replayRules = slices.Concat(wrongSteps, stalls)

// ruleNamed returns the rule with the given name. For an unknown name, it returns a rule without topics or a hint.
func ruleNamed(name string) *rule {
	for _, r := range slices.Concat(replayRules, faultRules, serviceRules, evidentRules) {
		if r.name == name {
			return r
		}
	}
	return &rule{name: name}
}

func (r *rule) isStall() bool { return slices.Contains(stalls, r) }

// A finding is one occurrence of a rule's mistake in a run.
type finding struct {
	rule    *rule
	topics  topic // the rule's topics, plus any that apply only to this finding
	server  int
	at      int   // the position of the mistake in the execution trace
	term    int64 // the server's term, or 0 if it is unknown
	message i18n.Text
	format  string // the message's English format string, or "" if package observer wrote the message
	lines   lineFinder

	// isHarmless is called after the replay, and reports whether the mistake had no lasting effect. If the function is
	// nil, a step that Raft forbids is never harmless, and a stall is harmless unless it occurs near the end of the
	// run.
	isHarmless func() bool
	// latentRule, if not nil, detects the same mistake in places where it caused no damage. For example, the latent
	// rule for a term that was lost in a crash is termUnsaved.
	latentRule *rule
	// hint, if not empty, replaces the rule's hint.
	hint i18n.Text
	// link names the two servers if the finding is about a lack of progress between them. Otherwise it is nil.
	link *stuckLink
}

// A stuckLink is a pair of servers that exchange messages but make no progress.
type stuckLink struct{ server, peer int }

// withLink records the two servers between which no progress is made, and returns f.
func (f *finding) withLink(server, peer int) *finding {
	f.link = &stuckLink{server, peer}
	return f
}

// The function never is an isHarmless function. It marks a finding as harmful even if it occurred long before the
// failure.
func never() bool { return false }

// A lineFinder returns the source lines that are responsible for a finding. It runs after the replay, when each server
// struct holds the state at the end of the run. So code that creates a lineFinder must copy any server fields that the
// lineFinder needs.
type lineFinder func() []Line

// A ruleContext gives a rule access to the replay, and attributes the reported findings to that rule.
type ruleContext struct {
	*replay
	rule *rule
}

// maxFindings limits the number of findings per run, to bound memory use.
const maxFindings = 20_000

// report adds a finding about server s at the given trace position, and returns the finding. en and zh are the English
// and Chinese format strings of the message. Their first argument is the server's ID, and args holds the rest.
func (r ruleContext) report(s *server, at int, lines lineFinder, en, zh string, args ...any) *finding {
	if len(r.findings) >= maxFindings {
		return new(finding)
	}
	f := r.reportText(s, at, lines, i18n.Sprintf(en, zh, append([]any{s.id}, args...)...))
	f.format = en
	return f
}

// reportText is like the method report, but takes a message that is already formatted.
func (r ruleContext) reportText(s *server, at int, lines lineFinder, what i18n.Text) *finding {
	f := &finding{
		rule: r.rule, topics: r.rule.topics, server: s.id, at: at, term: max(s.term, s.reportedTerm),
		message: what, lines: lines,
	}
	if len(r.findings) < maxFindings {
		r.findings = append(r.findings, f)
	}
	return f
}

// seconds returns the virtual time of a trace position in seconds.
func (r *replay) seconds(at int) float64 { return float64(r.Time(at)) / float64(sim.Second) }
