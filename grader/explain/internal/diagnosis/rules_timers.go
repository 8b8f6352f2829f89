package diagnosis

// This file contains the diagnosis rules about election timeouts and heartbeats.
// rule.go explains how a rule works.
//
// r.Vote and r.Role are the names of the student's variables, or "" if they are unknown. Values such as r.now and
// c.Arrived are indexes into the trace, and r.age returns the milliseconds since such an index.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
)

// Durations in milliseconds.
const (
	messageDelay    = 30   // about as long as a message takes
	shortestTimeout = 150  // the shortest election timeout in the Raft paper
	longSilence     = 300  // three heartbeats
	longWait        = 1000 // longer than a server needs to react to a message
	longestTimeout  = 2500 // half of the time that the lab allows for an election
)

// timerRestarted detects a server that resets its election timer when it refuses a candidate with an older log.
var timerRestarted = &rule{
	name: "timer-restarted", topics: leaderless, minCount: 10,
	title: title{en: "Refusing a vote resets the election timer", zh: "拒绝投票时重置了选举计时器"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		comparison := r.compareLogs(c)
		if comparison == nil || !comparison.older || !c.Refused() {
			return
		}

		// Don't report a leader that steps down, because it has to start its election timer.
		if reset := r.findTimerReset(s.id, c.Arrived, c.Answered); reset >= 0 && !comparison.before.leads {
			r.report(s, r.now, func() []Line { return r.showAction(reset) }, "refusal-resets-timer",
				"Server %d refuses server %d, whose log is older, but it restarts its own timer.",
				"服务器 %d 拒绝了日志更旧的服务器 %d，却重置了自己的计时器。", c.From,
			).marking(r.markTimerReset(c)).isHarmless = never
		}
	},
}

// earlyElection detects a follower that starts an election shortly after a heartbeat.
var earlyElection = &rule{
	name: "early-election", topics: unstable,
	title: title{en: "A follower starts an election despite heartbeats", zh: "跟随者收到心跳后仍然发起选举"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		h := s.heartbeat
		if h == nil || h.term() != c.term()-1 {
			return
		}

		// An election in the same millisecond as the heartbeat proves nothing: the timer may have fired just before
		// the heartbeat arrived.
		if age := r.age(h.Answered); 0 < age && age < shortestTimeout {
			r.report(s, r.now, r.blameEarlyTimeout(h, c), "campaigns-early",
				"Server %d starts an election %d ms after it has answered its leader's %s.",
				"服务器 %d 回复领导者的 %[3]s 之后仅 %[2]d ms 就发起了选举。", age, h.Method,
			).marking(func() *place.Place { return r.placeChange(s.id, r.Term, allElements, c.Sent) })
		}
	},
}

// leaderStands detects a leader that starts an election although a majority still replies to it.
var leaderStands = &rule{
	name: "leader-stands", topics: unstable, hint: hintLeaderTimer,
	title: titleLeaderStands,
	onChange: func(r ruleContext, s *server, old state) {
		isCandidate := r.Vote != "" && s.vote == int64(s.id) && s.term == old.term+1
		// A leader that lost contact with its majority may legitimately start an election.
		if old.leads && !s.leads && isCandidate && r.hasRecentQuorum(s, old.term) {
			at := s.at
			r.report(s, at, r.blameWrite(s, r.Term, allElements), "leader-campaigns",
				"Server %d leads term %d, and a majority answers it. But it starts an election.",
				"服务器 %d 是任期 %d 的领导者，多数派也在回复它，它却发起了选举。", old.term,
			).marking(r.markChange(s, r.Term, allElements)).isHarmless = func() bool {
				// If the server never asks for votes, it may only have stepped down and kept its old votedFor.
				return s.firstVoteRequest(old.term+1) == nil || r.isLongAgo(at)
			}
		}
	},
}

// hasRecentQuorum reports whether a majority replied to leader s in the given term during the last shortestTimeout
// milliseconds.
func (r *replay) hasRecentQuorum(s *server, term int64) bool {
	return r.hasMajority(s, func(peer *server) bool {
		c := s.links[peer.id].lastReturned
		return c != nil && c.term() == term && c.Reply().Term.Is(term) && r.age(c.Returned) < shortestTimeout
	})
}

// failedCampaign returns the first vote request that s sent in a term without a leader. It returns nil if the given
// term has a leader, or if s sent no such request since its last restart.
func (r *replay) failedCampaign(s *server, term int64) *call {
	firstRequest := s.firstVoteRequest(term)
	if firstRequest == nil || firstRequest.Sent < s.boot || r.leaderships[term] != nil {
		return nil
	}
	return firstRequest
}

// findUnaskedPeer returns the ID of a peer that candidate s has not asked for its vote, or -1. firstRequest is the
// first vote request of the election. The result is always -1 until an election timeout has passed since that request.
func (r *replay) findUnaskedPeer(s *server, firstRequest *call) int {
	for peer, l := range s.links {
		// Compare the terms too. A candidate can send a request before the trace shows its new term. That request
		// belongs to the same election, although it precedes firstRequest.
		called := l.lastSent != nil && (l.lastSent.Sent >= firstRequest.Sent || l.lastSent.term() >= firstRequest.term())
		if peer != s.id && !called && r.age(firstRequest.Sent) > shortestTimeout {
			return peer
		}
	}
	return -1
}

// notAsked detects a candidate whose election times out before it has asked all peers.
var notAsked = &rule{
	name: "not-asked", topics: leaderless, hint: hintParallel, minCount: 2,
	title: title{en: "A candidate doesn't ask all peers in time", zh: "候选人没有及时向所有服务器请求投票"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		own := r.failedCampaign(s, c.term()-1)
		if own == nil {
			return
		}
		if peer := r.findUnaskedPeer(s, own); peer >= 0 {
			r.report(s, own.Sent, func() []Line { return r.showBlockingCall(own) }, "skips-voter",
				"Server %d asks server %d for its vote in term %d, but it doesn't ask server %d before the term ends.",
				"服务器 %d 在任期 %[3]d 向服务器 %[2]d 请求了投票，但直到任期结束都没有向服务器 %[4]d 请求。", own.To, own.term(), peer,
			).marking(func() *place.Place { return place.SendsRPC(r.Trace, own.Sent) })
		}
	},
}

// anyReply reports whether any running server has received a reply.
func (r *replay) anyReply() bool {
	for _, s := range r.servers {
		for _, l := range s.links {
			if l.lastReturned != nil {
				return true
			}
		}
	}
	return false
}

// splitVotes detects two candidates that split the vote, and then time out at almost the same time again.
var splitVotes = &rule{
	name: "split-votes", topics: leaderless, minCount: 3,
	title: title{en: "Candidates keep splitting the vote", zh: "候选人反复瓜分选票"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		own := r.failedCampaign(s, c.term()-1)
		if own == nil || r.findUnaskedPeer(s, own) >= 0 {
			return
		}

		// Blame the timeouts only if a majority had already voted when the candidate asked. A candidate that is
		// partitioned, or refused for another reason, would lose even without a rival. But if no reply arrives in the
		// whole run, always consider the timeouts, because a lab test without replies can only be about timers.
		spent := s.decidedVoters[own.term()]
		onlyTimers := !r.anyReply()
		if !onlyTimers && 2*countVoters(spent, s) <= r.Servers {
			return
		}

		i := slices.IndexFunc(r.servers, func(rival *server) bool {
			next := rival.firstVoteRequest(c.term())
			ranBoth := next != nil && rival.firstVoteRequest(own.term()) != nil
			reached := onlyTimers || spent&(1<<rival.id) != 0
			return rival != s && ranBoth && reached && r.age(next.Sent) < messageDelay
		})
		if i >= 0 {
			lines := func() []Line {
				seeds := r.Last(s.id, 0, c.Sent, calling("Seed", "NewSource"))
				return r.withConstant(r.showAction(r.findTimeout(s.id, c.Sent), seeds))
			}
			r.report(s, r.now, lines, "campaign-together",
				"Servers %d and %d have both been candidates in term %d. They start the next election %d ms apart.",
				"服务器 %d 和 %d 在任期 %d 都是候选人，它们发起下一次选举的时间只差 %d ms。",
				i, own.term(), r.age(r.servers[i].firstVoteRequest(c.term()).Sent))
		}
	},
}

// silentLeader detects a leader that stops sending heartbeats to a follower.
var silentLeader = &rule{
	name: "silent-leader", topics: unstable, hint: hintHeartbeats,
	title: title{en: "A leader stops sending heartbeats", zh: "领导者不再发送心跳"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		if lead := r.leaderships[c.term()-1]; lead != nil {
			r.reportSilence(r.servers[lead.leader], s.id, longSilence)
		}
	},
	onEnd: func(r ruleContext, s *server, _ struct{}) {
		for peer := range r.Servers {
			r.reportSilence(s, peer, longWait)
		}
	},
}

// reportSilence reports a finding if s is a leader and has sent nothing to the given peer for at least `limit`
// milliseconds.
func (r ruleContext) reportSilence(s *server, peer, limit int) {
	lead := r.leadershipOf(s, s.term)
	leads := lead != nil && s.running && s.leads
	if !leads || peer == s.id {
		return
	}

	since := lead.since
	c := s.links[peer].lastSent
	if c != nil {
		since = max(since, c.Sent)
	}
	if r.age(since) >= limit {
		r.report(s, r.now, r.blameSilence(s, c, since), "sends-nothing",
			"Server %d leads term %d, but it has sent nothing to server %d for %d ms.",
			"服务器 %d 是任期 %d 的领导者，却已有 %[4]d ms 没有向服务器 %[3]d 发送任何消息。", s.term, peer, r.age(since),
		).marking(r.markSilence(s, c, since))
	}
}

// noElection detects a server that starts no election although it has not heard from a leader for a long time.
var noElection = &rule{
	name: "no-election", topics: leaderless,
	title: title{en: "No election starts after a timeout", zh: "超时后没有发起选举"},
	onEnd: func(r ruleContext, s *server, _ struct{}) {
		leads := s.leads || (r.Role == "" && s.claimedTerms[s.reportedTerm])
		if leads || r.age(s.timeoutStart) < longestTimeout {
			return
		}

		if c := s.lastRefused; c != nil && c.Arrived > s.timeoutStart {
			if reset := r.findTimerReset(s.id, c.Arrived, c.Answered); reset >= 0 {
				r.report(s, c.Answered, func() []Line { return r.showAction(reset) }, "resets-timer-and-waits",
					"Server %d refuses server %d's %s, but it restarts its timer. It starts no election for %d ms.",
					"服务器 %d 拒绝了服务器 %d 的 %s，却重置了计时器。它在 %d ms 内没有发起选举。", c.From, c.Method, r.age(s.timeoutStart),
				).marking(r.markTimerReset(c))
				return
			}
		}

		r.report(s, r.now, func() []Line { return r.showMissedElection(s) }, "never-campaigns",
			"Server %d has not heard from a current leader for %d ms, but it asks for no votes in a new term.",
			"服务器 %d 已有 %d ms 没有收到现任领导者的消息，却没有在新任期请求投票。", r.age(s.timeoutStart),
		).marking(func() *place.Place { return r.placeMissedElection(s) })
	},
}
