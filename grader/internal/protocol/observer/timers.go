package observer

// This file finds a granted vote that restarts no election timer. No message shows a timer, so it compares how long
// servers wait before an election: after a vote, and after a leader's request.

import (
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// TimerKept is a vote after which the server's old election timer runs on (Figure 2). It can only delay elections, so
// it is never a Risk, and only a run that passes reports it.
const TimerKept Rule = "timer-kept"

// heartbeatInterval is the one that the lab suggests. No election timeout that works with it is shorter.
const heartbeatInterval = 100 * sim.Millisecond

// timers is what a run shows about the election timers of its servers.
type timers struct {
	servers map[int]*timer
	// shortestWait is the least time from a confirmation of a leader's request to an election, or 0 if there was none.
	shortestWait sim.Time
	suspectVote  *grant // the first one that an election has followed within heartbeatInterval
}

// A timer has the events that should have restarted a server's election timer.
type timer struct {
	confirmedAt sim.Time // when it last confirmed a leader's request, or 0 if it has been a candidate since
	askedAt     sim.Time // when the last request for its vote arrived
	term        int64    // of its last vote, for itself or for another server
	grant       *grant   // its last vote, as long as only its timer can explain what it does next
}

// A grant is a server's first vote in a term.
type grant struct {
	voter, candidate             int
	askedAt, givenAt, electionAt sim.Time
}

func (o *Observer) watchTimers(r *sim.Record) {
	if r.Kind == sim.RecBoot {
		delete(o.timers.servers, r.Node)
	}
	if r.Kind != sim.RecSend && r.Kind != sim.RecReceive {
		return
	}
	t := o.timers.forServer(r.Node)
	c := o.calls.Of(r.ID)
	aboutVote := c != nil && c.Request().Kind == schema.Vote
	isReply := c != nil && c.Answered > 0
	switch {
	case !aboutVote:
		t.grant = nil
		if r.Kind == sim.RecSend && isReply && c.Confirmed() {
			t.confirmedAt = r.T
		}
	case r.Kind == sim.RecReceive && isReply: // to an earlier campaign, which may go on
		t.grant = nil
	case r.Kind == sim.RecReceive:
		t.askedAt = r.T
	case !c.Request().Term.Above(t.term): // a retry, or a second reply to the same candidate
	case !isReply:
		o.timers.recordElection(t, r.T)
		t.term = c.Request().Term.Or(0)
	case c.Granted():
		t.term = c.Request().Term.Or(0)
		t.grant = &grant{voter: r.Node, candidate: r.Peer, askedAt: t.askedAt, givenAt: r.T}
	default: // it refuses a newer candidate, and may stand itself for that reason
		t.grant = nil
	}
}

func (all *timers) forServer(n int) *timer {
	if all.servers == nil {
		all.servers = map[int]*timer{}
	}
	if all.servers[n] == nil {
		all.servers[n] = new(timer)
	}
	return all.servers[n]
}

// recordElection notes that a server begins an election.
func (all *timers) recordElection(t *timer, now sim.Time) {
	if wait := max(1, now-t.confirmedAt); t.confirmedAt > 0 && (all.shortestWait == 0 || wait < all.shortestWait) {
		all.shortestWait = wait
	}
	// Right after the vote, the timer may have fired first.
	if g := t.grant; g != nil && all.suspectVote == nil && now-g.givenAt > longestPause && now-g.askedAt < heartbeatInterval {
		g.electionAt, all.suspectVote = now, g
	}
	t.confirmedAt, t.grant = 0, nil
}

// wrongSteps returns the TimerKept of a whole run, or none. The run must show that a restarted timer lasts much longer.
func (all *timers) wrongSteps() []WrongStep {
	g := all.suspectVote
	if g == nil || all.shortestWait < 2*heartbeatInterval {
		return nil
	}
	return []WrongStep{{TimerKept, g.givenAt, g.voter, i18n.Sprintf(
		"Server %d votes for server %d, and starts an election only %d ms later. The servers of this run wait at least %d ms after they confirm a leader's request. A vote must restart the election timer too.",
		"服务器 %d 投票给服务器 %d，仅 %d ms 之后就发起了选举。这次运行中，各服务器确认领导者的请求之后至少会等待 %d ms。投出选票时同样要重置选举定时器。",
		g.voter, g.candidate, int((g.electionAt-g.givenAt)/sim.Millisecond), int(all.shortestWait/sim.Millisecond))}}
}
