package acceptance

// This file checks the sentences about wrong steps that show in messages and saved state. sentences_test.go explains the
// patterns.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

var observerSentences = []causeSentence{
	// Terms and votes.
	{"old-request", "Server # has reached term #, but it accepts server #'s NAME of term #.",
		func(c *claim, _, own, peer int, method string, term int) {
			c.requireReply(func(m *rpcMessage) bool {
				return m.Peer == peer && m.method == method && m.accepts() && m.request.term() == term
			})
			c.requireReached(own, term)
		}},
	{"old-request", "Server # has reached term #, but it installs the snapshot that server # sent in term #.",
		func(c *claim, server, own, peer, term int) {
			c.requireSave(func(old, now *serverState) bool {
				return slices.ContainsFunc(c.requests(peer), func(m *rpcMessage) bool {
					sent := m.Peer == server && m.method == "InstallSnapshot" && m.term() == term
					return sent && m.index() == now.base && old.base < now.base
				})
			})
			c.requireReached(own, term)
		}},
	{"term-hidden", "Server # has reached term #, but its reply to an outdated NAME says term #.",
		func(c *claim, _, own int, method string, said int) {
			c.requireReply(func(m *rpcMessage) bool { return m.method == method && m.term() == said && m.request.term() < own })
			c.requireReached(own, said)
		}},
	{"term-ignored", "Server # is still in term #, although it has answered NAME of term #.",
		func(c *claim, server, own int, method string, term int) {
			c.require(slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
				return m.Node == server && m.T < c.time && m.method == method && m.request != nil && m.request.term() == term
			}), "it has answered that request")
			c.require(c.state(server, c.time-1).term == own && own < term, "it is in that earlier term")
		}},
	{"term-ignored", "Server # is still in term #, although a reply to its NAME had term #.",
		func(c *claim, server, own int, method string, term int) {
			c.require(slices.ContainsFunc(c.replies(server, c.time-maxDelay), func(m *rpcMessage) bool {
				return m.method == method && m.term() == term
			}), "it has got that reply")
			c.require(c.state(server, c.time-1).term == own && own < term, "it is in that earlier term")
		}},
	{"term-unsaved", "Server # accepts NAME in term #, but it has not saved that term.",
		func(c *claim, server int, method string, term int) {
			reply := c.requireReply(func(m *rpcMessage) bool { return m.method == method && m.accepts() && m.term() == term })
			c.require(c.disk(server, reply.position).term < term, "its disk has an older term")
		}},
	{"own-vote-unsaved", "Server # leads term #, but it has not saved its vote for itself.", func(c *claim, server, term int) {
		request := c.requireRequest(func(m *rpcMessage) bool { return m.fromLeader() && m.term() == term })
		disk := c.disk(server, request.position)
		c.require(disk.term != term || disk.vote != server, "its disk lacks the vote")
	}},
	{"vote-refused",
		"Server # refuses server # its vote in term #, although the vote is free and the candidate's log is up to date.",
		func(c *claim, server, candidate, term int) {
			reply := c.requireVoteReply(candidate, false)
			c.require(reply.request.term() == term, "the request has that term")
			c.require(c.state(server, reply.requestArrival()-1).term < term, "the term is new to it")
			c.require(!c.isOlder(c.logsAt(reply)), "the candidate's log is up to date")
		}},

	// A follower's log.
	{"no-match", "Server # accepts server #'s NAME, although its saved log lacked the previous entry, number # of term #.",
		func(c *claim, server, leader int, method string, index, term int) {
			reply := c.requireAnswer(true, leader, method, index, term)
			c.require(slices.ContainsFunc(c.eventsOf(server, sim.RecReceive), func(e *runEvent) bool {
				return e.ID == reply.request.ID && c.disk(server, e.position).lacks(index, term)
			}), "its disk lacked the entry")
		}},
	{"leader-refused", "Server # refuses server #'s NAME, although its saved log ends with the previous entry, number # of term #.",
		func(c *claim, server, leader int, method string, index, term int) {
			disk := c.disk(server, c.requireAnswer(false, leader, method, index, term).position)
			c.require(disk.last() == index && c.termOf(disk, index) == term, "its saved log ends with the entry")
		}},
	{"same-request", "Server # keeps refusing server #'s NAME with NAME #, an index that its own snapshot already covers.",
		func(c *claim, server, leader int, method, field string, index int) {
			refuses := func(m *rpcMessage) bool {
				return m.Node == server && m.Peer == leader && m.method == method && m.request != nil &&
					m.request.hasValue(field, index) && !m.accepts()
			}
			c.requireReply(refuses)
			c.require(len(filter(c.messages, refuses)) >= minRepeats, "it refuses several times")
			c.require(index < c.currentState().base, "its snapshot covers the index")
		}},
	{"tail-kept", "Server # replaces its entry # with one of term #, but it keeps the next entry, which has term #.",
		func(c *claim, _, index, term, next int) {
			c.requireSave(func(old, now *serverState) bool {
				replaces := old.at(index).term != term && now.at(index).term == term
				return replaces && now.at(index+1) == old.at(index+1) && now.at(index+1).term == next
			})
		}},
	{"conflict-kept", "Server # saves a snapshot that conflicts with its entry #, but it keeps the entries after that one.",
		func(c *claim, _, index int) {
			c.requireSave(func(old, now *serverState) bool {
				keeps := now.base == index && now.has(index+1) && now.at(index+1) == old.at(index+1)
				return keeps && old.lacks(index, c.appliedEntry(index).term)
			})
		}},
	{"wrong-entry", "Server # has saved entry # with term #, but that entry was created in term #.",
		func(c *claim, server, index, saved, term int) {
			c.require(slices.ContainsFunc(c.startedEntries(index), func(e serverEntry) bool {
				return e.term == term && slices.Contains(c.diskAt(server, c.time).entries, serverEntry{saved, e.command})
			}) && saved != term, "its disk has the command with that other term")
		}},
	{"wrong-entry", "Server # saves a log in which entry # comes right after entry #.", func(c *claim, _, index, before int) {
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
	{"wrong-entry", "Server # confirms entry # of term #, but it keeps an entry of term # at that index.",
		func(c *claim, server, index, term, kept int) {
			reply := c.requireReply(func(m *rpcMessage) bool { return m.accepts() && m.request.log().at(index).term == term })
			c.require(c.disk(server, reply.position).at(index).term == kept && kept != term, "its disk has that other entry")
		}},
	{"snapshot-unsaved", "Server # has installed the snapshot up to index #, but its saved snapshot and log end at index #.",
		func(c *claim, server, index, last int) {
			c.require(c.currentState().base == index, "it has the snapshot")
			disk := c.diskAt(server, c.time-1)
			c.require(snapshotIndex(disk.snapshot)+len(disk.entries) == last && last < index, "its disk ends there")
		}},

	// Requests.
	{"wrong-request", "Server # asks for votes as if its log ended with entry #, but its saved log ends with entry #.",
		func(c *claim, server, said, last int) {
			request := c.requireRequest(func(m *rpcMessage) bool { return m.isVoteRPC() && m.index() == said })
			disk := c.disk(server, request.position)
			c.require(snapshotIndex(disk.snapshot)+len(disk.entries) == last && said != last, "its saved log ends there")
		}},
	{"wrong-request", "Server # sends NAME with NAME #, but the entry that it describes, number #, has term #.",
		func(c *claim, _ int, method, field string, said, index, term int) {
			c.requireRequest(func(m *rpcMessage) bool { return m.method == method && m.hasValue(field, said) && m.index() == index })
			c.requireEarlierDisk(func(disk *serverState) bool { return c.termOf(disk, index) == term && term != said })
		}},
	{"wrong-request", "Server # sends an entry for index # that differs from the one that it had as the leader of term #.",
		func(c *claim, server, index, term int) {
			c.requireEarlierDisk(func(disk *serverState) bool {
				return disk.term == term && disk.has(index) && slices.ContainsFunc(c.requests(server), func(m *rpcMessage) bool {
					return m.T == c.time && m.term() == term && m.log().has(index) && m.log().at(index) != disk.at(index)
				})
			})
		}},
	{"wrong-commit", "Server # announces that entry # is committed, although no majority has saved it.",
		func(c *claim, server, index int) {
			request := c.requireRequest(func(m *rpcMessage) bool { return m.commit() == index })
			entry := c.disk(server, request.position).at(index)
			holders := c.countServers(func(s int) bool { return !c.disk(s, request.position).lacksOnDisk(index, entry) })
			c.require(!c.isMajority(holders), "no majority has saved the entry")
		}},
	{"wrong-snapshot", "Server # sends a snapshot that ends at index # as if it ended at index #.", func(c *claim, _, index, said int) {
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
