package acceptance

// This file verifies the sentences in which reports describe why a cluster makes no progress.
// sentences_test.go explains the entries of the list.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// minRepeats is how often something must happen before a report may say that it happens "again and again".
const minRepeats = 4

// stallSentences describe the causes of liveness failures.
var stallSentences = []causeSentence{
	{"no-return", "has-not-returned", func(c *claim, server int, function string, ms int) {
		if function == "Start" {
			c.requireEvent(sim.RecRequest, "gets a call of Start that never returns", func(e *runEvent) bool {
				return e.Name == "start" && c.answerTo(e) == nil
			})
		} else {
			boot := c.requireEvent(sim.RecBoot, "calls "+function, func(*runEvent) bool { return function == "Make" })
			c.require(!slices.ContainsFunc(c.eventsOf(server, sim.RecObserve), func(e *runEvent) bool { return e.position > boot.position }),
				"GetState never answers")
			c.require(c.states(server, c.end-maxDelay, c.end) == nil, "there is never a server to look at")
		}
		c.requireUpSince(c.time)
		c.require(wholeMilliseconds(c.end-c.time) == ms, "the run goes on for that long")
	}},

	// Stalled elections.
	{"early-election", "campaigns-early", func(c *claim, server, ms int, method string) {
		term := c.requireElection()
		reply := findLast(c.messages, func(m *rpcMessage) bool {
			return m.Node == server && m.T <= c.time && m.request != nil && m.request.fromLeader() &&
				m.request.term() == term-1
		})
		c.require(reply != nil && reply.method == method && c.hasWon(reply.Peer, term-1, c.time),
			"it has answered its leader")
		c.require(wholeMilliseconds(c.time-reply.T) == ms, "that was so long ago")
	}},
	{"leader-stands", "leader-campaigns", func(c *claim, server, term int) {
		c.requireChange("goes from leader to candidate", func(old, now *serverState) bool {
			return old.leads && old.term == term && !now.leads && now.term == term+1 && now.vote == server
		})
		answering := map[int]bool{server: true}
		for _, m := range c.messages {
			if m.Peer == server && m.request != nil && m.term() == term && m.arrivedBy(c.time) && c.time-m.T < sim.Second {
				answering[m.Node] = true
			}
		}
		c.require(2*len(answering) > c.servers, "a majority has answered in the last second")
	}},
	{"not-asked", "skips-voter", func(c *claim, server, asked, term, other int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.isVoteRPC() && m.Peer == asked && m.term() == term })
		next := c.findVote(server, server, term+1)
		c.require(next != nil && other < c.servers && other != server, "the term ends, and there is such a peer")
		c.require(!slices.ContainsFunc(c.requests(server), func(m *rpcMessage) bool {
			return m.isVoteRPC() && m.Peer == other && m.term() == term && m.T < next.T
		}), "it doesn't ask the other server")
	}},
	{"split-votes", "campaign-together", func(c *claim, server, rival, term, ms int) {
		c.require(server != rival && c.findVote(server, server, term) != nil &&
			c.findVote(rival, rival, term) != nil, "both are candidates")
		c.require(slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			return m.Node == rival && m.Peer == server && m.request != nil && m.isVoteRPC() && m.request.term() == term
		}), "the rival answers it in that term")
		theirs := c.findVote(rival, rival, term+1)
		c.require(c.requireElection() == term+1 && theirs != nil, "both start the next election")
		c.require(wholeMilliseconds(c.time-theirs.T) == ms, "they are that far apart")
	}},
	{"no-election", "resets-timer-and-waits", func(c *claim, _, peer int, method string, ms int) {
		c.requireTimerReset(c.requireReply(func(m *rpcMessage) bool {
			return m.Peer == peer && m.method == method && !m.accepts()
		}))
		c.require(c.requireNoElection(ms) <= c.time, "the refusal is within that time")
	}},
	{"no-election", "never-campaigns", func(c *claim, server, ms int) {
		since := c.requireNoElection(ms)
		c.loadStates(since, c.end)
		for _, m := range filter(c.messages, func(m *rpcMessage) bool { return m.Peer == server && m.fromLeader() }) {
			for _, t := range m.arrivals {
				c.require(t <= since || m.term() < c.state(server, t).term, "no current leader reaches it: one does at %d", t)
			}
		}
	}},
	{"silent-leader", "sends-nothing", func(c *claim, server, term, peer, ms int) {
		now := c.currentState()
		elected := c.leaderStatus(server, term)
		c.require(now.leads && now.term == term && elected != nil && peer < c.servers, "it leads that term")

		since := elected.T
		lastSent := findLast(c.messages, func(m *rpcMessage) bool { return m.Node == server && m.Peer == peer && m.T < c.time })
		if lastSent != nil {
			since = max(since, lastSent.T)
		}

		// If no server does anything after c.time, the sentence describes the end of the run, so measure the leader's
		// silence up to c.end. Record kinds less than RecCrash are the inputs and outputs of servers.
		until := c.time
		if findLast(c.events, func(e *runEvent) bool { return e.T > c.time && e.Kind < sim.RecCrash }) == nil {
			until = c.end
		}
		c.require(wholeMilliseconds(c.time-since) <= ms && ms <= wholeMilliseconds(until-since+maxDelay),
			"it has been silent for that long: it is %d ms", wholeMilliseconds(c.time-since))
	}},

	// Stalled replication.
	{"not-sent", "sends-no-entries", func(c *claim, server int, method string, follower, index int) {
		sent := filter(c.requests(server), func(m *rpcMessage) bool { return m.Peer == follower && m.T <= c.time })
		c.require(len(sent) >= minRepeats, "it sends that many requests")
		for _, m := range sent[len(sent)-minRepeats:] {
			c.require(m.method == method && m.log().entries == nil, "its last requests have no entries")
		}
		c.require(c.currentState().last() >= index && c.state(follower, c.time).last() < index,
			"only the leader has the entry")
	}},
	{"slow-back-up", "backs-up-slowly", func(c *claim, _, refusals, follower int) {
		var tried []int
		for _, m := range c.repliesInTerm(follower) {
			if !m.accepts() {
				tried = append(tried, m.request.index())
			}
		}
		last := c.requireReplyArrival(func(m *rpcMessage) bool { return m.Node == follower }).request.index()
		for index := last + 1; index <= last+refusals; index++ {
			c.require(slices.Contains(tried, index), "the follower has refused index %d", index)
		}
	}},
	{"same-request", "repeats-snapshot", func(c *claim, server, index, follower int) {
		last := c.requireReplyArrival(func(m *rpcMessage) bool {
			return m.Node == follower && m.method == "InstallSnapshot" && m.request.index() == index
		})
		same := func(m *rpcMessage) bool { return m.Peer == follower && bytes.Equal(m.Data, last.request.Data) }
		answered := findFirst(c.repliesInTerm(follower), func(m *rpcMessage) bool { return same(m.request) })
		again := filter(c.requests(server), func(m *rpcMessage) bool { return same(m) && m.T >= answered.arrivals[0] })
		c.require(len(again) >= minRepeats, "it repeats the request after an answer: it does so %d times", len(again))
	}},
	{"same-request", "repeats-refused-request", requireRepeatedRefusal},
	{"same-request", "repeats-refused-request+already-acknowledged",
		func(c *claim, server int, method, field string, index, follower int, earlier string, confirmed int) {
			requireRepeatedRefusal(c, server, method, field, index, follower)
			replies := filter(c.repliesInTerm(follower), func(m *rpcMessage) bool { return m.method == earlier })
			c.require(len(replies) > 0, "the follower has answered such a request")
			found := c.confirmedIndex(server, follower, replies[0].request.term(), c.time)
			c.require(found == confirmed && index <= confirmed, "it has confirmed that index, and not %d", found)
		}},
	{"sent-again", "resends-confirmed", func(c *claim, server, follower, from, confirmed int) {
		request := c.requireRequest(func(m *rpcMessage) bool {
			return m.Peer == follower && m.index()+1 == from && m.log().has(from)
		})
		found := c.confirmedIndex(server, follower, request.term(), c.time)
		c.require(found == confirmed && from <= confirmed, "the follower has confirmed them: it has confirmed %d", found)
	}},
	{"not-committed", "never-commits", func(c *claim, server, term, index int, variable string, commit int) {
		now := c.currentState()
		c.require(now.leads && now.term == term && now.at(index).term == term, "it leads that term, and has such an entry")
		c.require(c.mayCommit(server, term, index, c.time), "a majority has confirmed the entry")
		later := c.states(server, c.time, min(c.time+sim.Second, c.end))
		last := later[len(later)-1]
		c.require(last.number(variable) == commit && last.commit == commit && commit < index,
			"it stays at that: it is at %d", last.commit)
	}},
	{"not-committed", "commits-late",
		func(c *claim, server, term, index int, variable string, commit int, until string) {
			now := c.currentState()
			c.require(now.leads && now.term == term && now.at(index).term == term, "it leads that term, and has such an entry")
			c.require(c.mayCommit(server, term, index, c.time), "a majority has confirmed the entry")
			c.require(c.state(server, c.time+maxDelay).number(variable) == commit && commit < index, "it stays at that")
			advanced := findFirst(c.states(server, c.time, c.end), func(s *serverState) bool { return s.commit > commit })
			c.require(advanced != nil && secondsText(advanced.time) == until, "it advances at that time")
		}},
	{"commit-ignored", "ignores-commit", func(c *claim, server, index int, variable string, commit int) {
		c.require(slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			return m.Node == server && m.T == c.time && m.accepts() &&
				min(m.request.commit(), m.request.log().last()) == index
		}), "it accepts a request which says so")
		c.requireUpSince(c.time)
		last := c.state(server, c.end)
		c.require(last.number(variable) == commit && last.commit == commit && commit < index,
			"it stays at that: it is at %d", last.commit)
	}},
	{"not-applied", "never-applies", func(c *claim, server, index, applied int) {
		c.require(slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			request := m
			if m.accepts() {
				request = m.request
			}
			return m.Node == server && m.T == c.time && request.fromLeader() &&
				min(request.commit(), request.log().last()) == index
		}), "it sends or accepts a request which says so")
		c.requireUpSince(c.time)
		c.requireServiceIndex(applied, len(c.events))
		c.require(applied < index, "the service is behind")
		c.require(!slices.ContainsFunc(c.eventsOf(server, sim.RecApply), func(e *runEvent) bool {
			return e.T >= c.time && int(e.Index) > applied
		}), "the service never gets further")
	}},
}

// requireUpSince requires that c.server runs without a crash from time t to the end of the run.
func (c *claim) requireUpSince(t sim.Time) {
	then := c.incarnation(c.server, t)
	c.require(then > 0 && then == c.incarnation(c.server, c.end), "the server is up all that time")
}

// requireElection requires that c.server starts an election at c.time, and returns the election's term.
func (c *claim) requireElection() (term int) {
	return c.requireRequest(func(m *rpcMessage) bool { return m == c.findVote(c.server, c.server, m.term()) }).term()
}

// requireNoElection requires that c.server is up and starts no election during the last `ms` milliseconds of the run.
// It returns the start of that interval.
func (c *claim) requireNoElection(ms int) (since sim.Time) {
	since = c.end - sim.Time(ms)*sim.Millisecond
	c.requireUpSince(since)
	for _, m := range c.requests(c.server) {
		if m.isVoteRPC() && m.T > since {
			c.require(m != c.findVote(c.server, c.server, m.term()), "it starts no election: it does at %d", m.T)
		}
	}
	return since
}

// repliesInTerm requires that a reply from the follower reaches c.server at c.time. Suppose that it answers a request
// of term 3. The result is then all the follower's replies, received so far, to AppendEntries and InstallSnapshot
// requests of term 3.
func (c *claim) repliesInTerm(follower int) []*rpcMessage {
	term := c.requireReplyArrival(func(m *rpcMessage) bool { return m.Node == follower }).request.term()
	return filter(c.replies(c.server, c.time), func(m *rpcMessage) bool {
		return m.Node == follower && m.request.fromLeader() && m.request.term() == term
	})
}

func requireRepeatedRefusal(c *claim, _ int, method, field string, index, follower int) {
	replies := filter(c.repliesInTerm(follower), func(m *rpcMessage) bool {
		return m.method == method && m.request.hasValue(field, index)
	})
	c.require(len(replies) >= minRepeats, "it repeats the request: there are %d replies", len(replies))
	// Check only the last replies, because the follower may have accepted a request with the same index
	// earlier.
	c.require(!slices.ContainsFunc(replies[len(replies)-minRepeats:], (*rpcMessage).accepts),
		"the follower refuses it each time")
}
