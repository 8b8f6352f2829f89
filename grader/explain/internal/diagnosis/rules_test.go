package diagnosis

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// either returns its second argument if isWrong is true, and its third argument otherwise.
func either[T any](isWrong bool, wrong, right T) T {
	if isWrong {
		return wrong
	}
	return right
}

// ruleCases lists scenarios for the diagnosis rules. Every scenario has three servers, and starts after server 0 has
// won term 1 with the vote of server 2. It is played twice. If `wrong` is true, a server makes the mistake, and the
// rule must report it. Otherwise the rule must report nothing. The sentences are in testdata/golden.
//
// script_test.go defines the actions. The most common ones are:
//
//	s.set(server, change)                    changes a server's variables
//	s.send(from, to, args)                   sends a request without delivering it
//	s.call(from, to, args, change, success)  runs a whole RPC, whose handler makes the change
//	s.becomeCandidate(server, term)          starts an election, and returns the RequestVote arguments
//	s.elect(candidate, voter, term)          runs a successful election
//	s.start(server, 0)                       appends a command to the server's log
//	s.replicate(leader, follower)            copies the leader's log to the follower
//	s.commit(server, index)                  sets the commit index
//	s.agree()                                commits and applies one more entry on all servers
//	s.wait(ms)                               lets time pass
var ruleCases = []struct {
	rule *rule
	play func(s *script, wrong bool)
}{
	{termFalls, func(s *script, wrong bool) {
		s.set(2, func(v *variables) { v.term = either[int64](wrong, 0, 2) })
	}},
	{termUnsaved, func(s *script, wrong bool) {
		q := s.send(0, 1, appendArgs{Term: 1})
		s.deliver(q)
		either(wrong, s.set, s.setAndSave)(1, votesFor(-1, 1))
		s.reply(q, answer{1, true})
	}},
	{stepsDown, func(s *script, wrong bool) {
		s.set(0, func(v *variables) { v.role, v.term = follower, either[int64](wrong, 1, 2) })
	}},
	{oldRequest, func(s *script, wrong bool) {
		s.becomeCandidate(1, 2)
		s.call(0, 1, appendArgs{Term: 1}, nil, wrong)
	}},
	{termIgnored, func(s *script, wrong bool) {
		s.call(0, 1, appendArgs{Term: 1}, either(wrong, nil, votesFor(-1, 1)), true)
	}},
	{termIgnored, func(s *script, wrong bool) {
		s.becomeCandidate(1, 2)
		late := s.send(0, 1, appendArgs{Term: 1})
		s.call(0, 1, appendArgs{Term: 1}, nil, false)
		s.set(0, either(wrong, func(*variables) {}, votesFor(-1, 2)))
		s.wait(100)
		s.deliver(s.handle(late, nil, false))
	}},
	{notElected, func(s *script, wrong bool) {
		s.call(1, 2, s.becomeCandidate(1, 2), votesFor(1, 2), !wrong)
		s.becomeLeader(1)
	}},
	{notElected, func(s *script, wrong bool) {
		s.set(0, func(v *variables) { v.term, v.role = 2, either[int64](wrong, leader, follower) })
		s.reportStatus(0)
	}},
	{notElected, func(s *script, wrong bool) {
		s.restart(0, func(v *variables) { v.role = either[int64](wrong, leader, follower) })
	}},
	{notElected, func(s *script, wrong bool) {
		s.becomeCandidate(1, 2)
		if !wrong { // an unknown RPC might be a vote request, so the election might be valid
			s.send(1, 2, struct{ Round int }{2})
		}
		s.becomeLeader(1)
	}},
	{oldVote, func(s *script, wrong bool) {
		vote := s.handle(s.send(1, 2, s.becomeCandidate(1, 2)), votesFor(1, 2), true)
		if wrong {
			s.becomeCandidate(1, 3)
		}
		s.deliver(vote)
		s.becomeLeader(1)
	}},
	{notLeader, func(s *script, wrong bool) {
		s.send(either(wrong, 1, 0), 2, appendArgs{Term: 1})
	}},
	{notLeader, func(s *script, wrong bool) {
		s.start(either(wrong, 2, 0), 0)
	}},
	{notLeader, func(s *script, wrong bool) {
		id, index := s.callStart(0)
		s.setAndSave(0, func(v *variables) { v.role, v.term = follower, 2 })
		s.add(sim.Record{Kind: sim.RecRespond, Node: 0, ID: id, Flag: true, Index: uint64(index), Term: either[uint64](wrong, 2, 1)})
	}},

	{votesIgnored, func(s *script, wrong bool) {
		s.call(1, 2, s.becomeCandidate(1, 2), votesFor(1, 2), true)
		if !wrong { // AppendEntries proves that the server leads, even if GetState never shows it
			s.send(1, 2, appendArgs{Term: 2})
		}
		s.wait(100)
	}},
	{voteForOldLog, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, either(wrong, 2, 1))
		s.elect(1, 2, 2)
	}},
	{voteRefused, func(s *script, wrong bool) {
		if !wrong {
			s.becomeCandidate(2, 2)
		}
		s.call(1, 2, s.becomeCandidate(1, 2), nil, false)
	}},
	{secondVote, func(s *script, wrong bool) {
		s.elect(1, 2, either[int64](wrong, 1, 2))
	}},
	{voteForgotten, func(s *script, wrong bool) {
		s.setAndSave(2, votesFor(-1, either[int64](wrong, 1, 2)))
		s.elect(1, 2, either[int64](wrong, 1, 2))
	}},
	{voteUnsaved, func(s *script, wrong bool) {
		rival := s.becomeCandidate(0, 2)
		q := s.send(1, 2, s.becomeCandidate(1, 2))
		s.deliver(q)
		either(wrong, s.set, s.setAndSave)(2, votesFor(1, 2))
		s.reply(q, answer{2, true})
		s.restart(2, nil)
		s.call(0, 2, rival, either(wrong, votesFor(0, 2), nil), wrong)
	}},

	{earlyElection, func(s *script, wrong bool) {
		s.replicate(0, 2)
		s.wait(either(wrong, 40, 400))
		s.send(2, 1, s.becomeCandidate(2, 2))
	}},
	{leaderStands, func(s *script, wrong bool) {
		s.replicate(0, 2)
		s.wait(either(wrong, 40, 200))
		s.send(0, 1, s.becomeCandidate(0, 2))
	}},
	{leaderStands, func(s *script, wrong bool) {
		s.replicate(0, 2)
		// Only a vote request proves that the leader started an election. Its variables would look the same if it had
		// merely stepped down and kept its old votedFor.
		args := s.becomeCandidate(0, 2)
		if wrong {
			s.send(0, 1, args)
		}
	}},
	{notAsked, func(s *script, wrong bool) {
		args := s.becomeCandidate(1, 2)
		s.send(1, 2, args)
		s.send(1, either(wrong, 2, 0), args)
		s.wait(400)
		s.send(1, 2, s.becomeCandidate(1, 3))
	}},
	// A vote request counts even if the candidate sends it before the trace shows the new term.
	{notAsked, func(s *script, wrong bool) {
		s.send(1, either(wrong, 2, 0), voteArgs{Term: 2})
		s.send(1, 2, s.becomeCandidate(1, 2))
		s.wait(400)
		s.send(1, 2, s.becomeCandidate(1, 3))
	}},
	{splitVotes, func(s *script, wrong bool) {
		s.campaignTwice(either(wrong, 1, 100), true)
	}},
	// Candidates that can't reach each other don't split the vote, even if they time out together.
	{splitVotes, func(s *script, wrong bool) {
		s.campaignTwice(1, wrong)
	}},
	{silentLeader, func(s *script, wrong bool) {
		s.wait(400)
		if !wrong {
			s.send(0, 1, appendArgs{Term: 1})
		}
		s.send(1, 2, s.becomeCandidate(1, 2))
	}},
	{noElection, func(s *script, wrong bool) {
		s.wait(either(wrong, 2999, 1000))
	}},

	{termLost, func(s *script, wrong bool) {
		s.restart(2, either(wrong, func(v *variables) { v.term = 0 }, nil))
	}},
	{voteLost, func(s *script, wrong bool) {
		s.restart(2, either(wrong, votesFor(-1, 1), nil))
		s.call(1, 2, s.becomeCandidate(1, 1), either(wrong, votesFor(1, 1), nil), wrong)
	}},
	{entryLost, func(s *script, wrong bool) {
		s.agree()
		s.restart(1, either(wrong, func(v *variables) { v.log = nil }, nil))
	}},
	{entryUnsaved, func(s *script, wrong bool) {
		s.start(0, 0)
		q := s.send(0, 2, appendArgs{Term: 1, Entries: entries(1, 1)})
		s.deliver(q)
		either(wrong, s.set, s.setAndSave)(2, func(v *variables) { v.log = []int64{1} })
		s.reply(q, answer{1, true})
		s.restart(2, nil)
	}},
	{logGap, func(s *script, wrong bool) {
		s.agree()
		s.compact(1, 1)
		s.save(1, either(wrong, nil, snapshotOf(1)))
		s.restart(1, nil)
	}},
	{oldSnapshot, func(s *script, wrong bool) {
		s.agree()
		s.agree()
		s.compact(1, either[int64](wrong, 2, 1))
		s.setAndSave(1, func(v *variables) { v.base, v.log = 1, []int64{1} })
	}},
	{wrongSnapshot, func(s *script, wrong bool) {
		s.agree()
		s.send(0, 1, snapshotArgs{1, 1, 1, snapshotOf(either[int64](wrong, 2, 1))})
	}},
	{wrongSnapshot, func(s *script, wrong bool) {
		s.add(sim.Record{Kind: sim.RecApplySnapshot, Node: 1, Index: 1, Data: either(wrong, nil, snapshotOf(1))})
		s.violate()
	}},
	{unreadableSnapshot, func(s *script, wrong bool) {
		s.agree()
		s.save(1, append(either(wrong, []byte{1}, nil), snapshotOf(1)...))
		s.restart(1, nil)
		s.apply(1, 2, 7)
		s.violate()
	}},

	{entryDropped, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.call(0, 1, appendArgs{Term: 1}, either(wrong, func(v *variables) { v.log = nil }, nil), true)
	}},
	{wrongEntry, func(s *script, wrong bool) {
		s.setAndSave(0, func(v *variables) { v.log = []int64{either[int64](wrong, 7, 1)} })
	}},
	{wrongEntry, func(s *script, wrong bool) {
		s.start(0, 0)
		s.call(0, 2, appendArgs{Term: 1, Entries: entries(1, 1)}, nil, wrong)
	}},
	{tailKept, func(s *script, wrong bool) {
		s.start(0, 0)
		s.start(0, 0)
		s.elect(1, 2, 2)
		s.start(1, 0)
		s.call(1, 0, appendArgs{Term: 2, Entries: entries(1, 2)}, func(v *variables) {
			votesFor(-1, 2)(v)
			v.log = either(wrong, []int64{2, 1}, []int64{2})
		}, true)
	}},
	{noMatch, func(s *script, wrong bool) {
		s.start(0, 0)
		s.start(0, 0)
		s.call(0, 2, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, Entries: entries(2, 1)}, nil, wrong)
	}},
	{leaderRefused, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, either(wrong, 2, 1))
		s.call(0, 2, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1}, nil, false)
	}},
	// A leader that refuses an AppendEntries from itself is not reported.
	{leaderRefused, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 2)
		s.call(0, either(wrong, 2, 0), appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1}, nil, false)
	}},

	{wrongRequest, func(s *script, wrong bool) {
		s.start(0, 0)
		s.send(0, 2, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: either[int64](wrong, 5, 1)})
	}},
	{wrongRequest, func(s *script, wrong bool) {
		s.start(0, 0)
		s.send(0, 2, appendArgs{Term: 1, LeaderCommit: either[int64](wrong, 1, 0)})
	}},
	{matchTooHigh, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, either(wrong, 1, 2))
		s.set(0, func(v *variables) { v.match[2] = 1 })
	}},
	{oldReply, func(s *script, wrong bool) {
		s.start(0, 0)
		old := s.handle(s.send(0, 1, appendArgs{Term: 1}), votesFor(-1, 1), true)
		s.elect(0, 2, 2)
		s.deliver(old)
		s.set(0, func(v *variables) { v.match[1] = either[int64](wrong, 1, 0) })
	}},
	{leaderCommit, func(s *script, wrong bool) {
		s.start(0, 0)
		if !wrong {
			s.replicate(0, 1)
		}
		s.commit(0, 1)
	}},
	{leaderCommit, func(s *script, wrong bool) {
		s.start(0, 0)
		s.elect(0, 2, 2)
		if !wrong {
			s.start(0, 0)
		}
		s.replicate(0, 1)
		s.commit(0, 1)
	}},
	{followerCommit, func(s *script, wrong bool) {
		s.start(0, 0)
		// Committing an entry of the current term is safe once two of the three servers have it. So the follower's
		// commit is a mistake only if a new term has begun.
		if wrong {
			s.elect(0, 2, 2)
		}
		s.replicate(0, 1)
		s.commit(1, 1)
	}},

	{notSent, func(s *script, wrong bool) {
		s.start(0, 0)
		for range either(wrong, 13, 12) {
			s.call(0, 2, appendArgs{Term: 1}, nil, true)
		}
	}},
	{slowBackUp, func(s *script, wrong bool) {
		for i := range int64(13) {
			s.call(0, 2, appendArgs{Term: 1, PrevLogIndex: 50 - i*either[int64](wrong, 1, 2), PrevLogTerm: 1}, nil, false)
		}
	}},
	{sameRequest, func(s *script, wrong bool) {
		for range either(wrong, 7, 6) {
			s.call(0, 2, appendArgs{Term: 1, PrevLogIndex: 3, PrevLogTerm: 1}, nil, false)
		}
	}},
	{sentAgain, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.wait(either(wrong, 100, 0))
		s.replicate(0, 1)
	}},
	{notCommitted, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.commit(0, either[int64](wrong, 0, 1))
		s.wait(100)
	}},
	{notCommitted, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.wait(2000)
		s.start(0, 0)
		s.commit(0, 1)
		s.wait(either(wrong, 100, 6000))
	}},

	{noReturn, func(s *script, wrong bool) {
		id, _ := s.callStart(0)
		if !wrong {
			s.add(sim.Record{Kind: sim.RecRespond, ID: id})
		}
		s.wait(100)
	}},
	{startResult, func(s *script, wrong bool) {
		s.start(0, either[int64](wrong, -1, 0))
	}},
	{uncommitted, func(s *script, wrong bool) {
		s.start(0, 0)
		s.apply(0, 1, commandAt(1, 1))
		if wrong {
			s.violate()
		}
	}},
	{applyOrder, func(s *script, wrong bool) {
		s.agree()
		s.apply(0, either[int64](wrong, 3, 2), 7)
		s.violate()
	}},
	{wrongCommand, func(s *script, wrong bool) {
		s.start(0, 0)
		s.apply(0, 1, either(wrong, 7, commandAt(1, 1)))
		s.violate()
	}},
	{commitIgnored, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.commit(0, 1)
		heartbeat := appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, LeaderCommit: 1}
		s.call(0, 1, heartbeat, either(wrong, nil, func(v *variables) { v.commit = 1 }), true)
		s.wait(1000)
	}},
	{notApplied, func(s *script, wrong bool) {
		s.start(0, 0)
		s.replicate(0, 1)
		s.commit(0, 1)
		s.send(0, 1, appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, LeaderCommit: 1})
		if !wrong {
			s.apply(0, 1, commandAt(1, 1))
		}
		s.wait(1000)
	}},
}

func afterElection(play func(*script)) *script {
	s := newScript()
	s.elect(0, 2, 1)
	play(s)
	return s
}

// reportedSentences applies the diagnosis rules to a run, and returns their messages, except for mistakes that did no
// damage. If `only` is not nil, it returns only the messages of that rule.
func reportedSentences(r *replay, only *rule) (said []sentence.Sentence) {
	r.play()
	for _, f := range r.findings {
		if (only == nil || f.rule == only) && !r.isHarmless(f) {
			f.lines() // must not panic on a trace without executed statements
			said = append(said, f.message)
		}
	}
	return said
}

// reportedText returns the English text of reportedSentences, one on each line.
func reportedText(r *replay, only *rule) string {
	var said []string
	for _, s := range reportedSentences(r, only) {
		said = append(said, s.Text.En)
	}
	return strings.Join(said, "\n")
}

// reportedMessages is like reportedSentences, but returns the data of each message, such as "lowers-term(1, 3, 2)".
func reportedMessages(r *replay, only *rule) (said []string) {
	for _, s := range reportedSentences(r, only) {
		said = append(said, s.Data())
	}
	return said
}

func TestRules(t *testing.T) {
	known := scriptRoles()
	for _, c := range ruleCases {
		t.Run(c.rule.name, func(t *testing.T) {
			for _, wrong := range []bool{true, false} {
				s := afterElection(func(s *script) { c.play(s, wrong) })
				said := reportedMessages(newReplay(s.Trace(), known, nil, replayRules), c.rule)
				if wrong && said == nil {
					t.Error("the rule reports nothing")
				}
				if !wrong && said != nil {
					t.Errorf("without the mistake, got %q", said)
				}
			}
		})
	}
}

// A server may save new values before it assigns them to its variables. If it loses them, it has restored them wrongly.
func TestRulesAboutSavingBelieveTheDisk(t *testing.T) {
	for _, c := range []struct {
		rule *rule
		lose func(*variables)
		want []string
	}{
		{termUnsaved, nil, nil},
		{termLost, votesFor(-1, 0), []string{"restarts-without-saved(2, term(5))"}},
		{voteLost, votesFor(-1, 5), []string{"restarts-without-saved(2, vote(0, 5))"}},
	} {
		s := afterElection(func(s *script) {
			q := s.send(0, 2, s.becomeCandidate(0, 5))
			s.deliver(q)
			s.saveAndSet(2, votesFor(0, 5))
			s.reply(q, answer{5, true})
			s.restart(2, c.lose)
			s.call(1, 2, s.becomeCandidate(1, 5), votesFor(1, 5), true)
		})
		if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), c.rule); !slices.Equal(said, c.want) {
			t.Errorf("%s: got %q, want %q", c.rule.name, said, c.want)
		}
	}

	s := afterElection(func(s *script) {
		s.start(0, 0)
		q := s.send(0, 2, appendArgs{Term: 1, Entries: entries(1, 1)})
		s.deliver(q)
		s.saveAndSet(2, func(v *variables) { v.log = []int64{1} })
		s.reply(q, answer{1, true})
		s.restart(2, func(v *variables) { v.log = nil })
	})
	said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), entryLost)
	if want := "restarts-without-saved(2, entry(1))"; !slices.Contains(said, want) {
		t.Errorf("got %q, want %q", said, want)
	}
}

// Some programs mark a heartbeat with an entry that the follower is not meant to store.
func TestAPlaceholderInAHeartbeatIsNoEntry(t *testing.T) {
	for _, term := range []int64{-1, 0, 1} {
		s := afterElection(func(s *script) {
			s.agree()
			heartbeat := appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, LeaderCommit: 1, Entries: []entry{{Term: term}}}
			for range 3 {
				s.call(0, 1, heartbeat, nil, true)
				s.call(0, 2, heartbeat, nil, true)
				s.wait(100)
			}
		})
		if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), nil); said != nil {
			t.Errorf("with a placeholder of term %d: got %q, want no finding", term, said)
		}
	}
}

// Snapshot cuts the log, and then moves its base. In between, the log seems to have lost its last entries.
func TestAChangeThatAPanicInterruptsIsNotJudged(t *testing.T) {
	const readsLog = 4 // a line of the script's source
	cutLog := func(s *script) { s.set(1, func(v *variables) { v.log = v.log[1:] }) }
	panics := func(s *script) { s.Execute(1, "raft.go", readsLog) }

	for want, steps := range map[*rule][]func(*script){
		stopped:      {panics, cutLog}, // a trace lists the statements of a basic block before its writes
		entryDropped: {cutLog, panics},
	} {
		s := afterElection(func(s *script) {
			s.agree()
			s.agree()
			for _, step := range steps {
				step(s)
			}
		})
		stop := newCause(stopped, grader.CauseStop, s.now, 1)
		stop.Lines = []grader.CauseLine{{File: "raft.go", Line: readsLog}}
		if got := BadIndex(s.Trace(), scriptRoles(), nil, stop.Stored()); got.Rule != want.name {
			t.Errorf("got the rule %s (%v), want %s", got.Rule, got.What, want.name)
		}
	}
}

func TestAGapOnDiskExplainsAPanicOnlyAfterARestart(t *testing.T) {
	const readsLog = 4 // a line of the script's source
	for want, restarting := range map[*rule]int{logGap: 1, stopped: 2} {
		s := afterElection(func(s *script) {
			s.agree()
			s.compact(1, 1)
			s.save(1, nil)
			s.restart(restarting, nil)
			s.Execute(1, "raft.go", readsLog)
			s.add(sim.Record{Kind: sim.RecFault, Node: 1, Name: sim.FaultPanic})
		})
		stop := newCause(stopped, grader.CauseStop, s.now, 1)
		stop.Lines = []grader.CauseLine{{File: "raft.go", Line: readsLog}}
		if got := BadIndex(s.Trace(), scriptRoles(), nil, stop.Stored()); got.Rule != want.name {
			t.Errorf("server %d restarts: got the rule %s (%v), want %s", restarting, got.Rule, got.What, want.name)
		}
	}
}

func TestARefusedSnapshotGetsNoHintToBackUp(t *testing.T) {
	s := afterElection(func(s *script) {
		s.agree()
		for range 2 * manyRepeats {
			s.call(0, 2, snapshotArgs{1, 1, 1, snapshotOf(1)}, nil, false)
		}
	})
	r := newReplay(s.Trace(), scriptRoles(), nil, []*rule{sameRequest})
	r.play()
	if len(r.findings) != 1 {
		t.Fatalf("got %d findings, want 1", len(r.findings))
	}
	if got := r.findings[0].hint; got != hintRefusedSnapshot {
		t.Errorf("got the hint %q, want %q", got.En, hintRefusedSnapshot.En)
	}
}

// saveAndSet is like setAndSave, but the trace shows the save before the assignments.
func (s *script) saveAndSet(n int, change func(*variables)) {
	change(&s.vars[n])
	s.save(n, nil)
	s.set(n, change)
}

func TestSentencesOfRules(t *testing.T) {
	g, known := golden.NewTranscript(t), scriptRoles()
	for _, c := range ruleCases {
		trace := afterElection(func(s *script) { c.play(s, true) }).Trace()
		g.Add(c.rule.name, reportedText(newReplay(trace, known, nil, replayRules), c.rule))
	}
}

func TestEveryRuleHasACase(t *testing.T) {
	// Two rules need no entry in ruleCases. timerRestarted examines executed statements, which these handwritten
	// traces lack. appliedEarly is covered by TestWithoutRolesOnlyRecordsCount.
	tested := []*rule{timerRestarted, appliedEarly}
	for _, c := range ruleCases {
		tested = append(tested, c.rule)
	}

	for _, r := range replayRules {
		if !slices.Contains(tested, r) || (r.hint.IsZero() && !r.isStall()) {
			t.Errorf("the rule %s needs a hint, and a case in ruleCases", r.name)
		}
	}
}

func TestCorrectRunConfirmsAllRolesAndBreaksNoRule(t *testing.T) {
	known := scriptRoles()
	known.Named.Next, known.Named.Applied = "nextIndex[]", "lastApplied" // the scripted servers have neither
	if gaps := known.DescribeUnrecognized(); gaps != nil || !known.Complete() {
		t.Errorf("the roles are incomplete: %v", gaps)
	}
	if said := reportedMessages(newReplay(correctRun(), known, nil, replayRules), nil); said != nil {
		t.Errorf("got %q", said)
	}
}

// If it is unknown which variables hold the term, the log and so on, the rules see only the simulator's events, such
// as messages and saves. They miss the decreasing term of server 2, but still detect that server 0 applies an entry
// too early.
func TestWithoutRolesOnlyRecordsCount(t *testing.T) {
	s := afterElection(func(s *script) {
		s.set(2, func(v *variables) { v.term = 0 })
		s.start(0, 0)
		s.commit(0, 1)
		s.apply(0, 1, commandAt(1, 1))
	})

	unknown := new(roles.Roles)
	r := newReplay(s.Trace(), unknown, nil, replayRules)
	if said := reportedMessages(r, nil); len(said) != 1 || r.findings[0].rule != appliedEarly {
		t.Errorf("got %q, want only the early apply", said)
	}
	if len(unknown.DescribeUnrecognized()) == 0 {
		t.Error("nothing says that the variables were not checked")
	}
}

// A server may win an election within the millisecond in which it starts.
func TestFastElectionAfterRestartIsNoWrongStep(t *testing.T) {
	s := afterElection(func(s *script) {
		s.restart(1, nil)
		s.frozen = true // stops the clock
		s.elect(1, 2, 2)
	})

	if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), notElected); said != nil {
		t.Errorf("got %q", said)
	}
}

func TestTitleSaysWhetherAStepIsLinkedToTheFailure(t *testing.T) {
	fallsOn2 := func(s *script) { s.set(2, func(v *variables) { v.term = 0 }) }
	votesTwice := func(s *script) {
		s.call(1, 2, s.becomeCandidate(1, 2), votesFor(1, 2), true)
		s.handle(s.send(0, 2, s.becomeCandidate(0, 2)), votesFor(0, 2), true) // the reply is lost
	}

	for name, c := range map[string]struct {
		play    func(*script)
		symptom Symptom // the violated property, and the failing server or -1
		rule    *rule
		sure    bool // whether the mistake must be reported as the cause of the failure
	}{
		"a term on the failing server": {fallsOn2, Symptom{check.TermMonotonicity, 2}, termFalls, true},
		"a term on another server":     {fallsOn2, Symptom{check.TermMonotonicity, 1}, termFalls, false},
		"a second leader":              {func(s *script) { s.elect(1, 2, 1) }, Symptom{check.ElectionSafety, 1}, secondVote, true},
		"a vote that elects nobody":    {votesTwice, Symptom{check.StateMachineSafety, 1}, secondVote, false},
		"a linked step after an unlinked one": {func(s *script) {
			votesTwice(s)
			s.becomeLeader(1)
			s.start(1, 0)
			s.commit(1, 1)
		}, Symptom{check.StateMachineSafety, 1}, leaderCommit, true},
		"a step just before a stall": {fallsOn2, Symptom{check.LeaderStability, -1}, termFalls, false},
		"a step long before a stall": {func(s *script) {
			fallsOn2(s)
			s.set(0, votesFor(-1, 2))
			s.wait(6000)
		}, Symptom{check.LeaderStability, -1}, termFalls, false},
	} {
		got := Find(afterElection(c.play).Trace(), scriptRoles(), nil, c.symptom)
		if got == nil {
			t.Errorf("%s: got no cause, want one with the rule %q", name, c.rule.name)
			continue
		}
		if got.Rule != c.rule.name {
			t.Errorf("%s: Rule = %q, want %q", name, got.Rule, c.rule.name)
		}
		if want := either(c.sure, grader.CauseWrong, grader.CauseUnrelated); got.Kind != want {
			t.Errorf("%s: Kind = %q, want %q", name, got.Kind, want)
		}
	}
}

func TestCauseIsTheStepThatLedToTheViolation(t *testing.T) {
	countOldVote := func(s *script, n, voter int, term int64) {
		vote := s.handle(s.send(n, voter, s.becomeCandidate(n, term-1)), votesFor(n, term-1), true)
		s.becomeCandidate(n, term)
		s.deliver(vote)
		s.becomeLeader(n)
	}
	lowerTerm := func(s *script, n int, term int64) { s.set(n, func(v *variables) { v.term = term }) }

	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name    string
		play    func(*script)
		symptom Symptom
	}{
		{"the same mistake in an earlier election", func(s *script) {
			countOldVote(s, 2, 1, 3)
			countOldVote(s, 1, 2, 7)
			s.elect(0, 2, 7)
		}, Symptom{check.ElectionSafety, 0}},
		{"a lower term that erases a vote", func(s *script) {
			lowerTerm(s, 2, 0)
			s.elect(0, 2, 5)
			lowerTerm(s, 2, 4)
			s.elect(1, 2, 5)
		}, Symptom{check.ElectionSafety, 1}},
		{"a mistake before the entry's term", func(s *script) {
			lowerTerm(s, 2, 0)
			s.elect(1, 0, 2)
			s.start(1, 0)
			s.commit(1, 1)
			s.apply(1, 1, commandAt(1, 2))
			s.violate()
		}, Symptom{check.CommitWithoutMajority, 1}},
		{"a mistake at a lower index", func(s *script) {
			s.start(0, 0)
			s.commit(0, 1)
			s.replicate(0, 1)
			s.apply(0, 1, commandAt(1, 1))
			s.start(0, 0)
			s.commit(0, 2)
			s.apply(0, 2, commandAt(2, 1))
			s.violate()
		}, Symptom{check.CommitWithoutMajority, 0}},
	} {
		got := Find(afterElection(c.play).Trace(), scriptRoles(), nil, c.symptom)
		if got == nil || got.Kind != grader.CauseWrong {
			t.Fatalf("%s: got %+v, want a wrong step", c.name, got)
		}
		g.Add(c.name, got.What.En)
	}
}

// Users can load any trace file, so its records may be in an order that no real run produces.
func TestDamagedRunsCauseNoPanic(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, c := range ruleCases {
		whole := afterElection(func(s *script) { c.play(s, true) }).Trace()
		// Each damaged copy of the trace lacks about a tenth of the records, and has wrong fields in some others.
		for range 20 {
			rec := exectrace.NewRecorder(exectrace.Parse(nil), 3, sim.Never, 1_000_000)
			for at := range whole.Marks {
				if whole.Record(at) == nil || random.IntN(10) == 0 {
					continue
				}

				r := *whole.Record(at)
				switch random.IntN(30) {
				case 0:
					r.Node = random.IntN(5) - 1
				case 1:
					r.Peer = random.IntN(5) - 1
				case 2:
					r.Kind = sim.RecordKind(random.IntN(int(sim.RecCrash) + 1))
				case 3:
					r.ID, r.Call = r.Call, r.ID
				}
				rec.Watch(&r)
			}

			for _, p := range []check.Property{check.ElectionSafety, check.StateMachineSafety, check.Agreement} {
				Find(rec.Trace(), roles.Infer([]*exectrace.Trace{rec.Trace()}, nil), nil, Symptom{p, 0})
			}
		}
	}
}

// A goroutine may be paused between checking its role and building a request. Its term is then wrong however old it is.
func TestRequestInAnotherLeadersTermIsFoundAfterALongPause(t *testing.T) {
	s := afterElection(func(s *script) {
		s.add(sim.Record{Kind: sim.RecNote, Node: 0, Name: wire.NoteHold})
		s.elect(1, 2, 2)
		s.send(0, 2, appendArgs{Term: 2})
	})
	if said := reportedMessages(newReplay(s.Trace(), scriptRoles(), nil, replayRules), notLeader); len(said) != 1 {
		t.Errorf("got %q", said)
	}
}

func TestMiscountSuggestsTheHistoryOfMatchIndex(t *testing.T) {
	s := afterElection(func(s *script) {
		s.start(0, 0)
		s.set(0, func(v *variables) { v.match[2] = 1 })
		s.commit(0, 1)
	})
	known := scriptRoles()
	got := Find(s.Trace(), known, nil, Symptom{check.CommitWithoutMajority, 0})
	if got == nil {
		t.Fatalf("got no cause, want one with the rule %q", matchTooHigh.name)
	}
	if got.Rule != matchTooHigh.name {
		t.Errorf("Rule = %q, want %q", got.Rule, matchTooHigh.name)
	}
	if got.Variable == "" {
		t.Error("Variable is empty, want the name of matchIndex")
	}
	if want := string(known.Match.List()); got.Variable != want {
		t.Errorf("Variable = %q, want %q", got.Variable, want)
	}
}
