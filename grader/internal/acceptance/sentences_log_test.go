package acceptance

// This file checks that failure reports tell the truth when they describe a mistake with the Raft log.
// sentences_test.go explains the entries of the list.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// logSentences describe mistakes in replicating and committing entries.
var logSentences = []causeSentence{
	// Mistakes of followers.
	{"old-snapshot", "moves-log-start-back", func(c *claim, _, from, to int) {
		c.requireChange("moves the start of its log back", func(old, now *serverState) bool {
			return old.base+1 == from && now.base+1 == to && to < from
		})
	}},
	{"entry-dropped", "removes-entry", func(c *claim, _, index int) {
		old, now := c.requireChange("removes that entry", func(old, now *serverState) bool {
			return old.has(index) && now.lacks(index, old.at(index).term)
		})
		c.requireLeaderHas(now.term, index, old.at(index))
	}},
	{"wrong-entry", "keeps-entries-after-snapshot", func(c *claim, _, index int) {
		old, _ := c.requireChange("keeps the entries after a new snapshot", func(old, now *serverState) bool {
			return old.has(index) && now.base == index && now.has(index+1) && now.at(index+1) == old.at(index+1)
		})
		inSnapshot := c.appliedEntry(index).term
		c.require(inSnapshot != 0 && old.lacks(index, inSnapshot), "the snapshot has another entry there")
	}},
	{"wrong-entry", "has-foreign-entry", func(c *claim, _, term, index int) {
		c.requireNewEntry(index, term)
		leader := c.lastLeaderState(term, c.time)
		c.require(leader != nil && c.termOf(leader, index) != term, "the leader has no such entry")
	}},
	{"wrong-entry", "confirms-missing-entry", func(c *claim, _, leader, index int) {
		reply := c.requireReply(func(m *rpcMessage) bool {
			return m.Peer == leader && m.accepts() && m.request.log().has(index)
		})
		c.require(c.currentState().lacks(index, reply.request.log().at(index).term), "its log lacks the entry")
	}},
	{"no-match", "accepts-without-previous", func(c *claim, server, leader int, method string, index, term int) {
		reply := c.requireReply(func(m *rpcMessage) bool {
			followsEntry := m.request.index() == index && m.request.logTerm() == term
			return m.Peer == leader && m.method == method && m.accepts() && followsEntry
		})
		lacksAt := func(arrival sim.Time) bool { return arrival <= c.time && c.state(server, arrival-1).lacks(index, term) }
		c.require(slices.ContainsFunc(reply.request.arrivals, lacksAt), "it lacks the entry when the request arrives")
	}},
	{"no-match", "commits-without-previous", func(c *claim, server, leader int, method string, index, term int) {
		c.requireCommitInHandler(leader, method, func(m *rpcMessage) bool { return m.index() == index && m.logTerm() == term })
		c.require(c.state(server, c.time-1).lacks(index, term), "it lacks the entry")
	}},
	{"old-request", "commits-for-old-term", func(c *claim, server, own, leader int, method string, term int) {
		c.requireCommitInHandler(leader, method, func(m *rpcMessage) bool { return m.term() == term })
		c.require(term < own && c.state(server, c.time-1).term == own, "these are the terms")
	}},
	{"leader-refused", "refuses-matching-request", func(c *claim, _ int, method string, leader, index int) {
		reply := c.requireReply(func(m *rpcMessage) bool { return m.Peer == leader && m.method == method && !m.accepts() })
		request := reply.request
		own := c.currentState()
		c.require(request.index() == index, "the request begins there")
		c.require(request.term() == own.term && c.hasWon(leader, own.term, request.T), "it is from the leader of its term")
		theirs := c.state(leader, request.T)
		for i := 1; i <= index; i++ {
			c.require(i <= own.last() && c.termOf(own, i) == c.termOf(theirs, i), "the logs agree at index %d", i)
		}
	}},
	{"follower-commit", "commits-alone",
		func(c *claim, _, index, term int) { c.requireCommitWithoutLeader(index, term) }},
	{"follower-commit", "commits-alone+last-request",
		func(c *claim, server, index, term int, field string, commit, last int) {
			c.requireCommitWithoutLeader(index, term)

			requests := filter(c.messages, func(m *rpcMessage) bool { return m.Peer == server && m.request == nil })
			var request *rpcMessage
			for _, e := range filter(c.eventsOf(server, sim.RecReceive), func(e *runEvent) bool { return e.T <= c.time }) {
				if m := findFirst(requests, func(m *rpcMessage) bool { return m.ID == e.ID }); m != nil {
					request = m
				}
			}
			c.require(request != nil && request.hasValue(field, commit) && request.log().last() == last,
				"that is its last request")
		}},

	// Mistakes of leaders.
	{"wrong-entry", "gives-wrong-term", func(c *claim, _, own, index, term int) {
		now := c.requireNewEntry(index, term)
		c.require(now.leads && now.term == own && own != term, "it leads that other term")
	}},
	{"wrong-request", "sends-early-commit", func(c *claim, _ int, field string, index int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.hasValue(field, index) && m.commit() == index })
		c.requireNoMajorityHas(index, c.currentState().at(index).term)
	}},
	{"wrong-request", "misstates-previous-term", func(c *claim, _ int, method, field string, said, index, term int) {
		request := c.requireRequest(func(m *rpcMessage) bool {
			return m.method == method && m.hasValue(field, said) && m.logTerm() == said && m.index() == index
		})
		c.requireEntryAsLeader(request.term(), index, term)
		c.require(said != term, "the terms differ")
	}},
	{"wrong-request", "sends-wrong-entry-term", func(c *claim, _, sent, index, own, term int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.term() == own && m.log().at(index).term == sent })
		c.requireEntryAsLeader(own, index, term)
		c.require(sent != term, "the terms differ")
	}},
	{"match-too-high", "keeps-old-match", func(c *claim, _, term int, variable string, index, follower int) {
		_, now := c.requireChange("begins to lead with that value", func(old, now *serverState) bool {
			return !old.leads && now.leads && old.matchOf(follower) == index && now.matchOf(follower) == index
		})
		c.require(now.term == term, "it leads that term")
		c.require(now.text(variable) != "" || (variable == "match" && now.text("peers") != ""), "it has that variable")
		c.requireConfirmedUpTo(follower, term, 0, index)
	}},
	{"match-too-high", "overcounts+nothing-confirmed", func(c *claim, _, follower, index int) {
		c.requireConfirmedUpTo(follower, c.requireMatchUpdate(follower, index), 0, index)
	}},
	{"match-too-high", "overcounts+confirmed-up-to", func(c *claim, _, follower, index, confirmed int) {
		c.requireConfirmedUpTo(follower, c.requireMatchUpdate(follower, index), confirmed, index)
	}},
	{"old-reply", "counts-old-reply", func(c *claim, server, term, old, follower, index int) {
		c.require(c.requireMatchUpdate(follower, index) == term && old < term, "it leads that later term")
		c.require(slices.ContainsFunc(c.replies(server, c.time), func(m *rpcMessage) bool {
			return m.Node == follower && m.request.term() == old && slices.Max(m.arrivals) >= c.time-maxDelay
		}), "it has just got such a reply")
	}},
	{"leader-commit", "commits-without-majority", func(c *claim, _, index int) {
		c.requireNoMajorityHas(index, c.requireCommit(index).at(index).term)
	}},
	{"leader-commit", "commits-old-term", func(c *claim, server, index, term, own int) {
		now := c.requireCommit(index)
		c.require(now.at(index).term == term && now.term == own && term != own, "the entry and the server have those terms")
		c.require(!c.mayCommit(server, own, 1, c.time), "no majority has confirmed an entry of its term")
	}},
}

// requireNewEntry requires that c.server adds an entry with this index and term to its log. It returns the server's
// new state.
func (c *claim) requireNewEntry(index, term int) *serverState {
	_, now := c.requireChange("adds that entry", func(old, now *serverState) bool {
		return now.has(index) && now.at(index).term == term && old.at(index) != now.at(index)
	})
	return now
}

// requireCommit requires that c.server advances its commit index to the given index. It returns the server's new
// state.
func (c *claim) requireCommit(index int) *serverState {
	_, now := c.requireChange("commits that entry", func(old, now *serverState) bool {
		return min(old.commit, old.last()) < index && min(now.commit, now.last()) == index
	})
	return now
}

func (c *claim) requireCommitWithoutLeader(index, term int) {
	now := c.requireCommit(index)
	c.require(!now.leads && now.at(index).term == term, "it is a follower with that entry")
	c.require(!c.committedByLeader(index, term, c.time), "no leader has committed the entry")
}

// requireLeaderHas requires that the leader of the given term has the entry e at the given index. If that term had no
// leader, the most recent earlier leader must have the entry.
func (c *claim) requireLeaderHas(term, index int, e serverEntry) {
	for ; term > 0; term-- {
		if leader := c.lastLeaderState(term, c.time); leader != nil {
			// The leader runs the same buggy code as the follower, so it may have dropped an entry that it created
			// itself. The follower's entry still doesn't conflict with the leader's log, so accept this case.
			droppedItsOwn := e.term == term && c.termOf(leader, index) == 0
			c.require(c.termOf(leader, index) == e.term || droppedItsOwn, "the leader of term %d has the entry", term)
			return
		}
	}
	c.require(false, "there is a leader")
}

// requireEntryAsLeader requires that c.server was the leader of the term `own`, and that its log at that time had an
// entry with the given index and term.
func (c *claim) requireEntryAsLeader(own, index, term int) {
	leader := c.lastLeaderState(own, c.time)
	c.require(leader != nil && c.hasWon(c.server, own, c.time), "it has led term %d", own)
	c.require(c.termOf(leader, index) == term, "its entry has that term: it has %d", c.termOf(leader, index))
}

func (c *claim) requireNoMajorityHas(index, term int) {
	holders := c.countReplicas(index, term, c.time)
	c.require(term != 0 && !c.isMajority(holders), "no majority has the entry: %d servers do", holders)
}

// requireMatchUpdate requires that c.server, as leader, sets matchIndex[follower] to `index`. It returns the leader's
// term.
func (c *claim) requireMatchUpdate(follower, index int) (term int) {
	_, now := c.requireChange("records that", func(old, now *serverState) bool {
		known := old.leads && old.matchOf(follower) == index
		return now.leads && now.matchOf(follower) == index && !known
	})
	return now.term
}

// requireConfirmedUpTo finds the highest log index that the follower acknowledged to c.server in the given term. That
// index must equal the parameter `confirmed`, and be less than the parameter `before`.
func (c *claim) requireConfirmedUpTo(follower, term, confirmed, before int) {
	found := c.confirmedIndex(c.server, follower, term, c.time)
	c.require(found == confirmed && confirmed < before, "the follower has confirmed only that: it has confirmed %d", found)
}

// requireCommitInHandler requires that the server's commit index grows at c.time, while it handles a matching request.
func (c *claim) requireCommitInHandler(sender int, method string, match func(*rpcMessage) bool) {
	c.require(slices.ContainsFunc(c.requests(sender), func(m *rpcMessage) bool {
		if m.Peer != c.server || m.method != method || !match(m) {
			return false
		}
		arrivals := filter(m.arrivals, func(t sim.Time) bool { return t <= c.time })
		replies := filter(c.messages, func(reply *rpcMessage) bool { return reply.request == m && reply.T < c.time })
		return len(replies) < len(arrivals)
	}), "it is handling that request at that time")
	c.requireChange("commits", func(old, now *serverState) bool { return now.commit > old.commit })
}
