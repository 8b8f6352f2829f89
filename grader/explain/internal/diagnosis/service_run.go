package diagnosis

// This file reconstructs the client operations and their RPCs from the execution trace of a service, such as a
// key/value store. The rules in service_rules.go examine the result. A trace position is an index into the trace, and
// -1 means "none". A clerk is the service's client library.

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A ServiceSymptom describes how a service, such as a key/value store, failed a run. Nodes with an ID >= Servers are
// clients.
type ServiceSymptom struct {
	Property        check.Property
	History         []check.Operation
	Judged          uint64 // the ID of the operation that the check rejected, or 0
	Servers, Groups int
	OnReference     bool // the service runs on the reference Raft
	RaftErred       bool // Raft broke one of its rules before the failure
	HasHistory      bool // the failure has the history of its key
	Decode          func(message []byte) []payload.Value
	// Mistake is the first mistake in the history of the failing key, or nil.
	Mistake *keyhistory.Mistake
	// LostValue is set if that history shows the step at which this value is lost.
	LostValue string
}

func (s *ServiceSymptom) isStall() bool   { return s.Property == check.ClientProgress }
func (s *ServiceSymptom) isSharded() bool { return s.Groups > 1 }

// mistakeKind returns the kind of the first mistake in the key's history, which is Unknown if there is none.
func (s *ServiceSymptom) mistakeKind() keyhistory.MistakeKind {
	if s.Mistake == nil {
		return keyhistory.Unknown
	}
	return s.Mistake.Kind
}

// ExplainsService reports whether a service's execution trace can explain a violated property.
func ExplainsService(broken check.Property) bool {
	return isAboutOperations(broken) || broken == check.Memory
}

// isAboutOperations reports whether a property is violated by an operation on a key or on a lock.
func isAboutOperations(broken check.Property) bool {
	return slices.Contains([]check.Subject{
		check.AboutResults, check.AboutOperations, check.AboutEarlyCommits,
	}, check.SubjectOf(broken))
}

// FindInService returns the cause of a failure in a service such as a key/value store, or nil. The execution trace
// must include the clients' statements and the service's states, but not Raft's statements.
//
// againstRaft is a sentence about a delivery that a correct Raft doesn't make, or else empty.
func FindInService(t *exectrace.Trace, s ServiceSymptom) (c *Cause, againstRaft i18n.Text) {
	r := newServiceRun(t, s)
	c = r.findCause()
	r.listMistakes(c)
	return c, r.describeOddDelivery()
}

// explainBy returns the cause that the first matching rule finds, or nil.
func (r *serviceRun) explainBy(rules ...*rule) *Cause {
	for _, rule := range rules {
		f := rule.checkService(serviceContext{r, rule})
		if f == nil {
			continue
		}

		cause := newCause(rule, r.kindOf(rule), r.Time(f.at), f.server)
		cause.Step = r.StepAt(f.at)
		cause.say(f.message)
		cause.hint = f.hint
		lines := f.lines()
		cause.addLines(lines)
		if f.place != nil {
			cause.setPlace(f.place())
		}
		if r.hasLeases() {
			r.quoteOnlyLock(cause, lines)
		}
		cause.addPrints(r.Prints)
		if cause.Lines != nil || !cause.What.IsZero() {
			return cause
		}
	}
	return nil
}

// kindOf returns the Cause.Kind for a finding of a rule.
func (r *serviceRun) kindOf(rule *rule) grader.CauseKind {
	stalled, isMark := r.symptom.isStall(), slices.Contains(markRules, rule)
	switch isWrong := slices.Contains(serviceWrongSteps, rule); {
	case slices.Contains(serviceLaws, rule):
		return grader.CauseWrong
	case !isWrong && stalled:
		return grader.CauseStall
	case !isWrong:
		return grader.CauseAnswer
	case isMark && r.symptom.Mistake.Kind.IsDamage():
		return grader.CauseDamage
	case stalled && !(isMark && r.symptom.isSharded()):
		// Nothing links the step to the stall. In a sharded service, a mark is about the stuck shard.
		return grader.CauseUnrelated
	}
	return grader.CauseWrong
}

// BreaksLaw reports whether a cause is the violation of a law of a service. c may be nil.
func BreaksLaw(c *grader.Cause) bool {
	return c != nil && slices.Contains(serviceLaws, ruleNamed(c.Rule))
}

// A serviceRun is the execution trace of a service, indexed by client operation.
type serviceRun struct {
	*replay
	symptom    ServiceSymptom
	operations []*clientOp
	// suspects lists the operations that are involved in the failure, the most recently returned first.
	suspects []*clientOp

	tries       []*try                     // all RPCs except Raft's, in order
	answers     map[int]*try               // by the trace position of the reply
	scalars     map[string][]payload.Field // caches scalarsIn
	usualStatus string                     // see findUsualStatus

	proposals   []*proposal            // in order
	proposed    map[string][]*proposal // by content
	entries     []*logEntry            // in the order of their first deliveries
	leads       map[int]uint64         // by server: the term that it leads at the end, or 0
	falseAnswer func() *falseAnswer    // the result of findFalseAnswer, unless another wrong step may excuse it
}

// A clientOp is one operation of a client, such as a call of Put or of a lock's Acquire.
type clientOp struct {
	node, client int    // the client's node ID, and its number among the clients
	name         string // the name of the method, such as "Put"
	key, value   string
	result       []string
	begin, end   int // indexes in the execution trace; end is -1 if the operation never returned
	tries        []*try
}

// A try is one RPC to a service. Each retry is another try.
type try struct {
	*exectrace.Request
	*sim.Record           // the request's message
	operation   *clientOp // nil if a server or a controller sent it
}

// operationNames maps the name of an operation in the simulator's records to the name of its Go method.
var operationNames = map[string]string{
	"get": "Get", "put": "Put", "append": "Append", "testandset": "TestAndSet",
	"acquire": "Acquire", "release": "Release",
}

func newServiceRun(t *exectrace.Trace, s ServiceSymptom) *serviceRun {
	r := &serviceRun{replay: newReplay(t, new(roles.Roles), nil, nil), symptom: s}
	r.answers, r.scalars = map[int]*try{}, map[string][]payload.Field{}
	r.indexOperations()
	r.indexProposals()
	r.indexEntries()
	r.usualStatus = r.findUsualStatus()
	r.falseAnswer = sync.OnceValue(func() *falseAnswer {
		if r.hasOtherWrongStep() {
			return nil
		}
		return r.findFalseAnswer()
	})

	for _, o := range r.operations {
		if r.isSuspect(o) {
			r.suspects = append(r.suspects, o)
		}
	}
	slices.SortFunc(r.suspects, func(a, b *clientOp) int { return b.end - a.end })
	return r
}

// indexOperations fills r.operations, r.tries and r.answers, and lists each node's crashes.
func (r *serviceRun) indexOperations() {
	for at := range r.Marks {
		if rec := r.Record(at); rec != nil && rec.Kind == sim.RecCrash {
			r.servers[rec.Node].crashes = append(r.servers[rec.Node].crashes, at)
		}
	}

	operations := map[*exectrace.Request]*clientOp{}
	for _, q := range r.Requests {
		switch rec, o := r.Record(q.Sent), operations[q.During]; {
		case q.From < 0 && q.To >= r.symptom.Servers && operationNames[rec.Name] != "":
			operations[q] = r.newOperation(q)
			r.operations = append(r.operations, operations[q])
		case q.From >= 0 && (o != nil || r.groupOf(q.From) != r.groupOf(q.To)):
			c := &try{Request: q, Record: rec, operation: o}
			r.tries = append(r.tries, c)
			if o != nil {
				o.tries = append(o.tries, c)
			}
			if q.Answered >= 0 {
				r.answers[q.Answered] = c
			}
		}
	}
}

// newOperation returns the operation that the test's request q asks a client for.
func (r *serviceRun) newOperation(q *exectrace.Request) *clientOp {
	rec := r.Record(q.Sent)
	texts, _ := wire.ParseTexts(rec.Data)
	texts = append(texts, "", "")
	o := &clientOp{
		node: q.To, client: q.To - r.symptom.Servers, name: operationNames[rec.Name], key: texts[0], value: texts[1],
		begin: q.Sent, end: q.Answered,
	}
	if o.end >= 0 {
		o.result, _ = wire.ParseTexts(r.Record(o.end).Data)
	}
	return o
}

// gotReply reports whether any reply arrived during the finished operation o, even for an earlier operation.
func (r *serviceRun) gotReply(o *clientOp) bool {
	for at := o.begin; at < o.end; at++ {
		if r.receivesAt(o.node, at) {
			return true
		}
	}
	return false
}

// receivesAt reports whether the event at a trace position is the arrival of a message at a node.
func (r *serviceRun) receivesAt(node, at int) bool {
	rec := r.Record(at)
	return rec != nil && rec.Kind == sim.RecReceive && rec.Node == node
}

// crashesAfter reports whether a node crashes after a trace position.
func (r *serviceRun) crashesAfter(node, at int) bool {
	return slices.ContainsFunc(r.servers[node].crashes, func(crash int) bool { return crash > at })
}

// isSuspect reports whether operation o is involved in the failure.
func (r *serviceRun) isSuspect(o *clientOp) bool {
	if o.end < 0 || r.symptom.isStall() {
		return false
	}
	if r.symptom.History == nil {
		return slices.ContainsFunc(r.Operations, func(rec sim.Record) bool {
			isJudged := rec.Kind == sim.RecReturn && rec.ID == r.symptom.Judged
			return isJudged && rec.Peer == o.node && rec.T == r.Time(o.end)
		})
	}
	return slices.ContainsFunc(r.symptom.History, func(h check.Operation) bool {
		return h.Client == "C"+strconv.Itoa(o.client) && h.Return == r.Time(o.end)
	})
}

// happensBefore reports whether an event happens before the trace position `at`. The event -1 never happens.
func happensBefore(event, at int) bool { return 0 <= event && event < at }

func (o *clientOp) isLockOp() bool { return o.name == "Acquire" || o.name == "Release" }

// runsAfter reports whether o has not returned by a trace position.
func (o *clientOp) runsAfter(at int) bool { return o.end < 0 || o.end > at }

// writesTo reports whether o may change the value of a key.
func (o *clientOp) writesTo(key string) bool { return o.name != "Get" && o.key == key }

// isOfStuckClient reports whether c belongs to an operation that never returns. c may be nil.
func (c *try) isOfStuckClient() bool { return c != nil && c.operation != nil && c.operation.end < 0 }

// answeredTry returns the RPC whose reply was the last to arrive before the operation returned, or nil.
func (o *clientOp) answeredTry() (last *try) {
	for _, rpc := range o.tries {
		inTime := happensBefore(rpc.Returned, o.end)
		if inTime && (last == nil || rpc.Returned > last.Returned) {
			last = rpc
		}
	}
	return last
}

// isCarriedBy reports whether the RPC's request contains the operation's key and value.
func (o *clientOp) isCarriedBy(rpc *try) bool {
	return bytes.Contains(rpc.Data, []byte(o.key)) && bytes.Contains(rpc.Data, []byte(o.value))
}

// stuckOperation returns the operation that has waited longest when the run ends for lack of progress, or nil.
func (r *serviceRun) stuckOperation() *clientOp {
	i := slices.IndexFunc(r.operations, func(o *clientOp) bool { return o.end < 0 })
	if i < 0 || r.Full || !r.symptom.isStall() {
		return nil
	}
	return r.operations[i]
}

// isApplierIdle reports whether a server's service waits on applyCh during the whole range [from, to] of the trace.
func (r *serviceRun) isApplierIdle(server, from, to int) bool {
	waits := r.Last(server, 0, to, r.ReceivesApplyMsg)
	waitsThroughout := happensBefore(waits, from+1) && r.findLatest(waits, to) == waits
	duringWait := func(at int) bool { return waits < at && at <= to }
	return waitsThroughout && !slices.ContainsFunc(r.servers[server].crashes, duringWait)
}

// usesRaft reports whether the service calls Start anywhere.
func (r *serviceRun) usesRaft() bool { return slices.ContainsFunc(r.Statements, calling("Start")) }

// hasOtherWrongStep reports whether Raft or the key's history has a wrong step. After that, even correct code can break a
// law.
func (r *serviceRun) hasOtherWrongStep() bool {
	return r.symptom.RaftErred || r.symptom.mistakeKind().IsWrongStep() || r.distrustsRaft()
}

// failedAt returns the trace position after which nothing can have caused the failure.
func (r *serviceRun) failedAt() int {
	if r.suspects == nil || len(r.suspects) < len(r.symptom.History) {
		return len(r.Marks)
	}
	return r.suspects[0].end
}

// missedWrite returns the write of a failure that consists of that write and of a later Get, and otherwise nil.
func (r *serviceRun) missedWrite() *clientOp {
	if len(r.suspects) != 2 {
		return nil
	}
	get, write := r.suspects[0], r.suspects[1]
	if get.name != "Get" || !write.writesTo(get.key) || write.end > get.begin {
		return nil
	}
	return write
}

// mayDamage reports whether o is a write to the failing key, and can have led to the failure by taking effect late or
// never. An Append can't remove the value of another write.
func (r *serviceRun) mayDamage(o *clientOp) bool {
	key, _ := r.failedKey()
	lacksOther := r.symptom.Property == check.LostUpdate && r.missedWrite() != nil && r.missedWrite() != o
	return o.writesTo(key) && !(lacksOther && o.name == "Append")
}

// failedKey returns the key with a wrong result, if there is one.
func (r *serviceRun) failedKey() (key string, ok bool) {
	if r.suspects != nil {
		return r.suspects[0].key, true
	}
	// The trace may end before the operations of the failure, which look like Get("k").
	for _, h := range r.symptom.History {
		_, arguments, _ := strings.Cut(h.Operation, "(")
		if quoted, err := strconv.QuotedPrefix(arguments); err == nil {
			key, err = strconv.Unquote(quoted)
			return key, err == nil
		}
	}
	return "", false
}
