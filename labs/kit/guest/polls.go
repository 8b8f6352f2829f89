package guest

// This file slows down a loop that repeats an RPC back-to-back, that is, without sleeping. In the simulation, computing
// takes no time, so the loop would run faster than on a real computer, and use up the run's computation budget.

import (
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// pauseWorth is subtracted from the counts of back-to-back calls whenever a call follows a sleep. Resetting the
	// counts to 0 would be wrong, because one goroutine may sleep while another keeps calling.
	pauseWorth = 8
	// The first freeCalls back-to-back calls to a receiver are not delayed. Raft's own RPCs have the higher limit
	// freeRaftCalls, because a leader that repairs a follower's log may need one call for each entry.
	freeCalls     = 50
	freeRaftCalls = 300
	// Beyond that limit, the delay grows by slowerBy with each call, up to longestDelay (a usual heartbeat interval).
	slowerBy     = time.Millisecond
	longestDelay = 100 * time.Millisecond
)

// polls has one element for each RPC method that this node calls. It is a slice, because creating a map would consume
// the runtime's random numbers, and so change the execution of the student's code.
type polls []*poll

type poll struct { // counts the back-to-back calls of one RPC method
	method   string
	raft     bool  // whether this is one of Raft's RPCs; assumed if the first call stayed within the group
	returned int64 // virtual time in ns at which the last call returned
	hasty    []int // the number of back-to-back calls, indexed by receiver
	reported bool  // whether the loop was already reported to the grader
}

// ended records that a call just returned.
func (p *poll) ended() { p.returned = sched.Now() }

// progress resets the counts of back-to-back calls: for Raft's RPCs if raft is true, and otherwise for all other RPCs.
func (all polls) progress(raft bool) {
	for _, p := range all {
		for to := 0; p.raft == raft && to < len(p.hasty); to++ {
			p.hasty[to] = 0
		}
	}
}

// delay counts a call to server `to`, and returns how long the call must wait (0 or less for no delay). The parameter
// `resumed` is true if the kit just slept in sched.Point. Only the student's own sleeps lower the counts.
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

// pace sleeps if s.slowPolls is set and too many RPCs came back to back. After the RPC, call ended() on the result.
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
	hide() // begins a critical section, which show() ends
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
