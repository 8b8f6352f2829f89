package repair

// This file changes the messages of the two scripts whose rules no message of a correct server puts to the test.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

const (
	// shortRequest needs a request that most leaders never send, because they send all entries that a follower lacks.
	// Raft allows any number of them, so a follower must not rely on that.
	shortRequest = "short_request"
	// rivalYields needs a vote for a candidate that has lost, to tell whether that server is still a candidate.
	rivalYields = "rival_yields"
)

// changedServers maps the name of a script to the servers that change its messages.
var changedServers = map[string]func(sim.Factory) sim.Factory{
	shortRequest: withoutEntries,
	rivalYields:  withGrantedVotes,
}

// CanRepeat reports whether the failure of t appears again if its run is repeated, for example to record it. A
// repetition has the unchanged messages.
func CanRepeat(t *grader.TestResult) bool { return !IsScript(t) || changedServers[t.Name] == nil }

// withoutEntries returns servers whose AppendEntries requests to server 0 have no entries.
func withoutEntries(create sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		return entryRemover{create(node, incarnation, seed)}
	}
}

type entryRemover struct{ sim.Server }

// Step implements sim.Server.
func (s entryRemover) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	earlier := len(fx)
	fx, deadline := s.Server.Step(now, ev, fx)
	for i := earlier; i < len(fx); i++ {
		if e := &fx[i]; e.Kind == sim.Send && e.To == 0 && e.Msg.Kind == sim.MsgCall {
			e.Msg.Body = asHeartbeat(e.Msg.Body)
		}
	}
	return fx, deadline
}

// asHeartbeat removes the entries from an encoded AppendEntriesArgs. It returns any other request unchanged, including
// one whose fields the learner has renamed.
func asHeartbeat(request []byte) []byte {
	type AppendEntriesArgs struct{ Term, PrevLogIndex, PrevLogTerm, LeaderCommit int }
	var args AppendEntriesArgs
	err := labgob.Unmarshal(request, &args)
	if err != nil || min(args.Term, args.PrevLogIndex, args.PrevLogTerm, args.LeaderCommit) == 0 {
		return request
	}
	heartbeat, _ := labgob.Marshal(args) // integers can always be encoded
	return heartbeat
}

// withGrantedVotes returns servers of which server 1 reads every reply as a vote. The change happens inside that
// server, because the simulation would blame the voter for a second vote on the network.
func withGrantedVotes(create sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		if node == 1 {
			return voteGranter{create(node, incarnation, seed)}
		}
		return create(node, incarnation, seed)
	}
}

type voteGranter struct{ sim.Server }

// Step implements sim.Server.
func (s voteGranter) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if ev.Kind == sim.Receive && ev.Msg.Kind == sim.MsgReply {
		changed := *ev
		changed.Msg.Body = asVote(ev.Msg.Body)
		ev = &changed
	}
	return s.Server.Step(now, ev, fx)
}

// asVote sets VoteGranted in an encoded RequestVoteReply. It returns a reply without a field Term unchanged.
func asVote(encoded []byte) []byte {
	type RequestVoteReply struct {
		Term        int
		VoteGranted bool
	}
	var reply RequestVoteReply
	err := labgob.Unmarshal(encoded, &reply)
	if err != nil || reply.Term == 0 {
		return encoded
	}
	reply.VoteGranted = true
	vote, _ := labgob.Marshal(reply) // these fields can always be encoded
	return vote
}
