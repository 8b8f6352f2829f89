package diagnosis

// The lines for findings about timers.

import (
	"go/ast"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

var timerFunction = regexp.MustCompile(`(?i)^reset$|^(re)?(set|arm|fresh|new|update|with).*(time|deadline|elect|heard|beat)`)

// setsTimer reports whether a statement restarts a timer, or notes the time in a field.
func setsTimer(s *statement) bool {
	toField := slices.ContainsFunc(s.Names, func(n string) bool { return n[0] == '.' && s.Assigns(n) != nil })
	return (toField && s.Call("Now") != nil) ||
		slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return timerFunction.MatchString(exectrace.Callee(c)) })
}

// timerReset returns the last statement between two positions that sets a timer, outside of helpers for that.
func (r *replay) timerReset(server, from, to int) int {
	return r.Last(server, from, to, func(s *statement) bool {
		return setsTimer(s) && !timerFunction.MatchString(s.Function.Name.Name)
	})
}

// timeout shows how a server has last computed a timeout, with its constants.
func (r *replay) timeout(server, at int) []Line {
	draws := calling("Intn",
		"Int63", "Int63n", "Int31", "Int31n", "Int", "IntN", "Int64N", "N", "Uint32", "Float32", "Float64")
	lines := r.show(i18n.New("draws a random number", "抽取随机数"), r.Last(server, 0, at, draws))
	if w := r.Last(server, 0, at, func(s *statement) bool {
		return setsTimer(s) && len(s.Calls[0].Args) > 0
	}); lines == nil && w >= 0 {
		lines = append(r.sources(w, r.Statement(w).Calls[0].Args[0]), r.show(roleTimer, w)...)
	}
	seeds := r.show(i18n.New("seeds the random numbers", "设置随机数种子"), r.Last(server, 0, at, calling("Seed", "NewSource")))
	return slices.Concat(top(1, lines), top(1, r.constants(lines)), seeds, lines)
}

// waitsForReply shows a call, and the loop in the same goroutine that has to wait for it.
func (r *replay) waitsForReply(c *call) []Line {
	return slices.Concat(r.showCall(r.own(r.sender(c), inLoop)), r.show(roleSends, r.sender(c)),
		r.show(roleStarts, r.starter(c.Sent)))
}

// restartedTimer blames the statement at a position, which sets a timer.
func (r *replay) restartedTimer(at int) blame {
	return func() []Line { return append(r.show(roleTimer, at), r.showCall(r.caller(at))...) }
}

// timedOutEarly blames the timer that has led from a heartbeat to a request for votes.
func (r *replay) timedOutEarly(h, c *call) blame {
	return func() []Line {
		if reset := r.timerReset(h.To, h.Arrived, h.Answered); reset >= 0 {
			inHelper := func(s *statement) bool { return timerFunction.MatchString(s.Function.Name.Name) }
			if dropped := r.dropped(h.To, h.Arrived, h.Answered, inHelper); dropped != nil {
				return dropped
			}
			return append(top(2, r.timeout(h.To, c.Sent)), r.show(roleTimer, reset)...)
		}
		return slices.Concat(r.show(i18n.Sprintf("handles %s", "处理 %s", h.Method), r.readsTerm(h)),
			r.show(roleTimer, r.timerReset(h.To, 0, h.Arrived)), r.show(roleCondition, r.guard(r.writer(h.To, r.Term, whole, c.Sent))))
	}
}

// fellSilent blames where a leader has been since a position. c is its last call to a peer, or nil.
func (r *replay) fellSilent(s *server, c *call, since int) blame {
	at, hasSent := r.now, c != nil && !c.asksForVote() && c.term() == s.term
	return func() []Line {
		if !hasSent {
			w := r.writer(s.id, r.Role, whole, since)
			return slices.Concat(r.waiting(r.waiter(s.id, w, at, calling("Call"))), r.showWrite(r.Role, w), r.showLast(r.latest(w, at)))
		}
		last := r.latest(c.Sent, at)
		if started := r.starter(c.Sent); started >= 0 && r.own(c.Sent, is[*ast.ForStmt]) < 0 {
			last = r.latest(started, at)
		}
		if st := r.Statement(last); st != nil && st.Call("Call") != nil {
			return append(r.waitsForReply(c), r.showLast(last)...)
		}
		waits := r.showLast(last)
		return slices.Concat(waits, r.constants(waits), r.show(roleSends, r.sender(c)))
	}
}

// missedElection shows what has kept a server from raising its term, up to the end of the run.
func (r *replay) missedElection(s *server) []Line {
	raisesTerm := func(st *statement) bool { return raises(st, "."+nameOf(r.Named.Term)) }
	decides := r.missed(s.id, r.StepEnd(s.calm), r.now, raisesTerm)
	lines := r.show(roleCondition, decides)
	if decides < 0 {
		lines = r.waiting(r.waiter(s.id, s.boot, r.now, raisesTerm))
	}
	lines = append(lines, r.show(roleTimer, r.timerReset(s.id, r.afterPause(s.calm), r.now))...)
	if w := r.writer(s.id, r.Role, whole, r.now); w >= 0 && r.stateAt(s.id, w).leads {
		lines = append(r.showWrite(r.Role, w), lines...)
	}
	return lines
}
