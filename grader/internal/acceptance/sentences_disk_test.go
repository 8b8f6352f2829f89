package acceptance

// This file checks that failure reports tell the truth when they describe a mistake with persistence.
//
// Each element of diskSentences has the name of a diagnosis rule, a sentence pattern, and a function that checks the
// sentence against the failed run. In a pattern, # stands for a number, and upper-case words such as NAME stand for
// text. The function receives these values in order, after the argument c. c holds the run, and the server and time
// that the sentence is about. The methods c.require... reject the sentence if the run lacks the required fact.
//
// An event's `position` is its index in the run. c.disk(server, position) is the last state that the server saved
// before that event.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
)

// Endings that several sentences share.
const (
	hadWhenSaved = ", which it had when it last saved its state."
	hadBefore    = ", which it had before a crash."
	lostInCrash  = ", and loses it in a crash at SECONDS s."
)

// diskSentences describe mistakes in saving and restoring state.
var diskSentences = []causeSentence{
	{"vote-unsaved", "Server # votes for server # in term #, but it has not saved this vote.", func(c *claim, server, candidate, term int) {
		reply := c.requireVoteReply(candidate, true)
		c.require(reply.request.term() == term, "the vote is for that term")
		c.require(!hasVote(candidate, term)(c.disk(server, reply.position), nil), "its disk lacks the vote")
	}},
	{"term-unsaved", "Server # sends a message in term #, but it has not saved that term.", func(c *claim, server, term int) {
		m := findFirst(c.messages, func(m *rpcMessage) bool { return m.Node == server && m.T == c.time })
		c.require(m != nil, "the server sends a message at that time")
		// A server can enter a term and leave it again while it handles a single event. Its recorded variables then
		// never show that term, so look at its messages too.
		inTerm := slices.ContainsFunc(c.states(server, c.time-1, c.time), func(s *serverState) bool { return s.term == term })
		named := slices.ContainsFunc(c.messages, func(m *rpcMessage) bool {
			return m.Node == server && m.T == c.time && m.term() == term
		})
		c.require(inTerm || named, "it is in that term")
		c.require(c.disk(server, m.position).term < term, "its disk has an older term")
	}},
	{"vote-forgotten", "Server # has voted for server # in term #, but now it saves that term without the vote.",
		func(c *claim, server, candidate, term int) {
			vote := c.findVote(server, candidate, term)
			c.require(vote != nil && vote.T <= c.time, "it has given that vote")
			c.requireSave(func(_, now *serverState) bool { return now.term == term && now.vote != candidate })
		}},
	{"entry-unsaved", "Server # confirms entry # to server #, but its saved log doesn't have that entry.",
		func(c *claim, server, index, leader int) {
			reply := c.requireReply(func(m *rpcMessage) bool {
				return m.Peer == leader && m.accepts() && m.request.log().has(index)
			})
			c.require(c.disk(server, reply.position).lacksOnDisk(index, reply.request.log().at(index)),
				"its disk lacks the entry")
		}},
	{"entry-dropped", "Server # removes entry # from its saved log, although the entry doesn't conflict with the leader's log.",
		func(c *claim, _, index int) {
			old, now := c.requireSave(func(old, now *serverState) bool {
				return old.has(index) && now.lacksOnDisk(index, old.at(index))
			})
			c.requireLeaderHas(now.term, index, old.at(index))
		}},
	{"entry-dropped", "Server # removes entry # from its saved log, although a server has already applied that entry.",
		func(c *claim, _, index int) {
			old, _ := c.requireSave(func(old, now *serverState) bool {
				return old.has(index) && now.lacksOnDisk(index, old.at(index))
			})
			c.require(slices.ContainsFunc(c.events, func(e *runEvent) bool {
				return e.Kind == sim.RecApply && e.T <= c.time && commandIn(e) == old.at(index).command
			}), "a server has applied the entry")
		}},
	{"applied-early", "Server # applies entry #, but # of the # servers don't have it in their saved logs.",
		func(c *claim, _, index, without, servers int) {
			apply := c.requireApply(index)
			found := c.countServers(func(s int) bool {
				return c.disk(s, apply.position).lacksOnDisk(index, serverEntry{command: commandIn(apply)})
			})
			c.require(found == without && servers == c.servers, "that many lack it: %d of %d do", found, c.servers)
			c.require(!c.isMajority(servers-without), "the others are no majority")
		}},
	{"log-gap", "Server # saves a state in which entry # is neither in the log nor in the snapshot.", func(c *claim, _, index int) {
		entry := c.appliedEntry(index)
		c.require(entry.term != 0, "there is such an entry")
		c.requireSave(func(_, now *serverState) bool { return now.lacksOnDisk(index, entry) })
	}},
	{"log-gap", "Server # saves a log that begins after index #, with DATA as its snapshot.", func(c *claim, _, base int, data string) {
		c.requireSave(func(_, now *serverState) bool {
			return now.base == base && describesSnapshot(data, now.snapshot) && snapshotIndex(now.snapshot) < base
		})
	}},

	{"term-lost", "Server # restarts without term #" + hadWhenSaved, func(c *claim, _, term int) {
		c.requireNotRestored(hasTerm(term))
	}},
	{"term-lost", "Server # restarts without term #" + hadBefore, func(c *claim, _, term int) {
		c.requireLostInRestart(hasTerm(term))
	}},
	{"term-lost", "Server # doesn't save term #" + lostInCrash, func(c *claim, _, term int, crash string) {
		c.requireNotSaved(hasTerm(term), crash)
	}},
	{"vote-lost", "Server # restarts without its vote for server # in term #" + hadWhenSaved, func(c *claim, _, candidate, term int) {
		c.requireNotRestored(hasVote(candidate, term))
	}},
	{"vote-lost", "Server # restarts without its vote for server # in term #" + hadBefore, func(c *claim, _, candidate, term int) {
		c.requireLostInRestart(hasVote(candidate, term))
	}},
	{"vote-lost", "Server # doesn't save its vote for server # in term #" + lostInCrash,
		func(c *claim, _, candidate, term int, crash string) {
			c.requireNotSaved(hasVote(candidate, term), crash)
		}},
	{"entry-lost", "Server # restarts without entry #" + hadWhenSaved, func(c *claim, _, index int) {
		c.requireNotRestored(hasEntry(index))
	}},
	{"entry-lost", "Server # restarts without entry #" + hadBefore, func(c *claim, _, index int) {
		c.requireLostInRestart(hasEntry(index))
	}},
	{"entry-lost", "Server # doesn't save entry #" + lostInCrash, func(c *claim, _, index int, crash string) {
		c.requireNotSaved(hasEntry(index), crash)
	}},
	{"wrong-snapshot", "Server # restarts without its snapshot's index #" + hadWhenSaved, func(c *claim, _, index int) {
		c.requireNotRestored(hasSnapshot(index))
	}},
	{"wrong-snapshot", "Server # restarts without its snapshot's index #" + hadBefore, func(c *claim, _, index int) {
		c.requireLostInRestart(hasSnapshot(index))
	}},
	{"wrong-snapshot", "Server # doesn't save its snapshot's index #" + lostInCrash, func(c *claim, _, index int, crash string) {
		c.requireNotSaved(hasSnapshot(index), crash)
	}},
	{"follower-commit", "Server # restarts with NAME at #, but no leader has committed that entry.",
		func(c *claim, _ int, variable string, index int) {
			c.requireRestart()
			now := c.currentState()
			c.require(now.number(variable) == index && now.commit == index && now.has(index), "it has committed that entry")
			c.require(!c.committedByLeader(index, now.at(index).term, c.time), "no leader has committed the entry")
		}},

	{"wrong-snapshot", "Server # sends DATA as the snapshot up to index #.", func(c *claim, _ int, data string, index int) {
		c.requireWrongSnapshotSent(data, index)
	}},
	{"wrong-snapshot", "Server # sends DATA as the snapshot up to index #. It restarted at SECONDS s.",
		func(c *claim, server int, data string, index int, restart string) {
			c.requireWrongSnapshotSent(data, index)
			// The ID of a boot event counts the server's starts, so ID > 1 means a restart.
			c.require(slices.ContainsFunc(c.eventsOf(server, sim.RecBoot), func(e *runEvent) bool {
				return e.ID > 1 && e.T <= c.time && secondsText(e.T) == restart
			}), "it has restarted then")
		}},
}

// requireSave requires that c.server saves its state at c.time, and that match(old, now) is true. `old` is the state
// on disk before the save, and `now` the state after it. requireSave returns both.
func (c *claim) requireSave(match func(old, now *serverState) bool) (old, now *serverState) {
	c.requireEvent(sim.RecSave, "saves that", func(e *runEvent) bool {
		old = c.disk(c.server, e.position)
		now = c.disk(c.server, e.position+1)
		return match(old, now)
	})
	return old, now
}

// A stateCheck reports whether the state s contains a value that must survive a crash, such as a term or a vote.
// beforeCrash is the server's last state before the crash.
type stateCheck func(s, beforeCrash *serverState) bool

func hasTerm(term int) stateCheck {
	return func(s, _ *serverState) bool { return s.term >= term }
}

func hasVote(candidate, term int) stateCheck {
	return func(s, _ *serverState) bool { return s.term == term && s.vote == candidate }
}

func hasEntry(index int) stateCheck {
	return func(s, beforeCrash *serverState) bool { return !s.lacks(index, beforeCrash.at(index).term) }
}

func hasSnapshot(index int) stateCheck {
	return func(s, _ *serverState) bool { return s.base == index }
}

// requireLostInCrash requires that c.server has a value before the given crash, and lacks it after the restart. The
// function `kept` tests for the value. The result is the server's state before the crash.
func (c *claim) requireLostInCrash(kept stateCheck, crash *runEvent) *serverState {
	boot := findFirst(c.eventsOf(c.server, sim.RecBoot), func(e *runEvent) bool { return e.position > crash.position })
	c.require(boot != nil, "it restarts after the crash")
	states := c.states(c.server, crash.T-1, boot.T+maxDelay)
	restarted := slices.IndexFunc(states, func(s *serverState) bool { return s.incarnation == int(boot.ID) })
	c.require(restarted > 0, "it has variables before and after the crash")

	before := states[restarted-1]
	after := states[restarted]
	c.require(kept(before, before), "it has that before the crash")
	c.require(!kept(after, before), "it lacks that after the restart")
	return before
}

// requireLostInRestart requires that c.server just restarted without a value that it had when it last ran.
func (c *claim) requireLostInRestart(kept stateCheck) (boot *runEvent, before *serverState) {
	boot = c.requireRestart()
	crash := findLast(c.eventsOf(c.server, sim.RecCrash), func(e *runEvent) bool { return e.position < boot.position })
	c.require(crash != nil, "it has crashed")
	return boot, c.requireLostInCrash(kept, crash)
}

// requireNotRestored requires that c.server just restarted and lost a value, although the value was in memory when the
// server last saved its state. The function `kept` tests for the value.
func (c *claim) requireNotRestored(kept stateCheck) {
	boot, before := c.requireLostInRestart(kept)
	saved := c.disk(c.server, boot.position).time
	c.require(slices.ContainsFunc(c.states(c.server, saved, saved), func(s *serverState) bool { return kept(s, before) }),
		"it had that when it last saved")
}

// requireNotSaved requires that c.server has a value in memory at c.time, doesn't save it, and loses it in a crash.
// The function `kept` tests for the value. `seconds` is the time of the crash as the report prints it, such as
// "1.250".
func (c *claim) requireNotSaved(kept stateCheck, seconds string) {
	crashes := filter(c.eventsOf(c.server, sim.RecCrash), func(e *runEvent) bool { return e.T >= c.time })
	c.require(crashes != nil, "it crashes")
	crash := findLast(crashes, func(e *runEvent) bool { return secondsText(e.T) == seconds })
	c.require(crash != nil, "it crashes then: its next crash is at %s s", secondsText(crashes[0].T))

	before := c.requireLostInCrash(kept, crash)
	c.require(!kept(c.disk(c.server, crash.position), before), "its disk lacks that")
	c.require(slices.ContainsFunc(c.states(c.server, c.time, c.time), func(s *serverState) bool { return kept(s, before) }),
		"it has that at that time")
}

func (c *claim) requireWrongSnapshotSent(data string, index int) {
	c.requireRequest(func(m *rpcMessage) bool {
		return m.method == "InstallSnapshot" && m.index() == index && isWrongSnapshot(data, m.snapshot(), index)
	})
}

// isWrongSnapshot reports whether `data` fits the description in `words`, such as "empty data", and is not the
// snapshot that ends at the given log index.
func isWrongSnapshot(words string, data []byte, index int) bool {
	return describesSnapshot(words, data) && snapshotIndex(data) != index
}
