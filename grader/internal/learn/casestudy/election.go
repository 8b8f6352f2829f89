package casestudy

// This file describes the events of an election. Here and in the neighboring files, an event gets a reason only if it
// meets every requirement that Figure 2 of the Raft paper has for it.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// shortestTimeout is electionTimeoutMin of the clinic's server.
const shortestTimeout = 400 * sim.Millisecond

// ask describes the start of an election.
func (h *history) ask(s *step) {
	oldTerm, term := s.before.number("currentTerm"), s.after.number("currentTerm")
	h.votes[serverTerm{s.server, term}] = s.server

	e := h.add(s, i18n.Sprintf("Server %d asks for votes in term %d.", "服务器 %d 在任期 %d 请求投票。", s.server, term),
		"asks term %d", term)
	e.addFact("Before, it was in term %d.", "此前它处于任期 %d。", oldTerm)
	heard, hasHeard := h.heard[s.server]
	if hasHeard {
		e.addFact("It last heard from a current leader %d ms ago. An election timeout lasts at least %d ms.",
			"它上一次收到当前领导者的消息是在 %d ms 之前。选举超时至少是 %d ms。",
			milliseconds(s.time-heard), milliseconds(shortestTimeout))
	} else {
		e.addFact("It has never heard from a leader.", "它从未收到过领导者的消息。")
	}

	timedOut := s.time-heard >= shortestTimeout && s.time >= s.before.deadline()-sim.Millisecond
	if timedOut && term == oldTerm+1 && s.disk.term == term && s.disk.vote == s.server {
		e.Allowed = i18n.New("Its election timer ran out without a message from a current leader, so it starts a new term.",
			"它的选举计时器到期了，其间没有收到当前领导者的消息，所以它开始一个新任期。")
	}
}

// answerCandidate describes the handling of a RequestVote.
func (h *history) answerCandidate(s *step) {
	if s.reply == nil {
		return // the server crashed first
	}
	m, granted := s.received, s.reply.is("VoteGranted")
	term := m.number("Term")
	earlier, hasVoted := h.votes[serverTerm{s.server, term}]

	var e *Event
	if granted {
		e = h.add(s, i18n.Sprintf("Server %d votes for server %d in term %d.", "服务器 %[1]d 在任期 %[3]d 投票给服务器 %[2]d。",
			s.server, m.from, term), "votes term %d peer S%d", term, m.from)
	} else {
		e = h.add(s, i18n.Sprintf("Server %d refuses to vote for server %d in term %d.",
			"服务器 %[1]d 在任期 %[3]d 拒绝投票给服务器 %[2]d。", s.server, m.from, term), "refuses term %d peer S%d", term, m.from)
	}
	if granted && !hasVoted {
		h.votes[serverTerm{s.server, term}] = m.from
	}

	if hasVoted {
		e.addFact("It has already voted for server %d in this term.", "它在这个任期已经投票给服务器 %d。", earlier)
	} else {
		e.addFact("It had not voted in this term.", "它在这个任期还没有投过票。")
	}
	ownIndex, theirIndex := s.disk.lastIndex(), m.number("LastLogIndex")
	ownTerm, theirTerm := s.disk.termAt(ownIndex), m.number("LastLogTerm")
	e.addFact("Its log %v, and the candidate's log %v.", "它的日志%v，候选人的日志%v。",
		logEnd(ownIndex, ownTerm), logEnd(theirIndex, theirTerm))
	e.addFact("When it replies, its disk has currentTerm = %d and votedFor = %v.",
		"它回复时，磁盘上的 currentTerm = %d，votedFor = %v。", s.disk.term, voteName(s.disk.vote))

	isOldTerm := term < s.before.number("currentTerm")
	isTaken := hasVoted && earlier != m.from
	isBehind := cmp.Or(cmp.Compare(theirTerm, ownTerm), cmp.Compare(theirIndex, ownIndex)) < 0
	isSaved := s.disk.term == term && s.disk.vote == m.from
	switch {
	case granted && !isOldTerm && !isTaken && !isBehind && isSaved:
		e.Allowed = i18n.New(
			"It has voted for no other server in this term, the candidate's log is not behind its own, and the vote is on disk.",
			"它在这个任期没有投给别的服务器，候选人的日志不比它的旧，而且这一票已经写入磁盘。")
	case granted:
	case isOldTerm:
		e.Allowed = i18n.New("The candidate's term is over.", "候选人的任期已经过去了。")
	case isTaken:
		e.Allowed = i18n.Sprintf("A server has one vote in each term, and server %d already got this one.",
			"服务器在每个任期只有一票，而这一票已经给了服务器 %d。", earlier)
	case isBehind:
		e.Allowed = i18n.New("A server must refuse a candidate whose log is behind its own.",
			"候选人的日志比自己的旧，服务器就必须拒绝。")
	}
}

// countVote takes note of a vote that reaches its candidate, and describes the victory that may follow.
func (h *history) countVote(s *step) {
	term := s.received.number("Term")
	key := serverTerm{s.server, term}
	if h.voters[key] == nil {
		h.voters[key] = map[int]bool{}
	}
	h.voters[key][s.received.from] = true
	if s.before.isLeader() || !s.after.isLeader() {
		return
	}

	votes, servers := 1+len(h.voters[key]), len(h.disks)
	e := h.add(s, i18n.Sprintf("Server %d becomes leader of term %d.", "服务器 %d 成为任期 %d 的领导者。", s.server, term),
		"leads term %d", term)
	e.addFact("It has the votes of %d of %d servers, including its own.", "算上自己的一票，它得到了 %[2]d 台服务器中 %[1]d 台的选票。",
		votes, servers)
	e.addFact("It begins with matchIndex = %v.", "上任时它的 matchIndex = %v。", s.after["matchIndex"])

	followers := slices.Delete(s.after.matchIndex(), s.server, s.server+1)
	if votes > servers/2 && slices.Max(followers) == 0 {
		e.Allowed = i18n.Sprintf("%d of %d votes are a majority.", "%[2]d 票中的 %[1]d 票已经是多数。", votes, servers)
	}
}

func logEnd(index, term int) i18n.Text {
	if index == 0 {
		return i18n.New("is empty", "是空的")
	}
	return i18n.Sprintf("ends with entry %d of term %d", "以条目 %d（任期 %d）结尾", index, term)
}

// voteName returns the value of votedFor as the server's code spells it.
func voteName(vote int) any {
	if vote == nobody {
		return "nobody"
	}
	return vote
}
