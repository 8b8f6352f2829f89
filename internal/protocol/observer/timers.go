package observer

// This file detects a server that grants a vote without resetting its election timer. Timers are not visible in
// messages, so the check compares how long servers wait before they start an election. If a server starts one 80 ms
// after voting, but all servers wait at least 300 ms after a heartbeat, then the vote did not reset the timer.

import (
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// TimerKept is the mistake of granting a vote without resetting the election timer (Figure 2). It can only delay
// elections, so no injected fault could turn it into a violation. It is reported only for runs that pass.
const TimerKept Rule = "timer-kept"

// heartbeatInterval is the interval that the lab suggests. A working election timeout cannot be shorter than that.
const heartbeatInterval = 100 * sim.Millisecond

// timers collects the evidence about the election timers of all servers in a run.
type timers struct {
	// shortestWait is the shortest time that any server waited between accepting a leader's request and starting an
	// election. It estimates the minimum election timeout, and is 0 until such an election happens.
	shortestWait sim.Time
	// suspectVote is the first vote after which the voter started its own election within heartbeatInterval, or nil.
	suspectVote *grant
}

// A timer records the latest events that should have reset one server's election timer.
type timer struct {
	confirmedAt sim.Time // when the server last accepted a leader's request; reset to 0 by its next election
	askedAt     sim.Time // when the last vote request arrived
	term        int64    // the term of the server's last vote, for itself or for another server
	// grant is the server's last vote for another server. Some messages can make a server start an election before its
	// timer fires. After one of them, an early election proves nothing, so grant is reset to nil.
	grant *grant
}

// A grant is a server's first vote in a term. It records when the request arrived, when the vote was given, and when
// the voter started its next election.
type grant struct {
	voter, candidate             int
	askedAt, givenAt, electionAt sim.Time
}

// watchTimers handles a simulator event in which a server sends or receives. It updates what is known about that
// server's election timer.
func (o *Observer) watchTimers(r *sim.Record) {
	if r.Kind != sim.RecSend && r.Kind != sim.RecReceive {
		return
	}

	t := &o.servers[r.Node].timer
	c := o.calls.Of(r.ID)
	aboutVote := c != nil && c.Request().Kind == schema.Vote
	isReply := c != nil && c.Answered > 0
	switch {
	case !aboutVote:
		t.grant = nil
		if r.Kind == sim.RecSend && isReply && c.Confirmed() {
			t.confirmedAt = r.T
		}
	case r.Kind == sim.RecReceive && isReply:
		// The reply belongs to the server's own earlier campaign, and may make the server campaign again without a
		// timeout.
		t.grant = nil
	case r.Kind == sim.RecReceive:
		t.askedAt = r.T
	case !c.Request().Term.Above(t.term): // the server retries its request, or replies in a term in which it already voted
	case !isReply:
		o.timers.recordElection(t, r.T)
		t.term = c.Request().Term.Or(0)
	case c.Granted():
		t.term = c.Request().Term.Or(0)
		t.grant = &grant{voter: r.Node, candidate: r.Peer, askedAt: t.askedAt, givenAt: r.T}
	default:
		// The server rejects a candidate with a newer term, and may react by becoming a candidate itself.
		t.grant = nil
	}
}

// recordElection records that the server with timer t starts an election.
func (all *timers) recordElection(t *timer, now sim.Time) {
	if wait := max(1, now-t.confirmedAt); t.confirmedAt > 0 && (all.shortestWait == 0 || wait < all.shortestWait) {
		all.shortestWait = wait
	}

	// An election right after the vote proves nothing. The timer may have fired just before the vote, and the
	// simulator may have delayed the timer's goroutine by up to longestPause.
	g := t.grant
	soonAfterVote := g != nil && now-g.givenAt > longestPause && now-g.askedAt < heartbeatInterval
	if soonAfterVote && all.suspectVote == nil {
		g.electionAt = now
		all.suspectVote = g
	}

	t.confirmedAt = 0
	t.grant = nil
}

// wrongSteps returns a report that all.suspectVote did not reset the voter's election timer. It returns nil if there
// is no such vote, or if the run doesn't show that a freshly reset timer lasts much longer than the voter waited.
func (all *timers) wrongSteps() []WrongStep {
	g := all.suspectVote
	if g == nil || all.shortestWait < 2*heartbeatInterval {
		return nil
	}
	return []WrongStep{newWrongStep(TimerKept, g.givenAt, g.voter, sentence.New("vote-keeps-timer",
		"Server %d votes for server %d, and starts an election only %d ms later. The servers of this run wait at least %d ms after they confirm a leader's request. A vote must restart the election timer too.",
		"服务器 %d 投票给服务器 %d，仅 %d ms 之后就发起了选举。这次运行中，各服务器确认领导者的请求之后至少会等待 %d ms。投出选票时同样要重置选举计时器。",
		g.voter, g.candidate, int((g.electionAt-g.givenAt)/sim.Millisecond), int(all.shortestWait/sim.Millisecond)))}
}
