package diagnosis

// Rules about timeouts and heartbeats.

import "slices"

// Times in ms.
const (
	sameMoment      = 30   // about as long as a message takes
	shortestTimeout = 150  // for an election, in the paper
	longSilence     = 300  // three heartbeats
	longWait        = 1000 // more than a server needs to act on what it knows
	longestTimeout  = 2500 // half of the time that the lab allows for an election
)

var timerRestarted = &rule{
	name: "timer-restarted", topics: leaderless, times: 10,
	answered: func(r judge, s *server, c *call) {
		b := r.ballotOf(c)
		if b == nil || !b.older || !c.Refused() {
			return
		}
		// A leader that steps down needs a new timer.
		if reset := r.timerReset(s.id, c.Arrived, c.Answered); reset >= 0 && !b.before.leads {
			r.note(s, r.now, r.restartedTimer(reset), "Server %d refuses server %d, whose log is older, but it restarts its own timer.",
				"服务器 %d 拒绝了日志更旧的服务器 %d，却重置了自己的定时器。", c.From).healed = never
		}
	},
}

var earlyElection = &rule{
	name: "early-election", topics: unstable,
	campaigned: func(r judge, s *server, c *call) {
		h := s.heartbeat
		if h == nil || h.term() != c.term()-1 {
			return
		}
		// At the same moment, the timer may have fired first.
		if age := r.age(h.Answered); 0 < age && age < shortestTimeout {
			r.note(s, r.now, r.timedOutEarly(h, c), "Server %d starts an election %d ms after it has answered its leader's %s.",
				"服务器 %d 回复领导者的 %[3]s 之后仅 %[2]d ms 就发起了选举。", age, h.Method)
		}
	},
}

var leaderStands = &rule{
	name: "leader-stands", topics: unstable, hint: hintLeaderTimer,
	changed: func(r judge, s *server, old state) {
		stands := r.Vote != "" && s.vote == int64(s.id) && s.term == old.term+1
		// A leader that has lost its majority may give up in this way.
		if old.leads && !s.leads && stands && r.answeredLately(s, old.term) {
			at := s.at
			r.note(s, at, r.wrote(s, r.Term, whole), "Server %d leads term %d, and a majority answers it. But it starts an election.",
				"服务器 %d 是任期 %d 的领导者，多数派也在回复它，它却发起了选举。", old.term,
			).healed = func() bool { return s.candidacy(old.term+1) == nil || r.longAgo(at) } // it may only have kept its old vote
		}
	},
}

// answeredLately reports whether a leader has heard from a majority in its term, within the shortest election timeout.
func (r *replay) answeredLately(s *server, term int64) bool {
	return r.majority(s, func(peer *server) bool {
		c := s.links[peer.id].returned
		return c != nil && c.term() == term && c.Reply().Term.Is(term) && r.age(c.Returned) < shortestTimeout
	})
}

// failedCampaign returns a server's first request for votes in a term that has got no leader. It returns nil if
// the server has made none since it started.
func (r *replay) failedCampaign(s *server, term int64) *call {
	own := s.candidacy(term)
	if own == nil || own.Sent < s.boot || r.offices[term] != nil {
		return nil
	}
	return own
}

// unasked returns a peer that a candidate has not called since its first request long ago, or -1.
func (r *replay) unasked(s *server, own *call) int {
	for peer, l := range s.links {
		// A request may have left before the tape showed the new term, and so before own.
		called := l.sent != nil && (l.sent.Sent >= own.Sent || l.sent.term() >= own.term())
		if peer != s.id && !called && r.age(own.Sent) > shortestTimeout {
			return peer
		}
	}
	return -1
}

var notAsked = &rule{
	name: "not-asked", topics: leaderless, hint: hintParallel, times: 2,
	campaigned: func(r judge, s *server, c *call) {
		own := r.failedCampaign(s, c.term()-1)
		if own == nil {
			return
		}
		if peer := r.unasked(s, own); peer >= 0 {
			r.note(s, own.Sent, func() []Line { return r.waitsForReply(own) },
				"Server %d asks server %d for its vote in term %d, but it doesn't ask server %d before the term ends.",
				"服务器 %d 在任期 %[3]d 向服务器 %[2]d 请求了投票，但直到任期结束都没有向服务器 %[4]d 请求。", own.To, own.term(), peer)
		}
	},
}

// anyReply reports whether some server has got a reply.
func (r *replay) anyReply() bool {
	for _, s := range r.servers {
		for _, l := range s.links {
			if l.returned != nil {
				return true
			}
		}
	}
	return false
}

var splitVotes = &rule{
	name: "split-votes", topics: leaderless, times: 3,
	campaigned: func(r judge, s *server, c *call) {
		own := r.failedCampaign(s, c.term()-1)
		if own == nil || r.unasked(s, own) >= 0 {
			return
		}
		// A candidate that is cut off, or that is refused for another reason, would also lose without a rival.
		// But a run that loses every message can only be about the timers.
		spent, onlyTimers := s.spent[own.term()], !r.anyReply()
		if !onlyTimers && 2*count(spent, s) <= r.Servers {
			return
		}
		i := slices.IndexFunc(r.servers, func(rival *server) bool {
			next := rival.candidacy(c.term())
			ranBoth := next != nil && rival.candidacy(own.term()) != nil
			reached := onlyTimers || spent&(1<<rival.id) != 0
			return rival != s && ranBoth && reached && r.age(next.Sent) < sameMoment
		})
		if i >= 0 {
			r.note(s, r.now, func() []Line { return r.timeout(s.id, c.Sent) },
				"Servers %d and %d have both been candidates in term %d. They start the next election %d ms apart.",
				"服务器 %d 和 %d 在任期 %d 都是候选人，它们发起下一次选举的时间只差 %d ms。",
				i, own.term(), r.age(r.servers[i].candidacy(c.term()).Sent))
		}
	},
}

var silentLeader = &rule{
	name: "silent-leader", topics: unstable, hint: hintHeartbeats,
	campaigned: func(r judge, s *server, c *call) {
		if o := r.offices[c.term()-1]; o != nil {
			r.noteSilence(r.servers[o.leader], s.id, longSilence)
		}
	},
	ended: func(r judge, s *server, _ struct{}) {
		for peer := range r.Servers {
			r.noteSilence(s, peer, longWait)
		}
	},
}

// noteSilence notes a leader that has sent nothing to a peer for some milliseconds.
func (r judge) noteSilence(s *server, peer, limit int) {
	o := r.officeOf(s, s.term)
	leads := o != nil && s.running && s.leads
	if !leads || peer == s.id {
		return
	}
	since := o.since
	c := s.links[peer].sent
	if c != nil {
		since = max(since, c.Sent)
	}
	if r.age(since) >= limit {
		r.note(s, r.now, r.fellSilent(s, c, since), "Server %d leads term %d, but it has sent nothing to server %d for %d ms.",
			"服务器 %d 是任期 %d 的领导者，却已有 %[4]d ms 没有向服务器 %[3]d 发送任何消息。", s.term, peer, r.age(since))
	}
}

var noElection = &rule{
	name: "no-election", topics: leaderless,
	ended: func(r judge, s *server, _ struct{}) {
		leads := s.leads || (r.Role == "" && s.led[s.observed])
		if leads || r.age(s.calm) < longestTimeout {
			return
		}
		if c := s.rejected; c != nil && c.Arrived > s.calm {
			if reset := r.timerReset(s.id, c.Arrived, c.Answered); reset >= 0 {
				r.note(s, c.Answered, r.restartedTimer(reset),
					"Server %d refuses server %d's %s, but it restarts its timer. It starts no election for %d ms.",
					"服务器 %d 拒绝了服务器 %d 的 %s，却重置了定时器。它在 %d ms 内没有发起选举。", c.From, c.Method, r.age(s.calm))
				return
			}
		}
		r.note(s, r.now, func() []Line { return r.missedElection(s) },
			"Server %d has not heard from a current leader for %d ms, but it asks for no votes in a new term.",
			"服务器 %d 已有 %d ms 没有收到现任领导者的消息，却没有在新任期请求投票。", r.age(s.calm))
	},
}
