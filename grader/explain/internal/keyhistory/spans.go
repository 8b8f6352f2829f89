package keyhistory

// This file describes parts of the trace, and lists the events in them.

import (
	"iter"
	"math"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
)

// A span holds the positions from `from` to `to`, including both.
type span struct{ from, to int }

// between returns the positions after one event and before another.
func between(first, second int) span { return span{first + 1, second - 1} }

// onward returns a position and all later ones.
func onward(from int) span { return span{from, math.MaxInt} }

func (s span) has(at int) bool { return s.from <= at && at <= s.to }

// happensBy reports whether an event happens at or before the position `at`. The event -1 never happens.
func happensBy(event, at int) bool { return span{0, at}.has(event) }

// handling returns the time from a request's arrival to its reply. It is empty if there is no reply.
func (c *call) handling() span { return span{c.arrived, c.answered} }

// isHandledAt reports whether a server has got the request c by a position, and answers it then or later. c may be nil.
func (c *call) isHandledAt(server, at int) bool {
	return c != nil && c.request.Peer == server && c.handling().has(at)
}

func (l *life) span() span { return span{l.begin, l.end - 1} }

// deliveriesTo lists what a server gets from Raft within a span, in order.
func (r *run) deliveriesTo(server int, within span) iter.Seq[*delivery] {
	return func(yield func(*delivery) bool) {
		for _, d := range r.Log.Deliveries {
			if d.Server != server || !within.has(d.At) {
				continue
			}
			if !yield(d) {
				return
			}
		}
	}
}

// serviceUpdates lists the states that the servers of the key/value service reach after their starts, in order.
func (r *run) serviceUpdates() iter.Seq[steps.Change] {
	return func(yield func(steps.Change) bool) {
		for _, st := range r.states {
			if st.Boot || !r.storesKeys(st.Server) {
				continue
			}
			if !yield(st) {
				return
			}
		}
	}
}
