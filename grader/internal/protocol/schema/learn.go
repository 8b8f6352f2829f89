package schema

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// maxAttempts is the number of experiments without snapshots for a program whose bug ends them early.
	maxAttempts = 3
	// snapshotEvery is less than the commands of a round, so that the returning server needs a snapshot.
	snapshotEvery = 5
)

// panicsEndTests is set in every test binary, so that no test passes because the experiments have failed.
var panicsEndTests = testing.Testing()

type learner struct {
	*Schema
	factory   sim.Factory
	exchanges map[string][]*exchange // by method
	successes []success
}

// Learn finds out by experiment what the messages of a program mean. The result depends only on the program.
func Learn(factory sim.Factory) (v *Schema) {
	defer func() { // the student still gets a verdict
		if panicsEndTests {
			return
		}
		if reason := recover(); reason != nil {
			v = schemaAfterPanic(reason)
		}
	}()
	v = &Schema{rpcs: map[string]*rpc{}}
	factory = reportEngineFaults(factory, &v.err)
	l := &learner{Schema: v, factory: factory, exchanges: map[string][]*exchange{}}
	var plain []*exchange
	for seed := uint64(1); seed <= maxAttempts && len(l.successes) < 2*minValues; seed++ {
		x := runExperiment(factory, seed, 0)
		plain = append(plain, x.exchanges...)
		l.successes = append(l.successes, x.successes...)
		if x.cost > maxCost { // another seed would be as slow
			break
		}
	}
	l.addExchanges(plain)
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
	// Only now is it clear which fields the names can explain.
	for _, method := range l.methods() {
		if r := l.rpcs[method]; r != nil && r.kind != Snapshot {
			l.learnConditions(r, l.exchanges[method])
			l.learnAnswer(r, method)
		}
	}
	l.voteHidden = hidesVote(plain)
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

// observedKind returns the kind of request that does what e has done, or Unknown.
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
	adopted := e.arrived.before.term < after.term && e.arrived.after.term == after.term
	wins := func(s status) bool { return s.leads && s.term == after.term }
	if adopted && (before.term < after.term || e.from.firstStep(wins) >= 0) {
		return Vote
	}
	return Unknown
}

func (e *exchange) carriesCommand() bool {
	return slices.ContainsFunc(e.request.Items, func(x Entry) bool { return e.commands[x.Command] != nil })
}

// snapshotIndex returns the index of the snapshot that the request carries or completes, or 0.
func (e *exchange) snapshotIndex() int64 {
	for _, blob := range e.request.Blobs {
		if d, err := wire.ParseDigest(blob); err == nil && e.log[int64(d.Index)] != nil {
			return int64(d.Index)
		}
	}
	broughtData := e.arrived != nil && len(e.request.Blobs) > 0
	if broughtData && e.arrived.after.installed > e.arrived.before.installed {
		return e.arrived.after.installed
	}
	return 0
}

// isHeartbeat reports whether a settled leader has sent the request. A new one may still be asking for votes.
func (e *exchange) isHeartbeat() bool {
	if !e.sent.after.leads || e.arrived == nil {
		return false
	}
	won := e.from.firstStep(func(s status) bool { return s.leads && s.term == e.sent.after.term })
	return e.sent.now-e.from.steps[won].now >= settleTime
}

// learnKinds gives each method the kind that its requests have shown.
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
			l.rpcs[method] = nil // it serves several purposes
		case shown(Vote):
			l.setKind(method, Vote)
		case shown(Append): // it may also carry snapshots, but Request doesn't read those
			l.setKind(method, Append)
		case shown(Snapshot):
			l.setKind(method, Snapshot)
		case slices.ContainsFunc(l.exchanges[method], (*exchange).isHeartbeat):
			heartbeatMethods = append(heartbeatMethods, method)
		}
	}
	// If the entries are packed or not written yet, AppendEntries is the one method that leaders keep calling.
	if len(heartbeatMethods) == 1 && !l.hasLearned(Append) {
		l.setKind(heartbeatMethods[0], Append)
	}
}

func (l *learner) setKind(method string, kind Kind) {
	l.rpcs[method] = &rpc{kind: kind}
	if named := guessKind(method); named != Unknown && named != kind {
		l.namesMislead = true
	}
}

// learnConditions finds the fields that set the requests which did their job apart from the others of the method,
// such as the flag of a pre-vote.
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
		mayBeSwitch := f.Bool || !inAll(rest, f) // a bool may be one that the experiments have never turned
		if mayBeSwitch && inAll(proven, f) && !m.explains(f) {
			r.requiredValues = append(r.requiredValues, f)
		}
	}
	r.verified = true
}

// inAll reports whether each message has the field with this value.
func inAll(messages [][]Field, f Field) bool {
	return !slices.ContainsFunc(messages, func(fields []Field) bool { return !slices.Contains(fields, f) })
}
