package acceptance

// This file checks that failure reports tell the truth when they describe a mistake in an election.
// sentences_test.go explains the entries of the list.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// electionSentences describe mistakes with terms, votes and leadership.
var electionSentences = []causeSentence{
	{"term-falls", "lowers-term", func(c *claim, _, from, to int) {
		c.requireChange("lowers its term", func(old, now *serverState) bool {
			return old.term == from && now.term == to && to < from
		})
	}},
	{"old-request", "accepts-old-term", func(c *claim, _, own, leader int, method string, term int) {
		reply := c.requireReply(func(m *rpcMessage) bool { return m.Peer == leader && m.method == method && m.accepts() })
		c.require(reply.request.term() == term && term < own, "the request has that earlier term")
		c.requireStateInHandler(reply, "is in that term", func(s *serverState) bool { return s.term == own })
	}},
	{"term-ignored", "ignores-request-term", func(c *claim, _, peer int, method string, term, own int) {
		c.requireReply(func(m *rpcMessage) bool { return m.Peer == peer && m.method == method && m.request.term() == term })
		c.require(c.currentState().term == own && own < term, "it is still in that earlier term")
	}},
	{"term-ignored", "replies-with-old-term", func(c *claim, _, own int, method string, said int) {
		reply := c.requireReply(func(m *rpcMessage) bool { return m.method == method && m.term() == said })
		c.requireStateInHandler(reply, "is in that later term", func(s *serverState) bool { return s.term == own && said < own })
	}},
	{"term-ignored", "ignores-reply-term", func(c *claim, server int, method string, term, own int) {
		c.requireReplyArrival(func(m *rpcMessage) bool { return m.method == method && m.term() == term })
		c.require(c.state(server, c.time+maxDelay).term == own && own < term, "it is still in that earlier term")
	}},
	{"steps-down", "deposes-itself", func(c *claim, server, term int, method string) {
		c.requireStepDown(term)
		c.require(slices.ContainsFunc(c.requests(server), func(m *rpcMessage) bool {
			return m.Peer == server && m.method == method && m.arrivedBy(c.time) && m.arrivals[0] >= c.time-maxDelay
		}), "it has just got that request from itself")
	}},
	{"steps-down", "steps-down-in-term", func(c *claim, _, term int) { c.requireStepDown(term) }},

	{"not-elected", "leads-after-restart", func(c *claim, _, term int) {
		c.requireLeaderStatus(term)
		c.requireRestart()
	}},
	{"not-elected", "leads-next-term", func(c *claim, server, from, to int) {
		status := c.requireLeaderStatus(to)
		before := findLast(c.eventsOf(server, sim.RecObserve), func(e *runEvent) bool { return e.position < status.position })
		c.require(before != nil && before.leads(from) && from != to, "it has led the other term until then")
		c.require(!c.hasWon(server, to, c.time), "it lacks a majority in the new term")
	}},
	{"not-elected", "leads-with-few-votes", func(c *claim, server, term, votes, servers int) {
		c.requireLeaderStatus(term)
		c.requireVotes(term, votes, servers)
		c.require(!c.isMajority(votes), "these are too few")
	}},
	{"old-vote", "counts-old-vote", func(c *claim, server, voter, old, term int) {
		c.requireReplyArrival(func(m *rpcMessage) bool {
			return m.Node == voter && m.isVoteRPC() && m.accepts() && m.request.term() == old
		})
		c.require(c.currentState().term == term && old < term, "it is in that later term")
		leads := c.leaderStatus(server, term)
		c.require(leads != nil && leads.T >= c.time, "it then begins to lead")
		c.require(!c.hasWon(server, term, leads.T), "it lacks a majority")
	}},
	{"not-leader", "sends-unelected", func(c *claim, server int, method string, term int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.fromLeader() && m.method == method && m.term() == term })
		c.require(!c.hasWon(server, term, c.time), "it lacks a majority")
	}},
	{"votes-ignored", "ignores-majority", func(c *claim, server, votes, servers, term int) {
		c.requireVotes(term, votes, servers)
		status := findLast(c.eventsOf(server, sim.RecObserve), func(e *runEvent) bool { return e.T <= c.time })
		c.require(c.isMajority(votes) && status != nil && int(status.Status.Term) <= term,
			"it has a majority before the term ends")
		c.require(c.leaderStatus(server, term) == nil, "GetState never says that it leads")
		c.require(!slices.ContainsFunc(c.requests(server), func(m *rpcMessage) bool { return m.fromLeader() && m.term() == term }),
			"it never acts as the leader")
	}},

	{"wrong-request", "misstates-last-term", func(c *claim, _ int, field string, said, index, term int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.isVoteRPC() && m.hasValue(field, said) && m.logTerm() == said })
		c.requireLastEntry(c.currentState(), index, term)
		c.require(said != term, "the terms differ")
	}},
	{"vote-for-old-log", "votes-for-older-log+last-entries",
		func(c *claim, _, candidate, index, term, ownIndex, ownTerm int) {
			theirs, own := c.logsAt(c.requireVoteReply(candidate, true))
			c.requireOlder(theirs, own)
			c.requireLastEntry(theirs, index, term)
			c.requireLastEntry(own, ownIndex, ownTerm)
		}},
	{"vote-for-old-log", "votes-for-older-log+last-entries+stored-snapshot-term",
		func(c *claim, _, candidate, index, term, ownIndex, ownTerm, stored int) {
			theirs, own := c.logsAt(c.requireVoteReply(candidate, true))
			c.requireOlder(theirs, own)
			c.requireLastEntry(theirs, index, term)
			c.requireLastEntry(own, ownIndex, ownTerm)
			c.require(own.base == ownIndex && stored < ownTerm, "its snapshot ends there, and the stored term is too low")
		}},
	{"vote-for-old-log", "votes-despite-saved-entry", func(c *claim, server, index, term, candidate int) {
		reply := c.requireVoteReply(candidate, true)
		disk := c.disk(server, reply.position)
		c.require(disk.at(index).term == term, "its disk has that entry")
		c.requireOlder(c.state(candidate, reply.request.T), disk)
	}},
	{"timer-restarted", "refusal-resets-timer", func(c *claim, _, candidate int) {
		reply := c.requireVoteReply(candidate, false)
		c.requireOlder(c.logsAt(reply))
		c.requireTimerReset(reply)
	}},
	{"timer-kept", "vote-keeps-timer", func(c *claim, server, candidate, ms, wait int) {
		reply := c.requireVoteReply(candidate, true)
		before := c.state(server, reply.requestArrival()-1)
		after := c.state(server, reply.T)
		c.require(before.timer != "" && before.timer == after.timer, "its timer stays as it is")

		next := findFirst(c.requests(server), func(m *rpcMessage) bool { return m.position > reply.position })
		c.require(next != nil && next.isVoteRPC() && next.term() > reply.term(), "its next request starts an election")
		c.require(wholeMilliseconds(next.T-reply.T) == ms, "that is so much later")
		c.require(wholeMilliseconds(c.shortestTimeout()) == wait, "the shortest wait is that long")
	}},
	{"vote-refused", "refuses-without-vote",
		func(c *claim, _, candidate, term int) { c.requireNeedlessRefusal(candidate, term) }},
	{"vote-refused", "refuses-without-vote+last-entries",
		func(c *claim, _, candidate, term, index, logTerm, ownIndex, ownTerm int) {
			theirs, own := c.requireNeedlessRefusal(candidate, term)
			c.requireLastEntry(theirs, index, logTerm)
			c.requireLastEntry(own, ownIndex, ownTerm)
		}},

	{"second-vote", "votes-twice", func(c *claim, _, term, a, b int) {
		c.requireTwoVotes(term, a, b)
	}},
	{"second-vote", "votes-twice+restarted-between", func(c *claim, server, term, a, b int) {
		first, second := c.requireTwoVotes(term, a, b)
		c.require(slices.ContainsFunc(c.eventsOf(server, sim.RecBoot), func(e *runEvent) bool {
			return min(first.position, second.position) < e.position && e.position < max(first.position, second.position)
		}), "it restarts between the votes")
	}},
	{"vote-forgotten", "forgets-vote", func(c *claim, server, a, term, b int) {
		c.requireChange("clears its vote", func(old, now *serverState) bool {
			return old.term == term && old.vote == a && now.term == term && now.vote != a
		})
		second := c.findVote(server, b, term)
		c.require(c.findVote(server, a, term) != nil, "it has given the first vote")
		c.require(second != nil && second.T >= c.time && a != b, "it then gives the second vote")
	}},
}

func (c *claim) requireStepDown(term int) {
	c.requireChange("steps down within its term", func(old, now *serverState) bool {
		return old.leads && old.term == term && !now.leads && now.term == term
	})
}

func (c *claim) requireLeaderStatus(term int) *runEvent {
	return c.requireEvent(sim.RecObserve, "says that it leads", func(e *runEvent) bool { return e.leads(term) })
}

// requireRestart requires that c.server restarted at most maxDelay before c.time. It returns the boot event. That
// event's ID is 1 for a server's first start, so ID > 1 means a restart.
func (c *claim) requireRestart() *runEvent {
	boot := findLast(c.eventsOf(c.server, sim.RecBoot), func(e *runEvent) bool { return e.T <= c.time })
	c.require(boot != nil && boot.ID > 1 && boot.T >= c.time-maxDelay, "the server has just restarted")
	return boot
}

func (c *claim) requireVotes(term, votes, servers int) {
	found := c.votesOf(c.server, term, c.time)
	c.require(found == votes && servers == c.servers, "it has that many votes: it has %d of %d", found, c.servers)
}

func (c *claim) requireVoteReply(candidate int, grants bool) *rpcMessage {
	return c.requireReply(func(m *rpcMessage) bool { return m.Peer == candidate && m.isVoteRPC() && m.accepts() == grants })
}

// logsAt takes a reply to RequestVote. It returns the candidate's state when it sent the request, and the voter's
// state when it replied.
func (c *claim) logsAt(reply *rpcMessage) (candidate, voter *serverState) {
	return c.state(reply.Peer, reply.request.T), c.state(reply.Node, reply.T)
}

func (c *claim) requireOlder(candidate, voter *serverState) {
	c.require(c.isOlder(candidate, voter), "the candidate's log is older")
}

func (c *claim) requireLastEntry(s *serverState, index, term int) {
	last := s.last()
	c.require(last == index && c.termOf(s, last) == term,
		"a log ends with entry %d of term %d: it ends with entry %d of term %d", index, term, last, c.termOf(s, last))
}

func (c *claim) requireTimerReset(reply *rpcMessage) {
	before := c.state(c.server, reply.requestArrival()-1)
	c.requireStateInHandler(reply, "restarts its timer", func(s *serverState) bool { return s.timer != before.timer })
}

// shortestTimeout estimates the minimum election timeout. It returns the shortest time in the run between a server
// accepting a leader's request and starting an election, with no restart in between.
func (c *claim) shortestTimeout() sim.Time {
	shortest := c.end
	for _, m := range c.messages {
		// Consider only the first RequestVote of each election.
		if m.request != nil || !m.isVoteRPC() || c.findVote(m.Node, m.Node, m.term()) != m {
			continue
		}
		heard := findLast(c.messages, func(h *rpcMessage) bool {
			return h.Node == m.Node && h.position < m.position && h.accepts() && h.request.fromLeader()
		})
		if heard != nil && c.incarnation(m.Node, heard.T) == c.incarnation(m.Node, m.T) {
			shortest = min(shortest, m.T-heard.T)
		}
	}
	return shortest
}

// requireNeedlessRefusal requires that c.server refuses a vote that it should grant. It returns the states of the
// candidate and of c.server.
func (c *claim) requireNeedlessRefusal(candidate, term int) (theirs, own *serverState) {
	reply := c.requireVoteReply(candidate, false)
	c.require(reply.request.term() == term && c.currentState().term <= term, "the request is for that term, and isn't outdated")
	c.require(c.countServers(func(other int) bool {
		vote := c.findVote(c.server, other, term)
		return vote != nil && vote.T <= c.time
	}) == 0, "it has not voted")

	theirs, own = c.logsAt(reply)
	c.require(!c.isOlder(theirs, own), "the candidate's log is up to date")
	return theirs, own
}

func (c *claim) requireTwoVotes(term, a, b int) (first, second *rpcMessage) {
	first = c.findVote(c.server, a, term)
	second = c.findVote(c.server, b, term)
	c.require(first != nil && second != nil && a != b, "it gives both votes")
	c.require(max(first.T, second.T) <= c.time, "it has given both by that time")
	return first, second
}
