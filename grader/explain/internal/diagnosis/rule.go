package diagnosis

// This file defines rules and findings. A replay passes each event of an execution trace to the rules, and a rule that
// detects its mistake reports a finding. A trace position is an index into the execution trace.
//
// Each onX function of a rule is called for one kind of event on a server s, and calls r.report to add a finding.
// r.report fills the message's first %d with the server's ID. A finding is dropped if its isHarmless function returns
// true after the replay.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/sim"
)

// A rule detects one kind of mistake, and provides the message and the hint for it.
type rule struct {
	name      string
	title     title // empty if the rule only shows where the program failed
	topics    topic // the kinds of failures that the rule can explain
	hint      i18n.Text
	vetChecks []string // the static checks of `grade vet` that look for the same mistake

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
	// despitePause is set if the rule also examines a goroutine that was paused for seconds (see replay.skipRules).
	despitePause bool

	// While the execution trace is replayed, each callback below is called when its event happens on a server. Any of
	// them may be nil.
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
	onTestCall      condition[struct{}]  // the lab's test called a method of the server, such as Start
	onEnd           condition[struct{}]  // the run ended while the server was up
	onWrongStep     condition[wrongStep] // package observer saw this rule's mistake; replaces reportObserved

	// checkService is set only in rules about a service on top of Raft, such as a key/value store. It examines the
	// whole run, and returns a finding or nil.
	checkService func(r serviceContext) *finding
}

// A topic is a category of mistakes, or a bit set of such categories. Each diagnosis rule has topics, and so has each
// property. A rule can explain the violation of a property only if the two share a topic.
type topic int

const (
	terms      topic = 1 << iota // a term decreases or is lost
	votes                        // a vote is wrong, or a server leads without being elected
	logs                         // entries are stored, counted or committed wrongly
	snapshots                    // a snapshot is wrong, outdated or lost
	applying                     // a message on applyCh is wrong or out of order
	starting                     // Start returns a wrong result
	committing                   // an entry is applied before it is committed
	leaderless                   // no leader is elected
	unstable                     // a working leader is replaced
	stuck                        // entries are not replicated, committed or applied
	wasteful                     // replication takes too many RPCs or bytes
	blocked                      // Make or Start doesn't return
)

// A condition examines one event on server s, and calls r.report if it detects the rule's mistake. It must not modify
// the replay's model of the cluster.
type condition[T any] func(r ruleContext, s *server, event T)

// checkRules passes an event on server s to all rules. The function `hook` picks the rule's field for that kind of
// event, such as onSave.
func checkRules[T any](r *replay, s *server, event T, hook func(*rule) condition[T]) {
	for _, rule := range r.rules {
		if evaluate := hook(rule); evaluate != nil && (!r.skipRules || rule.despitePause) {
			evaluate(ruleContext{r, rule}, s, event)
		}
	}
}

// replayRules lists all rules that are checked during the replay of an execution trace.
var replayRules = slices.Concat(wrongSteps, stalls)

func allRules() []*rule {
	others := []*rule{resultMissed, submitWaits, unwritten, valuesDiffer}
	return slices.Concat(replayRules, faultRules, serviceRules, evidentRules, others)
}

// ruleNamed returns the rule that has or includes the given name. For an unknown name, it returns a rule without topics
// or a hint.
func ruleNamed(name string) *rule {
	name = cmp.Or(observer.Rule(name).Row().PartOf, name)
	for _, r := range allRules() {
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
	topics  topic // the kinds of failures that this finding can explain; at least rule.topics
	server  int
	at      int   // the trace position of the event that the message describes; it gives the cause its time
	term    int64 // the term that the mistake concerns, usually the server's own, or 0 if it is unknown
	message sentence.Sentence
	ownID   string // the ID that the rule gave to the message, or "" if package observer wrote the message
	lines   lineFinder
	place   placeFinder // nil if the message is about no statement
	// omission, if not nil, returns the missing code that the message is about, or nil. It is called like `place`.
	omission func() *grader.Omission
	// lost is the variable whose value a restart lost, or "".
	lost variable

	// began, if not 0, is the position at which the action began that is complete at `at`, such as the call of Start for
	// a sentence about its result. Findings are ordered by it, so that the action precedes its own effects.
	began int
	// canFollow is set if correct code may take this step after another mistake. The finding is then not listed next to
	// a cause.
	canFollow bool
	// obeys lists requests that asked for this step. Unless the server goes on to refuse all of them, that is like canFollow.
	obeys []*call

	// observed is the observer's name for the mistake if reportObserved made the finding, and otherwise "".
	observed observer.Rule
	// lostTerm is the server's previous term if it has gone back to `term`. The mistake concerns all terms in between.
	lostTerm int64
	// lastIndex is the highest log index that the mistake can affect, or 0 if there is no such limit.
	lastIndex int64

	// isHarmless is called at the end of the run, and reports whether the mistake had no lasting effect. If it is nil,
	// an action that Raft forbids always counts as harmful, and a lack of progress only near the end of the run.
	isHarmless func() bool
	// latentRule, if not nil, detects the same mistake in places where it caused no damage. For example, if this
	// finding is a term that was lost in a crash, latentRule finds terms that weren't saved, even without a crash.
	latentRule *rule
	// hint, if not empty, replaces the rule's hint.
	hint i18n.Text
	// link names the two servers if the finding is about a lack of progress between them. Otherwise it is nil.
	link *stuckLink
	// delayed is the follower that gets no entries because of this stall, or nil.
	delayed *server
}

// A stuckLink is a pair of servers that exchange messages but make no progress.
type stuckLink struct{ server, peer int }

// withLink records the two servers between which no progress is made, and returns f.
func (f *finding) withLink(server, peer int) *finding {
	f.link = &stuckLink{server, peer}
	return f
}

// delaying records the follower that gets no entries because of the stall f, and returns f.
func (f *finding) delaying(follower *server) *finding {
	f.delayed = follower
	return f
}

// marking records how to find the statement that the message is about, and returns f.
func (f *finding) marking(find placeFinder) *finding {
	f.place = find
	return f
}

// beginningAt records the position at which the wrong action began, and returns f.
func (f *finding) beginningAt(at int) *finding {
	f.began = at
	return f
}

// position returns the trace position by which findings are ordered.
func (f *finding) position() int { return cmp.Or(f.began, f.at) }

// ruleName returns the value of Cause.Rule for f.
func (f *finding) ruleName() string { return cmp.Or(string(f.observed), f.rule.name) }

// titleID is equal for findings that have the same title.
func (f *finding) titleID() string {
	id, _ := TitleOf(f.ruleName())
	return id
}

// inTerm records the term that the mistake concerns, and returns f.
func (f *finding) inTerm(term int64) *finding {
	f.term = term
	return f
}

// upTo records the highest log index that the mistake can affect, and returns f.
func (f *finding) upTo(index int64) *finding {
	f.lastIndex = index
	return f
}

// Assign `never` to finding.isHarmless if the mistake matters even when it occurred long before the failure.
func never() bool { return false }

// A lineFinder returns the lines through which the report quotes a path. The first maxSteps of them count. It is called
// only after the whole run was replayed. So the closure must capture copies of the server's fields, or it would see
// their final values.
type lineFinder func() []Line

// A placeFinder returns the statement that a report marks, or nil if the trace proves none. Like a lineFinder, it is
// called only after the whole run was replayed.
type placeFinder func() *place.Place

// A ruleContext gives a rule access to the replay, and attributes the reported findings to that rule.
type ruleContext struct {
	*replay
	rule *rule
}

// maxFindings limits the number of findings per run, to bound memory use.
const maxFindings = 20_000

// report adds a finding about server s at the given trace position, and returns the finding. id names the message for its
// check in package acceptance. en and zh are its English and Chinese format strings. Their first argument is the
// server's ID, and args holds the rest.
func (r ruleContext) report(s *server, at int, lines lineFinder, id, en, zh string, args ...any) *finding {
	if len(r.findings) >= maxFindings {
		return new(finding)
	}
	f := r.reportSentence(s, at, lines, sentence.New(id, en, zh, append([]any{s.id}, args...)...))
	f.ownID = id
	return f
}

// reportSentence is like the method report, but takes a message that is already formatted.
func (r ruleContext) reportSentence(s *server, at int, lines lineFinder, what sentence.Sentence) *finding {
	f := &finding{
		rule: r.rule, topics: r.rule.topics, server: s.id, at: at, term: max(s.term, s.reportedTerm),
		message: what, lines: lines, canFollow: slices.Contains(consequences, what.ID),
	}
	if len(r.findings) < maxFindings {
		r.findings = append(r.findings, f)
	}
	return f
}

// seconds returns the virtual time, in seconds, of the event with the given index in the execution trace.
func (r *replay) seconds(at int) float64 { return float64(r.Time(at)) / float64(sim.Second) }
