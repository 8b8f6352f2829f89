package guest

// This file slows down a loop that repeats a call without a pause. On a real computer, the work that such a loop
// causes also delays its next round. Here, work takes no time, so the loop would use up the run's fuel.

import (
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// pauseWorth is how many calls without a pause are forgiven for one with a pause. It doesn't forgive all,
	// because another goroutine may have paused.
	pauseWorth = 8
	// freeCalls is how many calls to one receiver need no pause. Raft gets freeRaftCalls, because a leader may
	// need a round trip for each entry of a log that it repairs.
	freeCalls     = 50
	freeRaftCalls = 300
	// Each further call waits slowerBy longer, up to the usual interval of polls and heartbeats.
	slowerBy     = time.Millisecond
	longestDelay = 100 * time.Millisecond
)

// polls has an element for each method that this node calls. It is no map, because a map would take random
// numbers from the runtime, and so change the runs.
type polls []*poll

type poll struct {
	method   string
	raft     bool  // the calls stay within this server's group
	returned int64 // virtual time at which the last call returned
	hasty    []int // by receiver: calls without a pause
	reported bool
}

// ended notes that a call has returned.
func (p *poll) ended() { p.returned = sched.Now() }

// progress forgives the calls of Raft after a save, or the other calls when a new operation begins.
func (all polls) progress(raft bool) {
	for _, p := range all {
		for to := 0; p.raft == raft && to < len(p.hasty); to++ {
			p.hasty[to] = 0
		}
	}
}

// delay counts a call, and returns how long it has to wait. resumed says that the simulation may have caused
// the pause before it. Such a call counts neither way.
func (p *poll) delay(to int, now int64, resumed bool) time.Duration {
	paused := now > p.returned
	if paused && !resumed {
		// A clerk may try all servers between two pauses.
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

// pace delays a call that belongs to a loop without pauses, and reports the first one.
func (s *server) pace(to int, method string) *poll {
	if to < 0 || to >= s.peers { // the host refuses the call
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

func (s *server) pollOf(to int, method string) *poll {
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
