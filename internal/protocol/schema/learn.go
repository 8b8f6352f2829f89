package schema

// This file contains Learn, which derives a Schema from the RPCs that it observes in experiments. An experiment is a
// short run of the student's program with a few elections and commits (experiment.go). The file also determines the
// purpose of each RPC method.

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// maxAttempts limits the number of experiments without snapshots. Several are needed only if a bug in the program
	// ends them early.
	maxAttempts = 3
	// snapshotEvery is the number of commands between snapshots in the experiment with snapshots. A round commits more
	// commands than this, so the server that was isolated needs a snapshot to catch up.
	snapshotEvery = 5
)

// panicsEndTests stops Learn from recovering from a panic. It is true in test binaries, where recovering would hide a
// bug in this package.
var panicsEndTests = testing.Testing()

// A learner builds a Schema from the observations of all experiments on one program.
type learner struct {
	*Schema
	factory   sim.Factory
	exchanges map[string][]*exchange // the observed RPCs, by method name
	successes []success              // the observed elections and commits

	requestEvidence map[*rpc]*evidence
}

// Learn finds out by experiment what the messages of a program mean. The result depends only on the program.
func Learn(factory sim.Factory) (v *Schema) {
	// Recover from a panic, so that the student's program is still graded if this package has a bug.
	defer func() {
		if panicsEndTests {
			return
		}
		if reason := recover(); reason != nil {
			v = schemaAfterPanic(reason)
		}
	}()

	v = &Schema{rpcs: map[string]*rpc{}}
	factory = reportEngineFaults(factory, &v.err)
	l := &learner{Schema: v, factory: factory, exchanges: map[string][]*exchange{}, requestEvidence: map[*rpc]*evidence{}}

	var plain []*exchange // the RPCs of the experiments without snapshots
	for seed := uint64(1); seed <= maxAttempts && len(l.successes) < 2*minValues; seed++ {
		x := runExperiment(factory, seed, 0)
		plain = append(plain, x.exchanges...)
		l.successes = append(l.successes, x.successes...)
		if x.cost > maxCost { // another seed would be as slow
			break
		}
	}

	l.addExchanges(plain)
	// Snapshots can be observed only in a program that commits entries.
	if slices.ContainsFunc(l.successes, func(s success) bool { return s.kind == Append }) {
		l.addExchanges(runExperiment(factory, maxAttempts+1, snapshotEvery).exchanges)
	}

	l.learnKinds()
	for _, method := range l.methods() {
		if r := l.rpcs[method]; r != nil {
			l.learnRequest(r, l.exchanges[method])
			l.learnReply(r, l.exchanges[method])
		}
	}

	// This loop relies on field names. So it must run after the previous loop has checked all methods, because any of
	// them may reveal that the program's names are misleading.
	for _, method := range l.methods() {
		if r := l.rpcs[method]; r != nil && r.kind != Snapshot {
			l.learnConditions(r, l.exchanges[method])
			l.learnAnswer(r, method)
		}
	}

	l.learnOffsets()
	l.voteHidden = hidesVote(plain)
	l.savedLog = l.learnLogFormat(plain)
	l.limitations = l.findLimitations(plain)
	return l.Schema
}

func (l *learner) addExchanges(exchanges []*exchange) {
	for _, e := range exchanges {
		e.kind = e.observedKind()
		l.exchanges[e.method] = append(l.exchanges[e.method], e)
	}
}

func (l *learner) methods() []string { return slices.Sorted(maps.Keys(l.exchanges)) }

// observedKind infers the kind of the request from its contents and its effect. It returns Unknown if they fit no
// kind.
func (e *exchange) observedKind() Kind {
	before := e.sent.before
	after := e.sent.after
	switch {
	case after.leads && e.snapshotIndex() > 0:
		return Snapshot
	case after.leads && e.carriesCommand():
		return Append
	case before.leads || after.leads || e.arrived == nil:
		return Unknown
	}

	// The sender is not a leader. The request asks for a vote if the receiver adopts the sender's term, and the sender
	// either just started that term or becomes its leader.
	adopted := e.arrived.before.term < after.term && e.arrived.after.term == after.term
	wins := func(s status) bool { return s.leads && s.term == after.term }
	if adopted && (before.term < after.term || e.from.firstStep(wins) >= 0) {
		return Vote
	}
	return Unknown
}

// carriesCommand reports whether the request contains a command that the experiment submitted and Start accepted.
func (e *exchange) carriesCommand() bool {
	return slices.ContainsFunc(e.request.Items, func(x Entry) bool { return e.commands[x.Command] != nil })
}

// snapshotIndex returns the last included index of the snapshot in the request, or 0 if there is no snapshot.
func (e *exchange) snapshotIndex() int64 {
	for _, blob := range e.request.Blobs {
		if d, err := wire.ParseDigest(blob); err == nil && e.log[int64(d.Index)] != nil {
			return int64(d.Index)
		}
	}

	// The snapshot may be split into chunks or encoded differently. Check whether the request made the receiver
	// install one.
	broughtData := e.arrived != nil && len(e.request.Blobs) > 0
	if broughtData && e.arrived.after.installed > e.arrived.before.installed {
		return e.arrived.after.installed
	}
	return 0
}

// isHeartbeat reports whether the request arrived, and its sender had been leader for at least settleTime. A server
// that has only just won may still be sending vote requests.
func (e *exchange) isHeartbeat() bool {
	if !e.sent.after.leads || e.arrived == nil {
		return false
	}
	won := e.from.firstStep(func(s status) bool { return s.leads && s.term == e.sent.after.term })
	return e.sent.now-e.from.steps[won].now >= settleTime
}

// learnKinds classifies each method by the observed kinds of its requests.
func (l *learner) learnKinds() {
	var heartbeatMethods []string
	for _, method := range l.methods() {
		count := map[Kind]int{}
		for _, e := range l.exchanges[method] {
			count[e.kind]++
		}

		shown := func(k Kind) bool { return count[k] >= 2 } // once may be a coincidence
		switch {
		case shown(Vote) && (shown(Append) || shown(Snapshot)):
			l.rpcs[method] = nil // the method serves several purposes
		case shown(Vote):
			l.setKind(method, Vote)
		case shown(Append): // the method may also carry snapshots, which Schema.Request doesn't interpret
			l.setKind(method, Append)
		case shown(Snapshot):
			l.setKind(method, Snapshot)
		case slices.ContainsFunc(l.exchanges[method], (*exchange).isHeartbeat):
			heartbeatMethods = append(heartbeatMethods, method)
		}
	}

	// No entries are visible if the program encodes them as bytes, or doesn't replicate yet. In that case, if leaders
	// keep calling exactly one method, assume that it is AppendEntries.
	if len(heartbeatMethods) == 1 && !l.hasLearned(Append) {
		l.setKind(heartbeatMethods[0], Append)
	}
}

// setKind stores the learned kind of a method, and checks whether the method's name contradicts it.
func (l *learner) setKind(method string, kind Kind) {
	l.rpcs[method] = &rpc{kind: kind}
	if named := guessKind(method); named != Unknown && named != kind {
		l.namesMislead = true
	}
}

// learnConditions finds the field values that a request needs to take effect, and stores them in r.requiredValues. For
// example, if one method serves both votes and pre-votes, a real vote request needs PreVote = false. To find the
// values, it compares the requests that visibly acted as r.kind with the method's other requests.
func (l *learner) learnConditions(r *rpc, all []*exchange) {
	var proven, rest [][]Field
	for _, e := range all {
		if e.kind == r.kind {
			proven = append(proven, e.request.Numbers)
		} else {
			rest = append(rest, e.request.Numbers)
		}
	}
	if len(proven) == 0 {
		return
	}

	m := l.fillFromNames(r.request, proven[0], guessRequestField)
	for _, f := range proven[0] {
		// A bool may select a mode even if it had the same value in all requests of the experiments.
		mayBeSwitch := f.Bool || !inAll(rest, f)
		if mayBeSwitch && inAll(proven, f) && !m.explains(f) {
			r.requiredValues = append(r.requiredValues, f)
		}
	}
	r.verified = true
}

// inAll reports whether the field f.Name has the value f.Value in every message.
func inAll(messages [][]Field, f Field) bool {
	return !slices.ContainsFunc(messages, func(fields []Field) bool { return !slices.Contains(fields, f) })
}
