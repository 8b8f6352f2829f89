package acceptance

// This file verifies the sentences in which reports describe mistakes at the interface between Raft and its service.
// sentences_test.go explains the entries of the list.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/internal/sim"
)

// serviceSentences describe mistakes with Start and applyCh, and Go mistakes such as a missing Unlock.
var serviceSentences = []causeSentence{
	{"leader-idle", "leads-without-entry", func(c *claim, server, term, commit int) {
		sent := filter(c.requests(server), func(m *rpcMessage) bool {
			return m.method == "AppendEntries" && m.term() == term
		})
		isAhead := func(m *rpcMessage) bool { return m.commit() == commit && m.index() > commit }
		advances := func(m *rpcMessage) bool { return m.commit() > commit || m.logTerm() == term }
		c.require(c.leaderStatus(server, term) != nil, "it leads that term")
		c.require(slices.ContainsFunc(sent, isAhead), "its log goes beyond its commit index")
		c.require(!slices.ContainsFunc(sent, advances), "it commits no more, and names no entry of its term")
	}},
	{"not-leader", "accepts-command-unelected", func(c *claim, server, term int) {
		// The server's term may change while Start runs. The sentence may therefore name either the term that Start
		// returned or the term of the new log entry.
		c.requireAcceptedCommand(func(call, answer *runEvent) bool {
			return int(answer.Term) == term || slices.Contains(c.currentState().entries, serverEntry{term, commandIn(call)})
		})
		c.require(!c.hasWon(server, term, c.time), "it lacks a majority")
	}},
	{"not-leader", "start-succeeds-unelected", func(c *claim, server, term int) {
		c.requireAcceptedCommand(func(_, answer *runEvent) bool { return int(answer.Term) == term })
		c.require(!c.hasWon(server, term, c.time), "it lacks a majority")
	}},
	{"start-result", "start-returns-wrong-index", func(c *claim, _, index, returned int) {
		inLog := c.currentState().at(index).command
		c.requireAcceptedCommand(func(call, answer *runEvent) bool {
			return commandIn(call) == inLog && int(answer.Index) == returned
		})
		c.require(index != returned, "the indexes differ")
	}},
	{"start-result", "start-returns-wrong-term", func(c *claim, _, returned int, _ string, term int) {
		c.requireAcceptedCommand(func(_, answer *runEvent) bool { return int(answer.Term) == returned })
		c.require(c.currentState().term == term && term != returned, "the server is in that other term")
	}},
	{"start-result", "start-returns", func(c *claim, _, index, term int) {
		c.requireAcceptedCommand(func(_, answer *runEvent) bool { return int(answer.Index) == index && int(answer.Term) == term })
	}},

	{"uncommitted", "applies-uncommitted", func(c *claim, _, index int) {
		c.requireApply(index)
		for _, e := range c.events {
			if e.Kind == sim.RecObserve && e.Status.Role == sim.Leader {
				c.require(!c.mayCommit(e.Node, int(e.Status.Term), index, c.time), "server %d may not commit it", e.Node)
			}
		}
	}},
	{"apply-order", "applies-out-of-order", func(c *claim, _, index, next int) {
		c.requireServiceIndex(next-1, c.requireApply(index).position)
		c.require(index != next, "the entry is out of order")
	}},
	{"apply-order", "applies-old-snapshot", func(c *claim, _, index, before int) {
		c.requireServiceIndex(before, c.requireSnapshotApply(index).position)
		c.require(index < before, "the snapshot is outdated")
	}},
	{"unreadable-snapshot", "restarts-with-unreadable-snapshot", func(c *claim, server int) {
		applied := c.requireEvent(sim.RecApply, "applies an entry", func(*runEvent) bool { return true }).position
		boot := findLast(c.eventsOf(server, sim.RecBoot), func(e *runEvent) bool { return e.position < applied })
		save := findLast(c.eventsOf(server, sim.RecSave), func(e *runEvent) bool { return e.position < boot.position })
		c.require(save != nil && isForeignSnapshot(save.More), "it has saved such a snapshot")
		c.requireServiceIndex(0, applied)
	}},
	{"wrong-snapshot", "applies-wrong-snapshot", func(c *claim, _ int, data snapshotPhrase, index int) {
		c.require(isWrongSnapshot(data, c.requireSnapshotApply(index).Data, index), "the snapshot has that data")
	}},
	{"wrong-command", "applies-other-command", func(c *claim, server, index int) {
		command := commandIn(c.requireApply(index))
		// A snapshot may remove the entry from the log at the instant at which it is applied, so also look at the
		// server's previous state.
		s := findLast(c.states(server, c.time-1, c.time), func(s *serverState) bool { return s.at(index).term != 0 })
		c.require(s != nil && s.at(index).command != command, "its log has another command there")
	}},
	{"wrong-command", "applies-same-command", func(c *claim, server, first, second int) {
		command := commandIn(c.requireApply(second))
		c.require(first != second && slices.ContainsFunc(c.eventsOf(server, sim.RecApply), func(e *runEvent) bool {
			return int(e.Index) == first && commandIn(e) == command
		}), "it has applied the command at the other index")
	}},
	{"wrong-command", "applies-unstarted-command", func(c *claim, _, index int) {
		before := c.events[:c.requireApply(index).position]
		c.require(!slices.ContainsFunc(before, func(e *runEvent) bool { return e.Kind == sim.RecRequest && e.Name == "start" }),
			"nobody has called Start")
	}},

	{"lock-kept", "returns-with-lock", func(c *claim, _ int, function string) {
		// c.stack lists the held locks, then a blank line, then the stack traces of the goroutines.
		locks, goroutines, _ := strings.Cut(c.stack, "\n\n")
		held := regexp.MustCompile(`held for (\d+) us by (\S+\.` + function + `) at (\S+:\d+)`).FindStringSubmatch(locks)
		c.require(held != nil, "the function has taken a lock that is still held")
		age, _ := strconv.Atoi(held[1])
		// The cause has the time of the call of Lock, in which the simulator may delay the goroutine.
		c.require(slices.ContainsFunc(c.dumps, func(t sim.Time) bool {
			delay := t - sim.Time(age)*sim.Microsecond - c.time
			return 0 <= delay && delay < maxDelay
		}), "it takes the lock at that time")

		// The call that took the lock must have returned. The function may still appear in a stack trace, but only if
		// another call of it is waiting at the same Lock statement, or has just released the lock.
		frames := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(held[2]) + `\(.*\n\t(\S+:\d+)`)
		for _, frame := range frames.FindAllStringSubmatch(goroutines, -1) {
			c.require(frame[1] == held[3] || c.followsUnlock(frame[1]), "the function has returned: it is at %s", frame[1])
		}
	}},
	{"locked-twice", "waits-for-own-lock", func(c *claim, _ int, function string) {
		locks, goroutines, _ := strings.Cut(c.stack, "\n\n")
		held := regexp.MustCompile(`held for \d+ us by (\S+\.` + function + `) at (\S+:\d+)`).FindStringSubmatch(locks)
		c.require(held != nil, "the function has taken a lock that is still held")
		waits := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(held[1]) + `\(.*\n\t` + regexp.QuoteMeta(held[2]) + `\b`)
		c.require(waits.MatchString(goroutines), "it is at the same Lock again")
	}},
	{"lower-case-field", "omits-lower-case-field", func(c *claim, _ int, structure, field string) {
		c.require(unicode.IsLower(rune(field[0])), "the name begins with a lower-case letter")
		c.requireEvent(sim.RecPrint, "gets labgob's warning", func(e *runEvent) bool {
			return strings.Contains(string(e.Data), "field "+field+" of "+structure)
		})
	}},
}

// answerTo finds the return that belongs to a call of a method such as Start. The result is nil if the method never
// returns.
func (c *claim) answerTo(call *runEvent) *runEvent {
	return findFirst(c.eventsOf(call.Node, sim.RecRespond), func(e *runEvent) bool { return e.ID == call.ID })
}

// requireAcceptedCommand requires that Start returns isLeader = true (the event's Flag) on c.server at c.time. In
// addition, `match` must return true for that call and its result.
func (c *claim) requireAcceptedCommand(match func(call, answer *runEvent) bool) {
	c.requireEvent(sim.RecRespond, "returns that from Start", func(e *runEvent) bool {
		return e.Flag && c.startOf(e) != nil && match(c.startOf(e), e)
	})
}

func (c *claim) requireApply(index int) *runEvent {
	return c.requireEvent(sim.RecApply, "applies that entry", func(e *runEvent) bool { return int(e.Index) == index })
}

func (c *claim) requireSnapshotApply(index int) *runEvent {
	return c.requireEvent(sim.RecApplySnapshot, "applies that snapshot", func(e *runEvent) bool { return int(e.Index) == index })
}

func (c *claim) requireServiceIndex(index, position int) {
	found := c.serviceIndex(c.server, position)
	c.require(found == index, "the service is at that index: it is at %d", found)
}
