package timeline

// This file builds the event log, which is the table of the last events before a violation. An event is identified by
// its position, which is its index in Timeline.events.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// Size of the event log.
const (
	logRows     = 14 // rows for the latest events other than messages
	logMessages = 7  // additional rows for the latest messages
)

// row is a TimelineEvent together with the event's index, by which rows are sorted.
type row struct {
	grader.TimelineEvent
	position int
}

// Log returns the last events before v, followed by the violation itself.
func (tl *Timeline) Log(v *check.Violation, m *Messages) []grader.TimelineEvent {
	events, stuckCall := tl.focusOnStall(cmp.Or(tl.StallBehind(v, m), v), m)

	// Collect more events than there are rows, because several events can share a row.
	var at []int
	for i := len(events) - 1; i >= 0 && len(at) < 8*logRows; i-- {
		if events[i].isLogged() {
			at = append(at, i)
		}
	}
	slices.Reverse(at)
	rows := tl.mergeRows(events, at)
	rows = rows[max(0, len(rows)-logRows):]

	if len(rows) > 0 {
		first := rows[0].position
		for i, n := len(events)-1, 0; i > first && n < logMessages; i-- {
			if e := &events[i]; e.kind == sim.RecSend {
				r := row{tl.logRow(e), i}
				r.Detail = m.briefFields(e)
				rows = append(rows, r)
				n++
			}
		}

		// Include older events that still affect the current state: the call of a stuck operation, the violating
		// server's last restart, and any service that stopped reading applyCh.
		older := []int{stuckCall, lastBoot(events, v.Server)}
		for server := range tl.servers {
			older = append(older, unreadSince(events, server))
		}
		for _, at := range older {
			if at >= 0 && at < first {
				rows = append(rows, row{tl.logRow(&events[at]), at})
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b row) int { return a.position - b.position })

	var out []grader.TimelineEvent
	for _, r := range rows {
		out = append(out, r.TimelineEvent)
	}
	return append(out, grader.TimelineEvent{Time: v.Time, Server: v.Server, Peer: v.Peer, What: i18n.Sprintf(
		"failed check: %v",
		"未通过检查：%v", check.PropertyName(string(v.Property))), Violation: true})
}

// focusOnStall returns the events before v, and the position of the stuck operation's call or -1. If a client of a
// sharded service is stuck, it blanks all events but those of that client and of the group that it asks, and all
// messages but those between the two. The other groups go on working, and would fill the log.
func (tl *Timeline) focusOnStall(v *check.Violation, m *Messages) (events []event, call int) {
	events = tl.events[:tl.endOf(v.Time)]
	call = findLast(events, func(e *event) bool { return e.kind == sim.RecInvoke && e.id == v.OperationID })
	if call < 0 || tl.GroupSize == 0 {
		return events, call
	}
	x := &explainer{Timeline: tl, events: events, violation: v, messages: m}
	stuck := x.stuckOperation(operation{invoked: call, returned: -1})
	if stuck.Server < 0 || stuck.Client < 0 {
		return events, call
	}

	inGroup := func(node int) bool { return tl.groupOf(node) == tl.groupOf(stuck.Server) }
	events = slices.Clone(events)
	for i, e := range events {
		matters := e.node == stuck.Client || inGroup(e.node)
		if e.kind == sim.RecSend {
			asksGroup := e.node == stuck.Client && inGroup(e.peer)
			answersClient := e.peer == stuck.Client && inGroup(e.node)
			matters = asksGroup || answersClient
		}
		if !matters {
			events[i] = event{t: e.t, node: -1, peer: -1}
		}
	}
	return events, call
}

// Since returns the rows of the event log from the given event on, including all messages and saves. To read the log
// incrementally, pass 0 in the first call, and then the result `next` of the previous call.
func (tl *Timeline) Since(position int, m *Messages) (rows []grader.TimelineEvent, next int) {
	for i := max(0, position-tl.dropped); i < len(tl.events); i++ {
		e := &tl.events[i]
		if !e.isLogged() && e.kind != sim.RecSend && e.kind != sim.RecSave {
			continue
		}
		r := tl.logRow(e)
		r.Record = e.record
		if e.kind == sim.RecSend {
			r.Detail = m.Fields(e.data)
		}
		rows = append(rows, r)
	}
	return rows, tl.dropped + len(tl.events)
}

// lastBoot returns the event index of a server's last restart, or -1.
func lastBoot(events []event, server int) int {
	return findLast(events, func(e *event) bool { return e.node == server && e.isRestart() })
}

// unreadSince returns the index of the event in which a server's service stopped reading applyCh, or -1 if the service
// is currently reading.
func unreadSince(events []event, server int) int {
	at := findLast(events, func(e *event) bool {
		if e.node != server {
			return false
		}
		pausesOrResumes := e.isTestRequest(request.Pause) || e.isTestRequest(request.Resume)
		return e.kind == sim.RecBoot || pausesOrResumes
	})
	if at < 0 || !request.Pause.Is(events[at].name) {
		return -1
	}
	return at
}

// isLogged reports whether the event gets a row in the event log. It returns false for messages, which callers select
// separately.
func (e *event) isLogged() bool {
	switch e.kind {
	case sim.RecBoot:
		return e.isRestart()
	case sim.RecRequest:
		return !request.Start.Is(e.name)
	case sim.RecRespond:
		return e.acceptsCommand()
	case sim.RecObserve:
		return e.term > 0 || e.incarnation > 1 // every server begins in term 0
	case sim.RecApply, sim.RecApplySnapshot, sim.RecCrash, sim.RecFault, sim.RecCut, sim.RecHeal,
		sim.RecInvoke, sim.RecReturn, sim.RecNote, sim.RecFreeze, sim.RecThaw:
		return true
	}
	return false
}

// mergeRows creates the rows of the event log for the events with the given indexes. Links that were cut or restored
// at the same time share a row, and so do consecutive commands that a server applied at the same time. A command
// applied in the very last event gets a separate row, because that event may have violated the property.
func (tl *Timeline) mergeRows(events []event, at []int) []row {
	var rows []row
	var merged []*event // the events in the last row
	for k, i := range at {
		e := &events[i]
		if k > 0 {
			prev := &events[at[k-1]]
			r := &rows[len(rows)-1]
			same := prev.kind == e.kind && prev.t == e.t
			appliesNext := e.kind == sim.RecApply && e.node == prev.node && e.index == prev.index+1
			switch {
			case same && (e.kind == sim.RecCut || e.kind == sim.RecHeal):
				merged = append(merged, e)
				r.What = tl.describeLinks(merged)
				continue
			case same && appliesNext && i != at[len(at)-1]:
				merged = append(merged, e)
				r.What = i18n.Sprintf(
					"applies %d commands up to index %d",
					"应用 %d 条命令，直到索引 %d", len(merged), int64(e.index))
				continue
			}
		}

		merged = []*event{e}
		rows = append(rows, row{tl.logRow(e), i})
	}
	return rows
}

// maxLinks is the number of links that a row lists. It is enough to cut off one of seven servers.
const maxLinks = 12

// describeLinks describes links that were all cut, or all restored, at the same time.
func (tl *Timeline) describeLinks(links []*event) i18n.Text {
	text := tl.describe(links[0])
	for _, node := range []int{links[0].node, links[0].peer} {
		isElsewhere := func(e *event) bool { return !e.involves(node) }
		if len(links) > maxLinks && !slices.ContainsFunc(links, isElsewhere) {
			return i18n.Sprintf("%v, and %d more links of %s", "%[1]v，以及 %[3]s 的另外 %[2]d 条链路",
				text, len(links)-1, check.ShortName(node, tl.servers))
		}
	}

	for _, e := range links[1:] {
		text = text.Add(i18n.Verbatim(", " + tl.formatLink(e)))
	}
	return text
}

// formatLink returns the ends of a link, such as S1→C0.
func (tl *Timeline) formatLink(e *event) string {
	return check.ShortName(e.node, tl.servers) + "→" + check.ShortName(e.peer, tl.servers)
}

// logRow returns an event's row in the event log. The row's text doesn't name the server, because the server has a
// separate column.
func (tl *Timeline) logRow(e *event) grader.TimelineEvent {
	r := grader.TimelineEvent{Time: e.t, Server: e.node, Peer: -1, Step: grader.StepID{Record: e.record}}
	switch e.kind {
	case sim.RecCut, sim.RecHeal:
		r.Server = -1
	case sim.RecSend:
		r.Peer = e.peer
	}
	r.What = tl.describe(e)
	return r
}

func (tl *Timeline) describe(e *event) i18n.Text {
	switch e.kind {
	case sim.RecBoot:
		return i18n.New("restarts", "重启")
	case sim.RecRequest:
		switch request.Op(e.name) {
		case request.Pause:
			return i18n.New("its service stops reading applyCh", "其服务停止读取 applyCh")
		case request.Resume:
			return i18n.New("its service reads applyCh again", "其服务恢复读取 applyCh")
		case request.Snapshot:
			return i18n.Sprintf("its service calls Snapshot(%d)", "其服务调用 Snapshot(%d)", int64(e.index))
		case request.Kill:
			return i18n.New("the test calls Kill", "测试调用 Kill")
		case request.Start, request.Dump, request.BeginHolds, request.EndHolds: // these have no row
		}
	case sim.RecRespond:
		return i18n.Sprintf(
			"Start(%s) returns index %d, term %d",
			"Start(%s) 返回索引 %d、任期 %d", FormatCommand(e.data), int64(e.index), int64(e.term))
	case sim.RecObserve:
		switch {
		case e.becomesLeader():
			return e.describeLeader()
		case e.index > 0: // index is the term that the server led until now, or 0
			return i18n.Sprintf("steps down in term %d", "在任期 %d 退位", e.term)
		}
		return i18n.Sprintf("enters term %d", "进入任期 %d", e.term)
	case sim.RecApply:
		return i18n.Sprintf("applies %s at index %d", "在索引 %[2]d 处应用 %[1]s", FormatCommand(e.data), int64(e.index))
	case sim.RecApplySnapshot:
		return i18n.Sprintf("applies the snapshot up to index %d", "应用截至索引 %d 的快照", int64(e.index))
	case sim.RecCrash:
		if e.flag {
			return i18n.New("crashes in the middle of a step", "在一步的中途崩溃")
		}
		return i18n.New("crashes", "崩溃")
	case sim.RecFreeze:
		return i18n.New("is frozen by the test", "被测试冻结")
	case sim.RecThaw:
		return i18n.New("continues after the freeze", "冻结结束，恢复运行")
	case sim.RecFault:
		return i18n.New("the program ends", "程序结束")
	case sim.RecCut:
		return i18n.Sprintf("link cut: %s", "链路断开：%s", tl.formatLink(e))
	case sim.RecHeal:
		return i18n.Sprintf("link restored: %s", "链路恢复：%s", tl.formatLink(e))
	case sim.RecInvoke:
		return i18n.Sprintf("calls %s", "调用 %s", shorten(string(e.data), maxDetail))
	case sim.RecReturn:
		return i18n.Sprintf("gets %s", "得到 %s", shorten(string(e.data), maxDetail))
	case sim.RecNote:
		return i18n.Sprintf("note: %s %s", "标注：%s %s", e.name, FormatCommand(e.data))
	case sim.RecSave:
		return i18n.New("saves its state", "保存状态")
	case sim.RecSend:
		text := i18n.Verbatim(e.name)
		if e.isReply() {
			text = i18n.Sprintf("%s reply", "%s 的回复", e.name)
		}
		if e.flag {
			text = i18n.Sprintf("%v (lost)", "%v（丢失）", text)
		}
		return text
	}
	return i18n.Text{}
}
