package acceptance

// This file checks the sentences about wrong steps that show in messages and saved state. sentences_test.go explains
// the entries of the list.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

var observerSentences = []causeSentence{
	// Terms and votes.
	{"old-request", "accepts-outdated-request", func(c *claim, _, own, peer int, method string, term int) {
		c.requireReply(func(m *rpcMessage) bool {
			return m.Peer == peer && m.method == method && m.accepts() && m.request.term() == term
		})
		c.requireReached(own, term)
	}},
	{"old-request", "installs-outdated-snapshot", func(c *claim, server, own, peer, term int) {
		c.requireSave(func(old, now *serverState) bool {
			return slices.ContainsFunc(c.requests(peer), func(m *rpcMessage) bool {
				sent := m.Peer == server && m.method == "InstallSnapshot" && m.term() == term
				return sent && m.index() == now.base && old.base < now.base
			})
		})
		c.requireReached(own, term)
	}},
	{"term-hidden", "hides-term", func(c *claim, _, own int, method string, said int) {
		c.requireReply(func(m *rpcMessage) bool { return m.method == method && m.term() == said && m.request.term() < own })
		c.requireReached(own, said)
	}},
	{"term-ignored", "lags-behind-request", func(c *claim, server, own int, method string, term int) {
		c.require(slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			return m.Node == server && m.T < c.time && m.method == method && m.request != nil && m.request.term() == term
		}), "it has answered that request")
		c.require(c.state(server, c.time-1).term == own && own < term, "it is in that earlier term")
	}},
	{"term-ignored", "lags-behind-reply", func(c *claim, server, own int, method string, term int) {
		c.require(slices.ContainsFunc(c.replies(server, c.time-maxDelay), func(m *rpcMessage) bool {
			return m.method == method && m.term() == term
		}), "it has got that reply")
		c.require(c.state(server, c.time-1).term == own && own < term, "it is in that earlier term")
	}},
	{"term-unsaved", "accepts-in-unsaved-term", func(c *claim, server int, method string, term int) {
		reply := c.requireReply(func(m *rpcMessage) bool { return m.method == method && m.accepts() && m.term() == term })
		c.require(c.disk(server, reply.position).term < term, "its disk has an older term")
	}},
	{"own-vote-unsaved", "leads-unsaved", func(c *claim, server, term int) {
		request := c.requireRequest(func(m *rpcMessage) bool { return m.fromLeader() && m.term() == term })
		disk := c.disk(server, request.position)
		c.require(disk.term != term || disk.vote != server, "its disk lacks the vote")
	}},
	{"vote-refused", "refuses-free-vote", func(c *claim, server, candidate, term int) {
		reply := c.requireVoteReply(candidate, false)
		c.require(reply.request.term() == term, "the request has that term")
		c.require(c.state(server, reply.requestArrival()-1).term < term, "the term is new to it")
		c.require(!c.isOlder(c.logsAt(reply)), "the candidate's log is up to date")
	}},

	// A follower's log.
	{"no-match", "accepts-without-saved-previous", func(c *claim, server, leader int, method string, index, term int) {
		reply := c.requireAnswer(true, leader, method, index, term)
		c.require(slices.ContainsFunc(c.eventsOf(server, sim.RecReceive), func(e *runEvent) bool {
			return e.ID == reply.request.ID && c.disk(server, e.position).lacks(index, term)
		}), "its disk lacked the entry")
	}},
	{"leader-refused", "refuses-next-entries", func(c *claim, server, leader int, method string, index, term int) {
		disk := c.disk(server, c.requireAnswer(false, leader, method, index, term).position)
		c.require(disk.last() == index && c.termOf(disk, index) == term, "its saved log ends with the entry")
	}},
	{"same-request", "refuses-inside-snapshot", func(c *claim, server, leader int, method, field string, index int) {
		refuses := func(m *rpcMessage) bool {
			return m.Node == server && m.Peer == leader && m.method == method && m.request != nil &&
				m.request.hasValue(field, index) && !m.accepts()
		}
		c.requireReply(refuses)
		c.require(len(filter(c.messages, refuses)) >= minRepeats, "it refuses several times")
		c.require(index < c.currentState().base, "its snapshot covers the index")
	}},
	{"tail-kept", "keeps-next-entry", func(c *claim, _, index, term, next int) {
		c.requireSave(func(old, now *serverState) bool {
			replaces := old.at(index).term != term && now.at(index).term == term
			return replaces && now.at(index+1) == old.at(index+1) && now.at(index+1).term == next
		})
	}},
	{"conflict-kept", "saves-conflicting-tail", func(c *claim, _, index int) {
		c.requireSave(func(old, now *serverState) bool {
			keeps := now.base == index && now.has(index+1) && now.at(index+1) == old.at(index+1)
			return keeps && old.lacks(index, c.appliedEntry(index).term)
		})
	}},
	{"wrong-entry", "saves-wrong-entry-term", func(c *claim, server, index, saved, term int) {
		c.require(slices.ContainsFunc(c.startedEntries(index), func(e serverEntry) bool {
			return e.term == term && slices.Contains(c.diskAt(server, c.time).entries, serverEntry{saved, e.command})
		}) && saved != term, "its disk has the command with that other term")
	}},
	{"wrong-entry", "saves-out-of-order", func(c *claim, _, index, before int) {
		c.requireSave(func(_, now *serverState) bool {
			first, second := c.startedEntries(before), c.startedEntries(index)
			for i := now.base + 1; i < now.last(); i++ {
				if slices.Contains(first, now.at(i)) && slices.Contains(second, now.at(i+1)) {
					return index != before+1
				}
			}
			return false
		})
	}},
	{"wrong-entry", "confirms-conflicting-entry", func(c *claim, server, index, term, kept int) {
		reply := c.requireReply(func(m *rpcMessage) bool { return m.accepts() && m.request.log().at(index).term == term })
		c.require(c.disk(server, reply.position).at(index).term == kept && kept != term, "its disk has that other entry")
	}},
	{"snapshot-unsaved", "installs-unsaved-snapshot", func(c *claim, server, index, last int) {
		c.require(c.currentState().base == index, "it has the snapshot")
		disk := c.diskAt(server, c.time-1)
		c.require(snapshotIndex(disk.snapshot)+len(disk.entries) == last && last < index, "its disk ends there")
	}},

	// Requests.
	{"wrong-request", "misstates-last-index", func(c *claim, server, said, last int) {
		request := c.requireRequest(func(m *rpcMessage) bool { return m.isVoteRPC() && m.index() == said })
		disk := c.disk(server, request.position)
		c.require(snapshotIndex(disk.snapshot)+len(disk.entries) == last && said != last, "its saved log ends there")
	}},
	{"wrong-request", "misstates-entry-term", func(c *claim, _ int, method, field string, said, index, term int) {
		c.requireRequest(func(m *rpcMessage) bool { return m.method == method && m.hasValue(field, said) && m.index() == index })
		c.requireEarlierDisk(func(disk *serverState) bool { return c.termOf(disk, index) == term && term != said })
	}},
	{"wrong-request", "sends-changed-entry", func(c *claim, server, index, term int) {
		c.requireEarlierDisk(func(disk *serverState) bool {
			return disk.term == term && disk.has(index) && slices.ContainsFunc(c.requests(server), func(m *rpcMessage) bool {
				return m.T == c.time && m.term() == term && m.log().has(index) && m.log().at(index) != disk.at(index)
			})
		})
	}},
	{"wrong-commit", "announces-unsaved-commit", func(c *claim, server, index int) {
		request := c.requireRequest(func(m *rpcMessage) bool { return m.commit() == index })
		entry := c.disk(server, request.position).at(index)
		holders := c.countServers(func(s int) bool { return !c.disk(s, request.position).lacksOnDisk(index, entry) })
		c.require(!c.isMajority(holders), "no majority has saved the entry")
	}},
	{"wrong-snapshot", "misstates-snapshot-index", func(c *claim, _, index, said int) {
		c.requireRequest(func(m *rpcMessage) bool {
			return snapshotIndex(m.snapshot()) == index && m.index() == said && said != index
		})
	}},
}

// requireReached requires that GetState of c.server has reported the term `own`, and that the other term is lower.
func (c *claim) requireReached(own, lower int) {
	c.require(lower < own && slices.ContainsFunc(c.eventsOf(c.server, sim.RecObserve), func(e *runEvent) bool {
		return e.T <= c.time && int(e.Status.Term) == own
	}), "it has reached that later term")
}

// requireAnswer requires that c.server accepts or refuses a request with the given previous entry, and returns the reply.
func (c *claim) requireAnswer(accepts bool, leader int, method string, index, term int) *rpcMessage {
	return c.requireReply(func(m *rpcMessage) bool {
		follows := m.request.index() == index && m.request.logTerm() == term
		return m.Peer == leader && m.method == method && m.accepts() == accepts && follows
	})
}

// requireEarlierDisk requires that c.server has saved a matching state by c.time.
func (c *claim) requireEarlierDisk(match func(*serverState) bool) {
	c.require(findLast(c.eventsOf(c.server, sim.RecSave), func(e *runEvent) bool {
		return e.T <= c.time && match(c.disk(c.server, e.position+1))
	}) != nil, "it has saved such a log")
}
