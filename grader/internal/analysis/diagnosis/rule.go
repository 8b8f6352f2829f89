package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// A rule describes one thing that can go wrong: when it happens, what to say about it, and what helps.
type rule struct {
	name      string
	topics    topic // of the failures that it can explain
	hint      i18n.Text
	vetChecks []string // the checks of vet that look for the mistake in the code

	// minCount is how often it must happen to count. A correct server can do some things once, for example
	// because two messages cross.
	minCount int
	// needsRestart means that it does harm only if a server restarts, and needsSecondLeader that it does harm only
	// if its term gets a second leader.
	needsRestart, needsSecondLeader bool
	// canRecur means that each handler or caller must avoid the mistake by itself, so a program can have it in
	// several places.
	canRecur bool

	// The replay calls these conditions at their moments. A condition changes nothing. If it holds, it
	// calls note with its sentence.
	onRestart       condition[crash]     // Make has returned after a crash
	onChange        condition[state]     // a critical section has changed this earlier state
	onSave          condition[save]      // the server has saved its state
	onLeaderClaim   condition[claim]     // GetState says that it leads
	onCampaign      condition[*call]     // it asks for the first vote of a term
	onLeaderRequest condition[*call]     // it sends entries or a snapshot
	onTermSent      condition[int64]     // it first sends a message in this term
	onReplySent     condition[*call]     // it replies
	onReplyReceived condition[*call]     // it gets a reply
	onCommand       condition[*start]    // Start has accepted a command
	onFailedApply   condition[applyMsg]  // its message to the service has ended the run
	onTestCall      condition[struct{}]  // the test calls it
	onEnd           condition[struct{}]  // the run ends while it is up
	onWrongStep     condition[wrongStep] // the observer has found a step with the rule's name

	// checkService is the condition of a rule about a service. It looks at the whole run.
	checkService func(r serviceContext) *finding
}

type condition[T any] func(r ruleContext, s *server, moment T)

// checkRules calls one condition of each rule.
func checkRules[T any](r *replay, s *server, event T, hook func(*rule) condition[T]) {
	for _, rule := range r.rules {
		if evaluate := hook(rule); evaluate != nil && !r.skipRules {
			evaluate(ruleContext{r, rule}, s, event)
		}
	}
}

// wrongSteps are forbidden by Raft or by the lab. If two happen at the same position, the earlier rule wins.
var wrongSteps = []*rule{
	termFalls, termLost, voteLost, oldRequest, notElected, oldVote, notLeader, oldSnapshot, entryDropped, noMatch,
	wrongEntry, logGap, uncommitted, wrongSnapshot, entryLost, wrongRequest, matchTooHigh, oldReply, leaderCommit,
	followerCommit, entryUnsaved, appliedEarly, voteUnsaved, voteForgotten, secondVote, voteForOldLog, applyOrder,
	wrongCommand, startResult, termUnsaved,
}

// stalls explain only a lack of progress, because a correct server may do each of them for a while. Each one can
// lead to those after it.
var stalls = []*rule{
	noReturn, termIgnored, votesIgnored, voteRefused, notAsked, leaderRefused, noElection, timerRestarted, splitVotes,
	commitIgnored, notApplied, notCommitted, sameRequest, notSent, leaderStands, silentLeader, earlyElection, stepsDown,
	slowBackUp, sentAgain,
}

// replayRules are those that the replay of a tape checks.
var replayRules = slices.Concat(wrongSteps, stalls)

// ruleNamed returns a rule. An unknown one explains nothing.
func ruleNamed(name string) *rule {
	for _, r := range slices.Concat(replayRules, faultRules, serviceRules, evidentRules) {
		if r.name == name {
			return r
		}
	}
	return &rule{name: name}
}

func (r *rule) isStall() bool { return slices.Contains(stalls, r) }

// A finding is a moment at which a rule's condition holds.
type finding struct {
	rule       *rule
	topics     topic // those of the rule, and any that fit only this sentence
	server, at int
	term       int64 // of the server, or 0 if it is unknown
	message    i18n.Text
	format     string // the English format of what, or "" if the observer has written it
	lines      lineFinder
	// isHarmless, unless it is nil, reports at the end of the run whether the step has done no harm.
	isHarmless func() bool
	// latentRule, unless it is nil, is the rule that finds the same mistake where it has done no harm.
	latentRule *rule
	// hint, unless it is empty, fits this sentence better than the rule's hint.
	hint i18n.Text
	// link names the two servers of a stall between them. It is nil for all other findings.
	link *stuckLink
}

// A stuckLink is a pair of servers that exchange messages but make no progress.
type stuckLink struct{ server, peer int }

// withLink sets the link of a finding, and returns the finding.
func (f *finding) withLink(server, peer int) *finding {
	f.link = &stuckLink{server, peer}
	return f
}

// never is the healed of a finding that counts however old it is.
func never() bool { return false }

// A lineFinder finds the lines of a finding. It runs after the replay, so it must not read a server's fields.
type lineFinder func() []Line

// A ruleContext is a replay as one rule sees it.
type ruleContext struct {
	*replay
	rule *rule
}

// maxFindings limits the memory for a run.
const maxFindings = 20_000

// report adds a finding about a position. The server is the first argument of its sentence.
func (r ruleContext) report(s *server, at int, lines lineFinder, en, zh string, args ...any) *finding {
	if len(r.findings) >= maxFindings {
		return new(finding)
	}
	f := r.reportText(s, at, lines, i18n.Sprintf(en, zh, append([]any{s.id}, args...)...))
	f.format = en
	return f
}

// reportText is note for a finished sentence.
func (r ruleContext) reportText(s *server, at int, lines lineFinder, what i18n.Text) *finding {
	f := &finding{rule: r.rule, topics: r.rule.topics, server: s.id, at: at, term: max(s.term, s.reportedTerm), message: what, lines: lines}
	if len(r.findings) < maxFindings {
		r.findings = append(r.findings, f)
	}
	return f
}

// seconds returns the time of a position, for a sentence.
func (r *replay) seconds(at int) float64 { return float64(r.Time(at)) / float64(sim.Second) }
