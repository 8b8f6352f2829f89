package recording

// This file describes the RPCs of a run: one by one, or as a count for each period in which the log shows nothing else.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// A message is a request or a reply. Most are never shown, so it is decoded on demand.
type message struct {
	time     sim.Time
	from, to string // such as "S1"
	method   string
	body     []byte
	decoder  *timeline.Messages
	isReply  bool

	// isOfService is set if the message leaves or enters a Raft group, unlike Raft's own messages.
	isOfService bool
	// isHopeless is set if the link is cut or the receiver is down when the message is sent. Those faults have rows.
	isHopeless bool

	link [2]int   // the sender and the receiver
	due  sim.Time // the latest time at which the link's setting delivers the message; sim.Never once its fate is known

	hasArrived, isLost bool
	// The test has delayed, dropped or repeated this very message.
	isDelayed, isDropped, isRepeated bool
}

// lateAfter is the delay from which the arrival of a message gets a row. The course's unreliable network delivers most
// messages within 26 ms, so their effects are close to the row in which they are sent.
const lateAfter = 30 * sim.Millisecond

func (c *collector) watchMessage(r *sim.Record) {
	e := c.entryFor(r, MessageRow, i18n.Text{})
	if r.Kind == sim.RecSend {
		e.message = &message{
			time: r.T, from: check.ShortName(r.Node, c.servers), to: check.ShortName(r.Peer, c.servers),
			method: r.Name, body: r.Data, decoder: c.decoder,
			isReply:     exectrace.IsReply(r),
			isOfService: c.groupOf(r.Node) != c.groupOf(r.Peer),
			isHopeless:  c.network.isCut[r.Node][r.Peer] || c.network.isDown[r.Peer],
			link:        [2]int{r.Node, r.Peer}, due: r.T + c.network.longest[r.Node][r.Peer],
		}
		c.sent[r.ID] = e.message
		c.entries = append(c.entries, e)
		return
	}

	m := c.sent[r.ID]
	switch {
	case m == nil: // the test made the message
	case r.Kind == sim.RecDup: // the network makes its own copies at once
		m.isRepeated = m.isRepeated || r.T > m.time
	case r.Kind == sim.RecDrop:
		// The network can duplicate a message, which is lost only if no copy arrives.
		c.checkDelay(m)
		m.isLost = !m.hasArrived
		m.isDropped = m.isLost && r.Name == sim.DropAsked
		m.isHopeless = m.isHopeless || r.Name == sim.DropStale
	default:
		c.checkDelay(m)
		e.message, e.isLate = m, m.hasArrived || m.isDelayed || r.T-m.time >= lateAfter
		c.entries = append(c.entries, e)
		m.hasArrived, m.isLost = true, false
	}
}

// checkDelay is called when a message arrives or is dropped, and when the run ends. No record says that the test delays
// a message, but nothing else keeps it in flight for longer than its link allows.
func (c *collector) checkDelay(m *message) {
	// A test of Raft holds back hundreds of heartbeats at once, for which the row of that fault is enough.
	if c.now > m.due && (m.isOfService || !c.network.mayHold[m.link[0]][m.link[1]]) {
		m.isDelayed = true
	}
	m.due = sim.Never
}

// isFault reports whether an entry of a message shows that the test interferes with it.
func (e *entry) isFault() bool {
	if e.source == sim.RecSend {
		return e.message.isDelayed || e.message.isDropped
	}
	return e.isLate && (e.message.isDelayed || e.message.isRepeated)
}

// messageFilter returns a function that reports whether the log shows an entry of the kind MessageRow.
func (c *collector) messageFilter(verbose bool) func(*entry) bool {
	return func(e *entry) bool {
		isSend, m := e.source == sim.RecSend, e.message
		switch {
		case e.IsMarked, e.isFault():
			return true
		case c.subject == aboutLock && e.Node >= c.servers: // a lock runs only in the clients
			return true
		case verbose:
			return isSend || e.isLate
		case !m.isOfService: // Raft is made for an unreliable network, and has far more messages
			return false
		}
		return e.isLate || (isSend && m.isLost && !m.isHopeless)
	}
}

// selectMessages words the messages that the log shows. It removes the others, and returns the requests among them.
func selectMessages(
	entries []entry, shows func(*entry) bool, senders map[int]sourceLine,
) (kept []entry, hidden []*message) {
	kept = entries[:0]
	latest := map[[2]string][]change{} // the fields of the latest request, by sender and method
	for _, e := range entries {
		m := e.message
		isRequest := e.source == sim.RecSend && !m.isReply
		if e.Kind == MessageRow && !shows(&e) {
			if isRequest {
				hidden = append(hidden, m)
			}
			continue
		}

		if e.Kind == MessageRow {
			e.changes = append([]change{{text: m.describe(&e)}}, m.fields()...)
			e.Text = joinTexts(e.changes)
			if e.isFault() {
				e.Kind = FaultRow
			}
		}
		if isRequest {
			key := [2]string{m.from, m.method}
			findIncrements(latest[key], e.changes)
			latest[key] = e.changes
			if sender, ok := senders[e.record]; ok {
				e.File, e.Lines = sender.file, []int{sender.line}
			}
		}
		kept = append(kept, e)
	}
	return kept, hidden
}

// findIncrements marks the fields of a request that are 1 above those of the previous one, such as a serial number.
func findIncrements(previous, fields []change) {
	for i := range min(len(previous), len(fields)) {
		before, err := strconv.ParseInt(previous[i].value, 10, 64)
		fields[i].isIncrement = err == nil && fields[i].value == strconv.FormatInt(before+1, 10)
	}
}

// name returns the method without its type, as in "AppendEntries".
func (m *message) name() string { return m.method[strings.LastIndexByte(m.method, '.')+1:] }

// describe returns the words before the fields, for the entry in which the message is sent or received.
func (m *message) describe(e *entry) i18n.Text {
	name := i18n.Verbatim(m.name())
	if m.isReply {
		name = i18n.Sprintf("%s reply", "%s 的回复", m.name())
	}

	switch {
	case e.isLate:
		return i18n.Sprintf("← %s %v (sent at %s)", "← %s %v（发送于 %s）", m.from, name, wording.Milliseconds(m.time))
	case e.source == sim.RecReceive:
		return i18n.Verbatim("← " + m.from + " ").Add(name)
	case m.isDelayed && m.isLost:
		return i18n.Sprintf("→ %s %v (delayed by the test, then lost)", "→ %s %v（被测试延迟，随后丢失）", m.to, name)
	case m.isDelayed:
		return i18n.Sprintf("→ %s %v (delayed by the test)", "→ %s %v（被测试延迟）", m.to, name)
	case m.isDropped:
		return i18n.Sprintf("→ %s %v (dropped by the test)", "→ %s %v（被测试丢弃）", m.to, name)
	case m.isLost:
		return i18n.Sprintf("→ %s %v (lost)", "→ %s %v（丢失）", m.to, name)
	}
	return i18n.Verbatim("→ " + m.to + " ").Add(name)
}

// fields returns the fields of the message, or nothing if it can't be decoded.
func (m *message) fields() (list []change) {
	values := m.decoder.Values(m.body)
	if len(values) != 1 {
		return nil
	}
	if values[0].Kind != "struct" {
		return []change{{text: i18n.Verbatim(values[0].WithLongStrings())}}
	}
	for _, f := range values[0].Fields {
		alone := payload.Value{Kind: "struct", Fields: []payload.Field{f}}
		list = append(list, change{name: f.Name, value: f.Value.Text, text: i18n.Verbatim(alone.WithLongStrings())})
	}
	return list
}

// quietPeriod is the time without a row from which the log counts the RPCs. It spans several heartbeats of most Rafts,
// and a single election timeout is usually shorter.
const quietPeriod = 600 * sim.Millisecond

// addQuietPeriods adds a row with the number of hidden requests wherever the log shows nothing for a while. These are
// the heartbeats of a healthy cluster, or the retries of a stuck one.
func addQuietPeriods(entries []entry, hidden []*message, end sim.Time) []entry {
	all := make([]entry, 0, len(entries))
	var since sim.Time // the time of the latest row, including the rows that it stands for
	summarizeUntil := func(until sim.Time) {
		var sent []*message
		for ; len(hidden) > 0 && hidden[0].time < until; hidden = hidden[1:] {
			if hidden[0].time > since {
				sent = append(sent, hidden[0])
			}
		}
		if until-since >= quietPeriod && sent != nil {
			all = append(all, entry{LogRow: LogRow{Kind: NoteRow, Time: sent[0].time, Node: -1, Text: countRequests(sent)}})
		}
	}

	for _, e := range entries {
		summarizeUntil(e.Time)
		all = append(all, e)
		since = max(since, e.Time, e.Until)
	}
	summarizeUntil(end)
	return all
}

// countRequests returns a text such as "S0 sends AppendEntries ×12 (6 lost)". The senders of one method share a count.
func countRequests(requests []*message) i18n.Text {
	type total struct {
		method     string
		senders    []string
		sent, lost int
	}
	var totals []*total
	for _, m := range requests {
		i := slices.IndexFunc(totals, func(t *total) bool { return t.method == m.name() })
		if i < 0 {
			i, totals = len(totals), append(totals, &total{method: m.name()})
		}
		t := totals[i]
		if !slices.Contains(t.senders, m.from) {
			t.senders = append(t.senders, m.from)
		}
		t.sent++
		if m.isLost {
			t.lost++
		}
	}

	var parts []i18n.Text
	for _, t := range totals {
		slices.Sort(t.senders)
		count := fmt.Sprintf("%s ×%d", t.method, t.sent)
		part := i18n.Sprintf("%s from %s", "%[2]s 发出 %[1]s", count, strings.Join(t.senders, " "))
		if t.lost > 0 {
			part = part.Add(i18n.Sprintf(" (%d lost)", "（丢失 %d 个）", t.lost))
		}
		parts = append(parts, part)
	}
	return i18n.Join(parts, wording.Comma)
}
