// Package trial measures how long a cluster of five servers has no leader after its leader crashed, in virtual time.
package trial

import (
	"math/rand/v2"
	"time"

	"github.com/raftlab/raftlab/raft"
)

// Experiment holds the settings for one curve in Figure 16 of the Raft paper.
type Experiment struct {
	Min, Max time.Duration // the range of election timeouts
	Network  Network
	// Down is the number of crashed servers, including the leader. Behind is the
	// number of running servers whose log is too short to win an election.
	Down, Behind int
	// Limit is the longest time to wait for a new leader, or 0 for no limit. Without a limit, a trial may never end,
	// for example if the election timeouts are shorter than a round trip.
	Limit time.Duration
}

// Network gives the range of delays for requests and replies.
type Network struct{ Request, Answer [2]time.Duration }

// Broadcast is the network of Figure 16. The paper gives only the broadcast time: a round trip to all servers takes
// about 15 ms. We assume that replies take most of that time, because voters write to disk before they reply.
var Broadcast = Network{
	Request: [2]time.Duration{1 * time.Millisecond, 3 * time.Millisecond},
	Answer:  [2]time.Duration{5 * time.Millisecond, 12 * time.Millisecond},
}

const (
	servers = 5
	// Each timer fires late by a random duration of up to timerLate. With exact timers, servers with equal timeouts
	// would split the vote forever.
	timerLate = time.Millisecond / 2
)

// flight is a message in flight.
type flight struct {
	at time.Duration // when it arrives
	m  raft.Message
}

// Run simulates one crash of the leader. It returns the time until a new leader is elected, but at most e.Limit if
// that is set.
func (e Experiment) Run(r *rand.Rand) time.Duration {
	uniform := func(lo, hi time.Duration) time.Duration { return lo + time.Duration(r.Int64N(int64(hi-lo)+1)) }
	heartbeat := e.Min / 2

	var members raft.Membership
	for i := range servers {
		members.Voters = append(members.Voters, raft.ID(i+1))
	}

	// Server 1 is the leader of term 1. It sends a heartbeat at time 0, and crashes before the next heartbeat. Crashed
	// servers are not simulated, so their elements of nodes stay nil.
	var nodes [servers]*raft.Server
	var deadline, wake [servers]time.Duration // when each server's timer is due, and when it really fires
	var flying []flight
	for i := e.Down; i < servers; i++ {
		disk := raft.Disk{State: raft.State{Term: 1, Vote: 1}, Entries: []raft.Entry{{Index: 1, Term: 1}}}
		if i < servers-e.Behind {
			disk.Entries = append(disk.Entries, raft.Entry{Index: 2, Term: 1})
		}
		cfg := raft.Config{
			ID: raft.ID(i + 1), Members: members, Seed: r.Uint64(), HeartbeatInterval: heartbeat,
			ElectionTimeoutMin: e.Min, ElectionTimeoutMax: e.Max,
			Off: raft.Features{PreVote: true, CheckQuorum: true, Stickiness: true, NoOp: true},
		}
		cfg.Unsafe.RandomTimeouts = e.Min == e.Max // true turns random timeouts off
		var err error
		if nodes[i], err = raft.New(cfg, disk, 0); err != nil {
			panic(err)
		}
		flying = append(flying, flight{uniform(e.Network.Request[0], e.Network.Request[1]),
			raft.Message{Kind: raft.AppendEntries, From: 1, To: cfg.ID, Term: 1}})
	}

	crash := uniform(0, heartbeat)
	for {
		// Find the next event. It is the timer of nodes[node] or, if node stays -1, the arrival of flying[next].
		next, node := 0, -1
		for i := range flying {
			if flying[i].at < flying[next].at {
				next = i
			}
		}
		now := raft.Never
		if len(flying) > 0 {
			now = flying[next].at
		}
		for i, n := range nodes {
			if n == nil {
				continue
			}
			if d := n.Deadline(); d != deadline[i] {
				deadline[i], wake[i] = d, d+uniform(0, timerLate)
			}
			if wake[i] < now {
				now, node = wake[i], i
			}
		}

		if e.Limit > 0 && now-crash >= e.Limit {
			return e.Limit
		}

		if node >= 0 {
			nodes[node].Tick(now)
		} else {
			m := flying[next].m
			flying[next] = flying[len(flying)-1]
			flying = flying[:len(flying)-1]
			node = int(m.To) - 1
			if nodes[node] == nil {
				continue // the receiver is down
			}
			if err := nodes[node].Step(now, &m); err != nil {
				panic(err)
			}
		}

		if nodes[node].Status().Role == raft.Leader {
			return now - crash
		}
		for _, m := range nodes[node].Effects().Messages {
			if m.To != 1 {
				takes := e.Network.Request
				if m.Kind.IsReply() {
					takes = e.Network.Answer
				}
				flying = append(flying, flight{now + uniform(takes[0], takes[1]), m})
			}
		}
	}
}
