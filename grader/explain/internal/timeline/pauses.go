package timeline

// Some tests pause single goroutines of the student's program to expose concurrency bugs. This file tracks these
// pauses, so that a report can list the last ones before a violation. It also describes freezes of whole servers.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A pause is a period during which the grader suspends one goroutine.
type pause struct {
	server   int
	from, to sim.Time
	stack    string // the goroutine's innermost frames, such as "raft/raft.go:42 raft/raft.go:17"
}

const (
	keptPauses  = 256 // older pauses are dropped to limit memory use
	shownPauses = 4
)

// watchPauses updates tl.pauses for the simulator event r. It reports whether r is the start of a goroutine's pause.
func (tl *Timeline) watchPauses(r *sim.Record) bool {
	// All pauses on a server end early if the server crashes, or if the test asks to end them (EndHolds).
	if r.Kind == sim.RecCrash || (r.Kind == sim.RecRequest && request.EndHolds.Is(r.Name)) {
		for i := range tl.pauses {
			if p := &tl.pauses[i]; p.server == r.Node {
				p.to = min(p.to, r.T)
			}
		}
	}

	length, stack, isPause := ParsePause(r)
	if length > 0 {
		p := pause{server: r.Node, from: r.T, to: r.T + length, stack: stack}
		tl.pauses = append(tl.pauses[max(0, len(tl.pauses)-keptPauses):], p)
	}
	return isPause
}

// ParsePause reports whether r is the start of a goroutine's pause. It also returns the longest that the pause can last,
// which is 0 in a malformed record, and the goroutine's stack.
func ParsePause(r *sim.Record) (length sim.Time, stack string, ok bool) {
	if r.Kind != sim.RecNote || r.Name != wire.NoteHold {
		return 0, "", false
	}
	text, stack, _ := strings.Cut(string(r.Data), " ")
	d, _ := time.ParseDuration(text)
	return sim.Time(d), stack, true
}

// DescribePauses returns up to four sentences (shownPauses) about goroutines that were paused before a violation.
// Goroutines of the violating server come first, and otherwise the most recent ones. The callback `place` takes a
// paused goroutine's stack, and returns the location in the student's code, or "" if there is none.
func (tl *Timeline) DescribePauses(v *check.Violation, place func(stack string) string) (list []i18n.Text) {
	// Rank a finished pause by its end and an ongoing pause by its beginning. A goroutine that just resumed is a more
	// likely cause than one that is still paused.
	lastChange := func(p pause) sim.Time {
		if p.to > v.Time {
			return p.from
		}
		return p.to
	}

	pauses := slices.DeleteFunc(slices.Clone(tl.pauses), func(p pause) bool {
		return p.from > v.Time || place(p.stack) == ""
	})
	slices.SortStableFunc(pauses, func(a, b pause) int { return cmp.Compare(lastChange(b), lastChange(a)) })

	for _, onViolatingServer := range []bool{true, false} {
		for _, p := range pauses {
			if onViolatingServer == (p.server == v.Server) && len(list) < shownPauses {
				list = append(list, i18n.Sprintf(
					"grade paused a goroutine of server %d at %s, from %.3f s to %.3f s.",
					"grade 让服务器 %d 的一个 goroutine 暂停在 %s，从 %.3f 秒到 %.3f 秒。",
					p.server, place(p.stack), float64(p.from)/float64(sim.Second), float64(min(p.to, v.Time))/float64(sim.Second)))
			}
		}
	}
	return list
}

// DescribePauseAt returns the sentence of DescribePauses for the pause that begins at a position of an execution trace,
// in a run that fails at the time `end`. The result is empty for the position -1.
func DescribePauseAt(t *exectrace.Trace, at int, end sim.Time, place func(stack string) string) i18n.Text {
	tl := new(Timeline)
	for later := at; at >= 0 && later < len(t.Marks); later++ {
		if r := t.Record(later); r != nil && (later == at || r.Kind != sim.RecNote) {
			tl.watchPauses(r)
		}
	}
	return cmp.Or(tl.DescribePauses(&check.Violation{Time: end}, place)...)
}

// DescribeFreeze returns a sentence about the last freeze before a violation, or nothing. If the violation names a
// server, only that server's freezes count.
func (tl *Timeline) DescribeFreeze(v *check.Violation) []i18n.Text {
	events := tl.events[:tl.endOf(v.Time)]
	at := findLast(events, func(e *event) bool { return e.kind == sim.RecFreeze && (v.Server < 0 || e.node == v.Server) })
	if at < 0 {
		return nil
	}

	freeze, end := events[at], v.Time
	ends := func(e event) bool { return e.isOn(freeze.node, sim.RecThaw, sim.RecCrash) }
	if i := slices.IndexFunc(events[at:], ends); i >= 0 {
		end = events[at+i].t
	}
	if end == freeze.t {
		return nil // a test only asked whether the run has freezes
	}
	return []i18n.Text{i18n.Sprintf(
		"The test last froze server %d from %.3f s to %.3f s.", "测试最近一次冻结服务器 %d 是从 %.3f 秒到 %.3f 秒。",
		freeze.node, float64(freeze.t)/float64(sim.Second), float64(end)/float64(sim.Second))}
}

// addFreezes adds rows for the freezes that begin or end between the explanation's first and last row. They explain why
// a server is silent, or answers late.
func (x *explainer) addFreezes() {
	first, last := len(x.events), 0
	involved := map[int]bool{}
	for _, r := range x.rows {
		if r.position >= 0 && r.position < len(x.events) {
			e := &x.events[r.position]
			first, last = min(first, r.position), max(last, r.position)
			involved[e.node], involved[e.peer] = true, true
		}
	}

	// The latest freezes come first, because they must not displace the rows that explain the violation.
	for i := last; i > first && len(x.rows) < maxRows; i-- {
		switch e := &x.events[i]; {
		case !involved[e.node]:
		case e.kind == sim.RecFreeze:
			x.addRow(i, "%v is frozen by the test", "%v 被测试冻结", x.node(e.node))
		case e.kind == sim.RecThaw:
			x.addRow(i, "%v continues after a freeze", "%v 冻结结束，恢复运行", x.node(e.node))
		}
	}
}
