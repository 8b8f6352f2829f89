package check

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// This file checks the terms and roles that servers report, and that each term has at most one leader.
// Checker.Watch calls these checks with an event of the simulator (r) and the state of the server r.Node (s).

// checkSecondLeader detects a server that sends a leader's RPC, such as AppendEntries, in a term that another server
// leads.
func (c *Checker) checkSecondLeader(r *sim.Record, s *server) {
	// A leader's RPCs normally need no check. But s.leader is updated only after the server has handled an event, so
	// the server may already have stepped down and adopted a newer term. Therefore, check a leader's RPCs too if a
	// newer term exists.
	//
	// This applies only with NoUsurper. In other labs, it could change the RPC that a saved failure reports when it is
	// replayed.
	mayBeDeposed := c.settings.NoUsurper && s.term < c.maxTerm
	if (s.leader && !mayBeDeposed) || c.secondLeader != nil || c.settings.LeaderTerm == nil {
		return
	}

	term, ok := c.settings.LeaderTerm(r.Name, r.Data)
	if leader, known := c.leaders[term]; ok && known && leader != r.Node {
		c.secondLeader = &Violation{
			Property: ElectionSafety, Check: tester.Usurper, Time: r.T, Server: r.Node, Peer: leader,
			Message: i18n.Sprintf(
				"server %d sent %s in term %d, although the leader of that term is server %d",
				"服务器 %d 在任期 %[3]d 发送了 %[2]s，但该任期的领导者是服务器 %[4]d", r.Node, r.Name, term, leader),
			Expected: i18n.Sprintf(
				"only server %d sends %s in term %d",
				"只有服务器 %d 在任期 %[3]d 发送 %[2]s", leader, r.Name, term),
			Found: i18n.Sprintf("a call from server %d to server %d", "服务器 %d 对服务器 %d 的调用", r.Node, r.Peer),
		}
		if c.settings.NoUsurper {
			c.breakRule(c.secondLeader)
		}
	}
}

// checkStatus checks a server's reported term and role.
func (c *Checker) checkStatus(r *sim.Record, s *server) {
	st := r.Status
	if s.observed && st.Term < s.term {
		v := c.reportHarmless(r, TermMonotonicity, i18n.Sprintf(
			"server %d's term went back from %d to %d without a restart",
			"服务器 %d 没有重启，任期却从 %d 退回到 %d", r.Node, s.term, st.Term))
		v.Expected = i18n.Sprintf("term >= %d", "任期 >= %d", s.term)
		v.Found = i18n.Sprintf("term %d", "任期 %d", st.Term)
	}

	if durable := max(s.mustRestore, s.ledTerm); !s.observed && st.Term < durable {
		v := c.reportHarmless(r, DurableTerm, i18n.Sprintf(
			"server %d restarted in term %d, but it had already told other servers about term %d before it crashed",
			"服务器 %d 重启后处于任期 %d，但它在崩溃前已经把任期 %d 告诉了其他服务器", r.Node, st.Term, durable))
		v.Expected = i18n.Sprintf("term >= %d, restored from the persister", "任期 >= %d，从 persister 恢复", durable)
		v.Found = i18n.Sprintf("term %d", "任期 %d", st.Term)
	}

	if !s.observed || st.Term != s.term {
		s.termSince = r.T
	}
	// A student's GetState may briefly report a lower term, such as 0 when it gives up waiting. If it reports the
	// terms 11, 0 and 11, the server is still in the election of term 11, and its earlier vote requests still count.
	// So only a term above highestTerm begins a new election.
	c.votes.observe(r.Node, s.observed && st.Term > s.highestTerm)
	s.highestTerm = max(s.highestTerm, st.Term)

	wasLeader := s.leader && s.term == st.Term
	s.term = st.Term
	s.leader = st.Role == sim.Leader
	s.observed = true
	c.maxTerm = max(c.maxTerm, s.term)

	if s.leader && !wasLeader {
		resumes := c.tolerateResumedTerm(r, s)
		c.recordLeader(r, s, s.term)
		if !resumes {
			c.checkVoteMajority(r, s)
		}
	}
}

// termOf returns the term in an RPC request, or 0 if the request cannot be decoded.
func (c *Checker) termOf(q sentCall) (term uint64) {
	if c.settings.LeaderTerm != nil {
		term, _ = c.settings.LeaderTerm(q.method, q.body)
	}
	return term
}

// checkVoteMajority checks that a new leader exchanged enough messages in its term to have a majority of votes.
func (c *Checker) checkVoteMajority(r *sim.Record, s *server) {
	older := func(q sentCall) bool {
		term := c.termOf(q)
		return term > 0 && term < s.term
	}
	votes := c.votes.maxVotes(r.Node, older)
	majority := c.groupSize/2 + 1
	if votes >= majority {
		return
	}

	var since i18n.Text
	if s.restarted {
		since = i18n.New(" since its restart", "（从它重启时算起）")
	}
	c.breakRule(&Violation{
		Property: ElectionSafety, Check: tester.Votes, Time: r.T, Server: r.Node, Peer: -1,
		Message: i18n.Sprintf(
			"server %d became leader of term %d, but it could have received votes from at most %d of %d servers in that term%v",
			"服务器 %d 成为任期 %d 的领导者，但在该任期内，它最多只可能收到 %[4]d 台服务器中 %[3]d 台的选票%[5]v",
			r.Node, s.term, votes, c.groupSize, since),
		Expected: i18n.Sprintf("votes from at least %d servers", "至少 %d 台服务器的选票", majority),
		Found:    i18n.Sprintf("at most %d votes, its own included", "最多 %d 张选票，包括它自己的", votes),
	})
}

// recordLeader records that a server claims to lead term. It reports a violation if the term already has another
// leader.
func (c *Checker) recordLeader(r *sim.Record, s *server, term uint64) {
	if other, ok := c.leaders[term]; ok && other != r.Node {
		check := tester.TwoLeaders
		first := &c.servers[other]
		if c.tolerates(tester.SuccessiveLeaders) && (first.crashed || !first.leader || first.term != term) {
			check = tester.SuccessiveLeaders
			c.leaders[term] = r.Node
		}

		v := c.violateCheck(check, r, ElectionSafety, other, i18n.Sprintf(
			"term %d has two leaders: server %d and server %d",
			"任期 %d 有两个领导者：服务器 %d 和服务器 %d", term, other, r.Node))
		v.Expected = i18n.New("at most one leader per term", "每个任期最多一个领导者")
		v.Found = i18n.Sprintf("servers %d and %d both lead term %d", "服务器 %d 和 %d 都是任期 %d 的领导者", other, r.Node, term)
		return
	}
	c.leaders[term] = r.Node
	s.ledTerm = max(s.ledTerm, term)
}
