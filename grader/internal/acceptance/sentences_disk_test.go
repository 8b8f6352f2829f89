package acceptance

// This file checks that failure reports tell the truth when they describe a mistake with persistence.
// sentences_test.go explains the entries of the list.
//
// An event's `position` is its index in the run. c.disk(server, position) is the last state that the server saved
// before that event.

import (
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// diskSentences describe mistakes in saving and restoring state.
var diskSentences = []causeSentence{
	{"vote-unsaved", "votes-unsaved", func(c *claim, server, candidate, term int) {
		reply := c.requireVoteReply(candidate, true)
		c.require(reply.request.term() == term, "the vote is for that term")
		c.require(!hasVote(candidate, term)(c.disk(server, reply.position), nil), "its disk lacks the vote")
	}},
	{"term-unsaved", "sends-unsaved-term", func(c *claim, server, term int) {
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
	{"vote-forgotten", "saves-without-vote", func(c *claim, server, candidate, term int) {
		vote := c.findVote(server, candidate, term)
		c.require(vote != nil && vote.T <= c.time, "it has given that vote")
		c.requireSave(func(_, now *serverState) bool { return now.term == term && now.vote != candidate })
	}},
	{"entry-unsaved", "confirms-unsaved-entry", func(c *claim, server, index, leader int) {
		reply := c.requireReply(func(m *rpcMessage) bool {
			return m.Peer == leader && m.accepts() && m.request.log().has(index)
		})
		c.require(c.disk(server, reply.position).lacksOnDisk(index, reply.request.log().at(index)),
			"its disk lacks the entry")
	}},
	{"entry-dropped", "removes-saved-entry", func(c *claim, _, index int) {
		old, now := c.requireSave(func(old, now *serverState) bool {
			return old.has(index) && now.lacksOnDisk(index, old.at(index))
		})
		c.requireLeaderHas(now.term, index, old.at(index))
	}},
	{"entry-dropped", "removes-applied-entry", func(c *claim, _, index int) {
		old, _ := c.requireSave(func(old, now *serverState) bool {
			return old.has(index) && now.lacksOnDisk(index, old.at(index))
		})
		c.require(slices.ContainsFunc(c.events, func(e *runEvent) bool {
			return e.Kind == sim.RecApply && e.T <= c.time && commandIn(e) == old.at(index).command
		}), "a server has applied the entry")
	}},
	{"applied-early", "applies-unsaved-entry", func(c *claim, _, index, without, servers int) {
		apply := c.requireApply(index)
		found := c.countServers(func(s int) bool {
			return c.disk(s, apply.position).lacksOnDisk(index, serverEntry{command: commandIn(apply)})
		})
		c.require(found == without && servers == c.servers, "that many lack it: %d of %d do", found, c.servers)
		c.require(!c.isMajority(servers-without), "the others are no majority")
	}},
	{"log-gap", "saves-gap", func(c *claim, _, index int) {
		entry := c.appliedEntry(index)
		c.require(entry.term != 0, "there is such an entry")
		c.requireSave(func(_, now *serverState) bool { return now.lacksOnDisk(index, entry) })
	}},
	{"log-gap", "saves-wrong-snapshot", func(c *claim, _, base int, data snapshotPhrase) {
		c.requireSave(func(_, now *serverState) bool {
			return now.base == base && data.describes(now.snapshot) && snapshotIndex(now.snapshot) < base
		})
	}},

	{"term-lost", "restarts-without-saved+term", func(c *claim, _, term int) {
		c.requireNotRestored(hasTerm(term))
	}},
	{"term-lost", "restarts-without+term", func(c *claim, _, term int) {
		c.requireLostInRestart(hasTerm(term))
	}},
	{"term-lost", "loses-unsaved+term", func(c *claim, _, term int, crash string) {
		c.requireNotSaved(hasTerm(term), crash)
	}},
	{"vote-lost", "restarts-without-saved+vote", func(c *claim, _, candidate, term int) {
		c.requireNotRestored(hasVote(candidate, term))
	}},
	{"vote-lost", "restarts-without+vote", func(c *claim, _, candidate, term int) {
		c.requireLostInRestart(hasVote(candidate, term))
	}},
	{"vote-lost", "loses-unsaved+vote", func(c *claim, _, candidate, term int, crash string) {
		c.requireNotSaved(hasVote(candidate, term), crash)
	}},
	{"entry-lost", "restarts-without-saved+entry", func(c *claim, _, index int) {
		c.requireNotRestored(hasEntry(index))
	}},
	{"entry-lost", "restarts-without+entry", func(c *claim, _, index int) {
		c.requireLostInRestart(hasEntry(index))
	}},
	{"entry-lost", "loses-unsaved+entry", func(c *claim, _, index int, crash string) {
		c.requireNotSaved(hasEntry(index), crash)
	}},
	{"wrong-snapshot", "restarts-without-saved+snapshot-index", func(c *claim, _, index int) {
		c.requireNotRestored(hasSnapshot(index))
	}},
	{"wrong-snapshot", "restarts-without+snapshot-index", func(c *claim, _, index int) {
		c.requireLostInRestart(hasSnapshot(index))
	}},
	{"wrong-snapshot", "loses-unsaved+snapshot-index", func(c *claim, _, index int, crash string) {
		c.requireNotSaved(hasSnapshot(index), crash)
	}},
	{"follower-commit", "restarts-committed", func(c *claim, _ int, variable string, index int) {
		c.requireRestart()
		now := c.currentState()
		c.require(now.number(variable) == index && now.commit == index && now.has(index), "it has committed that entry")
		c.require(!c.committedByLeader(index, now.at(index).term, c.time), "no leader has committed the entry")
	}},

	{"wrong-snapshot", "sends-wrong-snapshot", func(c *claim, _ int, data snapshotPhrase, index int) {
		c.requireWrongSnapshotSent(data, index)
	}},
	{"wrong-snapshot", "sends-wrong-snapshot+restarted-at",
		func(c *claim, server int, data snapshotPhrase, index int, restart string) {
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

func (c *claim) requireWrongSnapshotSent(data snapshotPhrase, index int) {
	c.requireRequest(func(m *rpcMessage) bool {
		return m.method == "InstallSnapshot" && m.index() == index && isWrongSnapshot(data, m.snapshot(), index)
	})
}

// A snapshotPhrase is the part of a sentence that describes the bytes of a snapshot, such as "empty data".
type snapshotPhrase sentence.Sentence

// snapshotChecks holds the check of each snapshotPhrase, by its ID.
var snapshotChecks = map[string]func(p snapshotPhrase, data []byte) bool{
	"empty-data":   func(_ snapshotPhrase, data []byte) bool { return len(data) == 0 },
	"foreign-data": func(_ snapshotPhrase, data []byte) bool { return isForeignSnapshot(data) },
	"data-for-index": func(p snapshotPhrase, data []byte) bool {
		digest, err := wire.ParseDigest(data)
		return len(data) > 0 && err == nil && fmt.Sprint(p.Args...) == fmt.Sprint(digest.Index)
	},
}

func (p snapshotPhrase) describes(data []byte) bool { return snapshotChecks[p.ID](p, data) }

// isForeignSnapshot reports whether a snapshot has bytes that the test's service can't have produced.
func isForeignSnapshot(data []byte) bool {
	_, err := wire.ParseDigest(data)
	return len(data) > 0 && err != nil
}

// isWrongSnapshot reports whether `data` fits the phrase, and is not the snapshot that ends at the given log index.
func isWrongSnapshot(p snapshotPhrase, data []byte, index int) bool {
	return p.describes(data) && snapshotIndex(data) != index
}
