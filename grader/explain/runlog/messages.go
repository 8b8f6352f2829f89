package runlog

// This file describes the RPCs of a run: one by one, or as a count for each period in which the log shows nothing else.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/timeline"
	"github.com/raftlab/raftlab/grader/explain/wording"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A message is a request or a reply. Most are never shown, so it is decoded on demand.
type message struct {
	time     sim.Time
	from, to string // such as "S1"
	method   string
	body     []byte
	decoder  *timeline.Messages
	isReply  bool

	hasArrived, isLost bool
}

// lateAfter is the delay from which the arrival of a message gets a row. The course's unreliable network delivers most
// messages within 26 ms, so their effects are close to the row in which they are sent.
const lateAfter = 30 * sim.Millisecond

func (c *collector) watchMessage(r *sim.Record) {
	e := entry{Row: Row{Kind: Message, Time: r.T, Node: r.Node}, record: c.records, source: r.Kind}
	if r.Kind == sim.RecSend {
		e.message = &message{
			time: r.T, from: check.ShortName(r.Node, c.servers), to: check.ShortName(r.Peer, c.servers),
			method: r.Name, body: r.Data, decoder: c.decoder, isReply: exectrace.IsReply(r),
		}
		c.sent[r.ID] = e.message
		c.entries = append(c.entries, e)
		return
	}

	m := c.sent[r.ID]
	if m == nil {
		return // the test made the message
	}
	if r.Kind == sim.RecDrop {
		// The network can duplicate a message, which is lost only if no copy arrives.
		m.isLost = !m.hasArrived
		return
	}
	if m.hasArrived || r.T-m.time >= lateAfter {
		e.message = m
		c.entries = append(c.entries, e)
	}
	m.hasArrived, m.isLost = true, false
}

// selectMessages words the messages that the log shows: all of them, or only the marked ones. It removes the others, and
// returns the requests among them.
func selectMessages(entries []entry, showsAll bool) (kept []entry, hidden []*message) {
	kept = entries[:0]
	for _, e := range entries {
		switch {
		case e.Kind != Message:
		case showsAll || e.IsMarked:
			e.Text = e.message.describe(e.source)
		default:
			if e.source == sim.RecSend && !e.message.isReply {
				hidden = append(hidden, e.message)
			}
			continue
		}
		kept = append(kept, e)
	}
	return kept, hidden
}

// name returns the method without its type, as in "AppendEntries".
func (m *message) name() string { return m.method[strings.LastIndexByte(m.method, '.')+1:] }

// describe returns the text for the message's RecSend or RecReceive.
func (m *message) describe(record sim.RecordKind) (text i18n.Text) {
	name := i18n.Verbatim(m.name())
	if m.isReply {
		name = i18n.Sprintf("%s reply", "%s 的回复", m.name())
	}

	switch {
	case record == sim.RecReceive:
		text = i18n.Sprintf("← %s %v, sent at %s", "← %s %v，发送于 %s", m.from, name, wording.Milliseconds(m.time))
	case m.isLost:
		text = i18n.Sprintf("→ %s %v (lost)", "→ %s %v（丢失）", m.to, name)
	default:
		text = i18n.Verbatim("→ " + m.to + " ").Add(name)
	}
	if fields := m.decoder.Fields(m.body); fields != "" {
		text = text.Add(i18n.Verbatim(" " + fields))
	}
	return text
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
			all = append(all, entry{Row: Row{Kind: Note, Time: sent[0].time, Node: -1, Text: countRequests(sent)}})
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
