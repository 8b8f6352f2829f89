package timeline

// This file selects the events that explain a violation. Explain calls a different method for each kind of violation,
// and that method adds one row to the explanation for each relevant event. An event is identified by its position,
// which is its index in explainer.events. The index -1 means "none".

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// An Explanation describes how a run came to violate a property.
type Explanation struct {
	// Steps lists the events that led to the violation, in order.
	Steps []grader.TimelineEvent
	// Conclusion is a sentence that names the mistake, if the events prove one. Otherwise it is empty.
	Conclusion i18n.Text
	// Method is the RPC that the conclusion is about, or "". Caller is true if the mistake is in the code that makes
	// the call, and false if it is in the handler.
	Method string
	Caller bool
	// Advice, if not nil, replaces the general hints for the violated property. An empty, non-nil list means that no
	// hint fits.
	Advice []i18n.Text
	// First is a hint about a warning that the encoding library labgob printed. It is shown before the other hints,
	// and may be empty.
	First i18n.Text
	// Evidence lists suspicious observations that need not be related to this failure.
	Evidence []i18n.Text
	// Stuck identifies the nodes that make no progress. It is set only for a liveness violation.
	Stuck Stuck
}

// maxRows limits the length of Explanation.Steps. The latest events are kept.
const maxRows = 12

// Explain explains a violation. m decodes the servers' messages and may be nil.
func (tl *Timeline) Explain(v *check.Violation, m *Messages, messageSchema *schema.Schema) *Explanation {
	events := tl.keepGroupOf(v.Server, tl.events[:tl.endOf(v.Time)])
	x := &explainer{Timeline: tl, events: events, violation: v, messages: m, schema: messageSchema, out: &Explanation{}}
	x.collectEvidence()

	kind := check.KindOf(v.Property)
	switch {
	case kind == check.Liveness:
		x.concludeFromTraffic()
		x.explainStall()
	case len(v.History) > 0:
		x.explainHistory()
	case v.Property == check.RPCBudget || v.Property == check.ByteBudget:
		x.explainTrafficBudget()
	case kind == check.Fault:
		x.explainFault()
	case v.Server < 0 || kind == check.Budget:
	case v.Check == tester.Usurper:
		x.explainUsurper()
	case v.Property == check.ElectionSafety:
		x.explainTwoLeaders()
	case v.Property == check.StateMachineSafety, v.Property == check.LeaderCompleteness:
		x.explainLostEntry()
	case v.Property == check.CommitWithoutMajority:
		x.explainEarlyApply()
	case v.Property == check.DurableTerm:
		x.explainLostTerm()
	case v.Property == check.TermMonotonicity:
		x.explainDecreasedTerm()
	default:
		x.addLastApplies()
	}

	if len(x.rows) == 0 && kind != check.Fault { // a crash of the program is explained by its stack trace
		x.addRecentCalls()
	}
	// If persistence is missing entirely, keep the property's general hints. The more specific hints would only
	// address symptoms of the missing persistence.
	if x.restartedWithoutState() {
		x.out.Advice = nil
		x.out.First = i18n.Text{}
	}

	x.addFreezes()
	x.out.Steps = x.sortedRows()
	return x.out
}

// sortedRows returns the last maxRows rows in chronological order.
func (x *explainer) sortedRows() (list []grader.TimelineEvent) {
	slices.SortStableFunc(x.rows, func(a, b row) int { return a.position - b.position })
	for _, s := range x.rows[max(0, len(x.rows)-maxRows):] {
		list = append(list, s.TimelineEvent)
	}
	return list
}

// restartedWithoutState reports whether missing persistence can explain the violation: a node restarted, no server
// ever saved its state, and the violated property depends on saved state.
func (x *explainer) restartedWithoutState() bool {
	lost := []check.Property{check.DurableTerm, check.ElectionSafety, check.LeaderCompleteness, check.StateMachineSafety}
	return !x.savedState && x.Restarted() && slices.Contains(lost, x.violation.Property)
}

// isHidden reports whether a message belongs to the reference Raft. Explanations omit these messages, because the
// student doesn't know their fields.
func (x *explainer) isHidden(message *event) bool {
	return x.OnReference && strings.HasPrefix(message.name, "Raft.")
}

// addRecentCalls is the fallback for an explanation without rows. It shows the client operation that returned last or,
// if there are no operations, the RPCs of the last second.
func (x *explainer) addRecentCalls() {
	if ops := x.operations(); len(ops) > 0 {
		x.addOperation(slices.MaxFunc(ops, func(a, b operation) int { return a.returned - b.returned }))
		return
	}
	x.addServerCalls(x.violation.Server, x.startOfLast(sim.Second))
}

// keepGroupOf filters out the events of servers that are not in the same Raft group as the given server. These events
// are replaced by empty events, so that all indexes stay valid.
func (tl *Timeline) keepGroupOf(server int, events []event) []event {
	if tl.GroupSize == 0 || !tl.isServer(server) {
		return events
	}
	events = slices.Clone(events)
	for i := range events {
		if n := events[i].node; tl.isServer(n) && tl.groupOf(n) != tl.groupOf(server) {
			events[i] = event{t: events[i].t, node: -1, peer: -1}
		}
	}
	return events
}

// isServer reports whether a node ID stands for a server, and not for a client or for "none".
func (tl *Timeline) isServer(node int) bool { return 0 <= node && node < tl.servers }

// An explainer builds the Explanation of one violation.
type explainer struct {
	*Timeline
	events    []event // up to the violation
	violation *check.Violation
	messages  *Messages
	schema    *schema.Schema
	rows      []row
	out       *Explanation
}

// addRow adds a row for x.events[at] to the explanation, unless that event already has a row. en and zh are the
// English and Chinese format strings.
func (x *explainer) addRow(at int, en, zh string, args ...any) {
	e := &x.events[at]
	if !slices.ContainsFunc(x.rows, func(r row) bool { return r.position == at }) {
		entry := grader.TimelineEvent{Time: e.t, Server: e.node, Peer: -1, What: i18n.Sprintf(en, zh, args...), Record: e.record}
		entry.Step.Record = e.record
		x.rows = append(x.rows, row{entry, at})
	}
}

// addSummary adds a final row that describes no single event, such as a count of calls.
func (x *explainer) addSummary(node int, en, zh string, args ...any) {
	entry := grader.TimelineEvent{Time: x.violation.Time, Server: node, Peer: -1, What: i18n.Sprintf(en, zh, args...)}
	x.rows = append(x.rows, row{entry, len(x.events)})
}

// conclude sets a conclusion about the code that calls an RPC method, unless there is a conclusion already.
func (x *explainer) conclude(method string, advice []i18n.Text, en, zh string, args ...any) {
	if x.out.Conclusion.IsZero() {
		x.out.Conclusion = i18n.Sprintf(en, zh, args...)
		x.out.Method = method
		x.out.Caller = true
		x.out.Advice = advice
	}
}

// messageText returns the fields of a message in parentheses, or "".
func (x *explainer) messageText(e *event) string {
	if v := x.messages.decode(e); v != nil && v.Uncut(maxFields) != "" {
		return " (" + v.Uncut(maxFields) + ")"
	}
	return ""
}

// lastOf returns the index of the violating server's last event of one of the given kinds, or -1.
func (x *explainer) lastOf(kinds ...sim.RecordKind) int {
	return lastOn(x.events, x.violation.Server, kinds...)
}

// node returns the name of a server or client.
func (x *explainer) node(n int) i18n.Text { return check.NodeName(n, x.servers) }

func formatMillis(t sim.Time) string { return fmt.Sprintf("%d ms", t/sim.Millisecond) }

// durationText formats a duration in whole seconds if possible, otherwise in ms.
func durationText(t sim.Time) string {
	if t%sim.Second == 0 {
		return fmt.Sprintf("%d s", t/sim.Second)
	}
	return formatMillis(t)
}

// collectEvidence examines the warnings that the encoding library labgob printed. It adds a warning to the explanation
// if it shows that a field was lost or kept a stale value.
func (x *explainer) collectEvidence() {
	var lowerCase []string
	for _, w := range x.Warnings(x.violation.Time) {
		if m := lowerCaseWarning.FindStringSubmatch(w.Text); m != nil {
			lowerCase = append(lowerCase, strings.TrimPrefix(m[2]+"."+m[1], "."))
			x.out.First = adviceLowerCase(lowerCase)
		} else if x.keptOldValue(w) {
			x.out.First = adviceUsedVariable
		} else {
			continue
		}
		x.out.Evidence = append(x.out.Evidence, i18n.Sprintf("%v printed: %s", "%v 输出：%s", x.node(w.Server), w.Text))
	}
}

// addCrashes adds a server's crashes and restarts in x.events[from:to] to the explanation.
func (x *explainer) addCrashes(server, from, to int) {
	for i := from; i < to; i++ {
		e := &x.events[i]
		switch {
		case e.node != server:
		case e.kind == sim.RecCrash:
			x.addRow(i, "%v crashes", "%v 崩溃", x.node(server))
		case e.isRestart():
			x.addRow(i, "%v restarts", "%v 重启", x.node(server))
		}
	}
}

// addSend adds a row for the message that x.events[i] sent.
func (x *explainer) addSend(i int) {
	e := &x.events[i]
	if x.isHidden(e) {
		return
	}

	en := "%v sends %v its %s%s"
	zh := "%v 向%v 发送 %s%s"
	if e.isReply() {
		en = "%v replies to %v's %s%s"
		zh = "%v 回复%v 的 %s%s"
	}

	// e.flag means that the network dropped the message. The message doesn't count as lost if a duplicate arrived.
	arrives := func(r event) bool { return r.kind == sim.RecReceive && r.id == e.id }
	if e.flag && !slices.ContainsFunc(x.events[i:], arrives) {
		en = en + ", which gets lost"
		zh = zh + "，消息丢失"
	}
	x.addRow(i, en, zh, x.node(e.node), x.node(e.peer), e.name, x.messageText(e))
}

// If a message is at least this old when it arrives, its row in the explanation mentions the age.
const oldMessage = 100 * sim.Millisecond

// addTrigger adds a row for the message that the node was handling when event i happened. It adds nothing unless the
// node was handling exactly one message.
func (x *explainer) addTrigger(i int) {
	k := stepStart(x.events, i)
	if k < 0 || x.events[k].kind != sim.RecReceive {
		return
	}

	e := &x.events[k]
	followsAnother := k > 0 && x.events[k-1].node == e.node && x.events[k-1].t == e.t
	if followsAnother && stepStart(x.events, k-1) == k-1 {
		return // the node handled several inputs in one step, so the trigger is ambiguous
	}

	m := x.sendEvent(e.id)
	switch {
	case m == nil, x.isHidden(m):
	case m.isReply():
		if call := x.sendEvent(m.call); call != nil && e.t-call.t >= oldMessage {
			x.addRow(k,
				"%v gets %v's reply to its %s%s, a request that is %s old",
				"%v 收到%v 的回复：%s%s，请求是 %s 前发出的",
				x.node(e.node), x.node(m.node), m.name, x.messageText(m), formatMillis(e.t-call.t))
		} else {
			x.addRow(k,
				"%v gets %v's reply to its %s%s",
				"%v 收到%v 的回复：%s%s", x.node(e.node), x.node(m.node), m.name, x.messageText(m))
		}
	case e.t-m.t >= oldMessage:
		x.addRow(k,
			"%v gets %v's %s%s, sent %s earlier",
			"%v 收到%v 的 %s%s，是 %s 前发出的", x.node(e.node), x.node(m.node), m.name, x.messageText(m), formatMillis(e.t-m.t))
	default:
		x.addRow(k, "%v gets %v's %s%s", "%v 收到%v 的 %s%s", x.node(e.node), x.node(m.node), m.name, x.messageText(m))
	}
}

// addApply adds a row for the command or snapshot that x.events[i] applied.
func (x *explainer) addApply(i int) {
	e := &x.events[i]
	if e.kind == sim.RecApplySnapshot {
		x.addRow(i, "%v applies the snapshot up to index %d", "%v 应用截至索引 %d 的快照", x.node(e.node), int64(e.index))
		return
	}
	x.addRow(i, "%v applies %s at index %d", "%v 在索引 %[3]d 应用 %[2]s", x.node(e.node), FormatCommand(e.data), int64(e.index))
}

// addAccepted adds a row for the call of Start that put cmd at the given log index. It uses the last such call in
// x.events[:end], and returns the call's index in x.events, or -1.
func (x *explainer) addAccepted(cmd []byte, index uint64, end int) int {
	i := findLast(x.events[:end], func(e *event) bool { return e.acceptsCommand() && e.hasEntry(index, cmd) })
	if i >= 0 {
		e := &x.events[i]
		x.addRow(i,
			"%v, leader of term %d, gives index %d to %s",
			"任期 %[2]d 的领导者%[1]v 把索引 %[3]d 分配给 %[4]s", x.node(e.node), e.term, index, FormatCommand(cmd))
	}
	return i
}

// explainLostEntry shows how a log index got a second command after a different command was applied there.
func (x *explainer) explainLostEntry() {
	i := x.lastOf(sim.RecApply, sim.RecRespond)
	if i < 0 {
		return
	}
	conflict := &x.events[i]
	firstApply := slices.IndexFunc(x.events[:i], func(e event) bool {
		return e.kind == sim.RecApply && e.index == conflict.index
	})
	if firstApply < 0 || string(x.events[firstApply].data) == string(conflict.data) {
		return
	}

	firstStart := x.addAccepted(x.events[firstApply].data, conflict.index, firstApply)
	x.addApply(firstApply)
	secondStart := x.addAccepted(conflict.data, conflict.index, i+1)
	if secondStart >= 0 && firstStart >= 0 && x.events[secondStart].term > x.events[firstStart].term {
		x.addElectionWithoutEntry(secondStart, firstStart)
	}
	if conflict.kind == sim.RecApply {
		x.addTrigger(i)
		x.addApply(i)
	}
}

// addElectionWithoutEntry shows the election of a leader that lacked an applied entry, and which of its voters had
// applied that entry. The parameters are the event indexes of two calls of Start for the same log index. In
// firstStart, the old leader accepted the lost entry. In secondStart, the new leader accepted another command.
func (x *explainer) addElectionWithoutEntry(secondStart, firstStart int) {
	lead := &x.events[secondStart]
	c := x.findCampaign(lead.node, lead.term, secondStart+1)
	if c == nil {
		return
	}
	x.addCampaign(c)

	addEarlierApply := func(voter, votedAt int) {
		if at := x.findApply(voter, firstStart, votedAt); at >= 0 {
			x.addApply(at)
			x.addCrashes(voter, at, votedAt)
		}
	}
	addEarlierApply(c.server, c.wonAt)
	for _, v := range c.votes {
		if v.Accepted() {
			addEarlierApply(v.To, v.Answered)
		}
	}
}

// findApply looks for the command that Start accepted in x.events[start]. It returns the index of the last event in
// x.events[:end] in which the given server applied that command, or -1.
func (x *explainer) findApply(server, start, end int) int {
	cmd := &x.events[start]
	return findLast(x.events[:end], func(e *event) bool {
		return e.isOn(server, sim.RecApply) && e.hasEntry(cmd.index, cmd.data)
	})
}

// explainEarlyApply shows how a server applied an entry before it could know that a majority stores it.
func (x *explainer) explainEarlyApply() {
	i := x.lastOf(sim.RecApply)
	if i < 0 {
		return
	}
	x.addAccepted(x.events[i].data, x.events[i].index, i)
	x.addTrigger(i)
	x.addApply(i)
}

// explainLostTerm shows how a server restarted with a lower term than it had before the crash.
func (x *explainer) explainLostTerm() {
	i := x.lastOf(sim.RecObserve)
	boot := lastBoot(x.events, x.violation.Server)
	if i < 0 || boot < 0 {
		return
	}

	now := &x.events[i]
	// Find the highest term before the crash.
	highest := -1
	for k := range boot {
		e := &x.events[k]
		higher := highest < 0 || e.term > x.events[highest].term
		if e.isOn(now.node, sim.RecObserve) && higher {
			highest = k
		}
	}
	if highest < 0 || x.events[highest].term <= now.term {
		return
	}

	term := x.events[highest].term
	x.addTrigger(highest)
	x.addRow(highest, "%v is in term %d", "%v 处于任期 %d", x.node(now.node), term)
	sent := slices.IndexFunc(x.events[highest:boot], func(e event) bool { return e.isOn(now.node, sim.RecSend) })
	if sent >= 0 {
		x.addSend(highest + sent)
	}
	x.addCrashes(now.node, highest, i)
	x.addRow(i, "%v is in term %d", "%v 处于任期 %d", x.node(now.node), now.term)
}

// explainDecreasedTerm shows a server's term before and after it decreased, and the message that it was handling.
func (x *explainer) explainDecreasedTerm() {
	i := x.lastOf(sim.RecObserve)
	if i < 0 {
		return
	}
	was := lastOn(x.events[:i], x.violation.Server, sim.RecObserve)
	if was >= 0 {
		x.addRow(was, "%v is in term %d", "%v 处于任期 %d", x.node(x.violation.Server), x.events[was].term)
	}
	x.addTrigger(i)
	x.addRow(i, "%v is in term %d", "%v 处于任期 %d", x.node(x.violation.Server), x.events[i].term)
}

// addLastApplies shows the violating server's last restart, the last three commands or snapshots that it applied since
// then, and the message that triggered its last event.
func (x *explainer) addLastApplies() {
	boot := lastBoot(x.events, x.violation.Server)
	if boot >= 0 {
		x.addRow(boot, "%v restarts", "%v 重启", x.node(x.violation.Server))
	}

	n := 0
	for i := len(x.events) - 1; i > boot && n < 3; i-- {
		if e := &x.events[i]; e.node == x.violation.Server && e.usesApplyCh() {
			x.addApply(i)
			n++
		}
	}
	if i := findLast(x.events, func(e *event) bool { return e.node == x.violation.Server }); i >= 0 {
		x.addTrigger(i)
	}
}

// usedVariableWarning matches labgob's warning about a field that already held a value.
var usedVariableWarning = regexp.MustCompile(`non-default variable/field (\w+) may not work`)

// keptOldValue reports whether a warning of labgob points to a real bug. labgob warns when it decodes into a struct
// field that already holds a value. That old value survives only if the message omits the field, which happens when
// the sender's value is zero. So keptOldValue checks whether the node then received a reply without the field.
func (x *explainer) keptOldValue(warning grader.Print) bool {
	match := usedVariableWarning.FindStringSubmatch(warning.Text)
	return match != nil && slices.ContainsFunc(x.events, func(e event) bool {
		if !e.isOn(warning.Server, sim.RecReceive) || e.t < warning.Time {
			return false
		}
		reply := x.sendEvent(e.id)
		return reply != nil && reply.isReply() && x.messages.omits(reply, match[1])
	})
}

// lowerCaseWarning matches labgob's warning about a field that it does not send. The submatches are the field and its
// struct, which may have no name.
var lowerCaseWarning = regexp.MustCompile(`^labgob error: lower-case field (\S+) of (\S*)`)

// explainFault adds the message that the program was handling when it crashed, and chooses hints that
// fit the kind of crash.
func (x *explainer) explainFault() {
	i := x.lastOf(sim.RecFault)
	if i < 0 {
		return
	}

	x.addTrigger(i)

	// After a panic, Found is the first line that Go's runtime printed, and not a message of the grader.
	switch printed := x.violation.Found.En; {
	case x.events[i].name == sim.FaultProtocol:
		x.out.Advice = []i18n.Text{} // the failure's message already explains the mistake
	case x.events[i].name != sim.FaultPanic || IsBadIndex(printed):
		// Keep the property's general hints.
	case strings.Contains(printed, "nil map"):
		x.out.Advice = adviceNilMap
	default:
		x.out.Advice = []i18n.Text{} // the general hints are about indexes
	}
}

// IsBadIndex reports whether a message of Go's runtime is about an index or a slice that is out of range.
func IsBadIndex(message string) bool { return strings.Contains(message, "out of range") }
