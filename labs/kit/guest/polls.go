package guest

// This file slows down a loop that repeats an RPC back-to-back, that is, without sleeping. On a real computer, the work
// that the loop causes also delays it. Here, work takes no time, so the loop would use up the computation budget.

import (
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// pauseWorth is subtracted from the counts of back-to-back calls whenever a call follows a sleep. The counts are
	// not reset, because the goroutine that slept may not be the one that polls.
	pauseWorth = 8
	// freeCalls is the number of back-to-back calls to one receiver that are not delayed. Raft's own RPCs get
	// freeRaftCalls, because a leader may need a round trip for each entry of a log that it repairs.
	freeCalls     = 50
	freeRaftCalls = 300
	// Each further call waits slowerBy longer than the last, up to longestDelay, the usual interval of heartbeats.
	slowerBy     = time.Millisecond
	longestDelay = 100 * time.Millisecond
)

// polls has one element for each RPC method that this node calls. It is not a map, because a map would consume the
// runtime's random numbers, and so change runs.
type polls []*poll

type poll struct { // counts the back-to-back calls of one RPC method
	method   string
	raft     bool  // the first call went to this server's own group, so the method counts as Raft's
	returned int64 // virtual time in ns at which the last call returned
	hasty    []int // the number of back-to-back calls, indexed by receiver
	reported bool  // the loop was reported to the host
}

// ended records that a call just returned.
func (p *poll) ended() { p.returned = sched.Now() }

// progress resets the counts of Raft's methods after a save (raft is true), or all others when an operation begins.
func (all polls) progress(raft bool) {
	for _, p := range all {
		for to := 0; p.raft == raft && to < len(p.hasty); to++ {
			p.hasty[to] = 0
		}
	}
}

// delay counts a call to the server to, and returns how long the call must wait (0 or less for no delay). resumed is
// true if the kit itself just slept in sched.Point. That sleep is not the student's, so it does not lower the counts.
func (p *poll) delay(to int, now int64, resumed bool) time.Duration {
	paused := now > p.returned
	if paused && !resumed {
		// Lower the counts of all receivers, because a clerk may try all servers between two sleeps.
		for i := range p.hasty {
			if p.hasty[i] -= pauseWorth; p.hasty[i] < 0 {
				p.hasty[i] = 0
			}
		}
		return 0
	}
	free := freeCalls
	if p.raft {
		free = freeRaftCalls
	}
	if !paused && p.hasty[to] < free+int(longestDelay/slowerBy) {
		p.hasty[to]++
	}
	return time.Duration(p.hasty[to]-free) * slowerBy
}

// pace sleeps if there were too many back-to-back calls. The caller must call ended on the result after the RPC.
func (s *server) pace(to int, method string) *poll {
	if to < 0 || to >= s.peers { // there is no such server, so the host will reject the call
		return new(poll)
	}
	p := s.pollOf(to, method)
	if d := p.delay(to, sched.Now(), sched.Resumed()); d > 0 && s.slowPolls {
		if !p.reported {
			p.reported = true
			s.emit(&wire.Frame{Kind: wire.FxBusy, Name: method, X: ownStack()})
		}
		time.Sleep(d)
	}
	return p
}

func (s *server) pollOf(to int, method string) *poll { // finds or creates the counts for a method
	hide()
	defer show()
	for _, p := range s.polls {
		if p.method == method {
			return p
		}
	}
	env := s.service.env
	inGroup := env.Me < s.peers && to/len(env.Peers) == env.Group
	p := &poll{method: method, raft: inGroup, hasty: make([]int, s.peers)}
	s.polls = append(s.polls, p)
	return p
}
