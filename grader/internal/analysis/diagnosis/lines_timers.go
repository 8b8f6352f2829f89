package diagnosis

// This file finds the source lines for mistakes with timeouts and heartbeats, by searching the execution trace.
//
// A trace position is an index into that trace, and -1 means "none". Methods named findX return a trace position, and
// methods named showX return source lines for the report. Methods named blameX return a lineFinder, a function that
// finds the lines later. lines.go defines the basic searches.

import (
	"go/ast"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// timerFunction matches the names of functions that reset a timer, such as Reset, resetElectionTimer or
// updateDeadline.
var timerFunction = regexp.MustCompile(`(?i)^reset$|^(re)?(set|arm|fresh|new|update|with).*(time|deadline|elect|heard|beat)`)

// setsTimer reports whether a statement resets a timer, or stores the current time in a field.
func setsTimer(s *statement) bool {
	// In s.Names, the name of a field begins with ".".
	toField := slices.ContainsFunc(s.Names, func(n string) bool { return n[0] == '.' && s.Assigns(n) != nil })
	return (toField && s.Call("Now") != nil) ||
		slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return timerFunction.MatchString(exectrace.Callee(c)) })
}

// findTimerReset returns the index of the last statement that resets a timer in the range [from, to] of the execution
// trace, or -1. For a helper such as resetElectionTimer, it finds the call instead of a statement inside the helper.
func (r *replay) findTimerReset(server, from, to int) int {
	return r.Last(server, from, to, func(s *statement) bool {
		return setsTimer(s) && !timerFunction.MatchString(s.Function.Name.Name)
	})
}

// showTimeout returns the lines at which a server last computed a timeout, the constants involved, and the line that
// seeds the random numbers.
func (r *replay) showTimeout(server, at int) []Line {
	draws := calling("Intn",
		"Int63", "Int63n", "Int31", "Int31n", "Int", "IntN", "Int64N", "N", "Uint32", "Float32", "Float64")
	lines := r.show(i18n.New("draws a random number", "抽取随机数"), r.Last(server, 0, at, draws))

	// If the server draws no random numbers, show the duration that it passed to its timer.
	w := r.Last(server, 0, at, func(s *statement) bool { return setsTimer(s) && len(s.Calls[0].Args) > 0 })
	if lines == nil && w >= 0 {
		lines = append(r.showSources(w, r.Statement(w).Calls[0].Args[0]), r.show(roleTimer, w)...)
	}

	seeds := r.show(i18n.New("seeds the random numbers", "设置随机数种子"), r.Last(server, 0, at, calling("Seed", "NewSource")))
	return slices.Concat(firstLines(1, lines), firstLines(1, r.showConstants(lines)), seeds, lines)
}

// showBlockingCall returns the lines of a loop that sends RPC c synchronously, and so has to wait for the reply.
func (r *replay) showBlockingCall(c *call) []Line {
	return slices.Concat(r.showCall(r.findInGoroutine(r.findSend(c), inLoop)), r.show(roleSends, r.findSend(c)),
		r.show(roleStarts, r.findGoStatement(c.Sent)))
}

// blameTimerReset returns a function that finds two source lines: the timer reset at index `at` of the execution
// trace, and its caller.
func (r *replay) blameTimerReset(at int) lineFinder {
	return func() []Line { return append(r.show(roleTimer, at), r.showCall(r.findCaller(at))...) }
}

// blameEarlyTimeout is for a follower that sent vote request c too soon after a heartbeat. It returns a function that
// finds the responsible source lines.
func (r *replay) blameEarlyTimeout(heartbeat, c *call) lineFinder {
	return func() []Line {
		if reset := r.findTimerReset(heartbeat.To, heartbeat.Arrived, heartbeat.Answered); reset >= 0 {
			inHelper := func(s *statement) bool { return timerFunction.MatchString(s.Function.Name.Name) }
			dropped := r.showIgnoredCopy(heartbeat.To, heartbeat.Arrived, heartbeat.Answered, inHelper)
			if dropped != nil {
				return dropped
			}
			return append(firstLines(2, r.showTimeout(heartbeat.To, c.Sent)), r.show(roleTimer, reset)...)
		}

		// The handler of the heartbeat did not reset the timer at all.
		return slices.Concat(r.show(i18n.Sprintf("handles %s", "处理 %s", heartbeat.Method), r.findTermUse(heartbeat)),
			r.show(roleTimer, r.findTimerReset(heartbeat.To, 0, heartbeat.Arrived)),
			r.show(roleCondition, r.findGuard(r.findWrite(heartbeat.To, r.Term, allElements, c.Sent))))
	}
}

// blameSilence is for a leader s that sends no heartbeats to a follower. It returns a function that finds the source
// lines where the leader is stuck. c is the last request to that follower, or nil. The silence began at index `since`
// of the execution trace.
func (r *replay) blameSilence(s *server, c *call, since int) lineFinder {
	at := r.now
	hasSent := c != nil && !c.asksForVote() && c.term() == s.term
	return func() []Line {
		if !hasSent {
			w := r.findWrite(s.id, r.Role, allElements, since)
			return slices.Concat(r.showWait(r.findWait(s.id, w, at, calling("Call"))), r.showWrite(r.Role, w),
				r.showLast(r.findLatest(w, at)))
		}

		// Find the last statement that the heartbeat loop ran. If the goroutine that sent c ran no loop, assume that
		// the loop is in its parent goroutine.
		last := r.findLatest(c.Sent, at)
		if started := r.findGoStatement(c.Sent); started >= 0 && r.findInGoroutine(c.Sent, is[*ast.ForStmt]) < 0 {
			last = r.findLatest(started, at)
		}

		if st := r.Statement(last); st != nil && st.Call("Call") != nil {
			return append(r.showBlockingCall(c), r.showLast(last)...)
		}
		waits := r.showLast(last)
		return slices.Concat(waits, r.showConstants(waits), r.show(roleSends, r.findSend(c)))
	}
}

// showMissedElection returns the lines that kept s from starting an election before the end of the run.
func (r *replay) showMissedElection(s *server) []Line {
	raisesTerm := func(st *statement) bool { return isIncrement(st, "."+nameOf(r.Named.Term)) }
	decides := r.findBlockingTest(s.id, r.StepEnd(s.timeoutStart), r.now, raisesTerm)
	lines := r.show(roleCondition, decides)
	if decides < 0 {
		lines = r.showWait(r.findWait(s.id, s.boot, r.now, raisesTerm))
	}

	lines = append(lines, r.show(roleTimer, r.findTimerReset(s.id, r.afterPause(s.timeoutStart), r.now))...)
	if w := r.findWrite(s.id, r.Role, allElements, r.now); w >= 0 && r.stateAt(s.id, w).leads {
		lines = append(r.showWrite(r.Role, w), lines...)
	}
	return lines
}
