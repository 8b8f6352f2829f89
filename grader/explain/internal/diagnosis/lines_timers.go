package diagnosis

// This file finds the positions for mistakes with timeouts and heartbeats. lines.go explains the conventions.

import (
	"go/ast"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// timerFunction matches the names of functions that reset a timer, such as Reset, resetElectionTimer or
// updateDeadline.
var timerFunction = regexp.MustCompile(`(?i)^reset$|^(re)?(set|arm|fresh|new|update|with).*(time|deadline|elect|heard|beat)`)

// setsTimer reports whether a statement resets a timer, or stores the current time in a field.
func setsTimer(s *statement) bool {
	return (s.WritesField() && s.Call("Now") != nil) ||
		slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return timerFunction.MatchString(exectrace.Callee(c)) })
}

// findTimerReset returns the index of the last statement that resets a timer in the range [from, to] of the execution
// trace, or -1. For a helper such as resetElectionTimer, it finds the call instead of a statement inside the helper.
func (r *replay) findTimerReset(server, from, to int) int {
	return r.Last(server, from, to, func(s *statement) bool {
		return setsTimer(s) && !timerFunction.MatchString(s.Function.Name.Name)
	})
}

// findTimeout returns the statement at which a server last drew a random number, or else gave a timer a duration.
func (r *replay) findTimeout(server, at int) int {
	draws := calling("Intn",
		"Int63", "Int63n", "Int31", "Int31n", "Int", "IntN", "Int64N", "N", "Uint32", "Float32", "Float64")
	passesDuration := func(s *statement) bool { return setsTimer(s) && len(s.Calls[0].Args) > 0 }
	return firstFound(r.Last(server, 0, at, draws), r.Last(server, 0, at, passesDuration))
}

// withConstant appends the declaration of a constant in lines[0], such as a timeout, because no path includes it.
func (r *replay) withConstant(lines []Line) []Line {
	if lines == nil {
		return nil
	}
	for _, name := range r.Statement(lines[0].spot.At).Names {
		if d := r.Globals[name]; d != nil && d.Values != nil && !slices.Contains(exectrace.Names(d.Values[0]), "iota") {
			return append(lines, declarationLine(r.Code, name, d.Pos()))
		}
	}
	return lines
}

// showBlockingCall returns the line of a loop that sends RPC c synchronously, and so has to wait for the reply.
func (r *replay) showBlockingCall(c *call) []Line {
	send := r.findSend(c)
	return r.showAction(firstFound(r.findInGoroutine(send, (*statement).InLoop), r.GoroutineAt(c.Sent).Started, send))
}

// blameEarlyTimeout is for a follower that sent vote request c too soon after a heartbeat. It returns a function that
// finds the handling of the heartbeat, and the start of the election.
func (r *replay) blameEarlyTimeout(heartbeat, c *call) lineFinder {
	return func() []Line {
		server := heartbeat.To
		stands := r.findWrite(server, r.Term, allElements, c.Sent)
		if r.findTimerReset(server, heartbeat.Arrived, heartbeat.Answered) < 0 {
			return r.showAction(r.findTermUse(heartbeat), stands)
		}

		inHelper := func(s *statement) bool { return timerFunction.MatchString(s.Function.Name.Name) }
		dropped := r.findIgnoredCopy(server, heartbeat.Arrived, heartbeat.Answered, inHelper)
		return r.withConstant(r.showAction(firstFound(dropped, r.findTimeout(server, heartbeat.Answered)), stands))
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
			return append(r.showWait(r.findWait(s.id, w, at, calling("Call"))), r.showAction(w)...)
		}

		// Find the last statement that the heartbeat loop ran. If the goroutine that sent c ran no loop, assume that
		// the loop is in its parent goroutine.
		last := r.findLatest(c.Sent, at)
		if started := r.GoroutineAt(c.Sent).Started; started >= 0 && r.findInGoroutine(c.Sent, is[*ast.ForStmt]) < 0 {
			last = r.findLatest(started, at)
		}

		if st := r.Statement(last); st != nil && st.Call("Call") != nil {
			return r.showBlockingCall(c)
		}
		return r.withConstant(r.showLast(last))
	}
}

// raisesTerm reports whether s increments the current term, as a candidate does.
func (r *replay) raisesTerm(s *statement) bool { return isIncrement(s, "."+nameOf(r.Named.Term)) }

// showMissedElection returns the lines that kept s from starting an election before the end of the run.
func (r *replay) showMissedElection(s *server) []Line {
	decides := r.findBlockingTest(s.id, r.StepEnd(s.timeoutStart), r.now, r.raisesTerm)
	lines := r.showAction(decides)
	if decides < 0 {
		lines = r.showWait(r.findWait(s.id, s.boot, r.now, r.raisesTerm))
	}

	// A former leader may have stepped down without starting its timer.
	if w := r.findWrite(s.id, r.Role, allElements, r.now); w >= 0 && r.stateAt(s.id, w).leads {
		return append(r.showAction(w), lines...)
	}
	return append(lines, r.showAction(r.findTimerReset(s.id, r.afterPause(s.timeoutStart), r.now))...)
}
